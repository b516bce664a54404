#include "projections/replay/derived_check.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/log/usage_counts.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/use_list.hpp"
#include "projections/indexes/use_tail.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/tables/tables.hpp"
#include "projections/usage/daily_check.hpp"

#include <array>
#include <cassert>
#include <map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

// Above all row keys.
const std::string keys_end(64, '\xff');

// Of rows in any order. That of usage rows is linear in their counts, since such rows are added up.
// A list of uses counts as a row for each: which of them share a list depends on when it was
// written.
class RowSum {
public:
    // Uses before `uses_from` were removed by a rule: a list may still name them.
    void add(Family family, std::string_view key, std::string_view value, std::uint64_t uses_from) {
        if (family == Family::history)
            if (const auto seqs = listed_uses(key, value)) return add_uses(key, *seqs, uses_from);
        const auto counts = family == Family::usage ? decode_usage_counts(value) : std::nullopt;
        if (!counts) return add(hash_of(key, value), 1);
        for (std::size_t i = 0; i < counts->by_outcome.size(); ++i) {
            if (counts->by_outcome[i] == 0) continue;
            add(hash_of(key, std::to_string(i)), counts->by_outcome[i]);
        }
        if (counts->cost > 0) add(hash_of(key, "cost"), counts->cost);
        if (counts->refunded > 0) add(hash_of(key, "refunded"), counts->refunded);
        if (counts->excess > 0) add(hash_of(key, "excess"), counts->excess);
        for (const PaidUnits& line : counts->paid) {
            std::string name = line.environment + (line.is_opening ? "\n+" : "\n") +
                               std::to_string(line.used_at.time_since_epoch().count());
            for (const std::int64_t part : {line.from_plan, line.from_credits, line.overage})
                add(hash_of(key, name += '.'), static_cast<std::uint64_t>(part));
        }
    }
    // A stored list may still name events that a rule has removed since.
    void add_index_row(std::string_view key, std::string_view value, const RowTimes& times) {
        if (const std::optional<std::uint64_t> from = listed_from(key, times)) {
            std::string kept;
            for (const std::uint64_t seq : listed_events(key, value))
                if (seq >= *from) append_u64(kept, seq);
            if (!kept.empty()) add(hash_of(key, kept), 1);
        } else if (key != index_end_row && key < usage_index_begin) {
            const bool is_sum = key.starts_with(static_cast<char>(IndexRow::sum));
            add(is_sum ? Family::usage : Family::index, key, value, 0);
        }
    }
    friend bool operator==(const RowSum&, const RowSum&) = default;

private:
    static Digest hash_of(std::string_view key, std::string_view value) {
        std::string size;
        append_u64(size, key.size());
        return sha256({size, key, value});
    }
    void add_uses(std::string_view list_key, const std::vector<std::uint64_t>& seqs,
                  std::uint64_t uses_from) {
        const std::string_view id = list_key.substr(0, list_key.size() - u64_bytes);
        for (const std::uint64_t seq : seqs) {
            if (seq < uses_from) continue;
            std::string key(id);
            append_u64(key, seq);
            add(hash_of(key, "U"), 1);
        }
    }
    void add(const Digest& hash, std::uint64_t times) {
        const std::string_view bytes = view_of(hash);
        for (std::size_t i = 0; i < lanes_.size(); ++i) {
            lanes_[i] += times * load_u64(bytes.substr(8 * i, 8));
        }
    }
    std::array<std::uint64_t, 4> lanes_{};
};

// Reads a log, and sums the rows that would be written beside it in place of writing them.
class SummingLog final : public EventLog {
public:
    SummingLog(const EventLog& log, const RowTimes& times) : log_(log), times_(times) {}

    const RowSum& sum(Family family) { return sums_[family]; }
    void add(Family family, std::string_view key, std::string_view value) {
        if (is_expired(family, key, value, times_)) return;
        if (family == Family::index) return sums_[family].add_index_row(key, value, times_);
        sums_[family].add(family, key, value, times_.uses_from);
    }
    // All that the log holds of a family.
    void add_stored(Family family) {
        log_.rows(family, "", keys_end, [&](std::string_view key, std::string_view value) {
            add(family, key, value);
            return true;
        });
    }

    Result<void, LogFault> append(const LogBatch&) override {
        assert(false && "nothing is appended in a replay");
        return LogFault{"append"};
    }
    std::uint64_t next_seq() const override { return log_.next_seq(); }
    std::optional<StoredEvent> read(std::uint64_t seq) const override { return log_.read(seq); }
    std::unique_ptr<EventCursor> scan(std::uint64_t seq) const override { return log_.scan(seq); }
    std::optional<std::string> row(Family family, std::string_view key) const override {
        if (family != Family::meta) return {};
        const auto found = meta_.find(key);
        return found == meta_.end() ? std::nullopt : std::optional(found->second);
    }
    void rows(Family, std::string_view, std::string_view,
              const std::function<bool(std::string_view, std::string_view)>&) const override {}
    void rows_backward(
        Family, std::string_view, std::string_view,
        const std::function<bool(std::string_view, std::string_view)>&) const override {}
    Result<void, LogFault> put(const std::vector<Row>& rows) override {
        for (const Row& row : rows) take(row.family, row.key, row.value);
        return {};
    }
    Result<void, LogFault> ingest(const std::function<void(const RowSink&)>& rows) override {
        rows([this](Family family, std::string_view key, std::string_view value) {
            take(family, key, value);
        });
        return {};
    }
    Result<void, LogFault> erase(Family, std::string_view, std::string_view) override { return {}; }
    Result<void, LogFault> change(const RowChanges&, Durability) override {
        assert(false && "nothing is changed in a replay");
        return LogFault{"change"};
    }
    Result<void, LogFault> clear(Family family) override {
        sums_.erase(family);
        return {};
    }
    void set_ledger_time(Timestamp) override {}
    void set_details_from(Timestamp, std::uint64_t) override {}
    Result<void, LogFault> replace(const std::vector<ReplacedEvent>&,
                                   const std::vector<Row>&) override {
        assert(false && "nothing is replaced in a replay");
        return LogFault{"replace"};
    }
    Result<bool, LogFault> compact_events(std::uint64_t, std::uint64_t) override { return true; }
    std::optional<std::uint64_t> next_personal(std::uint64_t seq) const override {
        return log_.next_personal(seq);
    }
    Result<bool, LogFault> purge() override { return true; }
    std::vector<std::string> outdated_files() const override { return {}; }

private:
    void take(Family family, std::string_view key, std::string_view value) {
        if (family == Family::meta) {
            meta_[std::string(key)] = value;
        } else {
            add(family, key, value);
        }
    }

    const EventLog& log_;
    const RowTimes times_;
    std::map<Family, RowSum> sums_;
    std::map<std::string, std::string, std::less<>> meta_;
};

std::string_view name_of(Family family) {
    switch (family) {
        case Family::streams:
            return "streams";
        case Family::history:
            return "history";
        case Family::idempotency:
            return "idempotency";
        case Family::usage:
            return "usage";
        case Family::tree:
            return "tree";
        case Family::access:
            return "access";
        case Family::snapshots:
        case Family::meta:
        case Family::raft:
        case Family::index:
            break;
    }
    return "";
}

// Compares the event index as far as it is stored. `tables` have applied all events.
bool matches_event_index(const EventLog& log, const Tables& tables, RowTimes times,
                         const Progress& progress) {
    times.reads_from = tables.retention()->removal(Details::reads).until;
    SummingLog made(log, times), stored(log, times);
    EventIndex index;
    index.open(made, 0);
    IndexFeed feed(log, tables, index);
    const std::uint64_t end = stored_index_end(log);
    while (feed.catch_up(end)) {
        index.store_segment(
            [&](const std::vector<Row>& rows) { return made.put(rows).has_value(); });
        if (progress && index.end() % (16 * events_per_segment) == 0) progress(index.end(), end);
    }
    stored.add_stored(Family::index);
    return stored.sum(Family::index) == made.sum(Family::index);
}

}  // namespace

std::optional<std::string> wrong_with_derived(EventLog& log, const Progress& progress) {
    Tables tables;
    // Its rows' time is over as of the newest event, as for the rows that are there.
    const std::uint64_t size = log.next_seq();
    const auto last = size > 0 ? log.read(size - 1) : std::nullopt;
    const auto event = last ? decode(last->leaf, last->personal) : std::nullopt;
    if (!event) return "the newest event can't be read";
    const RemovedUses removed = removed_uses(log);
    const RowTimes times{event->envelope.time, removed.before, removed.until};
    SummingLog made(log, times), stored(log, times);
    if (const auto wrong = problem_of(restore(made, tables, Rebuild::always, progress)))
        return wrong;
    if (made.row(Family::meta, log_key_row) != log.row(Family::meta, log_key_row))
        return "the stored verifier key does not match the events";
    // From a snapshot, if there is one; it also gives the uses that the rows do not hold yet.
    Tables from_snapshot;
    if (const auto wrong = problem_of(restore(log, from_snapshot, Rebuild::never, progress)))
        return wrong;
    if (from_snapshot.digest() != tables.digest())
        return "the newest snapshot does not match the events";
    if (const auto written = write_use_rows(stored, from_snapshot.use_tail()); !written)
        return written.error().what;
    for (const Family family : derived_families) {
        stored.add_stored(family);
        if (stored.sum(family) != made.sum(family))
            return "the index " + std::string(name_of(family)) +
                   " does not match the events; recreate it with `keyledger serve --rebuild`";
    }
    if (!matches_event_index(log, tables, times, progress))
        return "the event index does not match the events; recreate it with "
               "`keyledger serve --rebuild`";
    if (!matches_daily_sums(log, tables))
        return "the usage index does not match the events; recreate it with "
               "`keyledger serve --rebuild`";
    return {};
}

}}  // namespace keyledger::projections
