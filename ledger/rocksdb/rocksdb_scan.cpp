#include "ledger/rocksdb/rocksdb_scan.hpp"

#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_leaves.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>
#include <rocksdb/table_properties.h>

#include <cstdint>
#include <set>
#include <span>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

// From so many events on a scan leaves the cache to others.
constexpr std::uint64_t long_scan_events = 10'000;

// Both iterators look at one moment, so that an event and its personal values belong together.
class Cursor final : public EventCursor {
public:
    Cursor(rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
           KnownKeys& known, ScanRange range, std::function<void(const LogFault&)> on_fault)
        : database_(database),
          leaves_(database, columns, known),
          range_(range),
          on_fault_(std::move(on_fault)) {
        if (range_.from >= range_.until) return;
        count_nothing();
        rocksdb::ReadOptions read = scan_options();
        read.fill_cache = range_.until - range_.from < long_scan_events;
        std::vector<rocksdb::Iterator*> both;
        const rocksdb::Status status =
            database_.NewIterators(read,
                                   {columns[static_cast<std::size_t>(Column::events)],
                                    columns[static_cast<std::size_t>(Column::personal)]},
                                   &both);
        if (!status.ok()) {
            fail(fault_of("scan", database_.GetName(), status));
            return;
        }
        events_.reset(both[0]);
        personal_.reset(both[1]);
        events_->Seek(key_of_seq(range_.from));
        personal_->Seek(key_of_seq(range_.from));
        find_personal();
    }

    std::optional<Item> next() override {
        if (!status_ || range_.from >= range_.until) return std::nullopt;
        if (begun_) events_->Next();
        begun_ = true;
        if (!events_->Valid() || seq_at(*events_) != range_.from) return missing();
        if (personal_seq_ < range_.from) {
            personal_->Next();
            find_personal();
            if (!status_) return std::nullopt;
        }
        const bool is_there = personal_seq_ == range_.from;
        std::string_view leaf = events_->value().ToStringView();
        if (is_packed(leaf)) {
            if (const auto unpacked = leaves_.unpack(range_.from, leaf, unpacked_); !unpacked) {
                fail(unpacked.error());
                return std::nullopt;
            }
            leaf = unpacked_;
        }
        return Item{.seq = range_.from++,
                    .leaf = leaf,
                    .personal = is_there ? personal_->value().ToStringView() : ""};
    }

    const Result<void, LogFault>& status() const override { return status_; }

private:
    std::optional<Item> missing() {
        if (!events_->Valid() && !events_->status().ok()) {
            fail(fault_of("scan", database_.GetName(), events_->status()));
        } else {
            fail({"scan " + database_.GetName() + ": event " + std::to_string(range_.from) +
                  " is missing"});
        }
        return std::nullopt;
    }

    // Few events have personal values: their end is looked for once, not with each event.
    void find_personal() {
        personal_seq_ = personal_->Valid() ? seq_at(*personal_) : UINT64_MAX;
        if (!personal_->Valid() && !personal_->status().ok())
            fail(fault_of("scan", database_.GetName(), personal_->status()));
    }

    void fail(LogFault fault) {
        if (on_fault_) on_fault_(fault);
        status_ = std::move(fault);
    }

    rocksdb::DB& database_;
    RocksdbLeaves leaves_;
    std::string unpacked_;  // the leaf given last, if it was stored packed
    ScanRange range_;  // what is still to come
    std::function<void(const LogFault&)> on_fault_;
    std::unique_ptr<rocksdb::Iterator> events_, personal_;
    bool begun_ = false;              // `events_` stands at the event given last,
    std::uint64_t personal_seq_ = 0;  // and `personal_` at the values of this one, or at its end
    Result<void, LogFault> status_;
};

// Walks through a range of rows in either order.
class RowWalk {
public:
    RowWalk(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
            const rocksdb::ReadOptions& read, const RowScan& scan)
        : database_(database),
          column_(column),
          read_(read),
          is_forward_(scan.order == RowOrder::forward),
          end_(is_forward_ ? scan.until : scan.from),
          rows_(database.NewIterator(read, column)) {
        is_forward_ ? rows_->Seek(scan.from) : rows_->SeekToLast();
    }

    bool has_row() const { return rows_->Valid(); }
    std::string_view key() const { return rows_->key().ToStringView(); }
    std::string_view value() const { return rows_->value().ToStringView(); }
    rocksdb::Status status() const { return jumped_.ok() ? rows_->status() : jumped_; }
    void step() { is_forward_ ? rows_->Next() : rows_->Prev(); }

    // False if a block on the way to the other's row, or to the end, can't be read.
    bool catch_up_with(const RowWalk& other) {
        constexpr std::size_t walked_bytes_max = std::size_t{256} * 1024;
        const std::string_view goal = other.has_row() ? other.key() : end_;
        for (std::size_t bytes = 0; has_row() && precedes(key(), goal); step()) {
            bytes += key().size() + value().size();
            if (bytes > walked_bytes_max) return jump_to(goal);
        }
        return status().ok();
    }

private:
    bool precedes(std::string_view one, std::string_view other) const {
        return is_forward_ ? one < other : one > other;
    }

    rocksdb::Status seek(rocksdb::Iterator& rows, std::string_view row) const {
        is_forward_ ? rows.Seek(row) : rows.SeekForPrev(row);
        return rows.status();
    }

    // An erased snapshot can have gigabytes. RocksDB loses errors where it enters a file, so only
    // those blocks are read.
    bool jump_to(std::string_view goal) {
        jumped_ = enter_files_before(goal);
        return jumped_.ok() && seek(*rows_, goal).ok();
    }

    // This walk's first seek has entered the files of level 0. Each backward seek would read a
    // block of all of them again, and an import can leave a thousand there. So the other files are
    // entered by an iterator that leaves level 0 out.
    rocksdb::Status enter_files_before(std::string_view goal) const {
        rocksdb::ColumnFamilyMetaData all;
        database_.GetColumnFamilyMetaData(column_, &all);
        std::set<std::uint64_t> level_zero;
        for (const rocksdb::SstFileMetaData& file : all.levels.front().files)
            level_zero.insert(file.file_number);
        rocksdb::ReadOptions read = read_;
        read.table_filter = [&](const rocksdb::TableProperties& file) {
            return !level_zero.contains(file.orig_file_number);
        };
        const std::unique_ptr<rocksdb::Iterator> deeper(database_.NewIterator(read, column_));
        for (const rocksdb::LevelMetaData& level : std::span(all.levels).subspan(1)) {
            for (const rocksdb::SstFileMetaData& file : level.files) {
                const std::string& entry = is_forward_ ? file.smallestkey : file.largestkey;
                if (!precedes(key(), entry) || !precedes(entry, goal)) continue;
                if (rocksdb::Status status = seek(*deeper, entry); !status.ok()) return status;
            }
        }
        return rocksdb::Status::OK();
    }

    rocksdb::DB& database_;
    rocksdb::ColumnFamilyHandle* column_;
    rocksdb::ReadOptions read_;
    bool is_forward_;
    std::string_view end_;
    std::unique_ptr<rocksdb::Iterator> rows_;
    rocksdb::Status jumped_;
};

}  // namespace

Result<StoredEvent, LogFault> read_event(rocksdb::DB& database,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                         KnownKeys& known, std::uint64_t seq) {
    const std::string key = key_of_seq(seq);
    const auto get = [&](Column which, std::string& value) {
        return database.Get(rocksdb::ReadOptions(), columns[static_cast<std::size_t>(which)], key,
                            &value);
    };
    StoredEvent event;
    std::string stored;
    rocksdb::Status status = get(Column::events, stored);
    if (status.IsNotFound())
        return LogFault{"read " + database.GetName() + ": event " + std::to_string(seq) +
                        " is missing"};
    if (status.ok()) status = get(Column::personal, event.personal);
    if (!status.ok() && !status.IsNotFound()) return read_fault(database.GetName(), status);
    if (!is_packed(stored)) {
        event.leaf = std::move(stored);
    } else {
        TRY(RocksdbLeaves(database, columns, known).unpack(seq, stored, event.leaf));
    }
    return event;
}

rocksdb::Status visit_rows(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                           const RowScan& scan, const VisitRow& visit) {
    if (scan.from >= scan.until) return rocksdb::Status::OK();
    const rocksdb::Slice lower = scan.from, upper = scan.until;
    rocksdb::ReadOptions read = scan_options();
    read.iterate_lower_bound = &lower;
    read.iterate_upper_bound = &upper;
    // An iterator that hides erased ranges may hide errors too, so one that hides neither reads the
    // same blocks beside it.
    std::optional<RowWalk> witness;
    if (has_erased_ranges(scan.family)) {
        witness.emplace(database, column, read, scan);
        read.ignore_range_deletions = false;
    }
    for (RowWalk rows(database, column, read, scan);; rows.step()) {
        if (witness && !witness->catch_up_with(rows)) return witness->status();
        if (!rows.has_row() || !visit(rows.key(), rows.value())) return rows.status();
        // It goes first, so that the other one usually finds the block in the cache.
        if (witness && witness->has_row() && witness->key() == rows.key()) witness->step();
    }
}

std::unique_ptr<EventCursor> scan_events(rocksdb::DB& database,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                         KnownKeys& known, ScanRange range,
                                         const std::function<void(const LogFault&)>& on_fault) {
    return std::make_unique<Cursor>(database, columns, known, range, on_fault);
}

}}  // namespace keyledger::ledger
