#include "ledger/policy/spending.hpp"

#include "ledger/rules/evolve.hpp"
#include "ledger/values/calendar.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

Limit quota_without_room(const Circumstances& given, const KeyTerms& terms, std::uint64_t cost) {
    const auto lacks_units = [&](const KeyState* payer, const QuotaLimit* quota) {
        if (!quota) return false;
        const KeyUse use = given.state.use(payer->id);
        return std::cmp_greater(cost, quota_remaining(*quota, use, given.now));
    };
    if (lacks_units(terms.key, terms.quota)) return Limit::quota;
    return lacks_units(terms.account, terms.account_quota) ? Limit::account_quota : Limit::none;
}

}  // namespace

bool has_suspended_account(const LedgerView& state, const KeySettings& key) {
    const KeyState* account = key.account ? state.key(*key.account) : nullptr;
    return account && account->suspended_at;
}

const KeyState* account_of(const LedgerView& state, const KeyState& key) {
    return key.settings.account ? state.key(*key.settings.account) : nullptr;
}

KeyTerms terms_of(const LedgerView& state, const KeyState& key) {
    return {key, state.workspace(key.workspace)->document, account_of(state, key)};
}

CalendarLookup calendar_of(const Circumstances& given, const QuotaLimit& quota) {
    return [&given, &quota](Timestamp time) {
        const std::optional<Timestamp> end = given.state.end_in_calendar(quota, time);
        return end ? end : calendar_end(quota.unit, std::string(utc_zone), time, quota.anchor);
    };
}

std::int64_t current_window(const Circumstances& given, const QuotaLimit& quota,
                            std::int64_t last_window) {
    if (!quota.is_calendar()) return window_number(quota, given.now, 0);
    const CalendarLookup end_after = calendar_of(given, quota);
    return calendar_window_end(last_window, given.now, end_after)->time_since_epoch().count();
}

Limit admit_check(const Circumstances& given, const KeyTerms& terms, std::uint64_t cost) {
    struct Window {
        KeyId id;
        const RateLimit* rate;
        Limit name;
    };
    const std::array windows{Window{terms.key->id, terms.rate, Limit::rate},
                             Window{burst_id(terms.key->id), terms.burst, Limit::rate},
                             Window{terms.payer().id, terms.account_rate, Limit::account_rate}};
    LedgerView& state = given.state;
    for (const auto& [id, rate, name] : windows)
        if (rate && !state.rate_open(id, *rate, given.now)) return name;
    if (const Limit full = quota_without_room(given, terms, cost); full != Limit::none) return full;
    // Other threads count in the same windows, so the room may be gone by now.
    for (const Window& window : windows) {
        if (!window.rate || state.take_rate(window.id, *window.rate, given.now)) continue;
        for (const Window& taken : std::span(windows.data(), &window))
            if (taken.rate) state.return_rate(taken.id, *taken.rate, given.now);
        return window.name;
    }
    return Limit::none;
}

Limit admit_further_check(const Circumstances& given, const KeyTerms& terms, std::uint64_t cost) {
    return cost == 0 ? Limit::none : quota_without_room(given, terms, cost);
}

UseRow spending_row(const Circumstances& given, const KeyState& key, std::uint64_t cost) {
    const KeyUse use = given.state.use(key.id);
    UseRow row;
    row.key = key.id;
    row.secret_version = key.secrets.back().version;
    row.cost = cost;
    row.first = row.last = given.now;
    row.total = use.total + 1;  // also without a check: proofs notice a missing row by the total
    row.prev_seq = use.last_seq;
    const auto& quota = key.quota();
    // What costs nothing opens no window.
    if (quota && quota->is_calendar() &&
        (cost > 0 || !is_window_over(*quota, use.quota_window, given.now)))
        row.window = current_window(given, *quota, use.quota_window);
    if (use.credits > 0 && quota && !key.is_customer()) {
        const std::int64_t left =
            quota_remaining(*quota, use, given.now) - static_cast<std::int64_t>(cost);
        state_spent_credits(given, key, use.credits, std::min(use.credits, left), row);
    }
    return row;
}

void state_spent_credits(const Circumstances& given, const KeyState& payer, std::int64_t before,
                         std::int64_t after, UseRow& row) {
    if (before != after && !payer.is_customer() && given.state.formats().agreed >= split_format)
        row.credits_spent = std::max<std::int64_t>(before, 0) - std::max<std::int64_t>(after, 0);
}

Result<const KeyState*> key_to_bill(const Circumstances& given, const KeyId& id) {
    const KeyState* key = given.state.key(id);
    if (!key) return Rejection{Refusal::key_not_found, "", {to_text(id)}};
    if (key->is_identity()) return Rejection{Refusal::is_identity};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != key->revision) return Rejection{Refusal::stale_revision};
    return key;
}

Decision billed(const Circumstances& given, std::vector<UseRow> rows) {
    for (UseRow& row : rows) {
        const auto& quota = given.state.key(row.key)->quota();
        if (!quota) continue;
        KeyUse use = given.state.use(row.key);
        evolve(use, row, &*quota, given.state.next_seq());
        row.balance = quota_balance(*quota, use, given.now);
    }
    Decision decision;
    decision.events.push_back({.workspace = std::string(system_slug),
                               .stream = {.kind = StreamKind::uses, .key = {}},
                               .body = KeysUsed{.flush = {}, .rows = std::move(rows)}});
    return decision;
}

}}  // namespace keyledger::ledger
