#include "projections/indexes/use_tail.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/log/usage_counts.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/meter_notes.hpp"
#include "projections/indexes/use_list.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t block_uses = 4096;
constexpr std::string_view uses_end_row = "uses.end";

// The event that fills a block runs over its end by at most so many rows.
constexpr std::size_t block_slack = 512;

// Merges the sorted runs between neighbouring `bounds`, keeping the order of equal keys.
void merge_runs(std::span<RecordedUse* const> bounds) {
    if (bounds.size() <= 2) return;
    const std::size_t middle = bounds.size() / 2;
    merge_runs(bounds.first(middle + 1));
    merge_runs(bounds.subspan(middle));
    give_way();
    std::ranges::inplace_merge(bounds.front(), bounds[middle], bounds.back(), {},
                               &RecordedUse::key);
}

// The uses of one key are a run, oldest event first. Each flush is sorted by key already.
std::vector<RecordedUse> by_key(const UseTail::Blocks& blocks) {
    std::size_t count = 0;
    for (const auto& block : blocks) count += block->uses.size();
    std::vector<RecordedUse> uses;
    uses.reserve(count);
    for (const auto& block : blocks) {
        give_way();
        uses.insert(uses.end(), block->uses.begin(), block->uses.end());
    }
    std::vector<RecordedUse*> bounds{uses.data()};
    for (RecordedUse* const end = uses.data() + count; bounds.back() != end;)
        bounds.push_back(std::ranges::is_sorted_until(bounds.back(), end, {}, &RecordedUse::key));
    merge_runs(bounds);
    return uses;
}

template <class Visit>
void each_key(std::span<RecordedUse> uses, const Visit& visit) {
    for (auto first = uses.begin(); first != uses.end();) {
        const auto end = std::find_if(
            first, uses.end(), [&](const RecordedUse& use) { return use.key != first->key; });
        visit(std::span(first, end));
        first = end;
    }
}

// Writes the rows of one key after the other; most uses are of the same minute as the one before.
class RowWriter {
public:
    RowWriter(const EventLog::RowSink& sink, bool lists_uses)
        : sink_(sink), lists_uses_(lists_uses) {}

    void write_history(std::span<const RecordedUse> uses) {
        seqs_.clear();
        for (const RecordedUse& use : uses)
            if (seqs_.empty() || seqs_.back() != use.seq) seqs_.push_back(use.seq);
        const KeyId& key = uses.front().key;
        if (lists_uses_) return write_use_lists(sink_, key, seqs_);
        for (const std::uint64_t seq : seqs_)
            sink_(Family::history, history_row_key(key, seq), "U");
    }

    void write_usage(std::span<RecordedUse> uses) {
        // They nearly always are, and stable_sort allocates even for one.
        if (!std::ranges::is_sorted(uses, {}, &RecordedUse::last))
            std::ranges::stable_sort(uses, {}, &RecordedUse::last);
        const auto is_dated = [](const auto& use) { return use.is_split() && use.count > 0; };
        if (start_of(uses.front().last, BucketWidth::minute) ==
                start_of(uses.back().last, BucketWidth::minute) &&
            std::ranges::none_of(uses, is_dated))
            return write_one_minute(uses);
        for (const BucketWidth width : widths) write_buckets(uses, width);
    }

private:
    // In the order of their letters, which stand before the time in a row's key.
    static constexpr std::array widths{BucketWidth::day, BucketWidth::hour, BucketWidth::minute};

    // The usual case: all three buckets have the same value.
    void write_one_minute(std::span<const RecordedUse> uses) {
        UsageCounts sum;
        for (const RecordedUse& use : uses) add(sum, use, BucketWidth::minute);
        value_.clear();
        append_encoded(value_, sum);
        for (const BucketWidth width : widths) write_bucket(uses.front(), width);
    }

    // Writes `value_` to the bucket that holds `use`.
    void write_bucket(const RecordedUse& use, BucketWidth width) {
        key_.clear();
        append_usage_row_key(key_, use.key, width, start_of(use.last, width));
        sink_(Family::usage, key_, value_);
    }

    // A key's buckets of one width, in order.
    void write_buckets(std::span<const RecordedUse> uses, BucketWidth width) {
        UsageCounts sum;
        for (std::size_t i = 0; i < uses.size(); ++i) {
            const Timestamp start = start_of(uses[i].last, width);
            add(sum, uses[i], width);
            if (i + 1 < uses.size() && start_of(uses[i + 1].last, width) == start) continue;
            value_.clear();
            append_encoded(value_, sum);
            write_bucket(uses[i], width);
            sum = {};
        }
    }

    Timestamp start_of(Timestamp time, BucketWidth width) {
        Stretch& last = last_[width == BucketWidth::minute ? 0
                              : width == BucketWidth::hour ? 1
                                                           : 2];
        if (time < last.start || time >= last.end) {
            last.start = bucket_start(time, width);
            last.end = last.start + length_of(width);
        }
        return last.start;
    }

    struct Stretch {
        Timestamp start{}, end{};
    };
    const EventLog::RowSink& sink_;
    const bool lists_uses_;
    std::vector<std::uint64_t> seqs_;
    std::array<Stretch, 3> last_{};  // that was asked for, of each width
    std::string key_, value_;
};

std::uint32_t recorded_minute(Timestamp time) {
    return static_cast<std::uint32_t>(time.time_since_epoch() / std::chrono::minutes(1));
}

// The notes of a row without a split, and what it changes on an earlier day.
std::vector<RecordedUse> recorded_change(const UseRow& row, std::uint64_t seq) {
    using Units = RecordedUse::Units;
    std::vector<RecordedUse> parts;
    const auto add_part = [&](Units units, auto number, Timestamp of, const std::string& name) {
        const Duration within = of.time_since_epoch() % std::chrono::minutes(1);
        parts.push_back({row.key, seq, bucket_time(row), static_cast<std::uint64_t>(number),
                         recorded_minute(of), Outcome::valid, units,
                         static_cast<std::uint16_t>(within.count()), lasting_environment(name)});
    };
    const auto report = row_as<LateReportRow>(row);
    const Timestamp reported = report ? report->checked_at : Timestamp{};
    if (report) add_part(Units::reported, row.cost, reported, "");
    if (row.credits_spent != 0) add_part(Units::credits, row.credits_spent, reported, credits_note);
    if (const auto debt = row_as<DebtRefundRow>(row))
        add_part(Units::overage, debt->units, Timestamp{}, debt_note(debt->rests_since));
    const auto refund = row.billed ? std::nullopt : row_as<RefundRow>(row);
    const Timestamp day = bucket_start(row.last, BucketWidth::day);
    if (refund && refund->units > 0 && refund->until.value_or(day) < day)
        add_part(Units::plan, 0 - refund->units, *refund->until, "");
    return parts;
}

void record_paid_units(std::vector<RecordedUse>& parts, const UseRow& row, std::uint64_t seq,
                       const PaidUnits& line, const std::string* name) {
    using Units = RecordedUse::Units;
    const std::uint32_t minute =
        line.is_opening ? RecordedUse::opening : recorded_minute(line.used_at);
    for (const auto& [units, number] :
         {std::pair(Units::plan, line.from_plan), std::pair(Units::credits, line.from_credits),
          std::pair(Units::overage, line.overage)}) {
        if (number == 0) continue;
        parts.push_back({row.key, seq, bucket_time(row), static_cast<std::uint64_t>(number), minute,
                         Outcome::valid, units, 0, name});
    }
}

Result<void, LogFault> write_blocks(EventLog& log, decltype(&EventLog::ingest) write, UseTail& tail,
                                    const UseTail::Blocks& blocks) {
    if (blocks.empty()) return {};
    const std::uint64_t end = blocks.back()->uses.back().seq + 1;
    std::vector<RecordedUse> uses = by_key(blocks);
    const bool lists_uses = may_have_use_lists(log);
    auto written = (log.*write)([&](const EventLog::RowSink& sink) {
        RowWriter writer(sink, lists_uses);
        each_key(uses, [&](std::span<RecordedUse> key) { writer.write_history(key); });
        each_key(uses, [&](std::span<RecordedUse> key) { writer.write_usage(key); });
        sink(Family::meta, uses_end_row, use_rows_end_row(end).value);
    });
    if (written) tail.drop_before(end);
    return written;
}

}  // namespace

const std::string* lasting_environment(const std::string& name) {
    thread_local const std::string* last = nullptr;
    if (last && *last == name) return last;
    static std::mutex mutex;
    static std::set<std::string> names;
    const std::scoped_lock lock(mutex);
    last = &*names.insert(name).first;
    return last;
}

std::vector<RecordedUse> recorded_split(const UseRow& row, std::uint64_t seq) {
    if (!row.billed || !row.billed->has_split) return recorded_change(row, seq);
    std::vector<RecordedUse> parts;
    const auto add_line = [&](const PaidUnits& line) {
        record_paid_units(parts, row, seq, line, lasting_environment(line.environment));
    };
    if (const auto trade = row_as<TradeRow>(row)) {
        const PaidUnits gained = traded_units(row);
        PaidUnits lost{trade->from, trade->until};
        lost.add(gained, -1);
        add_line(gained);
        add_line(lost);
        add_line({.environment = trades_note, .from_plan = gained.total()});
    } else {
        add_line(paid_units_of(row));
    }
    return parts;
}

std::span<const RecordedUse> recorded_meters(const UseRow& row, std::uint64_t seq) {
    thread_local std::vector<RecordedUse> parts;
    parts.clear();
    for (const MeterUse& use : row.meters->uses) {
        if (use.meter == cost_meter) continue;
        record_paid_units(parts, row, seq, metered_units(row, use), lasting_meter_note(use.meter));
    }
    if (!row.billed || !row.billed->has_split) return parts;
    PaidUnits checks = implied_checks(row);
    if (const PaidUnits cost = paid_units_of(row); is_taken_for_checks(cost))
        checks.add({.from_plan = cost.total()}, -1);
    if (checks.from_plan != 0)
        record_paid_units(parts, row, seq, checks, lasting_meter_note(checks_meter));
    return parts;
}

void add(UsageCounts& counts, const RecordedUse& use, BucketWidth width) {
    if (use.environment) {
        PaidUnits line{.environment = *use.environment,
                       .is_opening = use.count == RecordedUse::opening};
        if (use.count > 0 && !line.is_opening)
            line.used_at = bucket_start(Timestamp(std::chrono::minutes(use.count)), width);
        if (use.units == RecordedUse::Units::reported) {
            line.is_opening = true;
            line.used_at = Timestamp(std::chrono::minutes(use.count)) + Duration(use.length);
        }
        Paid paid = use.units == RecordedUse::Units::credits ? Paid::credits : Paid::plan;
        if (use.units == RecordedUse::Units::overage) paid = Paid::overage;
        paid_part(line, paid) = static_cast<std::int64_t>(use.cost);
        counts.add_paid(line);
        if (use.is_split()) return;
    }
    counts.by_outcome[static_cast<std::size_t>(use.outcome)] += use.count;
    if (use.units == RecordedUse::Units::excess)
        counts.excess += use.cost;
    else
        (use.units == RecordedUse::Units::refunded ? counts.refunded : counts.cost) += use.cost;
}

void UseTail::add(std::uint64_t seq, const KeysUsed& used) {
    if (seq < begin_) return;
    const std::scoped_lock lock(mutex_);
    open_copy_.reset();
    const std::size_t before = open_.uses.size();
    for (const UseRow& row : used.rows) {
        open_.keys.add(row.key);
        each_recorded_use(row, seq, [&](const RecordedUse& use) { open_.uses.push_back(use); });
    }
    size_ += open_.uses.size() - before;
    if (open_.uses.size() < block_uses) return;
    full_.push_back(std::make_shared<const Block>(std::move(open_)));
    open_ = {};
    open_.uses.reserve(block_uses + block_slack);
}

UseTail::Blocks UseTail::blocks(std::uint64_t end) const {
    const auto is_wanted = [end](const auto& block) { return block->uses.front().seq < end; };
    const std::scoped_lock lock(mutex_);
    Blocks blocks(full_.begin(), std::ranges::partition_point(full_, is_wanted));
    if (open_.uses.empty() || !is_wanted(&open_)) return blocks;
    if (!open_copy_) open_copy_ = std::make_shared<const Block>(open_);
    blocks.push_back(open_copy_);
    return blocks;
}

std::size_t UseTail::size() const {
    const std::scoped_lock lock(mutex_);
    return size_;
}

void UseTail::drop_before(std::uint64_t seq) {
    const std::scoped_lock lock(mutex_);
    open_copy_.reset();
    // A block is as of one moment: the one that was open then may have been filled since.
    while (!full_.empty() && full_.front()->uses.back().seq < seq) {
        size_ -= full_.front()->uses.size();
        full_.pop_front();
    }
    const auto cut = [&](const Block& block) {
        const auto kept = std::ranges::find_if(
            block.uses, [&](const RecordedUse& use) { return use.seq >= seq; });
        size_ -= static_cast<std::size_t>(kept - block.uses.begin());
        return Block{.uses = {kept, block.uses.end()}, .keys = block.keys};
    };
    if (full_.empty()) {
        open_ = cut(open_);
    } else {
        full_.front() = std::make_shared<const Block>(cut(*full_.front()));
    }
}

std::vector<RecordedUse> uses_of(std::span<const KeyId> keys, const UseTail::Blocks& blocks,
                                 std::uint64_t seq) {
    const std::set<KeyId> wanted(keys.begin(), keys.end());
    KeySieve sieve;
    for (const KeyId& key : keys) sieve.add(key);
    std::vector<RecordedUse> uses;
    for (const auto& block : blocks) {
        if (block->uses.back().seq < seq || !block->keys.may_share(sieve)) continue;
        for (const RecordedUse& use : block->uses)
            if (use.seq >= seq && sieve.may_hold(use.key) && wanted.contains(use.key))
                uses.push_back(use);
    }
    return uses;
}

std::uint64_t use_rows_end(const EventLog& log) {
    const std::optional<std::string> row = log.row(Family::meta, uses_end_row);
    return row && row->size() == 8 ? load_u64(*row) : 0;
}

Row use_rows_end_row(std::uint64_t end) {
    Row row{Family::meta, std::string(uses_end_row), {}};
    append_u64(row.value, end);
    return row;
}

Result<void, LogFault> write_use_rows(EventLog& log, UseTail& tail) {
    return write_blocks(log, &EventLog::ingest, tail, tail.blocks());
}

Result<void, LogFault> write_use_rows_in_slices(EventLog& log, UseTail& tail) {
    constexpr std::ptrdiff_t slice_blocks = 2;
    const UseTail::Blocks blocks = tail.blocks();
    for (auto first = blocks.begin(); first != blocks.end();) {
        const auto last = std::ranges::next(first, slice_blocks, blocks.end());
        TRY(write_blocks(log, &EventLog::put_beside, tail, UseTail::Blocks(first, last)));
        first = last;
    }
    return {};
}

}}  // namespace keyledger::projections
