#include "projections/statements/customer_book.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/typed_row.hpp"
#include "ledger/values/calendar.hpp"
#include "projections/statements/period_lines.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Like quotas, it falls back on UTC if this machine lacks the time zone.
Timestamp book_period_end(const BookTerms& terms, Timestamp time) {
    const auto end = calendar_end(terms.unit, terms.stated.time_zone, time, terms.anchor);
    return end ? *end : *calendar_end(terms.unit, std::string(utc_zone), time, terms.anchor);
}

void note_period_status(Statement& period, const BookTerms& terms) {
    if (period.plan_since) period.status = status_under(terms, period.until - Duration(1));
}

void append_period(CustomerBook& book, Statement period) {
    if (book.terms.has_split) period.plan_since = period.from;
    note_period_status(period, book.terms);
    book.open.push_back(std::move(period));
}

// It passes over the calendar's boundaries up to `joined_until`.
void open_period_at(CustomerBook& book, Timestamp from, Timestamp joined_until = Timestamp::min()) {
    append_period(book, {.from = from,
                         .until = book_period_end(book.terms, std::max(from, joined_until)),
                         .terms = book.terms.stated});
}

void book_late(CustomerBook& book, StatementSums late, Timestamp now, bool has_split) {
    late.refunded = 0;
    for (StatementLine& line : late.lines) {
        add_booked(line.adjustments, std::exchange(line.cost, 0));
        add_booked(line.adjusted_credits, std::exchange(line.cost_credits, 0));
        add_booked(line.adjusted_overage, std::exchange(line.cost_overage, 0));
        add_booked(line.adjusted_moved, std::exchange(line.cost_moved, 0));
    }
    for (MeterLine& line : late.meter_lines)
        add_booked(line.adjusted, std::exchange(line.used, {}));
    if (late == StatementSums{}) return;
    if (book.open.empty()) {
        append_period(book, {.from = book.final_until,
                             .until = std::max(now, book.final_until + Duration(1)),
                             .is_extra = true,
                             .terms = {book.terms.stated.plan, book.terms.stated.time_zone}});
    }
    if (!has_split && !late.lines.empty()) forget_split(book.open.front());
    add_to_period(book.open.front(), late, now);
}

// Use after a closing, as at an edge that hadn't heard of it, counts in the period that it ended.
auto* open_period_of(auto& book, Timestamp time) {
    const auto later = std::ranges::upper_bound(book.open, time, {}, &Statement::from);
    return later == book.open.begin() || std::prev(later)->is_extra ? nullptr : &*std::prev(later);
}

void book_at(CustomerBook& book, const StatementSums& sums, Timestamp time, Timestamp now,
             bool has_split = true) {
    time = std::min(time, now);
    open_periods(book, time);
    Statement* period = open_period_of(book, time);
    if (!period) return book_late(book, sums, now, has_split);
    if (!has_split && !sums.lines.empty()) forget_split(*period);
    add_to_period(*period, sums, time);
}

// The leader splits a refund at the calendar's boundary, but the period may have begun later.
std::uint32_t refunded_in_period(CustomerBook& book, std::uint32_t units, Timestamp now) {
    if (units == 0 || book.open.empty()) return 0;
    open_periods(book, now);
    const std::int64_t cost = total_of_lines(book.open.back().sums).cost;
    return static_cast<std::uint32_t>(std::clamp<std::int64_t>(cost, 0, units));
}

// The refund was booked under the environment of its units, `adjusted` of it as an adjustment.
// This moves `cost` and `adjustments` to the one that it names, and leaves used() as it is.
void book_named_environment(StatementSums& sums, const BilledUse& use, const std::string& plan,
                            std::int64_t adjusted) {
    const std::int64_t refunded = std::int64_t{use.refunded} + use.refunded_late;
    StatementLine moved{
        .environment = use.environment, .cost = refunded, .plan = plan, .adjusted_moved = adjusted};
    add_booked(moved.cost, adjusted);
    add_booked(moved.cost_moved, moved.cost, -1);
    add_booked(moved.adjustments, adjusted, -1);
    add_statement_line(sums, moved);
    moved.environment = use.named_environment();
    add_statement_line(sums, moved, -1);
}

// Returns the adjustments for the units that the running period doesn't have.
StatementSums book_trade(Statement* running, const BilledUse& use, const std::string& plan,
                         Timestamp used_at) {
    BookedUnits lost;
    add_booked(lost, {use.refunded_late, use.from_credits, use.overage}, -1);
    if (running && running->plan_since)
        lost = correct_period(*running, statement_line(use.refunded_to, plan, lost), used_at,
                              &use.environment);
    StatementSums sums;
    add_statement_line(sums, traded_line(use.refunded_to, plan, {}, lost));
    add_statement_line(sums, traded_line(use.environment, plan, {}, lost), -1);
    return sums;
}

bool has_same_periods(const BookTerms& one, const BookTerms& other) {
    return one.unit == other.unit && one.anchor == other.anchor &&
           one.stated.time_zone == other.stated.time_zone;
}

// Ends the running period at `time`, and continues in the calendar of the new terms.
void restart_periods(CustomerBook& book, const BookTerms& terms, Timestamp time, Timestamp now,
                     Timestamp joined_until) {
    const auto first = std::ranges::lower_bound(book.open, time, {}, &Statement::from);
    const std::vector<Statement> replaced(first, book.open.end());
    book.open.erase(first, book.open.end());
    if (replaced.empty()) {
        book.open.back().until = time;
        note_period_status(book.open.back(), book.terms);
    }
    book.terms = terms;
    open_period_at(book, time, joined_until);
    for (const Statement& old : replaced)
        book_at(book, old.sums, old.until - Duration(1), now, old.plan_since.has_value());
}

}  // namespace

BookTerms book_terms_of(const KeyState& customer, bool has_split) {
    const KeyTerms resolved(customer);
    const QuotaLimit calendar = resolved.calendar();
    const QuotaLimit* quota = resolved.quota();
    BookTerms terms{.unit = calendar.unit,
                    .anchor = calendar.anchor,
                    .is_closed = customer.settings.closed_at.has_value(),
                    .stated = {customer.settings.plan, calendar.time_zone}};
    if (quota && quota->unit == calendar.unit)
        terms.stated.included = static_cast<std::int64_t>(quota->limit);
    // Without a `quota`, a named one can decide how units are paid. It never sets the period.
    const NamedLimit* named = main_quota_on(customer, cost_meter);
    if (named && has_same_windows(named->allowance, calendar))
        terms.stated.included = static_cast<std::int64_t>(named->allowance.limit);
    if (!has_split) return terms;
    terms.has_split = true;
    terms.is_suspended = customer.suspended_at.has_value();
    terms.expires_at = customer.settings.expires_at;
    return terms;
}

KeyStatus status_under(const BookTerms& terms, Timestamp time) {
    if (terms.is_closed) return KeyStatus::revoked;
    if (terms.is_suspended) return KeyStatus::suspended;
    return terms.expires_at && *terms.expires_at <= time ? KeyStatus::expired : KeyStatus::active;
}

CustomerBook first_book(const KeyId& customer, const BookTerms& terms, Timestamp since) {
    CustomerBook book{.customer = customer, .terms = terms};
    QuotaLimit calendar;
    calendar.unit = terms.unit;
    const auto end_after = [&terms](Timestamp time) { return book_period_end(terms, time); };
    open_period_at(book, quota_window_start(calendar, since, end_after));
    return book;
}

void open_periods(CustomerBook& book, Timestamp time) {
    // New time zone data may move a midnight, which must not make a period of one hour.
    while (!book.terms.is_closed && book.open.back().until <= time) {
        const Timestamp from = book.open.back().until;
        open_period_at(book, from, from + short_period_max);
    }
}

void begin_split(CustomerBook& book, const BookTerms& terms, Timestamp now) {
    open_periods(book, now);
    book.terms.has_split = true;
    if (book.terms.is_closed) return;
    book.terms = terms;
    Statement& running = book.open.back();
    if (!running.sums.lines.empty()) return;
    // Books that were saved before don't say which plans the period has had.
    running.plan_since = std::max(now, running.from);
    note_period_status(running, terms);
}

void change_book_terms(CustomerBook& book, const BookTerms& terms, Timestamp now,
                       std::optional<Timestamp> effective_at) {
    const Timestamp joined_until =
        effective_at && terms.has_split ? *effective_at + short_period_max : Timestamp::min();
    if (book.terms.is_closed) {
        if (terms.is_closed) return;
        book.terms = terms;
        const Timestamp end = book.open.empty() ? book.final_until : book.open.back().until;
        return open_period_at(book, std::max(now, end), joined_until);
    }
    open_periods(book, now);
    Statement& running = book.open.back();
    if (terms.is_closed) {
        running.until = std::max(now, running.from + Duration(1));
        book.terms.is_closed = true;
        return note_period_status(running, book.terms);
    }
    // No period may get an end in the past, which a billing job could have passed already.
    const bool is_at_start =
        effective_at && std::ranges::count(book.open, *effective_at, &Statement::from) > 0;
    const Timestamp time = is_at_start ? *effective_at : std::max(now, running.from);
    if (!has_same_periods(book.terms, terms))
        return restart_periods(book, terms, time, now, joined_until);
    book.terms = terms;
    for (Statement& period : book.open)
        if (period.until > time) change_period_terms(period, terms.stated, time);
    note_period_status(running, terms);
}

Timestamp time_of_units(const UseRow& row, Timestamp now) {
    return std::min(earlier_time(typed_row(row)).value_or(row.first), now);
}

std::optional<std::string> plan_in_book(const CustomerBook& book, const UseRow& row,
                                        Timestamp now) {
    if (!book.terms.has_split) return std::string();
    const Timestamp time = time_of_units(row, now);
    const Statement* period = open_period_of(book, time);
    // A period without a split shows no plans, but a refund of its units may be in the next one.
    if (period && !period->plan_since && !earlier_time(typed_row(row))) return period->terms.plan;
    return plan_in_book(book, time);
}

std::optional<std::string> plan_in_book(const CustomerBook& book, Timestamp time) {
    const Statement* period = open_period_of(book, time);
    if (!period || !period->plan_since || time < *period->plan_since) return {};
    return period->terms.plan;
}

void book_use(CustomerBook& book, const UseRow& row, Timestamp now, const std::string& plan) {
    const BilledUse& use = *row.billed;
    const std::uint64_t refunded = std::uint64_t{use.refunded} + use.refunded_late;
    const Timestamp used_at = time_of_units(row, now);
    const Timestamp time = refunded > 0 ? std::min(row.first, now) : used_at;
    open_periods(book, time);
    Statement* period = open_period_of(book, time);
    if (row_as<TradeRow>(row))
        return book_at(book, book_trade(period, use, plan, used_at), time, now);
    StatementSums sums{.allowed = static_cast<std::int64_t>(use.checks),
                       .excess = static_cast<std::int64_t>(row.excess)};
    BookedUnits used{static_cast<std::int64_t>(use.units - refunded), use.from_credits,
                     use.overage};
    BookedUnits adjusted;
    if (use.has_split && use.units == 0 && period && period->plan_since) {
        std::swap(used, adjusted);
        if (adjusted != BookedUnits{})
            adjusted =
                correct_period(*period, statement_line(use.environment, plan, adjusted), used_at);
    } else {
        sums.refunded = refunded_in_period(book, use.refunded, now);
        adjusted.cost = sums.refunded - static_cast<std::int64_t>(refunded);
        add_booked(used, adjusted, -1);
    }
    add_statement_line(sums, statement_line(use.environment, plan, used, adjusted));
    if (!use.refunded_to.empty()) book_named_environment(sums, use, plan, adjusted.cost);
    book_at(book, sums, time, now, use.has_split);
}

void book_meter(CustomerBook& book, MeterLine change, Timestamp used_at, Timestamp now) {
    const Timestamp time = change.used.cost < 0 ? now : used_at;
    open_periods(book, time);
    Statement* period = open_period_of(book, time);
    if (period && change.used.cost <= 0) {
        change.adjusted = correct_meter(*period, change, used_at);
        change.used = {};
        // The statement lacks the checks from before they had a quota.
        if (change.meter == checks_meter && used_at >= period->from) return;
    }
    StatementSums sums;
    add_meter_line(sums, change);
    book_at(book, sums, time, now);
}

void book_credits(CustomerBook& book, std::int64_t units, Timestamp now) {
    book_at(book, {.credits = units}, now, now);
}

// The leader's time zone data may differ from this node's, so the stated end prevails.
void book_final(CustomerBook& book, const Statement& stated, std::uint64_t as_of, Timestamp now,
                bool had_split) {
    StatementSums rest;
    add_statement_sums(rest, stated.sums, -1);
    if (!book.open.empty()) {
        // It has lost its split to units that are among the rest.
        if (stated.plan_since && !book.open.front().plan_since) had_split = false;
        const Timestamp own_end = book.open.front().until, end = std::max(own_end, stated.until);
        open_periods(book, end);
        const auto next = std::ranges::upper_bound(book.open, end, {}, &Statement::until);
        for (auto period = book.open.begin(); period != next; ++period)
            add_statement_sums(rest, period->sums);
        if (next != book.open.end() && next->from <= end) move_period_start(*next, stated.until);
        book.open.erase(book.open.begin(), next);
        book.open.shrink_to_fit();
    }
    book.final_until = stated.until;
    book.final_as_of = as_of;
    book_late(book, std::move(rest), now, had_split);
}

}}  // namespace keyledger::projections
