#include "projections/usage/unit_tally.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/traded_units.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/indexes/meter_notes.hpp"
#include "projections/usage/daily_feed.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Rows are quicker to read than buckets, unless they are many. Each event weighs as several rows.
constexpr std::size_t few_tallied_rows = 64, many_tallied_rows = 65'536, tallied_event_weight = 8;
constexpr auto allowed_outcome = static_cast<std::size_t>(Outcome::valid);

std::optional<Event> impersonal_event(const History& history, std::uint64_t seq) {
    give_way();
    const std::optional<StoredEvent> stored = history.log().read(seq);
    return stored ? decode(stored->leaf, {}) : std::nullopt;
}

void each_row_of_key(const Event& event, const KeyId& key, const auto& visit) {
    const auto* used = std::get_if<KeysUsed>(&event.body);
    if (!used) return;
    for (const UseRow& row : used->rows)
        if (row.key == key) visit(row);
}

// A time in the buckets that keep the row's units.
Timestamp tallied_at(const UseRow& row) {
    return row.is_of_removed_day() ? row.used_at : row.last;
}

UsageCounts counts_of_row(const UseRow& row, BucketWidth width) {
    UsageCounts counts;
    each_recorded_use(row, 0, [&](const RecordedUse& use) {
        if (use.last == tallied_at(row)) add(counts, use, width);
    });
    return counts;
}

std::uint64_t traded_in(const UsageCounts& counts) {
    const auto note = std::ranges::find(counts.paid, trades_note, &PaidUnits::environment);
    return note == counts.paid.end() ? 0 : static_cast<std::uint64_t>(note->from_plan);
}

// A payment may be dated at the end of its units' hour or day, and their next change exactly.
bool may_change_units_twice(const UsageCounts& counts) {
    std::set<std::tuple<Timestamp, std::string, Paid>> lessened;
    for (PaidUnits line : counts.paid) {
        if (!line.is_change() || line.is_note() || line.is_opening) continue;
        const Timestamp day = bucket_start(line.used_at, BucketWidth::day);
        for (const Paid paid : {Paid::plan, Paid::credits, Paid::overage}) {
            const std::int64_t units = paid_part(line, paid);
            if (units < 0) lessened.emplace(day, line.environment, paid);
            if (units > 0 && lessened.contains({day, line.environment, paid})) return true;
        }
    }
    return false;
}

// The units keep their time. Those without a split are traded as the plan's.
void trade_lots(LotList& lots, const UseRow& row) {
    PaidUnits left = traded_units(row);
    for (const Paid paid : {Paid::overage, Paid::credits, Paid::plan, Paid::unstated}) {
        LotFilter filter{row.billed->refunded_to, paid, row.used_at};
        for (std::int64_t& units = paid_part(left, paid); units > 0 && lots.newest(filter);) {
            Lot lot = *lots.newest(filter);
            filter.until = lot.first;
            const std::uint64_t traded = std::min(lot.units, static_cast<std::uint64_t>(units));
            units -= static_cast<std::int64_t>(traded);
            // This wraps around. remove() would also take an opening bill's units off the count.
            lot.units = 0 - traded;
            lots.add(lot);
            lots.add({lot.first, lot.last, left.environment,
                      paid == Paid::unstated ? Paid::plan : paid, traded, lot.is_opening});
        }
    }
}

// The cost and refunds of the rows that have neither a split nor an earlier day.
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

std::uint64_t LogBefore::seq_from(Timestamp time) const {
    const std::optional<std::uint64_t> before = history.seq_at(time - Duration(1), end - 1);
    return before ? *before + 1 : 0;
}

void LogBefore::each_event(const KeyId& key, SeqRange range,
                           const std::function<bool(const Event&)>& visit) const {
    constexpr std::size_t page = 4096;
    while (range.from < range.until) {
        const auto seqs = history.key_events(key, range.from, page, KeyEvents::with_uses);
        for (const std::uint64_t seq : seqs) {
            const auto event = seq < range.until ? impersonal_event(history, seq) : std::nullopt;
            if (!event || !visit(*event)) return;
        }
        range.from = seqs.size() < page ? range.until : seqs.back() + 1;
    }
}

std::map<Timestamp, UsageCounts> LogBefore::buckets(const KeyId& key, BucketWidth width,
                                                    Timestamp from, Timestamp until) const {
    std::map<Timestamp, UsageCounts> found;
    std::uint64_t rows_end = 0;
    do {
        rows_end = use_rows_end(history.log());
        found = all_buckets(history.log(), key, width, from, until);
    } while (use_rows_end(history.log()) != rows_end);
    const auto is_inside = [&](Timestamp time) { return time >= from && time < until; };
    for (const RecordedUse& use : uses_of({&key, 1}, tail, rows_end))
        if (use.seq < end && is_inside(use.last))
            add(found[bucket_start(use.last, width)], use, width);
    // The rows may have overtaken `end`.
    each_event(key, {end, rows_end}, [&](const Event& event) {
        each_row_of_key(event, key, [&](const UseRow& row) {
            if (is_inside(tallied_at(row)))
                found[bucket_start(tallied_at(row), width)].add(counts_of_row(row, width), -1);
        });
        return true;
    });
    return found;
}

UsageCounts UnitTally::as_asked(const UsageCounts& counts) const {
    if (reads_notes()) return counts_of_meter(counts, scope_.question.meter);
    UsageCounts rest = counts;
    std::erase_if(rest.paid, [](const PaidUnits& line) { return !meter_of_note(line).empty(); });
    return rest;
}

void UnitTally::restart(Timestamp from) {
    from_ = from;
    lots_ = {};
    refunds_.clear();
    noted_ = {};
    checks_ = 0;
}

bool UnitTally::suffices() const {
    const UnitsQuestion& question = scope_.question;
    return from_ <= question.since ||
           lots_.sum(question.filter, question.enough) == question.enough;
}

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
            const std::optional<Event> event = impersonal_event(past.history, end);
            if (!event || event->envelope.time < kept) return suffices_from(kept);
            const auto later = std::ssize(rows);
            each_row_of_key(*event, scope_.question.key, [&](const UseRow& row) {
                if (!scope_.only_charges || &row == charged_row(*event))
                    rows.emplace_back(row, end);
            });
            std::reverse(rows.begin() + later, rows.end());
            const auto* used = std::get_if<KeysUsed>(&event->body);
            weight += tallied_event_weight + (used ? used->rows.size() : 0);
            const bool is_last = ++events > 1 && weight >= rows_max;
            if (!is_last && !std::has_single_bit(events)) continue;
            // Earlier events can have rows of the same millisecond.
            if (suffices_from(event->envelope.time + Duration(1))) return true;
            if (is_last) return false;
        }
        if (seqs.size() < limit) return suffices_from(kept);
    }
}

// Whatever their order, there are at least the uses less the refunds.
bool UnitTally::read_whole_days(const LogBefore& past) {
    using std::chrono::days;
    const UnitsQuestion& question = scope_.question;
    const Timestamp since = question.since + Duration(question.after_seq > 0 ? 1 : 0);
    const Timestamp first = std::chrono::ceil<days>(std::max(since, past.removed.before));
    const std::optional<Event> last = impersonal_event(past.history, past.end - 1);
    if (!last || last->envelope.time <= first) return false;
    restart(first + Duration(1));  // later than `since`, so that it never passes for complete
    for (const auto& [day, counts] :
         past.buckets(question.key, BucketWidth::day, first, last->envelope.time + days(1)))
        add_whole(day, days(1), as_asked(counts));
    return suffices();
}

// Most refunds are for recent checks, so it begins with few events, and goes back in growing steps.
void UnitTally::read(const LogBefore& past) {
    const Timestamp since = scope_.question.since, kept = std::max(since, past.removed.before);
    const auto add_days = [&](Timestamp from) {
        const Timestamp day = bucket_start(from, BucketWidth::day);
        add_buckets(past, BucketWidth::day, day, past.tables.ledger_time() + std::chrono::days(1));
    };
    const auto time_at = [&](std::uint64_t seq) {
        const std::optional<Event> event = impersonal_event(past.history, seq);
        return event ? event->envelope.time : Timestamp{};
    };
    const std::uint64_t enough = scope_.question.enough;
    if (enough <= cost_max) {
        if (read_newest_rows(past, scope_.only_charges ? SIZE_MAX : few_tallied_rows)) return;
        if (!keeps_order() && !scope_.only_charges && read_whole_days(past)) return;
        // In buckets, a run of refunds would make it read their whole minute.
        const bool is_small = enough * tallied_event_weight < many_tallied_rows;
        if (is_small && from_ > kept && read_newest_rows(past, many_tallied_rows)) return;
    }
    if (keeps_order()) newest_ = time_at(past.end - 1);
    for (std::size_t limit = 64; enough <= cost_max && !scope_.only_charges; limit *= 8) {
        const std::vector<std::uint64_t> seqs = newest_events(past, limit);
        const Timestamp oldest = seqs.size() < limit ? kept : time_at(seqs.front());
        restart(std::max(bucket_start(oldest, BucketWidth::minute), kept));
        add_days(from_);
        if (suffices()) return;
        if (from_ == kept) break;
    }
    restart(since);
    if (scope_.only_charges) {
        if (since < kept) add_removed_charges(past);
        from_ = kept;
        for (const std::uint64_t seq : newest_events(past, SIZE_MAX))
            if (const std::optional<Event> event = impersonal_event(past.history, seq)) add(*event);
        from_ = since;
        return;
    }
    for (const auto& [day, counts] :
         all_buckets(past.history.log(), scope_.question.key, BucketWidth::stated_day,
                     bucket_start(since, BucketWidth::day), past.removed.before))
        add_removed_day(past, day, as_asked(counts));
    add_days(kept);
}

// The index skips the checks of an account's keys, of which there may be millions between charges.
std::vector<std::uint64_t> UnitTally::newest_events(const LogBefore& past,
                                                    std::size_t limit) const {
    const KeyId& key = scope_.question.key;
    if (!scope_.only_charges)
        return past.history.newest_key_events(key, past.end, limit, KeyEvents::with_uses);
    const EventIndex& index = past.tables.event_index();
    const std::uint64_t from = past.seq_from(scope_.question.since);
    std::uint64_t end = std::clamp(index.end(), from, past.end);
    auto seqs = past.history.key_events(key, end, SIZE_MAX, KeyEvents::with_uses);
    std::erase_if(seqs, [&](std::uint64_t seq) { return seq >= past.end; });
    IndexCursor charges(index);
    charges.add({.events = EventClass::account_charges, .account = key});
    while (const auto seq = seqs.size() < limit ? charges.last_in({from, end}) : std::nullopt) {
        seqs.push_back(*seq);
        end = *seq;
    }
    std::ranges::sort(seqs);
    return seqs;
}

void UnitTally::add(const Event& event) {
    each_row_of_key(event, scope_.question.key, [&](const UseRow& row) {
        if (!scope_.only_charges || &row == charged_row(event)) add(row, event.envelope.seq);
    });
}

void UnitTally::add(const UseRow& row, std::uint64_t seq) {
    if (row.is_of_removed_day()) {
        if (reads_notes()) return add_meter(row, row.first);
        return add_reports(as_asked(counts_of_row(row, BucketWidth::day)));
    }
    const Timestamp exact = time_of_use(row.first, row.last);
    const bool is_dated = row.used_at != Timestamp{};
    if (Boundary{from_, scope_.question.after_seq}.follows(exact, seq) ||
        !scope_.until.follows(is_dated ? row.used_at : exact, seq))
        return;
    if (row.is_valid_check()) checks_ += row.count;
    // This keeps the list short, but moves no unit to before a refund.
    const Timestamp earliest = refunds_.empty() ? from_ : refunds_.back().time + Duration(1);
    const Timestamp minute = std::max(bucket_start(exact, BucketWidth::minute), earliest);
    const Timestamp time = keeps_order() ? exact : std::min(exact, minute);
    if (reads_notes()) return add_meter(row, time);
    if (row.billed && row.billed->has_split) {
        if (is_trade(*row.billed)) return trade_lots(lots_, row);
        const PaidUnits line = paid_units_of(row);
        if (is_dated) add_change(line);
        return add_lots(time, time, {&line, 1});
    }
    noted_.add({.from_credits = row.credits_spent});
    add_unstated({.first = time, .last = time, .units = row.cost});
    add_refund({exact, is_dated ? row.used_at : exact,
                row.billed ? row.billed->refunded + row.billed->refunded_late : row.refunded});
}

void UnitTally::add_meter(const UseRow& row, Timestamp time) {
    const auto add_line = [&](const PaidUnits& line) {
        if (line.is_change()) add_change(line);
        add_lots(time, time, {&line, 1});
    };
    if (scope_.question.meter == checks_meter) add_line(implied_checks(row));
    for (const MeterUse& use : row.meters->uses)
        if (use.meter == scope_.question.meter) add_line(metered_units(row, use));
}

// Buckets put a late report before the refunds that followed its checks, so events must too.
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

// Moves divide a removed day. The day on which a debt began to rest counts as before that.
bool UnitTally::has_removed_moment(Timestamp time) const {
    const std::uint64_t after = scope_.question.after_seq;
    const Timestamp day = bucket_start(time, BucketWidth::day);
    if (time >= scope_.until.time || day < bucket_start(from_, BucketWidth::day)) return false;
    const auto move = std::ranges::find(scope_.moves, after, &Boundary::seq);
    return move != scope_.moves.end() ? time >= move->time : after == 0 || day > from_;
}

// What a key or plain account has reported for removed days.
void UnitTally::add_reports(const UsageCounts& counts) {
    for (const PaidUnits& line : counts.paid) {
        if (!line.is_change() || !has_removed_moment(line.used_at)) continue;
        if (line.is_note()) noted_.add(line);
        if (!line.is_opening) continue;
        const Timestamp day = bucket_start(line.used_at, BucketWidth::day);
        add_unstated({.first = day,
                      .last = day + length_of(BucketWidth::day) - Duration(1),
                      .units = static_cast<std::uint64_t>(line.total())});
    }
}

void UnitTally::add_change(PaidUnits line) {
    if (line.total() > 0) {
        const Timestamp day = bucket_start(line.used_at, BucketWidth::day),
                        last = day + length_of(BucketWidth::day) - Duration(1);
        for (const Paid paid : {Paid::plan, Paid::credits, Paid::overage}) {
            if (paid_part(line, paid) <= 0) continue;
            const auto units = static_cast<std::uint64_t>(std::exchange(paid_part(line, paid), 0));
            if (has_removed_moment(day)) lots_.add({day, last, line.environment, paid, units});
        }
    }
    lots_.change(line);
}

void UnitTally::add_lots(Timestamp first, Timestamp last, std::span<const PaidUnits> lines) {
    for (const Paid paid : {Paid::plan, Paid::credits, Paid::overage}) {
        for (PaidUnits line : lines) {
            if (line.is_change() || line.is_note() || paid_part(line, paid) <= 0) continue;
            const auto units = static_cast<std::uint64_t>(paid_part(line, paid));
            lots_.add({first, last, line.environment, paid, units, line.is_opening});
        }
    }
}

void UnitTally::add_whole(Timestamp start, Duration length, const UsageCounts& counts) {
    const Timestamp last = std::min(start + length - Duration(1), newest_);
    const UsageCounts unstated = unstated_part(counts);
    checks_ += counts.by_outcome[allowed_outcome];
    add_unstated({.first = start, .last = last, .units = unstated.cost});
    add_lots(start, last, counts.paid);
    for (PaidUnits line : counts.paid) {
        if (line.is_note() && !line.is_change()) noted_.add(line);
        if (line.is_note() || !line.is_change() || line.is_opening) continue;
        line.used_at += length - Duration(1);
        add_change(line);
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
        if (start + length <= from_ || (reads_notes() && counts.paid.empty())) continue;
        const bool is_inside = start < scope_.until.time;
        if (!hides_boundary(start, length, counts) &&
            !(is_inside && hides_order(start, length, counts))) {
            add_reports(counts);
            if (is_inside) add_whole(start, length, counts);
        } else if (width == BucketWidth::minute || start + finer_kept < past.tables.ledger_time()) {
            add_rows(past, width, start, all);
        } else {
            add_buckets(past, is_day ? BucketWidth::hour : BucketWidth::minute, start,
                        start + length);
        }
    }
}

bool UnitTally::hides_boundary(Timestamp start, Duration length, const UsageCounts& counts) const {
    const UnitsQuestion& question = scope_.question;
    // A row is in the bucket of its last check, but counts at its first, and a receipt at its
    // check.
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

bool UnitTally::hides_order(Timestamp start, Duration length, const UsageCounts& counts) const {
    const UnitsQuestion& question = scope_.question;
    const LotFilter& filter = question.filter;
    // Buckets can place a refund among later uses only if its rows keep the present ones apart.
    if (length > length_of(BucketWidth::minute) && newest_ < start + length) return true;
    // Sums don't say which units were traded, or which of two changes came first.
    if (traded_in(counts) > 0 || may_change_units_twice(counts)) return true;
    // A refund that reaches behind a boundary takes nothing from the uses that follow it.
    const UsageCounts unstated = unstated_part(counts);
    Timestamp boundary = from_;
    for (const Timestamp cut : question.cuts)
        if (cut <= start) boundary = std::max(boundary, cut);
    if (unstated.cost + unstated.refunded > 0 && boundary > Timestamp{} &&
        lots_.sum({.paid = Paid::unstated}, counts.refunded, boundary) < counts.refunded)
        return true;
    if (keeps_order() && !filter.paid && unstated.cost > 0 && unstated.refunded > 0) return true;
    int kinds = unstated.cost > 0 && !filter.paid ? 1 : 0;
    for (PaidUnits line : counts.paid) {
        if (line.is_note() || (line.is_change() && line.is_opening)) continue;
        if (line.is_change()) {
            // The bucket that it concerns may have been taken apart.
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
    const KeyId& key = scope_.question.key;
    UsageCounts read;
    past.each_event(key, {past.seq_from(start), past.end}, [&](const Event& event) {
        each_row_of_key(event, key, [&](const UseRow& row) {
            if (bucket_start(tallied_at(row), width) != start) return;
            read.add(counts_of_row(row, width));
            add(row, event.envelope.seq);
        });
        return read != counts;
    });
}

// A summary lists the usage after the day's last move first, and a mark for each move.
void UnitTally::add_removed_day(const LogBefore& past, Timestamp day, const UsageCounts& counts) {
    const Duration length = length_of(BucketWidth::day);
    add_reports(counts);
    if (day > scope_.until.time) return;
    std::size_t first = 0, end = SIZE_MAX, later_moves = 0;
    for (auto move = scope_.moves.rbegin(); move != scope_.moves.rend(); ++move) {
        if (bucket_start(move->time, BucketWidth::day) != day) continue;
        ++later_moves;
        if (move->seq == scope_.until.seq) first = later_moves;
        if (move->seq == scope_.question.after_seq) end = later_moves;
    }
    // The day on which a debt began to rest counts as before that.
    if (end == SIZE_MAX && scope_.question.after_seq > 0 && day <= from_ &&
        past.seq_from(day) <= scope_.question.after_seq)
        return;
    // Notes have no marks, so a meter's units count at the end of the day.
    if (first == 0 && (end == SIZE_MAX || reads_notes())) return add_whole(day, length, counts);
    UsageCounts inside;
    for (const StatedUse& stated :
         past.history.summaries(scope_.question.key, past.seq_from(day), SIZE_MAX)) {
        std::size_t share = 0;
        for (const DayOfUse& entry : stated.days) {
            if (entry.day != day) continue;
            if (is_move_mark(entry)) ++share;
            if (share < first || share >= end) continue;
            inside.by_outcome[static_cast<std::size_t>(entry.outcome)] += entry.count;
            inside.add({.cost = entry.cost, .refunded = entry.refunded});
        }
    }
    add_whole(day, length, inside);
}

void UnitTally::add_removed_charges(const LogBefore& past) {
    const Duration length = length_of(BucketWidth::day);
    const Timestamp after = scope_.question.after_seq > 0 ? from_ : from_ - length;
    for (const StatedUse& stated :
         past.history.summaries(scope_.question.key, past.seq_from(from_), SIZE_MAX)) {
        for (const DayOfUse& entry : stated.days)
            if (entry.outcome == own_charges_outcome && entry.day > after &&
                entry.day < past.removed.before)
                add_whole(entry.day, length, {.cost = entry.cost, .refunded = entry.refunded});
    }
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
