#include "ledger/rocksdb/rocksdb_compact.hpp"

#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_files.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {
namespace {

rocksdb::CompactRangeOptions whole_files() {
    rocksdb::CompactRangeOptions how;
    how.exclusive_manual_compaction = false;
    // Also where nothing newer lies above: that is how the last copy of a replaced value goes.
    how.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    return how;
}

rocksdb::Status compact(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                        const SeqRange& events) {
    const std::string from = key_of_seq(events.from), until = key_of_seq(events.until);
    const rocksdb::Slice first = from, last = until;
    return database.CompactRange(whole_files(), column, &first, &last);
}

// "000123.log" is 123.
std::uint64_t number_of(std::string_view file) {
    std::uint64_t number = 0;
    std::from_chars(file.data(), file.data() + file.size(), number);
    return number;
}

}  // namespace

std::variant<bool, LogFault> compact_columns(
    rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
    ScanRange range) {
    // All columns: a write-ahead log stays as long as any of them needs it, for weeks at a low
    // load.
    rocksdb::Status status = database.Flush(rocksdb::FlushOptions(), columns);
    for (const Column which : {Column::events, Column::personal}) {
        rocksdb::ColumnFamilyHandle* const column = columns[static_cast<std::size_t>(which)];
        if (status.ok()) status = compact(database, column, {range.from, range.until});
    }
    if (status.ok() || status.IsCompactionTooLarge()) return status.ok();
    return fault_of("compact", database.GetName(), status);
}

std::variant<bool, LogFault> purge_files(rocksdb::DB& database,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                         const std::vector<SeqRange>& events,
                                         std::span<const Family> families) {
    const auto column = [&](Column which) { return columns[static_cast<std::size_t>(which)]; };
    rocksdb::Status status = database.Flush(rocksdb::FlushOptions(), columns);
    for (const SeqRange& range : events)
        if (status.ok()) status = compact(database, column(Column::personal), range);
    for (const Family family : families)
        if (status.ok())
            status =
                database.CompactRange(whole_files(), column(column_of(family)), nullptr, nullptr);
    if (status.ok()) delete_unneeded_files(database);
    if (status.ok() || status.IsCompactionTooLarge()) return status.ok();
    return fault_of("purge", database.GetName(), status);
}

std::vector<std::string> outdated_files(rocksdb::DB& database) {
    std::vector<std::string> files;
    // Where nobody can tell, it is not said that there are none.
    if (!database.GetEnv()->GetChildren(database.GetName(), &files).ok())
        return {database.GetName()};
    std::uint64_t first_log = 0;
    database.GetIntProperty(rocksdb::DB::Properties::kMinLogNumberToKeep, &first_log);
    std::vector<rocksdb::LiveFileMetaData> live;
    database.GetLiveFilesMetaData(&live);
    std::set<std::string> needed;
    for (const rocksdb::LiveFileMetaData& file : live) needed.insert(file.relative_filename);
    std::erase_if(files, [&](const std::string& file) {
        if (file.ends_with(".log")) return number_of(file) >= first_log;
        return !file.ends_with(".sst") || needed.contains(file);
    });
    return files;
}

}}  // namespace keyledger::ledger
