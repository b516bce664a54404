#include "ledger/decide/decide_refunds.hpp"

#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/policy/settlement.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/terms_span.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/evolve.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

static_assert(cost_max <= std::numeric_limits<decltype(UseRow::refunded)>::max());

// Gives back as many of the units as the payer's quota has counted in the last window that it used.
UseRow counted_refund_row(const Circumstances& given, const KeyState& payer, std::uint64_t units) {
    UseRow row = spending_row(given, payer, 0);
    if (payer.quota()) {
        const KeyUse use = given.state.use(payer.id);
        const auto room = static_cast<std::uint64_t>(credits_max - use.credits);
        const std::uint64_t recredited =
            std::min({units, std::max(use.beyond_limit, debt_of(use)), room});
        row.recredited = static_cast<std::uint32_t>(recredited);
        state_spent_credits(payer, use.credits, use.credits + row.recredited, row);
        units = std::min(units, recredited + use.quota_spent);
    }
    row.refunded = static_cast<std::uint32_t>(units);
    return row;
}

// The same, but only in the current window.
UseRow refund_row(const Circumstances& given, const KeyState& payer, std::uint64_t units) {
    const auto& quota = payer.quota();
    const bool is_over =
        quota && is_window_over(*quota, given.state.use(payer.id).quota_window, given.now);
    return counted_refund_row(given, payer, is_over ? 0 : units);
}

// Whether the quota counts only what the key itself has used. Then it bounds a refund to the
// current window, including units that a change has carried over from an earlier one.
bool counts_only_own_units(const Circumstances& given, const KeyState& key) {
    return !key.is_account() && !key.quota()->lease && given.state.quota_leases(key.id).empty();
}

bool is_customer(const KeyState* payer) {
    return payer != nullptr && payer->is_customer();
}

// Whoever paid for a check at that time, even if the key has moved since.
const KeyState* account_of_check(const Circumstances& given, const KeyState& key, Timestamp time) {
    const DecisionHistory& history = given.state.history();
    const bool may_have_moved = key.seq != key.created_seq && key.seq > history.seq_at(time);
    const auto id = may_have_moved ? history.account_at(key.id, time) : key.settings.account;
    return id ? given.state.key(*id) : nullptr;
}

// How many of the units the key has used for that payer since then. A quota's counts are no bound
// on their own, because they can include the unused units of a lease that was lost.
std::uint64_t recorded_part(const Circumstances& given, const KeyState& key, const KeyState& payer,
                            std::uint64_t units, Timestamp since = {}) {
    UnitsQuestion question{.key = key.id, .since = since, .enough = units};
    // The question stays the same while other refunds lower `units`.
    if (const auto* command = get_if<RefundKey>(&given.submission.command))
        question.enough = command->cost;
    // An account that the portal created has taken over the balance of the key that it names.
    const auto& founder = payer.settings.resource;
    question.in_account = payer.id != key.id && !(founder && founder->id == to_text(key.id));
    // An opening bill has what the key had used before it joined.
    if (question.in_account && payer.is_customer() &&
        key.created_at < payer.settings.customer_since) {
        const KeyState* first =
            account_of_check(given, key, *payer.settings.customer_since - Duration(1));
        question.with_owner = first != nullptr && first->id == payer.id;
        question.in_account = !question.with_owner;
    }
    return std::min(given.state.history().units(question).units, units);
}

// How many of the key's newest units, or of those of a check, lessen a resting debt. The present
// quota hasn't counted them.
RestingDebt resting_part(const Circumstances& given, const KeyState& key, const KeyState& payer,
                         std::uint64_t units, std::optional<Timestamp> check = {}) {
    if (payer.revision == 1 || payer.is_customer()) return {};
    const DecisionHistory& history = given.state.history();
    RestingDebt debt =
        resting_debt(history.units({.key = payer.id, .asked = UnitsAsked::changes}).changes);
    if (debt.units == 0 || check > debt.since) return {};
    if (!check) {
        const UnitsQuestion later{.key = key.id, .since = debt.since, .after_seq = debt.seq};
        units = less_or_zero(recorded_part(given, key, payer, units), history.units(later).units);
    }
    debt.units = std::min(debt.units, units);
    return debt;
}

// The refund is the first of the events.
void lessen_resting_debt(const Circumstances& given, const KeyId& payer, const RestingDebt& part,
                         std::vector<Draft>& events) {
    if (part.units == 0) return;
    UseRow row = part.refund_row();
    for (const UseRow& refund : get<KeysUsed>(events.front().body).rows)
        if (refund.key == payer) row.balance = refund.balance;
    append_bills(given, payer, {std::move(row)}, events);
}

// Gives the payer's quota those of the units that the key has used in its current window.
UseRow restoring_row(const Circumstances& given, const KeyState& key, const KeyState& payer,
                     std::uint64_t units) {
    if (const auto& quota = payer.quota(); quota && !counts_only_own_units(given, payer)) {
        const Timestamp start = quota_window_start(*quota, given.now, calendar_of(given, *quota));
        units = recorded_part(given, key, payer, units, start);
    }
    if (payer.quota()) units -= resting_part(given, key, payer, units).units;
    return refund_row(given, payer, units);
}

// Takes the rest of the units off the bill too.
void extend_refund(UseRow& row, std::uint64_t units) {
    row.unrestored = static_cast<std::uint32_t>(units - row.refunded);
    row.refunded += row.unrestored;
}

// The first row is the key's, and the last one is its plain account's, if that has a quota.
Decision refund_decision(const Circumstances& given, const KeyState& key,
                         std::vector<UseRow> rows) {
    const UseRow& last = rows.back();
    std::uint32_t earlier = std::max(rows.front().unrestored, last.unrestored);
    // A plain account's row has only the units of its current window.
    if (!key.quota()) earlier = std::max(earlier, rows.front().refunded - last.refunded);
    Decision decision = billed(given, std::move(rows));
    decision.refunded_earlier = earlier;
    return decision;
}

// `rows` has the key's row, unless the refund is to the customer itself.
Decision settled_refund(const Circumstances& given, const KeyState& customer,
                        Settlement& settlement, std::vector<UseRow> rows, UseRow own) {
    const std::uint64_t earlier = std::max(own.unrestored, rows.empty() ? 0 : rows[0].unrestored);
    rows.push_back(std::move(own));
    Decision decision = billed(given, std::move(rows));
    decision.refunded_earlier = std::max(earlier, settlement.refunded_late());
    UseRow& row = get<KeysUsed>(decision.events.front().body).rows.back();
    KeyUse replayed = given.state.use(customer.id);
    if (const auto& quota = customer.quota()) {
        evolve(replayed, row, &*quota, given.state.next_seq());
        row.balance = quota_balance(*quota, settlement.use(), given.now);
    }
    settlement.append_to(decision.events, replayed);
    return decision;
}

Decision refund_customer(const Circumstances& given, const KeyState& key, const KeyState& customer,
                         std::uint64_t units) {
    Settlement settlement(given, customer);
    settlement.find(LotFilter{}, units);
    if (!key.is_customer()) units = recorded_part(given, key, customer, units);
    UseRow own = settlement.refund(units, key.is_customer() ? std::string() : key.environment);
    std::vector<UseRow> rows;
    if (!key.is_customer())
        extend_refund(rows.emplace_back(restoring_row(given, key, key, own.refunded)),
                      own.refunded);
    return settled_refund(given, customer, settlement, std::move(rows), std::move(own));
}

// If another refund has taken the check's units, or the leader's clock is ahead, the newest of the
// span count. Returns false if only other terms have enough.
bool find_units_of_check(Settlement& settlement, const std::string& environment,
                         std::uint64_t units, Timestamp time, TermsSpan span) {
    const Timestamp since = std::max(span.first, earliest_row_of(time));
    if (settlement.find({environment, {}, time}, units, since) == units) return true;
    if (span.is_bounded() &&
        settlement.find({environment, {}, span.last}, units, span.first) < units)
        return false;
    if (span.last == Timestamp::max()) settlement.find(LotFilter{}, units);
    return true;
}

Result<Decision> refund_customers_check(const Circumstances& given, const KeyState& key,
                                        const KeyState& customer, UseRow row,
                                        const ShownCheck& check) {
    const std::uint64_t units = row.refunded;
    const Timestamp time = check.time;
    Settlement settlement(given, customer);
    const TermsSpan span = terms_span_of(given, customer, check);
    if (!find_units_of_check(settlement, key.environment, units, time, span)) {
        const std::optional<TermsSpan> wider = with_moment_of_change(span, time, given.now);
        if (!wider || !find_units_of_check(settlement, key.environment, units, time, *wider))
            return Rejection{Refusal::check_not_recorded};
    }
    UseRow own = settlement.refund(units, key.environment);
    // An opening bill has no checks of earlier periods.
    if (own.refunded < units && time > customer.settings.customer_since)
        return Rejection{Refusal::check_not_recorded};
    return settled_refund(given, customer, settlement, {std::move(row)}, std::move(own));
}

// Zero unless the key still has that many units at the time of the check.
Timestamp time_of_units(const Circumstances& given, const KeyState& key, std::uint64_t units,
                        Timestamp time, const std::string& meter = {}) {
    UnitsQuestion question{.key = key.id, .since = earliest_row_of(time), .enough = units};
    question.asked = UnitsAsked::lots;
    question.filter.until = time;
    question.meter = meter;
    const UnitsAnswer found = given.state.history().units(question);
    return found.units == units ? std::min(time, given.now) : Timestamp{};
}

bool was_customer_at(const KeyState& payer, Timestamp time) {
    return payer.is_customer() && time > payer.settings.customer_since;
}

// Whether the customer has that many recorded units up to the check, in its window and since a
// change of their terms. Their quota may lack these for good: a node that was cut off across the
// change has answered under the former terms, which may have had no quota to count them.
bool is_billed_since_change(const Circumstances& given, const KeyState& payer, std::uint64_t units,
                            const ShownCheck& check) {
    if (!payer.is_customer() || !payer.quota()) return false;
    const Timestamp change = terms_span_of(given, payer, check).first;
    if (change == Timestamp{}) return false;
    const Timestamp window = window_start(given, payer, *payer.quota(), check.time);
    const UnitsQuestion question{.key = payer.id,
                                 .since = std::max({change, window, earliest_row_of(check.time)}),
                                 .enough = units,
                                 .asked = UnitsAsked::lots,
                                 .filter = {.until = check.time}};
    return given.state.history().units(question).units == units;
}

// Takes the units of a check at `time` off the payer's bill. The quota gets them back only while it
// still counts in that check's window, because a later one would then allow more than its limit.
Result<UseRow> taken_back_row(const Circumstances& given, const KeyState& payer,
                              std::uint64_t units, const ShownCheck& check) {
    const auto& quota = payer.quota();
    const KeyUse use = given.state.use(payer.id);
    const std::int64_t window =
        quota ? window_of_check(*quota, use, check.time, calendar_of(given, payer, *quota))
              : use.quota_window;
    const std::uint64_t counted =
        units - resting_part(given, payer, payer, units, check.time).units;
    UseRow row = counted_refund_row(given, payer, window == use.quota_window ? counted : 0);
    // Otherwise the check would take its units from the quota after they were given back. A quota
    // that was set after the check counts it only if it is a customer's.
    if (!check.is_recorded && window >= use.quota_window && row.refunded < counted &&
        (was_customer_at(payer, check.time) ||
         given.state.history().terms_since(payer.id, check.time).front().quota) &&
        !is_billed_since_change(given, payer, units, check))
        return Rejection{Refusal::check_not_recorded};
    extend_refund(row, units);
    return row;
}

Result<Decision> take_check_back(const Circumstances& given, const KeyState& key,
                                 std::uint64_t units, const ShownCheck& check) {
    const Timestamp used_at = time_of_units(given, key, units, check.time);
    if (used_at == Timestamp{} && recorded_part(given, key, key, units) < units)
        return Rejection{Refusal::check_not_recorded};
    std::vector<UseRow> rows;
    rows.push_back(TRY(taken_back_row(given, key, units, check)));
    const KeyState* account = account_of_check(given, key, check.time);
    if (account && (account->is_customer() || account->quota()))
        rows.push_back(TRY(taken_back_row(given, *account, units, check)));
    for (UseRow& row : rows) row.used_at = used_at;
    if (is_customer(account))
        return refund_customers_check(given, key, *account, rows.front(), check);
    return billed(given, std::move(rows));
}

Result<Decision> refund_of_key(const Circumstances& given, const RefundKey& command) {
    const KeyState* key = TRY(key_to_bill(given, command.key));
    // An admin key could lift its own quota.
    if (key->workspace == system_slug) return Rejection{Refusal::workspace_reserved};
    if (command.receipt) return take_check_back(given, *key, command.cost, *command.receipt);
    const KeyState* account = account_of(given.state, *key);
    const bool account_pays = account && account->quota();
    const KeyState& payer =
        is_customer(account) || (account_pays && !key->quota()) ? *account : *key;

    const std::uint64_t cost = terms_of(given.state, *key).cost_of(command.cost);
    if (payer.is_customer()) return refund_customer(given, *key, payer, cost);
    const std::uint64_t units = recorded_part(given, *key, payer, cost);
    std::vector rows{restoring_row(given, *key, *key, units)};
    extend_refund(rows.front(), units);
    if (account_pays) rows.push_back(restoring_row(given, *key, *account, units));
    return refund_decision(given, *key, std::move(rows));
}

// Nearly always the payer hasn't changed since the check, and no history is read.
RestingDebt resting_part(const Circumstances& given, const UseRow& charged) {
    const KeyState& payer = *given.state.key(charged.key);
    if (payer.seq <= charged.prev_seq) return {};
    return resting_part(given, payer, payer, charged.cost, charged.first);
}

Result<Decision> refund_of_check(const Circumstances& given, std::span<const UseRow> charged) {
    std::vector<UseRow> rows;
    for (const UseRow& row : charged) {
        const KeyState* payer = TRY(key_to_bill(given, row.key));
        if (row.billed && row.billed->has_split) {
            Settlement settlement(given, *payer);
            settlement.find(row);
            UseRow own = settlement.refund(row.cost, row.billed->environment);
            if (own.refunded == 0) return Decision{};
            return settled_refund(given, *payer, settlement, std::move(rows), std::move(own));
        }
        const auto& quota = payer->quota();
        const std::int64_t window = given.state.use(row.key).quota_window;
        const bool is_counted = !quota || window_number(*quota, row.last, row.window) == window;
        const std::uint64_t counted = is_counted ? row.cost - resting_part(given, row).units : 0;
        UseRow& refund = rows.emplace_back(counted_refund_row(given, *payer, counted));
        if (counted < row.cost) extend_refund(refund, row.cost);
        // An application may have refunded the units already.
        if (refund.refunded == 0) return Decision{};
        refund.used_at = row.first;
        if (!row.billed) continue;
        // The check is from before format 6, so its bill has no split.
        BilledUse& bill = refund.billed.emplace(BilledUse{row.billed->environment});
        const bool is_late = row.first < billing_period_start(given, *payer);
        (is_late ? bill.refunded_late : bill.refunded) = refund.refunded;
    }
    if (rows.empty()) return Decision{};
    // An adoption may have put the check on an opening bill since.
    const KeyState& key = *given.state.key(rows.front().key);
    if (!rows.back().billed && is_customer(account_of(given.state, key))) {
        const Timestamp time = charged.front().first;
        if (const KeyState* adopter = account_of_check(given, key, time); is_customer(adopter))
            return refund_customers_check(given, key, *adopter, rows.front(), {time, true});
    }
    return billed(given, std::move(rows));
}

// How many of the units the key has used: for that customer, if there is one.
std::uint64_t recorded_part(const Circumstances& given, const KeyState& key,
                            const KeyState* customer, const MeterAmount& asked) {
    if (asked.units == 0 || key.is_customer()) return asked.units;
    UnitsQuestion question{.key = key.id, .enough = asked.units, .meter = asked.meter};
    question.in_account = customer != nullptr;
    if (customer) question.since = *customer->settings.customer_since;
    return std::min(given.state.history().units(question).units, asked.units);
}

// Adds the meters to a refund of `cost`, which is the first of the events.
Result<void> refund_meters(const Circumstances& given, const RefundKey& command,
                           std::vector<Draft>& events) {
    std::vector<UseRow>& rows = get<KeysUsed>(events.front().body).rows;
    const KeyState& key = *given.state.key(command.key);
    const KeyState* customer = rows.back().billed ? given.state.key(rows.back().key) : nullptr;
    const std::optional<ShownCheck>& check = command.receipt;
    std::optional<CustomerMeters> meters;
    if (customer && !(check && check->time < customer->settings.customer_since))
        meters.emplace(given, *customer, given.state.use(customer->id)).follow_refund(events);
    bool is_whole = true;
    for (MeterAmount asked : command.meters) {
        if (!check) asked.units = terms_of(given.state, key).cost_of(asked.units);
        std::uint64_t units = recorded_part(given, key, check ? nullptr : customer, asked);
        if (meters) units = meters->refund(asked.meter, units, check);
        is_whole = is_whole && units == asked.units;
        if (key.is_customer()) continue;
        MeterUse use{asked.meter, -static_cast<std::int64_t>(units)};
        // The key's newest units may be a later customer's, and must stay refundable to them.
        if (check && units > 0 && (key.seq != key.created_seq || (customer && !meters)))
            use.used_at = time_of_units(given, key, units, check->time, asked.meter);
        rows[0].meters.edit().uses.push_back(std::move(use));
    }
    if (meters && check && !check->is_further && meters->refund(checks_meter, 1, check) == 0) {
        if (main_quota_on(*customer, checks_meter))
            is_whole = false;
        else
            rows.back().meters.edit().uncounted_checks = 1;
    }
    if (check && !check->is_recorded && !is_whole) return Rejection{Refusal::check_not_recorded};
    if (meters) append_bills(given, customer->id, meters->state(&rows.back()), events);
    return {};
}

// Rows for the meters of a check that gets no `cost` back.
Decision refund_of_nothing(const Circumstances& given, std::span<const UseRow> charged) {
    std::vector<UseRow> rows;
    for (const UseRow& row : charged) {
        rows.push_back(spending_row(given, *given.state.key(row.key), 0));
        if (row.billed)
            rows.back().billed = {.environment = row.billed->environment, .has_split = true};
    }
    return billed(given, std::move(rows));
}

}  // namespace

RefundKey refund_of_rows(std::span<const UseRow> charged) {
    const UseRow& row = charged.front();
    RefundKey refund{row.key, row.cost, ShownCheck{row.last, true}};
    refund.receipt->is_further = charged.back().meters->uncounted_checks > 0;
    for (const MeterUse& use : row.meters->uses)
        if (!is_built_in_meter(use.meter))
            refund.meters.push_back({use.meter, static_cast<std::uint64_t>(use.units)});
    return refund;
}

Result<Decision> decision_on(const Circumstances& given, const RefundKey& command) {
    Decision decision = TRY(refund_of_key(given, command));
    const KeyState& key = *given.state.key(command.key);
    const std::uint64_t units = get<KeysUsed>(decision.events.front().body).rows[0].refunded;
    const auto check = command.receipt ? std::optional(command.receipt->time) : std::nullopt;
    const KeyState* account =
        check ? account_of_check(given, key, *check) : account_of(given.state, key);
    for (const KeyState* payer : {&key, account}) {
        if (!payer) continue;
        const RestingDebt part = resting_part(given, key, *payer, units, check);
        lessen_resting_debt(given, payer->id, part, decision.events);
    }
    if (!check) TRY(require_meters_of(given, key, command.meters));
    TRY(refund_meters(given, command, decision.events));
    return decision;
}

Result<Decision> refund_check(const Circumstances& given, std::span<const UseRow> charged) {
    Decision decision = TRY(refund_of_check(given, charged));
    if (decision.events.empty()) {
        const auto counts = [](const UseRow& row) {
            return std::ranges::any_of(row.meters->uses, &MeterUse::units);
        };
        if (std::ranges::none_of(charged, counts)) return decision;
        decision = refund_of_nothing(given, charged);
    } else {
        for (const UseRow& row : charged)
            lessen_resting_debt(given, row.key, resting_part(given, row), decision.events);
    }
    TRY(refund_meters(given, refund_of_rows(charged), decision.events));
    return decision;
}

}}  // namespace keyledger::ledger
