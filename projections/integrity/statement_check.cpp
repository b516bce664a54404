#include "projections/integrity/statement_check.hpp"

#include "ledger/rules/lost_history.hpp"
#include "ledger/rules/statement_sums.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/values/meters.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

std::int64_t amount_time(Timestamp time) {
    return time.time_since_epoch().count();
}

std::uint64_t amount_delay(std::int64_t when, Timestamp later) {
    return static_cast<std::uint64_t>(amount_time(later)) - static_cast<std::uint64_t>(when);
}

// Returns a function that adds what the event `seq` books at `time`.
auto amount_adder(PackedAmounts& pending, std::uint64_t seq, Timestamp time, Timestamp now) {
    const std::int64_t when = amount_time(std::min(time, now));
    return [&pending, seq, when, now](std::uint32_t figure, auto amount) {
        pending.add(
            {when, figure, static_cast<std::int64_t>(amount), seq, amount_delay(when, now)});
    };
}

std::int64_t negated_amount(std::int64_t amount) {
    return static_cast<std::int64_t>(0 - static_cast<std::uint64_t>(amount));
}

bool begins_other_ledger(const LogKeyRotated& rotated) {
    return !rotated.after.starts_with(rotated.before.substr(0, rotated.before.find('+')) + '+');
}

}  // namespace

bool StatementCheck::Customer::was_closed(Timestamp time) const {
    return std::ranges::any_of(closed, [&](const Span& span) { return span.has(time); });
}

Result<void, std::string> StatementCheck::add(std::string_view leaf, const LeafLinks& links,
                                              std::span<const RowCounts> rows) {
    if (links.is_removed && links.stream.kind == StreamKind::uses) removed_end_ = links.seq + 1;
    for (const RowCounts& row : rows)
        if (row.is_billed) add_row(links, row);
    const bool is_of_key = links.stream.kind == StreamKind::key;
    if (is_of_key && leaf_begins_customer(leaf)) {
        if (customers_.empty()) needed_from_ = links.seq;
        customers_.try_emplace(
            links.stream.key,
            Customer{.workspace = std::string(leaf_workspace(leaf)), .basis = links.seq});
    }
    const bool is_change = is_of_key && customers_.contains(links.stream.key);
    if (!is_change && std::ranges::none_of(rows, &RowCounts::has_meters)) return {};
    decode_into(leaf, {}, decoded_);
    if (!decoded_) return std::string("is damaged");
    if (is_change) add_change(*decoded_);
    if (const auto* used = get_if<KeysUsed>(&decoded_->body))
        for (const UseRow& row : used->rows) add_meters(decoded_->envelope, row);
    return {};
}

void StatementCheck::add_booking(Customer& customer, std::uint64_t seq, Timestamp now,
                                 const Booking& booking) {
    using Role = StatementFigures::Role;
    const bool has_plan = booking.names_plan && customer.plan && !customer.is_closed() &&
                          std::min(booking.time, now) > customer.plan_after;
    const auto book = amount_adder(customer.pending, seq, booking.time, now);
    for (std::uint32_t part = 0; part < StatementFigures::parts; ++part) {
        const std::int64_t amount = booking.amounts[part];
        if (amount == 0) continue;
        if (amount > 0 && part < StatementFigures::moved) {
            const bool is_meter = booking.subject == StatementFigures::Subject::meter;
            add_booked(customer.billable[(is_meter ? StatementFigures::moved : 0) + part], amount);
        }
        Role role = has_plan ? Role::used : Role::raise;
        if (amount < 0) role = Role::cut;
        const auto plan = role == Role::used ? std::string_view(*customer.plan) : "";
        book(figures_.of_line(booking.subject, booking.name, plan, role) + part, amount);
    }
}

void StatementCheck::add_row(const LeafLinks& links, const RowCounts& row) {
    const auto customer = customers_.find(row.key);
    if (customer == customers_.end()) return;
    const auto refunds = static_cast<std::int64_t>(row.billed_refunds);
    const Timestamp time = refunds == 0 && row.used_at != Timestamp{} ? row.used_at : row.first;
    const bool names_plan = row.has_split && row.billed_units > 0 && refunds == 0;
    const auto add_line = [&](std::string_view name, const decltype(Booking::amounts)& amounts) {
        add_booking(customer->second, links.seq, links.time,
                    {StatementFigures::Subject::environment, name, time, names_plan, amounts});
    };
    if (!row.refunded_to.empty() && row.billed_units > 0) {  // a trade
        add_line(row.environment, {refunds, row.from_credits, row.overage, refunds});
        add_line(row.refunded_to, {-refunds, negated_amount(row.from_credits),
                                   negated_amount(row.overage), -refunds});
        return;
    }
    const auto units = static_cast<std::int64_t>(row.billed_units - row.billed_refunds);
    const std::int64_t moved = row.refunded_to.empty() ? 0 : refunds;
    add_line(row.environment, {units, row.from_credits, row.overage, -moved});
    if (moved != 0) add_line(row.refunded_to == "*" ? "" : row.refunded_to, {0, 0, 0, moved});
    const auto book = amount_adder(customer->second.pending, links.seq, time, links.time);
    book(StatementFigures::allowed, row.billed_checks);
    book(StatementFigures::excess, row.excess);
}

void StatementCheck::add_meters(const Envelope& envelope, const UseRow& row) {
    const auto customer = row.billed ? customers_.find(row.key) : customers_.end();
    if (customer == customers_.end()) return;
    for (const MeterUse& use : row.meters->uses) {
        if (use.meter == cost_meter) continue;
        Timestamp time = use.units < 0 ? envelope.time : row.first;
        if (use.units == 0) time = use.used_at == Timestamp{} ? row.last : use.used_at;
        add_booking(customer->second, envelope.seq, envelope.time,
                    {.subject = StatementFigures::Subject::meter,
                     .name = use.meter,
                     .time = time,
                     .names_plan = use.units > 0,
                     .amounts = {use.units, use.from_credits, use.overage, 0}});
    }
}

void StatementCheck::add_change(const Event& event) {
    Customer& customer = customers_.at(event.envelope.stream.key);
    const Timestamp now = event.envelope.time;
    const auto* credited = get_if<KeyCredited>(&event.body);
    if (credited && credited->meter.empty()) {
        const auto book = amount_adder(customer.pending, event.envelope.seq, now, now);
        book(StatementFigures::credits, credited->net_units());
    }
    const auto* created = get_if<KeyCreated>(&event.body);
    if (created) customer.plan = created->settings.plan;
    if (created && created->settings.closed_at) customer.closed.push_back({.from = now});
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (!changed) return;
    if (changed->effective_at) customer.switches.push_back({*changed->effective_at, now});
    if (changed->has(Setting::plan)) customer.plan = changed->after.plan;
    if (changed->has(Setting::plan) || changed->has(Setting::closed_at)) customer.plan_after = now;
    if (!changed->has(Setting::closed_at)) return;
    const bool was_closed = customer.is_closed();
    if (changed->after.closed_at && !was_closed) customer.closed.push_back({.from = now});
    if (!changed->after.closed_at && was_closed) customer.closed.back().until = now;
}

Result<void, std::string> StatementCheck::add(const Event& event) {
    const auto* removed = get_if<DetailsRemoved>(&event.body);
    if (removed && removed->details == Details::uses && removed->until > needed_from_)
        unsaved_until_ = removed->until;
    if (holds_alternative<LedgerStarted>(event.body)) unsaved_until_ = 0;
    // Only a restore to an earlier point leaves the server without rows that its books need. An
    // archive may still have them. Earlier releases show that restore only by a new origin.
    const auto* rotated = get_if<LogKeyRotated>(&event.body);
    if ((rotated && begins_other_ledger(*rotated)) || lost_history_in(event)) {
        for (auto& [id, customer] : customers_) {
            if (customer.basis >= unsaved_until_) continue;
            customer.is_lost = true;
            customer.was_restored_without_rows = true;
        }
    }
    const auto* posted = get_if<StatementsPosted>(&event.body);
    if (!posted) return {};
    return add_posting(event.envelope, *posted);
}

Result<void, std::string> StatementCheck::add_posting(const Envelope& envelope,
                                                      const StatementsPosted& posted) {
    if (posted.as_of <= posted_seq_ || posted.as_of > envelope.seq ||
        posted.saved_until > posted.as_of)
        return std::string("has statements that don't follow the previous ones");
    posted_seq_ = envelope.seq;
    const auto take = [&](const char* kind, const auto& one,
                          auto member) -> Result<void, std::string> {
        const auto known = customers_.find(one.customer);
        Result<void, std::string> taken = std::string("that its workspace does not have");
        if (known != customers_.end() && known->second.workspace == envelope.workspace)
            taken = (this->*member)(known->second, one, posted.as_of);
        if (taken) return {};
        return kind + (" for customer " + to_text(one.customer)) + " " + taken.error();
    };
    for (const FinalStatement& one : posted.statements)
        TRY(take("has a statement", one, &StatementCheck::add_final));
    for (const CustomerBook& one : posted.books)
        TRY(take("has a saved book", one, &StatementCheck::add_book));
    needed_from_ = std::max(needed_from_, posted.saved_until);
    return {};
}

// The events don't say which rows a restored server still had, but it can't have had more than all.
Result<void, std::string> StatementCheck::take_billable(Customer& customer,
                                                        const StatementSums& sums) const {
    const auto take = [&](std::size_t place, const BookedUnits& units) {
        for (const std::int64_t amount : {units.cost, units.from_credits, units.overage})
            add_booked(customer.billable[place++], amount, -1);
    };
    for (const StatementLine& line : sums.lines) {
        take(0, line.used());
        take(0, line.adjusted());
    }
    for (const MeterLine& line : sums.meter_lines) {
        take(StatementFigures::moved, line.used);
        take(StatementFigures::moved, line.adjusted);
    }
    if (customer.was_restored_without_rows && removed_end_ == 0 &&
        std::ranges::min(customer.billable) < 0)
        return std::string("with more units than the events have, which a restore can't explain");
    return {};
}

bool StatementCheck::lacks_rows(const Customer& customer) const {
    return customer.is_lost || removed_end_ > std::max(customer.basis, needed_from_);
}

Result<void, std::string> StatementCheck::add_final(Customer& customer,
                                                    const FinalStatement& stated,
                                                    std::uint64_t as_of) {
    const Statement& period = stated.statement;
    const Timestamp last_end = customer.final_until;
    const bool follows = customer.final_as_of == 0 || period.from == last_end ||
                         (customer.was_closed(last_end) && period.from > last_end);
    if (!follows || period.from >= period.until || stated.previous_as_of != customer.final_as_of)
        return std::string("that does not follow their previous one");
    customer.final_as_of = as_of;
    customer.final_until = period.until;
    customer.folded.add(period);
    TRY(take_billable(customer, period.sums));
    customer.is_lost = lacks_rows(customer);
    if (customer.is_lost) {
        ++found_.unproved;
        return {};
    }
    TRY(take_period(customer, period, as_of));
    TRY(check_own_lines(period, customer.folded));
    ++(customer.trusted_until && period.from <= *customer.trusted_until ? found_.from_saved
                                                                        : found_.proved);
    // The leader chooses `as_of`. Only a commit that hangs for a minute makes it that early.
    bool is_incomplete = false;
    customer.pending.each([&](const PendingAmount& one) {
        is_incomplete |= one.when < amount_time(period.until) &&
                         one.delay < amount_delay(one.when, period.until);
    });
    if (is_incomplete) ++found_.incomplete;
    return {};
}

Result<void, std::string> StatementCheck::add_book(Customer& customer, const CustomerBook& book,
                                                   std::uint64_t as_of) {
    if (book.final_as_of != customer.final_as_of || book.final_until != customer.final_until)
        return std::string("that does not follow their last statement");
    for (const Statement& period : book.open) customer.folded.add(period);
    if (!lacks_rows(customer)) {
        for (const Statement& period : book.open) TRY(take_period(customer, period, as_of));
        TRY(take_until(customer, {}, Timestamp::max(), as_of));
    } else if (!book.open.empty()) {
        customer.trusted_until = book.open.back().from;
    }
    customer.is_lost = false;
    customer.basis = as_of;
    std::exchange(customer.pending, {}).each([&](const PendingAmount& one) {
        if (one.seq >= as_of) customer.pending.add(one);
    });
    // The delay keeps these out of the period that ends at `from`.
    for (const Statement& period : book.open)
        for (const auto& [figure, amount] : figures_.totals_of(period.sums))
            customer.pending.add({amount_time(period.from), figure, amount, 0, 1});
    return {};
}

Result<void, std::string> StatementCheck::take_period(Customer& customer, const Statement& period,
                                                      std::uint64_t as_of) {
    const auto ends_at = [&](Timestamp end) { return take_until(customer, period, end, as_of); };
    Result<void, std::string> taken = ends_at(period.until);
    if (taken) return {};
    // Use after a closing counts in the period that the closing ended.
    for (const Span& span : customer.closed)
        if (span.has(period.until) && ends_at(span.until)) return {};
    // A new calendar that is recorded late moves the units since then to the running period.
    for (const Span& span : customer.switches)
        if (span.has(period.until) && ends_at(span.from)) return {};
    return taken;
}

Result<void, std::string> StatementCheck::take_until(Customer& customer, const Statement& period,
                                                     Timestamp end, std::uint64_t as_of) {
    const auto is_before = [&](const PendingAmount& one) {
        return one.seq < as_of && one.when < amount_time(end);
    };
    // A change that ends a period shares its millisecond with events on both sides.
    const auto is_tied = [&](const PendingAmount& one) {
        return one.seq < as_of && one.when == amount_time(end) && one.delay == 0;
    };
    const StatementFigures::Totals stated = figures_.totals_of(period.sums);
    StatementFigures::Totals counted, late, at_start;
    std::map<std::uint64_t, PackedAmounts> tied;  // by seq
    const auto count = [&](const PendingAmount& one) {
        add_booked(counted[one.figure], one.amount);
        const std::int64_t from = amount_time(period.from);
        if (one.seq != 0 && one.when <= from)
            add_booked((one.when < from ? late : at_start)[one.figure], one.amount);
    };
    customer.pending.each([&](const PendingAmount& one) {
        if (is_before(one)) count(one);
        if (is_tied(one)) tied[one.seq].add(one);
    });
    auto compared = figures_.compare(stated, counted, customer.folded);
    std::uint64_t tied_end = 0;
    for (auto event = tied.begin(); !compared && event != tied.end(); ++event) {
        event->second.each(count);
        tied_end = event->first + 1;
        if (auto longer = figures_.compare(stated, counted, customer.folded))
            compared = std::move(longer);
    }
    if (!compared) return compared.error();
    const bool is_stated = period.from < period.until;  // else it is what a book has left over
    if (is_stated && compared->tolerance) tolerate(compared->tolerance);
    // A node whose time zone data differs from the last leader's books the difference this way.
    const bool is_all_late = period.is_extra && customer.was_closed(period.from);
    if (is_stated && !is_all_late &&
        !figures_.explains_adjustments(stated, counted, late, at_start))
        tolerate("moved units between cost and adjustments");
    std::exchange(customer.pending, {}).each([&](const PendingAmount& one) {
        if (!is_before(one) && !(is_tied(one) && one.seq < tied_end)) customer.pending.add(one);
    });
    return {};
}

void StatementCheck::tolerate(std::string_view reason) {
    ComparedSums::Tolerated& some = found_.tolerated[reason];
    if (some.count++ == 0) some.first_seq = posted_seq_;
}

}}  // namespace keyledger::projections
