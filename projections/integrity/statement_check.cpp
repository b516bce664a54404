#include "projections/integrity/statement_check.hpp"

#include "ledger/rules/statement_sums.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/values/meters.hpp"

#include <algorithm>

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

// Books put the meters that don't fit into an event under one name.
bool has_folded_meters(const Statement& period) {
    const std::vector<MeterLine>& lines = period.sums.meter_lines;
    return lines.size() > meters_max &&
           std::ranges::any_of(lines, [](const MeterLine& line) { return line.meter == "*"; });
}

}  // namespace

Result<void, std::string> StatementCheck::add(std::string_view leaf, const LeafLinks& links,
                                              std::span<const RowCounts> rows) {
    if (links.is_removed && links.stream.kind == StreamKind::uses) removed_end_ = links.seq + 1;
    for (const RowCounts& row : rows)
        if (row.is_billed && !row.is_trade) add_row(links, row);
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
    if (const auto* used = std::get_if<KeysUsed>(&decoded_->body))
        for (const UseRow& row : used->rows) add_meters(decoded_->envelope, row);
    return {};
}

void StatementCheck::add_row(const LeafLinks& links, const RowCounts& row) {
    const auto customer = customers_.find(row.key);
    if (customer == customers_.end()) return;
    const bool is_dated = row.billed_refunds == 0 && row.used_at != Timestamp{};
    const auto book = amount_adder(customer->second.pending, links.seq,
                                   is_dated ? row.used_at : row.first, links.time);
    book(StatementFigures::cost, row.billed_units - row.billed_refunds);
    book(StatementFigures::cost + 1, row.from_credits);
    book(StatementFigures::cost + 2, row.overage);
    book(StatementFigures::allowed, row.billed_checks);
    book(StatementFigures::excess, row.excess);
}

void StatementCheck::add_meters(const Envelope& envelope, const UseRow& row) {
    const auto customer = row.billed ? customers_.find(row.key) : customers_.end();
    if (customer == customers_.end()) return;
    for (const MeterUse& use : row.meters->uses) {
        const BookedUnits units{use.units, use.from_credits, use.overage};
        if (use.meter == cost_meter || units == BookedUnits{}) continue;
        Timestamp time = use.units < 0 ? envelope.time : row.first;
        if (use.units == 0) time = use.used_at == Timestamp{} ? row.last : use.used_at;
        const auto book = amount_adder(customer->second.pending, envelope.seq, time, envelope.time);
        const std::uint32_t meter = figures_.of_meter(use.meter);
        book(meter, use.units);
        book(meter + 1, use.from_credits);
        book(meter + 2, use.overage);
        if (meter != StatementFigures::checks || use.units > 0) continue;
        book(StatementFigures::check_corrections, 1);
        book(StatementFigures::refunded_checks, 0 - static_cast<std::uint64_t>(use.units));
    }
}

void StatementCheck::add_change(const Event& event) {
    Customer& customer = customers_.at(event.envelope.stream.key);
    const Timestamp now = event.envelope.time;
    const auto* credited = std::get_if<KeyCredited>(&event.body);
    if (credited && credited->meter.empty()) {
        const auto book = amount_adder(customer.pending, event.envelope.seq, now, now);
        book(StatementFigures::credits, credited->net_units());
    }
    const auto* created = std::get_if<KeyCreated>(&event.body);
    if (created && created->settings.closed_at) customer.closed.push_back({.from = now});
    const auto* changed = std::get_if<KeyChanged>(&event.body);
    if (!changed) return;
    if (changed->effective_at) customer.switches.push_back({*changed->effective_at, now});
    if (!changed->has(Setting::closed_at)) return;
    const bool was_closed =
        !customer.closed.empty() && customer.closed.back().until == Timestamp::max();
    if (changed->after.closed_at && !was_closed) customer.closed.push_back({.from = now});
    if (!changed->after.closed_at && was_closed) customer.closed.back().until = now;
}

Result<void, std::string> StatementCheck::add(const Event& event) {
    // After a restore to an earlier point, the server lacks rows that an archive may still have.
    const auto* removed = std::get_if<DetailsRemoved>(&event.body);
    if (removed && removed->details == Details::uses && removed->until > needed_from_) {
        for (auto& [id, customer] : customers_) customer.is_lost |= customer.basis < removed->until;
    }
    const auto* posted = std::get_if<StatementsPosted>(&event.body);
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

bool StatementCheck::lacks_rows(const Customer& customer) const {
    return customer.is_lost || removed_end_ > std::max(customer.basis, needed_from_);
}

Result<void, std::string> StatementCheck::add_final(Customer& customer,
                                                    const FinalStatement& stated,
                                                    std::uint64_t as_of) {
    const Statement& period = stated.statement;
    const Timestamp last_end = customer.final_until;
    const bool was_closed =
        std::ranges::any_of(customer.closed, [&](const Span& span) { return span.has(last_end); });
    const bool follows = customer.final_as_of == 0 || period.from == last_end ||
                         (was_closed && period.from > last_end);
    if (!follows || period.from >= period.until || stated.previous_as_of != customer.final_as_of)
        return std::string("that does not follow their previous one");
    customer.final_as_of = as_of;
    customer.final_until = period.until;
    customer.folds_meters |= has_folded_meters(period);
    customer.is_lost = lacks_rows(customer);
    if (customer.is_lost) {
        ++found_.unproved;
        return {};
    }
    Amounts pending = customer.pending.take_all();
    TRY(take_period(customer, period, as_of, pending));
    ++(customer.trusted_until && period.from <= *customer.trusted_until ? found_.from_saved
                                                                        : found_.proved);
    // The leader chooses `as_of`. Only a commit that hangs for a minute makes it that early.
    const auto was_in_time = [&](const PendingAmount& one) {
        return one.when < amount_time(period.until) &&
               one.delay < amount_delay(one.when, period.until);
    };
    if (std::ranges::any_of(pending, was_in_time)) ++found_.incomplete;
    for (const PendingAmount& one : pending) customer.pending.add(one);
    return {};
}

Result<void, std::string> StatementCheck::add_book(Customer& customer, const CustomerBook& book,
                                                   std::uint64_t as_of) {
    if (book.final_as_of != customer.final_as_of || book.final_until != customer.final_until)
        return std::string("that does not follow their last statement");
    customer.folds_meters |= std::ranges::any_of(book.open, has_folded_meters);
    Amounts pending = customer.pending.take_all();
    if (!lacks_rows(customer)) {
        for (const Statement& period : book.open)
            TRY(take_period(customer, period, as_of, pending));
        TRY(take_until(customer, {}, Timestamp::max(), as_of, pending));
    } else if (!book.open.empty()) {
        customer.trusted_until = book.open.back().from;
    }
    customer.is_lost = false;
    customer.basis = as_of;
    // The delay keeps these out of the period that ends at `from`.
    for (const Statement& period : book.open)
        for (const auto& [figure, amount] : figures_.totals_of(period.sums))
            customer.pending.add({amount_time(period.from), figure, amount, 0, 1});
    for (const PendingAmount& one : pending)
        if (one.seq >= as_of) customer.pending.add(one);
    return {};
}

Result<void, std::string> StatementCheck::take_period(const Customer& customer,
                                                      const Statement& period, std::uint64_t as_of,
                                                      Amounts& pending) {
    const auto ends_at = [&](Timestamp end) {
        return take_until(customer, period.sums, end, as_of, pending);
    };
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

Result<void, std::string> StatementCheck::take_until(const Customer& customer,
                                                     const StatementSums& sums, Timestamp end,
                                                     std::uint64_t as_of, Amounts& pending) {
    const auto is_before = [&](const PendingAmount& one) {
        return one.seq < as_of && one.when < amount_time(end);
    };
    // A change that ends a period shares its millisecond with events on both sides.
    const auto is_tied = [&](const PendingAmount& one) {
        return one.seq < as_of && one.when == amount_time(end) && one.delay == 0;
    };
    const StatementFigures::Totals stated = figures_.totals_of(sums);
    StatementFigures::Totals counted;
    std::map<std::uint64_t, Amounts> tied;  // by seq
    for (const PendingAmount& one : pending) {
        if (is_before(one)) add_booked(counted[one.figure], one.amount);
        if (is_tied(one)) tied[one.seq].push_back(one);
    }
    const auto wrong = figures_.difference(stated, counted, customer.folds_meters);
    bool matches = !wrong;
    std::uint64_t tied_end = 0;
    for (auto event = tied.begin(); !matches && event != tied.end(); ++event) {
        for (const PendingAmount& one : event->second) add_booked(counted[one.figure], one.amount);
        tied_end = event->first + 1;
        matches = !figures_.difference(stated, counted, customer.folds_meters);
    }
    if (!matches) return "with " + *wrong;
    std::erase_if(pending, [&](const PendingAmount& one) {
        return is_before(one) || (is_tied(one) && one.seq < tied_end);
    });
    return {};
}

}}  // namespace keyledger::projections
