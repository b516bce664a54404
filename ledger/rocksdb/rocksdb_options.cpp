#include "ledger/rocksdb/rocksdb_options.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/log/file_checksum.hpp"
#include "ledger/log/file_owner.hpp"
#include "ledger/log/usage_counts.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/compaction_filter.h>
#include <rocksdb/convenience.h>
#include <rocksdb/env.h>
#include <rocksdb/file_checksum.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/merge_operator.h>
#include <rocksdb/options.h>
#include <rocksdb/perf_level.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include <algorithm>
#include <array>
#include <mutex>
#include <thread>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::array<std::string_view, columns_count> column_names{
    "default",     "events", "personal",  "tree", "streams", "history",
    "idempotency", "usage",  "snapshots", "meta", "raft",    "access",
};

constexpr std::size_t row_write_buffer_bytes = std::size_t{16} * 1024 * 1024;
constexpr std::size_t written_out_bytes = std::size_t{1} * 1024 * 1024;
constexpr std::size_t write_buffers_bytes_max = std::size_t{256} * 1024 * 1024;
constexpr std::size_t manifest_preallocated_bytes = std::size_t{64} * 1024;
constexpr std::size_t manifest_file_bytes_max = std::size_t{4} * 1024 * 1024;
constexpr int open_files_max = 512;
// Commits can wait for a short flush, so it must not queue behind the long ones of other columns.
constexpr int flushes_max = 3;
// With RocksDB's default of two, commits stop whenever a buffer fills before the last is flushed.
constexpr int write_buffers_max = 4;
constexpr std::size_t long_block_bytes = std::size_t{16} * 1024;
// What is read in a row is read ever further ahead, up to this.
constexpr std::size_t read_ahead_bytes_max = std::size_t{2} * 1024 * 1024;
constexpr double filter_bits_per_key = 10;
// RocksDB 9 would write format 6, which 7.8 can't read. Ledgers and backups move between builds.
constexpr std::uint32_t table_format = 5;
constexpr std::uint64_t day_seconds = 24 * 60 * 60;

class AddUsage final : public rocksdb::AssociativeMergeOperator {
public:
    const char* Name() const override { return "keyledger.AddUsage"; }

    bool Merge(const rocksdb::Slice&, const rocksdb::Slice* existing, const rocksdb::Slice& value,
               std::string* sum, rocksdb::Logger*) const override {
        *sum = existing ? merged_usage(existing->ToStringView(), value.ToStringView())
                        : value.ToString();
        return true;
    }
};

// Lives for one compaction, and holds all its rows to one time.
class DropExpired final : public rocksdb::CompactionFilter {
public:
    DropExpired(Family family, const RowTimes& times) : family_(family), times_(times) {}

    const char* Name() const override { return "keyledger.DropExpired"; }

    bool Filter(int, const rocksdb::Slice& key, const rocksdb::Slice& value, std::string*,
                bool*) const override {
        return is_expired(family_, key.ToStringView(), value.ToStringView(), times_);
    }

    bool FilterMergeOperand(int, const rocksdb::Slice& key,
                            const rocksdb::Slice& operand) const override {
        return is_expired(family_, key.ToStringView(), operand.ToStringView(), times_);
    }

private:
    Family family_;
    RowTimes times_;
};

class DropExpiredFactory final : public rocksdb::CompactionFilterFactory {
public:
    DropExpiredFactory(Family family, std::shared_ptr<const LedgerTime> ledger_time)
        : family_(family), ledger_time_(std::move(ledger_time)) {}

    const char* Name() const override { return "keyledger.DropExpired"; }

    std::unique_ptr<rocksdb::CompactionFilter> CreateCompactionFilter(
        const rocksdb::CompactionFilter::Context&) override {
        return std::make_unique<DropExpired>(family_, ledger_time_->load());
    }

private:
    Family family_;
    std::shared_ptr<const LedgerTime> ledger_time_;
};

// An access row's key but for the resource, the key's id and the seq at its end. Rows of one scope
// are put beside each other; those of a key's scopes come in turns, and a search from the top for
// each of them took a quarter of all time that the ledger thread needs for a new key.
// No range may be erased that begins with such a row (is_named_row says why).
class ScopeOfAccessRow final : public rocksdb::SliceTransform {
public:
    const char* Name() const override { return "keyledger.ScopeOfAccessRow"; }
    bool InDomain(const rocksdb::Slice& key) const override { return end_in(key) != 0; }
    rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
        return {key.data(), end_in(key)};
    }

private:
    // Behind workspace and scope, each ended by a zero byte.
    static std::size_t end_in(const rocksdb::Slice& key) {
        const std::string_view text = key.ToStringView();
        const std::size_t workspace = text.find('\0');
        return workspace == std::string_view::npos ? 0 : text.find('\0', workspace + 1) + 1;
    }
};

// New keys have ascending ids, so their rows are found quickly from the last one that was written.
class KeyRow final : public rocksdb::SliceTransform {
public:
    const char* Name() const override { return "keyledger.KeyRow"; }
    bool InDomain(const rocksdb::Slice& key) const override { return key.size() == key_row_bytes; }
    rocksdb::Slice Transform(const rocksdb::Slice& key) const override { return {key.data(), 0}; }
};

class NamedRow final : public rocksdb::SliceTransform {
public:
    const char* Name() const override { return "keyledger.NamedRow"; }
    bool InDomain(const rocksdb::Slice& key) const override {
        return is_named_row(key.ToStringView());
    }
    rocksdb::Slice Transform(const rocksdb::Slice& key) const override { return key; }
};

// RocksDB adds flush threads when it opens, with the priority of the opening thread.
class PatientFlushes final : public rocksdb::EventListener {
public:
    void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override {
        begin_thread("rocksdb:high", Pace::patient);
    }
};

// Raft entries are also stored as events, and are erased soon. Two thirds of a snapshot are hashes
// and random ids, and a start waits for it.
//
// Each file says how it is compressed, so files of older versions stay readable, and older versions
// can read these. The write-ahead log is not compressed (wal_compression): RocksDB 7.8 loses
// records when it reads such a log after a crash.
rocksdb::CompressionType compression(Column column) {
    if (column == Column::raft || column == Column::snapshots) return rocksdb::kNoCompression;
    const auto supported = rocksdb::GetSupportedCompressions();
    for (const auto type : {rocksdb::kZSTD, rocksdb::kLZ4Compression})
        if (std::ranges::find(supported, type) != supported.end()) return type;
    return rocksdb::kNoCompression;
}

// Higher levels save less than 1 % more.
constexpr int zstd_level = 1;

// Read many rows at a time: larger blocks take less work, and compress better.
bool has_long_blocks(Column column) {
    return column == Column::events || column == Column::history;
}

// Where single rows are looked up that are often not there.
bool wants_filter(Column column) {
    return column == Column::idempotency || column == Column::streams;
}

// New rows have ascending keys, so their files sink to level 2 without being rewritten. Level 1 is
// kept empty: on the way through it, RocksDB cuts a file of scattered changes into pieces that skip
// the unchanged files below (level_compaction_dynamic_file_size).
void keep_files_small(rocksdb::ColumnFamilyOptions& family) {
    constexpr std::size_t file_bytes = std::size_t{1} * 1024 * 1024;
    constexpr std::size_t buffer_bytes = 2 * file_bytes;
    family.write_buffer_size = std::min(family.write_buffer_size, buffer_bytes);
    family.max_write_buffer_number = 2 * row_write_buffer_bytes / buffer_bytes;
    family.target_file_size_base = file_bytes;
    family.max_compaction_bytes = 2 * buffer_bytes;  // a larger file is split instead of moved
    family.level0_file_num_compaction_trigger = 1;
    family.max_bytes_for_level_base = 1;
    family.max_bytes_for_level_multiplier = 1e15;
    // Files that wait to be moved hardly overlap, so they are no reason to hold up commits.
    family.level0_slowdown_writes_trigger = unreachable_file_count;
    family.level0_stop_writes_trigger = unreachable_file_count;
    family.soft_pending_compaction_bytes_limit = 0;
    family.hard_pending_compaction_bytes_limit = 0;
}

rocksdb::ColumnFamilyOptions family_options(Column column, const OpenOptions& options,
                                            const std::shared_ptr<rocksdb::Cache>& cache,
                                            const std::shared_ptr<const LedgerTime>& ledger_time) {
    rocksdb::ColumnFamilyOptions family;
    family.compression = compression(column);
    family.compression_opts.level = zstd_level;
    family.write_buffer_size = column == Column::events
                                   ? options.write_buffer_bytes
                                   : std::min(options.write_buffer_bytes, row_write_buffer_bytes);
    family.max_write_buffer_number = write_buffers_max;
    family.level0_slowdown_writes_trigger = slowing_file_count;
    family.level0_stop_writes_trigger = stopping_file_count;
    // The sizes below count from level 1. RocksDB 9 would fill the last level first.
    family.level_compaction_dynamic_level_bytes = false;
    if (has_small_files(column)) keep_files_small(family);
    rocksdb::BlockBasedTableOptions table;
    table.format_version = table_format;
    table.block_cache = cache;
    table.no_block_cache = column == Column::snapshots;  // Read once, when the program starts.
    if (has_long_blocks(column)) table.block_size = long_block_bytes;
    table.max_auto_readahead_size = read_ahead_bytes_max;
    if (wants_filter(column))
        table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(filter_bits_per_key));
    family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));

    auto& searched_from = family.memtable_insert_with_hint_prefix_extractor;
    if (column == Column::access) searched_from = std::make_shared<ScopeOfAccessRow>();
    if (column == Column::streams || column == Column::history)
        searched_from = std::make_shared<KeyRow>();
    if (column == Column::meta || column == Column::raft || column == Column::tree)
        searched_from = std::make_shared<NamedRow>();

    // Rows that lie still are looked at again after that long, so that the expired ones go.
    if (column == Column::usage) {
        family.merge_operator = std::make_shared<AddUsage>();
        family.compaction_filter_factory =
            std::make_shared<DropExpiredFactory>(Family::usage, ledger_time);
        family.periodic_compaction_seconds = 7 * day_seconds;
    }
    if (column == Column::idempotency) {
        family.compaction_filter_factory =
            std::make_shared<DropExpiredFactory>(Family::idempotency, ledger_time);
        family.periodic_compaction_seconds = day_seconds;
        // Nearly every slot that is looked up is new, which spares a search of each memtable.
        family.memtable_whole_key_filtering = true;
        family.memtable_prefix_bloom_size_ratio = 0.02;
    }
    if (column == Column::index) {
        family.compaction_filter_factory =
            std::make_shared<DropExpiredFactory>(Family::index, ledger_time);
        family.periodic_compaction_seconds = 7 * day_seconds;
        // New files are small and overlap all others, so each compaction rewrites all of level 1.
        family.target_file_size_base = written_out_bytes;
        family.max_bytes_for_level_base = 4 * written_out_bytes;
    }
    if (column == Column::history) {
        family.compaction_filter_factory =
            std::make_shared<DropExpiredFactory>(Family::history, ledger_time);
        family.periodic_compaction_seconds = 30 * day_seconds;
    }
    return family;
}

rocksdb::WALRecoveryMode recovery_mode(OpenOptions::Damage damage) {
    using Mode = rocksdb::WALRecoveryMode;
    switch (damage) {
        case OpenOptions::Damage::refuse:
            return Mode::kTolerateCorruptedTailRecords;
        case OpenOptions::Damage::stop_before:
            return Mode::kPointInTimeRecovery;
        case OpenOptions::Damage::leave_out:
            return Mode::kSkipAnyCorruptedRecords;
    }
    return Mode::kAbsoluteConsistency;
}

rocksdb::WriteOptions write_options(bool sync) {
    rocksdb::WriteOptions options;
    options.sync = sync;
    options.protection_bytes_per_key = protection_bytes_per_key;
    return options;
}

template <class Value>
void raise(std::atomic<Value>& value, Value at_least) {
    Value known = value.load();
    while (known < at_least && !value.compare_exchange_weak(known, at_least)) {
    }
}

}  // namespace

void LedgerTime::set_now(Timestamp time) {
    raise(now_, time);
}

void LedgerTime::set_details_from(Timestamp time, std::uint64_t seq) {
    raise(details_from_, time);
    raise(uses_from_, seq);
}

void LedgerTime::set_reads_from(std::uint64_t seq) {
    raise(reads_from_, seq);
}

Column column_of(Family family) {
    switch (family) {
        case Family::streams:
            return Column::streams;
        case Family::history:
            return Column::history;
        case Family::idempotency:
            return Column::idempotency;
        case Family::usage:
            return Column::usage;
        case Family::snapshots:
            return Column::snapshots;
        case Family::meta:
            return Column::meta;
        case Family::tree:
            return Column::tree;
        case Family::access:
            return Column::access;
        case Family::raft:
            return Column::raft;
        case Family::index:
            break;
    }
    return Column::index;
}

std::string_view name_of(Family family) {
    return column_names[static_cast<std::size_t>(column_of(family))];
}

bool is_named_row(std::string_view key) {
    const auto is_of_name = [](char c) { return c == '_' || c == '.' || (c >= 'a' && c <= 'z'); };
    return !key.empty() && std::ranges::all_of(key, is_of_name);
}

rocksdb::DBOptions database_options(const OpenOptions& options) {
    const bool creates = options.mode == OpenOptions::Mode::create;
    rocksdb::DBOptions database;
    if (options.env)
        database.env = options.env.get();
    else if (options.mode != OpenOptions::Mode::read_only)
        database.env = &env_of_owner();
    database.create_if_missing = creates;
    database.error_if_exists = creates;
    database.create_missing_column_families = creates;

    // With RocksDB's default a flipped bit in the middle of the write-ahead log opens without an
    // error, and all after it is gone. This one refuses, and lets a tail go that a crash left
    // unfinished.
    database.wal_recovery_mode = recovery_mode(options.damage);
    // By default 4 MiB, which a nearly full disk may not have to spare.
    database.manifest_preallocation_size = manifest_preallocated_bytes;
    database.max_manifest_file_size = manifest_file_bytes_max;  // every backup uploads it
    database.recycle_log_file_num = 0;  // a file used again would end in old records
    database.manual_wal_flush = false;
    database.max_total_wal_size = options.write_ahead_bytes_max;
    database.paranoid_checks = true;
    database.max_bgerror_resume_count = 0;  // a disk that failed is not tried again
#if ROCKSDB_MAJOR < 10
    // No start reads that file, and options must also change on a full disk (let_writes_wait).
    database.fail_if_options_file_error = false;
#endif
    database.file_checksum_gen_factory = file_checksums();

    // A file that is written out in one go at its end holds up the next commit, which waits for the
    // same disk. So its writer waits for each piece before it goes on.
    database.bytes_per_sync = written_out_bytes;
    database.strict_bytes_per_sync = true;

    database.db_write_buffer_size = write_buffers_bytes_max;
    database.max_open_files = open_files_max;
    database.max_background_flushes = flushes_max;
    database.max_background_compactions = 1;
    database.listeners.push_back(std::make_shared<PatientFlushes>());
    // One that is made anew (RocksdbLog::clear) may be missing after a crash.
    database.create_missing_column_families = true;
    database.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
    return database;
}

void make_background_threads(const rocksdb::DBOptions& options) {
    const auto make = [&] {
        begin_thread("rocksdb", Pace::patient);
        // One thread for automatic compactions, and one so that an erasure's needn't queue behind
        // them. Env's own functions end in a jump to an unlock, which ThreadSanitizer would blame
        // on this caller.
        rocksdb::DBOptions(options).IncreaseParallelism(2);
    };
    // All databases share the threads, and another call would end all flush threads but one.
    static std::once_flag made;
    std::call_once(made, [&] { std::thread(make).join(); });
}

std::vector<rocksdb::ColumnFamilyDescriptor> column_families(
    const OpenOptions& options, const std::shared_ptr<const LedgerTime>& ledger_time) {
    const std::shared_ptr<rocksdb::Cache> cache = rocksdb::NewLRUCache(options.block_cache_bytes);
    std::vector<rocksdb::ColumnFamilyDescriptor> families;
    for (std::size_t i = 0; i < columns_count; ++i)
        families.emplace_back(
            std::string(column_names[i]),
            family_options(Column{static_cast<std::uint8_t>(i)}, options, cache, ledger_time));
    return families;
}

rocksdb::ReadOptions scan_options() {
    rocksdb::ReadOptions options;
    options.ignore_range_deletions = true;
    return options;
}

rocksdb::WriteOptions synced_write() {
    return write_options(true);
}

rocksdb::WriteOptions unsynced_write() {
    return write_options(false);
}

void count_nothing() {
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
}

}}  // namespace keyledger::ledger
