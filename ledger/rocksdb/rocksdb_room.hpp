#pragma once
// Keeps RocksDB's own work in the background from filling the disk.

#include "ledger/rocksdb/rocksdb_log.hpp"

#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// A compaction writes its output before it deletes its input. From now on, none starts that would
// leave less than `room.kept_bytes`.
void limit_compactions(rocksdb::DB& database, const DiskBytes& room);

// Writes slow down, and finally stop, while compactions are behind. Where these have no room, that
// would last for as long as the disk is full.
void let_writes_wait(rocksdb::DB& database,
                     const std::vector<rocksdb::ColumnFamilyHandle*>& columns, bool may_wait);

}}  // namespace keyledger::ledger
