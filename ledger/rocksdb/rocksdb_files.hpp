#pragma once
// The files in which a log's rows lie in order, held to the checksums that were kept of them.

#include "ledger/rocksdb/rocksdb_options.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>

namespace rocksdb {
class DB;
class Status;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// Reads each whole, several at once, but for those that hold rows of `left_out`. What is wrong with
// the first of those that are not as they were written; it names the file. Any thread.
rocksdb::Status check_all_files(rocksdb::DB& database, std::span<const Family> left_out);

// The CRC-32C of each, by its name; of none that has a checksum of another kind. Any thread.
std::map<std::string, std::uint32_t> checksums_of_files(rocksdb::DB& database);

// Deletes files that are no part of the database any more, unless somebody reads them. RocksDB does
// so by itself, but for hours it overlooks an empty write-ahead log from before it was opened.
void delete_unneeded_files(rocksdb::DB& database);

// Empties the default column family, which can't be dropped, without reading its files. Nothing
// else may write meanwhile.
rocksdb::Status clear_default_column(rocksdb::DB& database);

}}  // namespace keyledger::ledger
