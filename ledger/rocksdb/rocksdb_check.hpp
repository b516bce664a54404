#pragma once
// What a RocksDB database is looked at for before it is taken for a ledger.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
class Iterator;
class Status;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// The log's own rows in `meta`; no other row there may begin so.
inline constexpr std::string_view own_rows = "log.";
inline constexpr std::string_view next_seq_row = "log.next_seq";  // u64be, in each batch of events

std::string key_of_seq(std::uint64_t seq);
// Of the row at which a valid iterator stands; for a key of another length a seq that no event
// has.
std::uint64_t seq_at(const rocksdb::Iterator& rows);

// "append to /var/lib/x: IO error: ...", with the library's words, which name the file where it
// does.
LogFault fault_of(std::string_view operation, const std::string& directory,
                  const rocksdb::Status& status);

// The same for a read, which the thread's ReadWatch then sees.
LogFault read_fault(const std::string& directory, const rocksdb::Status& status);

// Whatever is before it: 0 where there are no events, or they can't be read.
std::uint64_t seq_behind_last(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* events);

// The seq after the last event, or a fault: an unknown format; events that do not begin with 0, do
// not end where `meta` says, or whose newest 10,000 are not contiguous and of a leaf's outer shape.
// `columns` are the handles in the order of Column.
Result<std::uint64_t, LogFault> check_events(
    rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns);

}}  // namespace keyledger::ledger
