#include "projections/usage/unit_tally.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/quota.hpp"
#include "projections/indexes/meter_notes.hpp"
#include "projections/usage/daily_feed.hpp"

#include <algorithm>
#include <bit>
#include <set>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Rows are quicker to read than buckets, unless they are many. Each event weighs as several rows.
constexpr std::size_t few_tallied_rows = 64, many_tallied_rows = 65'536, tallied_event_weight = 8;
constexpr Duration tallied_day = std::chrono::days(1);

std::optional<Event> tallied_event(const LogBefore& past, std::uint64_t seq) {
    give_way();
    return read_impersonal_event(past.history.log(), seq);
}

Timestamp time_of_event(const LogBefore& past, std::uint64_t seq) {
    const std::optional<Event> event = tallied_event(past, seq);
    return event ? event->envelope.time : Timestamp{};
}

// What the row adds to the bucket that keeps its units.
UsageCounts counts_of_row(const UseRow& row, BucketWidth width) {
    UsageCounts counts;
    each_recorded_use(row, 0, [&](const RecordedUse& use) {
        if (use.last == bucket_time(row)) add(counts, use, width);
    });
    return counts;
}

// A bucket's other lines are notes, and the sums of LateReportRows.
bool is_of_splits(const PaidUnits& line) {
    return !line.is_note() && !(line.is_change() && line.is_opening);
}

std::uint64_t traded_in(const UsageCounts& counts) {
    const auto note = std::ranges::find(counts.paid, trades_note, &PaidUnits::environment);
    return note == counts.paid.end() ? 0 : static_cast<std::uint64_t>(note->from_plan);
}

// A bucket sorts its changes by the time of the units that they concern, and not by when they were
// made. A payment for a whole hour is dated at that hour's end, so a later refund of one of those
// units can sort before it, and would look for the unit among the paid ones too soon. This finds
// such pairs: one change takes units of some payment, and a later line of that day supplies them.
bool may_change_units_twice(const UsageCounts& counts) {
    std::set<std::tuple<Timestamp, std::string, Paid>> lessened;
    for (PaidUnits line : counts.paid) {
        if (!line.is_change() || !is_of_splits(line)) continue;
        const Timestamp day = bucket_start(line.used_at, BucketWidth::day);
        for (const Paid paid : {Paid::plan, Paid::credits, Paid::overage}) {
            const std::int64_t units = paid_part(line, paid);
            if (units < 0) lessened.emplace(day, line.environment, paid);
            if (units > 0 && lessened.contains({day, line.environment, paid})) return true;
        }
    }
    return false;
}

// The units keep their time and payment. Unstated ones are traded as the plan's.
void trade_lots(LotList& lots, const TradeRow& trade, PaidUnits left) {
    for (const Paid paid : {Paid::overage, Paid::credits, Paid::plan, Paid::unstated}) {
        LotFilter filter{trade.from, paid, trade.until};
        for (std::int64_t& units = paid_part(left, paid); units > 0 && lots.newest(filter);) {
            Lot lot = *lots.newest(filter);
            filter.until = lot.first;
            const std::uint64_t traded = std::min(lot.units, static_cast<std::uint64_t>(units));
            units -= static_cast<std::int64_t>(traded);
            // Adding the negative lessens only this lot. For the units of an opening bill,
            // remove() would also take away the unstated ones that the quota has counted for them.
            lot.units = 0 - traded;
            lots.add(lot);
            lots.add({lot.first, lot.last, left.environment,
                      paid == Paid::unstated ? Paid::plan : paid, traded, lot.is_opening});
        }
    }
}

// A bucket's cost and refunds, less those that its lines account for. A trade has a line for each
// side, but is in neither sum, so it is added first.
UsageCounts unstated_part(const UsageCounts& counts) {
    const std::uint64_t traded = traded_in(counts);
    UsageCounts part{.cost = counts.cost + traded, .refunded = counts.refunded + traded};
    for (const PaidUnits& line : counts.paid) {
        if (line.is_note()) continue;
        if (line.total() < 0)
            part.refunded = less_or_zero(part.refunded, static_cast<std::uint64_t>(-line.total()));
        else if (!line.is_opening)
            part.cost = less_or_zero(part.cost, static_cast<std::uint64_t>(line.total()));
    }
    return part;
}

}  // namespace

LogBefore::LogBefore(const EventLog& log, const Tables& of_log, std::uint64_t end_seq)
    : tables(of_log),
      history(log, tables.use_tail(), &tables.event_index()),
      end(end_seq),
      tail(tables.use_tail().blocks(end)),
      removed(removed_uses(log)) {}

void LogBefore::each_event(const KeyId& key, SeqRange range,
                           const std::function<bool(const Event&)>& visit) const {
    constexpr std::size_t page = 4096;
    while (range.from < range.until) {
        const auto seqs = history.key_events(key, range.from, page, KeyEvents::with_uses);
        for (const std::uint64_t seq : seqs) {
            const auto event = seq < range.until ? tallied_event(*this, seq) : std::nullopt;
            if (!event || !visit(*event)) return;
        }
        range.from = seqs.size() < page ? range.until : seqs.back() + 1;
    }
}

LogBefore::Buckets LogBefore::buckets(const KeyId& key, BucketWidth width, Timestamp from,
                                      Timestamp until) const {
    const EventLog& log = history.log();
    const Timestamp kept = std::max(from, removed.before);
    Buckets found;
    std::uint64_t rows_end = 0;
    do {
        rows_end = use_rows_end(log);
        found = all_buckets(log, key, width, kept, until);
    } while (use_rows_end(log) != rows_end);
    const auto is_inside = [&](Timestamp time) { return time >= kept && time < until; };
    // The stored buckets have the events before `rows_end`, which may be too few or too many.
    for (const RecordedUse& use : uses_of({&key, 1}, tail, rows_end))
        if (use.seq < end && is_inside(use.last))
            add(found[bucket_start(use.last, width)], use, width);
    each_event(key, {end, rows_end}, [&](const Event& event) {
        for (const UseRow& row : rows_of(event))
            if (row.key == key && is_inside(bucket_time(row)))
                found[bucket_start(bucket_time(row), width)].add(counts_of_row(row, width), -1);
        return true;
    });
    if (width == BucketWidth::day && from < kept)
        found.merge(all_buckets(log, key, BucketWidth::stated_day, from, std::min(until, kept)));
    return found;
}

// Most questions come from refunds of recent checks, and need only the newest few units. So the
// cheap ways come first, and each ends the search if it finds enough.
void UnitTally::read(const LogBefore& past) {
    const Timestamp since = scope_.question.since, kept = std::max(since, past.removed.before);
    const std::uint64_t enough = scope_.question.enough;
    const bool needs_few = enough <= cost_max;
    if (scope_.only_charges) {
        if (!needs_few || !read_newest_rows(past, SIZE_MAX)) read_charges(past);
        return;
    }
    if (needs_few) {
        if (read_newest_rows(past, few_tallied_rows)) return;
        if (!keeps_order() && read_whole_days(past)) return;
        // Buckets would be slower after many refunds, because it would read all of their minute.
        const bool is_small = enough * tallied_event_weight < many_tallied_rows;
        if (is_small && from_ > kept && read_newest_rows(past, many_tallied_rows)) return;
    }
    if (keeps_order()) newest_ = time_of_event(past, past.end - 1);
    // The buckets of the newest 64 events, then of 512, and so on.
    for (std::size_t limit = 64; needs_few; limit *= 8) {
        const std::vector<std::uint64_t> seqs = newest_events(past, limit);
        const Timestamp oldest = seqs.size() < limit ? kept : time_of_event(past, seqs.front());
        restart(std::max(bucket_start(oldest, BucketWidth::minute), kept));
        add_buckets(past, BucketWidth::day, bucket_start(from_, BucketWidth::day), past.tomorrow());
        if (suffices()) return;
        if (from_ == kept) break;
    }
    restart(since);
    add_buckets(past, BucketWidth::day, bucket_start(since, BucketWidth::day), past.tomorrow());
}

void UnitTally::restart(Timestamp from) {
    from_ = from;
    lots_ = {};
    refunds_.clear();
    credits_spent_ = checks_ = 0;
}

bool UnitTally::suffices() const {
    const UnitsQuestion& question = scope_.question;
    return from_ <= question.since ||
           lots_.sum(question.filter, question.enough) == question.enough;
}

// Collects rows from the newest event backward, and tallies them after 1, 2, 4 and so on events.
bool UnitTally::read_newest_rows(const LogBefore& past, std::size_t rows_max) {
    const Timestamp kept = std::max(scope_.question.since, past.removed.before);
    std::vector<std::pair<UseRow, std::uint64_t>> rows;  // with their seqs, the newest first
    const auto suffices_from = [&](Timestamp from) {
        restart(from);
        for (auto row = rows.rbegin(); row != rows.rend(); ++row) add(row->first, row->second);
        return suffices();
    };
    std::uint64_t end = past.end;
    for (std::size_t limit = 8, events = 0, weight = 0;; limit *= 8) {
        const std::vector<std::uint64_t> seqs = newest_events(past, limit);
        for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
            if (*seq >= end) continue;
            end = *seq;
            const std::optional<Event> event = tallied_event(past, end);
            if (!event || event->envelope.time < kept) return suffices_from(kept);
            const std::span<const UseRow> all = rows_of(*event);
            for (auto row = all.rbegin(); row != all.rend(); ++row)
                if (is_own(*row, *event)) rows.emplace_back(*row, end);
            weight += tallied_event_weight + all.size();
            const bool is_last = ++events > 1 && weight >= rows_max;
            if (!is_last && !std::has_single_bit(events)) continue;
            // Earlier events can have rows of the same millisecond.
            if (suffices_from(event->envelope.time + Duration(1))) return true;
            if (is_last) return false;
        }
        if (seqs.size() < limit) return suffices_from(kept);
    }
}

// The uses of whole days, less their refunds, are a lower bound in whatever order they came.
bool UnitTally::read_whole_days(const LogBefore& past) {
    const UnitsQuestion& question = scope_.question;
    const Timestamp since = question.since + Duration(question.after_seq > 0 ? 1 : 0);
    const Timestamp first =
        std::chrono::ceil<std::chrono::days>(std::max(since, past.removed.before));
    const Timestamp last = time_of_event(past, past.end - 1);
    if (last <= first) return false;
    restart(first + Duration(1));  // later than `since`, so that it never passes for complete
    for (const auto& [day, counts] :
         past.buckets(question.key, BucketWidth::day, first, last + tallied_day))
        add_whole(day, tallied_day, as_asked(counts));
    return suffices();
}

// Buckets mix the charges to an account with its keys' usage. Summaries and events set them apart.
void UnitTally::read_charges(const LogBefore& past) {
    const Timestamp since = scope_.question.since;
    const Timestamp after = scope_.question.after_seq > 0 ? since : since - tallied_day;
    restart(since);
    if (since < past.removed.before) {
        for (const StatedUse& stated :
             past.history.summaries(scope_.question.key, past.seq_from(since), SIZE_MAX))
            for (const DayOfUse& entry : stated.days)
                if (entry.outcome == own_charges_outcome && entry.day > after &&
                    entry.day < past.removed.before)
                    add_whole(entry.day, tallied_day, counts_of_entry(entry));
    }
    from_ = std::max(since, past.removed.before);
    for (const std::uint64_t seq : newest_events(past, SIZE_MAX))
        if (const std::optional<Event> event = tallied_event(past, seq)) add(*event);
    from_ = since;
}

std::vector<std::uint64_t> UnitTally::newest_events(const LogBefore& past,
                                                    std::size_t limit) const {
    const KeyId& key = scope_.question.key;
    if (!scope_.only_charges)
        return past.history.newest_key_events(key, past.end, limit, KeyEvents::with_uses);
    // The index skips the checks of an account's keys, of which there may be millions.
    const EventIndex& index = past.tables.event_index();
    const std::uint64_t from = past.seq_from(scope_.question.since);
    std::uint64_t end = std::clamp(index.end(), from, past.end);
    auto seqs = past.history.key_events(key, end, SIZE_MAX, KeyEvents::with_uses);
    std::erase_if(seqs, [&](std::uint64_t seq) { return seq >= past.end; });
    IndexCursor charges(index);
    charges.add({.events = EventClass::account_charges, .account = key});
    while (const auto seq = seqs.size() < limit ? charges.last_in({from, end}) : std::nullopt)
        end = seqs.emplace_back(*seq);
    std::ranges::sort(seqs);
    return seqs;
}

bool UnitTally::is_own(const UseRow& row, const Event& event) const {
    return row.key == scope_.question.key && (!scope_.only_charges || &row == charged_row(event));
}

void UnitTally::add(const Event& event) {
    for (const UseRow& row : rows_of(event))
        if (is_own(row, event)) add(row, event.envelope.seq);
}

void UnitTally::add(const UseRow& row, std::uint64_t seq) {
    const TypedRow typed = typed_row(row);
    if (const auto* report = std::get_if<LateReportRow>(&typed)) {
        if (asks_other_meter()) return add_meter(row, report->checked_at);
        return add_late_reports(as_asked(counts_of_row(row, BucketWidth::day)));
    }
    const Timestamp exact = time_of_use(row.first, row.last);
    const Timestamp of_units = earlier_time(typed).value_or(exact);
    if (Boundary{from_, scope_.question.after_seq}.follows(exact, seq) ||
        !scope_.until.follows(of_units, seq))
        return;
    if (row.is_valid_check()) checks_ += row.count;
    // Unless the order matters, the units of one minute share a lot. That keeps the list short, but
    // must not move a unit to before a refund, which would then take it.
    const Timestamp earliest = refunds_.empty() ? from_ : refunds_.back().time + Duration(1);
    const Timestamp minute = std::max(bucket_start(exact, BucketWidth::minute), earliest);
    const Timestamp time = keeps_order() ? exact : std::min(exact, minute);
    if (asks_other_meter()) return add_meter(row, time);
    if (const auto* trade = std::get_if<TradeRow>(&typed))
        return trade_lots(lots_, *trade, traded_units(row));
    if (row.billed && row.billed->has_split) return add_line(paid_units_of(row), time, time);
    credits_spent_ += static_cast<std::uint64_t>(row.credits_spent);
    add_unstated({.first = time, .last = time, .units = row.cost});
    if (const auto* refund = std::get_if<RefundRow>(&typed))
        add_refund({exact, of_units, refund->units});
}

void UnitTally::add_meter(const UseRow& row, Timestamp time) {
    if (scope_.question.meter == checks_meter) add_line(implied_checks(row), time, time);
    for (const MeterUse& use : row.meters->uses)
        if (use.meter == scope_.question.meter) add_line(metered_units(row, use), time, time);
}

// A line without a date adds units that were used from `first` to `last`. One with a date refunds
// or pays earlier units, or else it is a late bill, and adds units to a removed day.
void UnitTally::add_line(PaidUnits line, Timestamp first, Timestamp last) {
    if (line.is_change()) {
        if (line.total() <= 0) return lots_.change(line);
        first = bucket_start(line.used_at, BucketWidth::day);
        last = first + tallied_day - Duration(1);
    }
    for (const Paid paid : {Paid::plan, Paid::credits, Paid::overage}) {
        if (paid_part(line, paid) <= 0) continue;
        const auto units = static_cast<std::uint64_t>(std::exchange(paid_part(line, paid), 0));
        if (!line.is_change() || has_removed_moment(first))
            lots_.add({first, last, line.environment, paid, units, line.is_opening});
    }
    // A bucket may have added up a late bill and a refund of the same day.
    if (line.is_change()) lots_.change(line);
}

// Checks can be reported after a refund that followed them. Buckets have them in the order of time,
// so rows must give the same result: the later refunds are undone, and made again after the lot.
void UnitTally::add_unstated(Lot lot) {
    if (lot.units == 0) return;
    std::vector<Refund> later;
    for (; !refunds_.empty() && refunds_.back().time > lot.first; refunds_.pop_back()) {
        for (Lot& taken : std::exchange(refunds_.back().taken, {})) lots_.add(std::move(taken));
        later.push_back(refunds_.back());
    }
    lots_.add(std::move(lot));
    for (; !later.empty(); later.pop_back()) add_refund(later.back());
}

void UnitTally::add_refund(Refund refund) {
    const LotFilter filter{.paid = Paid::unstated, .until = refund.until};
    for (std::uint64_t left = refund.units; left > 0 && lots_.newest(filter) != nullptr;) {
        Lot& taken = refund.taken.emplace_back(*lots_.newest(filter));
        taken.units = std::min(taken.units, left);
        lots_.remove(filter, taken.units);
        left -= taken.units;
    }
    if (refund.units > 0) refunds_.push_back(std::move(refund));
}

// Whether the scope includes a time on a removed day. If the scope begins at a move of the key, it
// has the rest of that day. If it begins at another event, that is where a debt began to rest, and
// the whole day counts as earlier.
bool UnitTally::has_removed_moment(Timestamp time) const {
    const std::uint64_t after = scope_.question.after_seq;
    const Timestamp day = bucket_start(time, BucketWidth::day);
    if (time >= scope_.until.time || day < bucket_start(from_, BucketWidth::day)) return false;
    const auto move = std::ranges::find(scope_.moves, after, &Boundary::seq);
    return move != scope_.moves.end() ? time >= move->time : after == 0 || day > from_;
}

// The units and credits of a bucket's LateReportRows belong to a removed day, not to the bucket.
void UnitTally::add_late_reports(const UsageCounts& counts) {
    for (const PaidUnits& line : counts.paid) {
        if (!line.is_change() || !has_removed_moment(line.used_at)) continue;
        if (line.is_note()) credits_spent_ += static_cast<std::uint64_t>(line.from_credits);
        if (!line.is_opening) continue;
        const Timestamp day = bucket_start(line.used_at, BucketWidth::day);
        add_unstated({.first = day,
                      .last = day + tallied_day - Duration(1),
                      .units = static_cast<std::uint64_t>(line.total())});
    }
}

UsageCounts UnitTally::as_asked(const UsageCounts& counts) const {
    if (asks_other_meter()) return counts_of_meter(counts, scope_.question.meter);
    UsageCounts rest = counts;
    std::erase_if(rest.paid, [](const PaidUnits& line) { return !meter_of_note(line).empty(); });
    return rest;
}

void UnitTally::add_whole(Timestamp start, Duration length, const UsageCounts& counts) {
    const Timestamp last = std::min(start + length - Duration(1), newest_);
    const UsageCounts unstated = unstated_part(counts);
    checks_ += counts.by_outcome[static_cast<std::size_t>(Outcome::valid)];
    add_unstated({.first = start, .last = last, .units = unstated.cost});
    // Lines are sorted by date, so the bucket's own units come before the changes.
    for (PaidUnits line : counts.paid) {
        if (line.is_note() && !line.is_change())
            credits_spent_ += static_cast<std::uint64_t>(line.from_credits);
        // The bucket has rounded the date down to its own width.
        if (line.is_change()) line.used_at += length - Duration(1);
        if (is_of_splits(line)) add_line(line, start, last);
    }
    add_refund({last, start, unstated.refunded});
}

void UnitTally::add_buckets(const LogBefore& past, BucketWidth width, Timestamp from,
                            Timestamp until) {
    const Duration length = length_of(width);
    const bool is_day = width == BucketWidth::day;
    const Duration finer_kept = (is_day ? hour_buckets_kept : minute_buckets_kept) - length;
    for (const auto& [start, all] : past.buckets(scope_.question.key, width, from, until)) {
        const UsageCounts counts = as_asked(all);
        const bool is_inside = start < scope_.until.time;
        if (start + length <= from_ || (asks_other_meter() && counts.paid.empty())) continue;
        if (start < past.removed.before) {
            add_removed_day(past, start, counts);
        } else if (!hides_boundary(start, length, counts) &&
                   !(is_inside && hides_order(start, length, counts))) {
            add_late_reports(counts);
            if (is_inside) add_whole(start, length, counts);
        } else if (width == BucketWidth::minute || start + finer_kept < past.tables.ledger_time()) {
            add_rows(past, width, start, all);
        } else {
            add_buckets(past, is_day ? BucketWidth::hour : BucketWidth::minute, start,
                        start + length);
        }
    }
}

// Whether the bucket may have units on both sides of an end of the scope, or of a cut.
bool UnitTally::hides_boundary(Timestamp start, Duration length, const UsageCounts& counts) const {
    const UnitsQuestion& question = scope_.question;
    // Its rows can count from before its start. A row is in the bucket of its last check but counts
    // at its first, and a refund with a receipt counts at the receipt's check.
    Timestamp earliest = time_of_use({}, start);
    if (!keeps_order() && counts.refunded > 0)
        earliest = std::min(earliest, start - receipt_lifetime);
    const auto is_hidden = [&](Timestamp time, std::uint64_t seq = 0) {
        return time < start + length && (time > earliest || (time == earliest && seq > 0));
    };
    return start < from_ || is_hidden(question.since, question.after_seq) ||
           is_hidden(scope_.until.time, scope_.until.seq) ||
           std::ranges::any_of(question.cuts, is_hidden);
}

// Whether the answer depends on the order of the bucket's rows, which its sums don't show.
bool UnitTally::hides_order(Timestamp start, Duration length, const UsageCounts& counts) const {
    const UnitsQuestion& question = scope_.question;
    const LotFilter& filter = question.filter;
    // The running hour and day are taken apart. Later uses will join their sums, so a refund that
    // is decided now must date its units more exactly.
    if (length > length_of(BucketWidth::minute) && newest_ < start + length) return true;
    // Sums don't say which units were traded, or which of two changes came first.
    if (traded_in(counts) > 0 || may_change_units_twice(counts)) return true;
    // If the refunds exceed the units between the last boundary and the bucket, one may have taken
    // units from before that boundary. Added whole, it would take the bucket's own units instead.
    const UsageCounts unstated = unstated_part(counts);
    Timestamp boundary = from_;
    for (const Timestamp cut : question.cuts)
        if (cut <= start) boundary = std::max(boundary, cut);
    if (unstated.cost + unstated.refunded > 0 && boundary > Timestamp{} &&
        lots_.sum({.paid = Paid::unstated}, counts.refunded, boundary) < counts.refunded)
        return true;
    if (keeps_order() && !filter.paid && unstated.cost > 0 && unstated.refunded > 0) return true;
    // The order of two kinds of lots matters only if both match the filter.
    int kinds = unstated.cost > 0 && !filter.paid ? 1 : 0;
    for (PaidUnits line : counts.paid) {
        if (!is_of_splits(line)) continue;
        if (line.is_change()) {
            // Its date is rounded to this width, which is too coarse if that time has finer lots.
            const Timestamp last = line.used_at + length - Duration(1);
            const Lot* lot = lots_.newest({.until = last});
            if ((lot && lot->first > line.used_at) || (from_ > line.used_at && from_ <= last))
                return true;
        } else if (!filter.environment || line.environment == filter.environment) {
            for (const Paid paid : {Paid::plan, Paid::credits, Paid::overage})
                kinds += paid_part(line, paid) > 0 && filter.paid.value_or(paid) == paid ? 1 : 0;
        }
    }
    return keeps_order() && kinds > 1;
}

// Reports can be late, so only the sums tell when all rows of the bucket have been read.
void UnitTally::add_rows(const LogBefore& past, BucketWidth width, Timestamp start,
                         const UsageCounts& counts) {
    UsageCounts read;
    past.each_event(scope_.question.key, {past.seq_from(start), past.end}, [&](const Event& event) {
        for (const UseRow& row : rows_of(event)) {
            if (!is_own(row, event) || bucket_start(bucket_time(row), width) != start) continue;
            read.add(counts_of_row(row, width));
            add(row, event.envelope.seq);
        }
        return read != counts;
    });
}

// A summary divides a day at the key's moves, and lists the shares from the last to the first (see
// day_shares.hpp). In that order, the scope has those from number `first` until before `end`.
void UnitTally::add_removed_day(const LogBefore& past, Timestamp day, const UsageCounts& counts) {
    const std::uint64_t after = scope_.question.after_seq;
    add_late_reports(counts);
    if (day > scope_.until.time) return;
    std::size_t first = 0, end = SIZE_MAX, later_moves = 0;
    for (auto move = scope_.moves.rbegin(); move != scope_.moves.rend(); ++move) {
        if (bucket_start(move->time, BucketWidth::day) != day) continue;
        ++later_moves;
        if (move->seq == scope_.until.seq) first = later_moves;
        if (move->seq == after) end = later_moves;
    }
    // The scope begins on this day, but not at a move: see has_removed_moment().
    if (end == SIZE_MAX && after > 0 && day <= from_ && past.seq_from(day) <= after) return;
    // Only `cost` is divided, so the units of other meters all count at the end of the day.
    if (first == 0 && (end == SIZE_MAX || asks_other_meter()))
        return add_whole(day, tallied_day, counts);
    UsageCounts inside;
    for (const StatedUse& stated :
         past.history.summaries(scope_.question.key, past.seq_from(day), SIZE_MAX)) {
        std::size_t share = 0;
        for (const DayOfUse& entry : stated.days) {
            if (entry.day != day) continue;
            if (is_move_mark(entry)) ++share;
            if (share >= first && share < end) inside.add(counts_of_entry(entry));
        }
    }
    add_whole(day, tallied_day, inside);
}

UnitsAnswer UnitTally::answer() const {
    const UnitsQuestion& question = scope_.question;
    UnitsAnswer answer{.checks = checks_};
    if (keeps_order()) {
        answer.units = lots_.sum(question.filter, question.enough);
        // The ledger's thread makes this copy, so it leaves out the lots that are too old to
        // matter.
        const std::vector<Lot>& all = lots_.all();
        auto first = all.end();
        for (std::uint64_t units = 0; first != all.begin() && units < question.enough;)
            if (question.filter.matches(*--first)) units += first->units;
        if (first != all.end())
            first = std::ranges::lower_bound(all, first->first, {}, &Lot::first);
        if (first == all.begin())
            answer.lots = lots_;
        else
            std::for_each(first, all.end(), [&](const Lot& lot) { answer.lots.add(lot); });
        return answer;
    }
    for (const Lot& lot : lots_.all()) {
        if (lot.is_opening && question.asked == UnitsAsked::count) continue;
        answer.units = std::min(answer.units + lot.units, question.enough);
        if (lot.paid == Paid::credits) answer.from_credits += lot.units;
        if (lot.paid == Paid::overage || (lot.paid == Paid::unstated && question.meter.empty()))
            answer.unpaid += lot.units;
    }
    return answer;
}

}}  // namespace keyledger::projections
