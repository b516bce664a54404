// Writes a ledger into as few files as it can, and says how many bytes they took before and after.
//
//     compact_ledger DIR
//
// DIR is a server's data directory, and the server is stopped. Prints a line for each column
// family: `NAME BEFORE AFTER`. Before is when the write-ahead log is written to files, and none are
// merged.

#include "ledger/base/time.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>
#include <rocksdb/metadata.h>
#include <rocksdb/options.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools { namespace {

void check(const rocksdb::Status& status) {
    if (status.ok()) return;
    std::fprintf(stderr, "compact_ledger: %s\n", status.ToString().c_str());
    std::exit(1);
}

unsigned long long bytes_of(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column) {
    rocksdb::ColumnFamilyMetaData files;
    database.GetColumnFamilyMetaData(column, &files);
    return files.size;
}

void compact(const std::string& data) {
    OpenOptions options;
    options.directory = data + "/ledger";
    const rocksdb::DBOptions settings = database_options(options);
    make_background_threads(settings);
    // Nothing has expired at that time.
    auto families = column_families(options, std::make_shared<LedgerTime>(Timestamp{}));
    for (rocksdb::ColumnFamilyDescriptor& family : families)
        family.options.disable_auto_compactions = true;
    std::vector<rocksdb::ColumnFamilyHandle*> columns;
    rocksdb::DB* opened = nullptr;
    check(rocksdb::DB::Open(settings, options.directory, families, &columns, &opened));
    const std::unique_ptr<rocksdb::DB> database(opened);
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
    for (rocksdb::ColumnFamilyHandle* column : columns) {
        const auto before = bytes_of(*database, column);
        check(database->CompactRange(all, column, nullptr, nullptr));
        std::printf("%s %llu %llu\n", column->GetName().c_str(), before,
                    bytes_of(*database, column));
        check(database->DestroyColumnFamilyHandle(column));
    }
    check(database->Close());
}

}}}  // namespace keyledger::tools

int main(int argc, char** argv) {
    if (argc != 2) {
        std::fprintf(stderr, "usage: compact_ledger DIR\n");
        return 2;
    }
    keyledger::compact(argv[1]);
}
