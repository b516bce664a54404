#include "ledger/rocksdb/rocksdb_scan.hpp"

#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_leaves.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>

#include <cstdint>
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
        rocksdb::ReadOptions read;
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
        if (fault_ || range_.from >= range_.until) return std::nullopt;
        if (begun_) events_->Next();
        begun_ = true;
        if (!events_->Valid() || seq_at(*events_) != range_.from) return missing();
        if (personal_seq_ < range_.from) {
            personal_->Next();
            find_personal();
            if (fault_) return std::nullopt;
        }
        const bool is_there = personal_seq_ == range_.from;
        std::string_view leaf = events_->value().ToStringView();
        if (is_packed(leaf)) {
            if (auto fault = leaves_.unpack(range_.from, leaf, unpacked_)) {
                fail(std::move(*fault));
                return std::nullopt;
            }
            leaf = unpacked_;
        }
        return Item{.seq = range_.from++,
                    .leaf = leaf,
                    .personal = is_there ? personal_->value().ToStringView() : ""};
    }

    const std::optional<LogFault>& fault() const override { return fault_; }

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
        fault_ = std::move(fault);
    }

    rocksdb::DB& database_;
    RocksdbLeaves leaves_;
    std::string unpacked_;  // the leaf given last, if it was stored packed
    ScanRange range_;  // what is still to come
    std::function<void(const LogFault&)> on_fault_;
    std::unique_ptr<rocksdb::Iterator> events_, personal_;
    bool begun_ = false;              // `events_` stands at the event given last,
    std::uint64_t personal_seq_ = 0;  // and `personal_` at the values of this one, or at its end
    std::optional<LogFault> fault_;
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
    if (!status.ok() && !status.IsNotFound()) return fault_of("read", database.GetName(), status);
    if (!is_packed(stored)) {
        event.leaf = std::move(stored);
    } else if (auto fault =
                   RocksdbLeaves(database, columns, known).unpack(seq, stored, event.leaf)) {
        return std::move(*fault);
    }
    return event;
}

rocksdb::Status visit_rows(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                           std::string_view from, std::string_view until, const VisitRow& visit) {
    if (from >= until) return rocksdb::Status::OK();
    const rocksdb::Slice upper = until;
    rocksdb::ReadOptions read;
    read.iterate_upper_bound = &upper;
    const std::unique_ptr<rocksdb::Iterator> found(database.NewIterator(read, column));
    for (found->Seek(from); found->Valid(); found->Next())
        if (!visit(found->key().ToStringView(), found->value().ToStringView()))
            return rocksdb::Status::OK();
    return found->status();
}

rocksdb::Status visit_rows_backward(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                                    std::string_view from, std::string_view until,
                                    const VisitRow& visit) {
    if (from >= until) return rocksdb::Status::OK();
    const rocksdb::Slice lower = from, upper = until;
    rocksdb::ReadOptions read;
    read.iterate_lower_bound = &lower;
    read.iterate_upper_bound = &upper;
    const std::unique_ptr<rocksdb::Iterator> found(database.NewIterator(read, column));
    for (found->SeekToLast(); found->Valid(); found->Prev())
        if (!visit(found->key().ToStringView(), found->value().ToStringView()))
            return rocksdb::Status::OK();
    return found->status();
}

std::unique_ptr<EventCursor> scan_events(rocksdb::DB& database,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                         KnownKeys& known, ScanRange range,
                                         const std::function<void(const LogFault&)>& on_fault) {
    return std::make_unique<Cursor>(database, columns, known, range, on_fault);
}

}}  // namespace keyledger::ledger
