#pragma once
// The end of a write-ahead log after a power cut. A file system may have stored the file's new size
// but not all of its new sectors, which then read as zeros. RocksDB takes that for damage.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace ledger {

struct TornRecord {
    std::string file;
    std::uint64_t offset = 0;  // where the record begins
};

// The first bad record in the write-ahead logs of the database in `directory`, if a sector boundary
// cuts it and nothing but zeros follows. Any other damage gives nothing.
std::optional<TornRecord> find_torn_record(const std::string& directory);

// Durably ends the file before that record. Nobody may have the database open for writing.
Result<void, LogFault> cut_off_record(const TornRecord& torn);

}}  // namespace keyledger::ledger
