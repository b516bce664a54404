#include "ledger/rocksdb/rocksdb_compact.hpp"

#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_files.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <algorithm>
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

using TableFile = rocksdb::SstFileMetaData;

// Level 0 lists its newest file first, and the others list their files by key.
std::vector<rocksdb::LevelMetaData> levels_of(rocksdb::DB& database,
                                              rocksdb::ColumnFamilyHandle* column) {
    rocksdb::ColumnFamilyMetaData all;
    database.GetColumnFamilyMetaData(column, &all);
    return std::move(all.levels);
}

// Moves these rows down to the deepest level that has any of them.
rocksdb::Status push_down(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                          const rocksdb::Slice& first, const rocksdb::Slice& last) {
    rocksdb::CompactRangeOptions how = whole_files();
    how.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kSkip;
    return database.CompactRange(how, column, &first, &last);
}

// Naming one row moves its whole file to level 1. The file's whole range would also rewrite all
// deeper files between its rows, so that is only for a file which is still there afterwards.
rocksdb::Status empty_level_zero(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                                 rocksdb::SequenceNumber flushed) {
    rocksdb::Status status;
    for (const bool is_whole : {false, true}) {
        const auto levels = levels_of(database, column);
        for (const TableFile& file : levels.front().files)
            if (status.ok() && file.smallest_seqno <= flushed)
                status = push_down(database, column, file.smallestkey,
                                   is_whole ? file.largestkey : file.smallestkey);
    }
    return status;
}

// A file has only one version of a row, since nothing here takes RocksDB's snapshots. So an old
// version is always below another file. Background compactions only move rows downwards, which is
// why listing the files again for each level misses none.
rocksdb::Status drop_old_versions(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                                  rocksdb::SequenceNumber flushed) {
    rocksdb::Status status = empty_level_zero(database, column, flushed);
    for (int level = 1; level + 1 < database.NumberLevels(column); ++level) {
        const auto levels = levels_of(database, column);
        const auto upper = levels.begin() + level;
        for (const TableFile& file : upper->files) {
            const auto overlaps = [&](const rocksdb::LevelMetaData& lower) {
                const auto next = std::ranges::lower_bound(lower.files, file.smallestkey, {},
                                                           &TableFile::largestkey);
                return next != lower.files.end() && next->smallestkey <= file.largestkey;
            };
            if (status.ok() && std::any_of(upper + 1, levels.end(), overlaps))
                status = push_down(database, column, file.smallestkey, file.largestkey);
        }
    }
    return status;
}

// Each purge leaves a tiny file in most columns. Four of them in level 0 would make RocksDB rewrite
// all of level 1, and in deeper levels they would pile up. Files that are newer than the flush are
// left alone, because RocksDB 7.8 may misorder them against the rows that are still in memory.
void join_tiny_files(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                     rocksdb::SequenceNumber flushed) {
    constexpr std::uint64_t tiny_bytes_max = std::uint64_t{128} * 1024;
    const auto is_tiny = [&](const TableFile& file) {
        return file.size <= tiny_bytes_max && file.largest_seqno <= flushed;
    };
    rocksdb::CompactionOptions how;
    how.compression = rocksdb::kDisableCompressionOption;  // means: as the column says
    for (const rocksdb::LevelMetaData& level : levels_of(database, column)) {
        for (auto file = level.files.begin(); file != level.files.end();) {
            std::vector<std::string> names;
            for (; file != level.files.end() && is_tiny(*file); ++file) names.push_back(file->name);
            if (names.empty()) ++file;
            // This only saves work, and fails if a background compaction has taken a file.
            if (names.size() > 1) (void)database.CompactFiles(how, column, names, level.level);
        }
    }
}

// "000123.log" is 123.
std::uint64_t number_of(std::string_view file) {
    std::uint64_t number = 0;
    std::from_chars(file.data(), file.data() + file.size(), number);
    return number;
}

}  // namespace

Result<bool, LogFault> compact_columns(rocksdb::DB& database,
                                       const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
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

Result<bool, LogFault> purge_files(rocksdb::DB& database,
                                   const std::vector<rocksdb::ColumnFamilyHandle*>& columns) {
    const rocksdb::SequenceNumber flushed = database.GetLatestSequenceNumber();
    rocksdb::Status status = database.Flush(rocksdb::FlushOptions(), columns);
    for (std::size_t i = 0; i < columns.size() && status.ok(); ++i) {
        const auto which = static_cast<Column>(i);
        if (has_small_files(which)) status = drop_old_versions(database, columns[i], flushed);
        // Only the entries since the erasure are left to be written.
        if (which == Column::raft)
            status = database.CompactRange(whole_files(), columns[i], nullptr, nullptr);
        if (status.ok()) join_tiny_files(database, columns[i], flushed);
    }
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
