#include "ledger/policy/billing.hpp"

#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// The total and the newest event in the account's chain, after the events that are drafted.
UseRow row_after_drafts(const Circumstances& given, const KeyId& account,
                        std::span<const Draft> events) {
    const KeyUse use = given.state.key(account) ? given.state.use(account) : KeyUse{};
    UseRow row;
    row.total = use.total;
    row.prev_seq = use.last_seq;
    for (std::size_t i = 0; i < events.size(); ++i) {
        if (events[i].stream.key == account) row.prev_seq = given.state.next_seq() + i;
        const auto* used = get_if<KeysUsed>(&events[i].body);
        if (!used) continue;
        for (const UseRow& earlier : used->rows) {
            if (earlier.key != account) continue;
            row.total = earlier.total;
            row.prev_seq = given.state.next_seq() + i;
        }
    }
    return row;
}

void bill_customer(const Circumstances& given, const KeyState& customer, BilledUse& bill) {
    const auto& quota = customer.quota();
    if (!quota) return state_split(bill, 0, 0);
    const auto [remaining, credits] =
        quota_balance(*quota, given.state.use(customer.id), given.now);
    state_split(bill, less_or_zero(bill.units, static_cast<std::uint64_t>(remaining - credits)),
                credits);
}

// The last row is the customer's, and has room for all balances of one check or charge.
void spend_meters(const Circumstances& given, const KeyState& key, const KeyState& customer,
                  std::vector<UseRow>& rows) {
    CustomerMeters meters(given, customer, given.state.use(customer.id));
    if (rows.front().count > 0) meters.read_nothing();
    const bool is_free = rows.front().cost == 0 && terms_of(given.state, key).is_free;
    meters.spend(rows.front(), is_free, rows.back());
    meters.state(&rows.back());
}

}  // namespace

void state_split(BilledUse& bill, std::uint64_t beyond_limit, std::int64_t credits) {
    const auto beyond = static_cast<std::int64_t>(beyond_limit);
    bill.has_split = true;
    bill.from_credits = std::clamp<std::int64_t>(credits, 0, beyond);
    bill.overage = beyond - bill.from_credits;
}

void append_bills(const Circumstances& given, const KeyId& payer, std::vector<UseRow> rows,
                  std::vector<Draft>& events) {
    constexpr std::size_t bills_of_event_max = 100, meter_bytes_max = use_rows_bytes_max / 3;
    const KeyState* key = given.state.key(payer);
    UseRow chain;
    for (std::size_t i = 0, meter_bytes = 0; i < rows.size(); ++i) {
        const std::size_t bytes = rows[i].meters->stored_bytes();
        meter_bytes += bytes;
        if (i % bills_of_event_max == 0 || meter_bytes > meter_bytes_max) {
            meter_bytes = bytes;
            chain = row_after_drafts(given, payer, events);
            events.push_back(on_uses_stream(system_slug, KeysUsed{}));
        }
        UseRow& row = get<KeysUsed>(events.back().body).rows.emplace_back(std::move(rows[i]));
        row.key = payer;
        row.secret_version = key ? key->secrets.back().version : 1;
        row.first = row.last = given.now;
        row.total = ++chain.total;
        row.prev_seq = chain.prev_seq;
    }
}

void add_account_part(const Circumstances& given, const KeyState& key, std::vector<UseRow>& rows) {
    const std::uint64_t checks = rows.front().count, cost = rows.front().cost;
    if (key.is_customer()) {
        bill_customer(given, key, rows.front().billed.emplace(BilledUse{.units = cost}));
        spend_meters(given, key, key, rows);
    }
    const KeyState* account = account_of(given.state, key);
    if (!account) return;
    const bool is_free_check = checks > 0 && cost == 0;
    if (!account->is_customer() && (!account->quota() || is_free_check)) return;
    rows.push_back(spending_row(given, *account, cost));
    if (!account->is_customer()) return;
    rows.back().billed = {.environment = key.environment, .checks = checks, .units = cost};
    bill_customer(given, *account, *rows.back().billed);
    spend_meters(given, key, *account, rows);
}

Timestamp window_start(const Circumstances& given, const KeyState& payer, const QuotaLimit& quota,
                       Timestamp time) {
    return quota_window_start(quota, time, calendar_of(given, payer, quota));
}

Timestamp billing_period_start(const Circumstances& given, const KeyState& customer) {
    return window_start(given, customer, billing_calendar(customer), given.now);
}

void opening_bill(const Circumstances& given, const KeyState& customer, const KeyUse& use,
                  std::span<const KeyState> keys, std::vector<Draft>& events) {
    const QuotaLimit calendar = billing_calendar(customer);
    UnitsQuestion question{
        .key = customer.id,
        .since = quota_window_start(calendar, given.now, calendar_of(given, calendar))};
    std::map<std::string, BilledUse> by_environment;
    if (given.state.key(customer.id))
        by_environment[""].units = given.state.history().units(question).units;
    for (const KeyState& key : keys) {
        if (!key.has_token() || given.state.use(key.id).total == 0) continue;
        question.key = key.id;
        question.with_owner = true;
        const UnitsAnswer used = given.state.history().units(question);
        by_environment[key.environment].checks += used.checks;
        by_environment[key.environment].units += used.units;
    }
    const auto& quota = customer.quota();
    const std::uint64_t room = quota ? less_or_zero(quota->limit, use.quota_spent) : 0;
    std::uint64_t overage = less_or_zero(debt_of(use), room), credits = credits_spent_of(use);
    std::vector<UseRow> rows;
    for (auto& [environment, bill] : by_environment) {
        if (bill.checks == 0 && bill.units == 0) continue;
        bill.environment = environment;
        const std::uint64_t owed = std::min(overage, bill.units),
                            prepaid = std::min(credits, bill.units - owed);
        overage -= owed;
        credits -= prepaid;
        state_split(bill, owed + prepaid, static_cast<std::int64_t>(prepaid));
        rows.emplace_back().billed = bill;
    }
    append_bills(given, customer.id, std::move(rows), events);
}

}}  // namespace keyledger::ledger
