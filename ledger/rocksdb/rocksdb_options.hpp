#pragma once
// How RocksDB is set up: what a ledger asks of it, and what each column family is for.

#include "ledger/base/time.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"

#include <atomic>
#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

namespace rocksdb {
struct ColumnFamilyDescriptor;
struct DBOptions;
struct ReadOptions;
struct WriteOptions;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// The column families, in the order they are opened in. The first is RocksDB's default one.
enum class Column : std::uint8_t {
    index,
    events,
    personal,
    tree,
    streams,
    history,
    idempotency,
    usage,
    snapshots,
    meta,
    raft,
    access,
};
inline constexpr std::size_t columns_count = 12;

// An erasure rewrites each file of these columns that holds an erased value.
constexpr bool has_small_files(Column column) {
    return column == Column::personal || column == Column::snapshots;
}
// The files in level 0 at which writes slow down, and stop. An import can reach RocksDB's defaults
// of 20 and 36 during one long compaction of another column.
inline constexpr int slowing_file_count = 64, stopping_file_count = 96;
// A number of files in level 0 at which writes never have to wait.
inline constexpr int unreachable_file_count = 1 << 30;

Column column_of(Family family);

// Only these families may have range tombstones. Scans of the others ignore them.
constexpr bool has_erased_ranges(Family family) {
    return family == Family::raft || family == Family::snapshots || family == Family::index ||
           family == Family::meta;
}

// The options for every iterator that reads files.
//
// Before 8.4.4, the code that applies range tombstones drops the error if an iterator moves on to
// the next file of a level and can't read it (facebook/rocksdb#11782 and #11786). The scan then
// lacks the rest of that level but continues in the others, so a seek after its last row proves
// nothing. These options bypass that code, which otherwise runs even without any tombstone.
rocksdb::ReadOptions scan_options();
// Of the column family that it is.
std::string_view name_of(Family family);

// Whether a key is a name, as of the few rows that are written again with each batch: each has a
// place of its own, from where the next place is searched. No range may be erased that begins with
// one: RocksDB 7.8 then takes that place for one among its erased ranges, and aborts.
bool is_named_row(std::string_view key);
// Rows of `streams` and `history` with keys of this length, a key's id and a number, share such a
// place.
inline constexpr std::size_t key_row_bytes = 24;

// What compactions take the time from that rows expire by.
class LedgerTime {
public:
    explicit LedgerTime(Timestamp time = {}) : now_(time) {}
    RowTimes load() const {
        return {now_.load(), details_from_.load(), uses_from_.load(), reads_from_.load()};
    }
    // None of them goes back.
    void set_now(Timestamp time);
    void set_details_from(Timestamp time, std::uint64_t seq);
    void set_reads_from(std::uint64_t seq);

private:
    std::atomic<Timestamp> now_, details_from_{Timestamp{}};
    std::atomic<std::uint64_t> uses_from_{0}, reads_from_{0};
};

rocksdb::DBOptions database_options(const OpenOptions& options);

// Makes the threads that write and merge files, unless they are there. RocksDB would make them when
// it opens, and then they have the turn of who opens it.
void make_background_threads(const rocksdb::DBOptions& options);

// One for each Column, in order. `ledger_time` is kept as long as they are used.
std::vector<rocksdb::ColumnFamilyDescriptor> column_families(
    const OpenOptions& options, const std::shared_ptr<const LedgerTime>& ledger_time);

// Of each row from when it is put into a batch until it is in memory.
inline constexpr std::size_t protection_bytes_per_key = 8;

// A write that is durable when it returns; and one that is only with the next of those.
rocksdb::WriteOptions synced_write();
rocksdb::WriteOptions unsynced_write();

// RocksDB counts its steps a thread, for nobody here; it shows in profiles of long writes and
// scans. Keeps it from that on the calling thread.
void count_nothing();

}}  // namespace keyledger::ledger
