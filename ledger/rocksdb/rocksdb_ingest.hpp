#pragma once
// Takes many ordered rows in at once: as files beside the database, which it then makes its own.
// Costs a small part of what the same rows cost in a write, where each is looked up a place for.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// `columns` are the handles in the order of Column. The files are made in `directory`, the
// database's own.
std::unique_ptr<Ingestion> ingestion_into(rocksdb::DB& database,
                                          const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                          const std::string& directory);

// Removes the files that a crash has left, while no ingestion is under way. They may hold values
// that are erased later, or be a file of the database by another name.
void remove_ingest_files(const std::string& directory);

}}  // namespace keyledger::ledger
