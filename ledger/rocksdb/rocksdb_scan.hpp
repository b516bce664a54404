#pragma once
// Reads the events and rows that stand in RocksDB.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/log/known_keys.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
class Status;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// An event that is there, or it is a fault. `columns` are the handles in the order of Column.
Result<StoredEvent, LogFault> read_event(rocksdb::DB& database,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                         KnownKeys& known, std::uint64_t seq);

enum class RowOrder : std::uint8_t { forward, backward };
struct RowScan {
    Family family;
    std::string_view from, until;
    RowOrder order;
};

// EventLog::rows and rows_backward. Fails before it would visit a row beyond an unreadable block.
using VisitRow = std::function<bool(std::string_view key, std::string_view value)>;
rocksdb::Status visit_rows(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                           const RowScan& scan, const VisitRow& visit);

struct ScanRange {
    std::uint64_t from, until;  // events up to `until` are there, or it is a fault
};

// What it is made with outlives the cursor. A fault is told to `on_fault`, which may be null, too.
std::unique_ptr<EventCursor> scan_events(rocksdb::DB& database,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                         KnownKeys& known, ScanRange range,
                                         const std::function<void(const LogFault&)>& on_fault);

}}  // namespace keyledger::ledger
