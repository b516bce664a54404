#pragma once
// Deletes from a log's files what was replaced or erased in them.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rocksdb/rocksdb_scan.hpp"

#include <string>
#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// Writes what is in memory of the events to files in order, and then the files anew that hold
// events of the range. `columns` are in the order of Column. Beside other writes; waits for the
// disk. False if that has no room for them.
Result<bool, LogFault> compact_columns(rocksdb::DB& database,
                                       const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                       ScanRange range);

// Implements EventLog::purge. It flushes all columns, which frees the write-ahead logs, and then
// rewrites the files whose rows have newer versions. It finds those by the files' ranges of keys,
// so it needs no record of what was deleted, not even after a crash.
Result<bool, LogFault> purge_files(rocksdb::DB& database,
                                   const std::vector<rocksdb::ColumnFamilyHandle*>& columns);

// The files in order and the write-ahead logs that lie in the directory, and that the database has
// no use for: readers hold them, or they are about to go. Also what is being written and does not
// belong to it yet.
std::vector<std::string> outdated_files(rocksdb::DB& database);

}}  // namespace keyledger::ledger
