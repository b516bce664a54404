#include "ledger/policy/spending.hpp"

#include "ledger/rules/evolve.hpp"
#include "ledger/values/calendar.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

struct JudgedLimit : AppliedLimit {
    QuotaStanding standing{};

    bool lacks_room() const {
        return !is_paid && std::cmp_greater(units, standing.room(overage()));
    }
};

// In a buffer of this thread.
std::span<JudgedLimit> judged_limits(const Circumstances& given, const KeyTerms& terms,
                                     const UseKey& check) {
    thread_local std::vector<JudgedLimit> limits;
    limits.clear();
    terms.each_limit({check.cost, check.meters, check.is_further, check.paid_meters},
                     [](const AppliedLimit& limit) { limits.push_back({limit}); });
    for (JudgedLimit& limit : limits) {
        if (const RateLimit* rate = limit.rate) {
            limit.standing.balance =
                rate->limit - given.state.rate_taken(terms.rate_id(limit), *rate, given.now);
            continue;
        }
        const KeyUse use = given.state.use(terms.holder(limit).id);
        if (limit.named)
            limit.standing = standing_of(*limit.named, use, given.now);
        else
            limit.standing.balance = quota_remaining(*limit.quota, use, given.now);
    }
    return limits;
}

const JudgedLimit* first_without_room(std::span<const JudgedLimit> limits) {
    const JudgedLimit* first = nullptr;
    for (const JudgedLimit& limit : limits)
        if (limit.lacks_room() && (!first || (limit.rate && first->quota))) first = &limit;
    return first;
}

// Other threads count in the same windows, so it returns one whose room is gone by now.
const JudgedLimit* take_all_rates(const Circumstances& given, const KeyTerms& terms,
                                  std::span<const JudgedLimit> limits) {
    LedgerView& state = given.state;
    for (const JudgedLimit& limit : limits) {
        if (!limit.rate || limit.units == 0 ||
            state.take_rate(terms.rate_id(limit), *limit.rate, given.now, limit.weight()))
            continue;
        for (const JudgedLimit& taken : std::span(limits.data(), &limit))
            if (taken.rate)
                state.return_rate(terms.rate_id(taken), *taken.rate, given.now, taken.weight());
        return &limit;
    }
    return nullptr;
}

void list_in_verdict(std::span<const JudgedLimit> limits, UseVerdict& verdict) {
    for (const JudgedLimit& limit : limits) {
        if (const NamedLimit* named = limit.named)
            verdict.limits.push_back({Limit::named, limit.standing, named->name, named->counter});
        else if (limit.quota)
            verdict.add_remaining(limit.which, limit.standing.balance);
    }
}

}  // namespace

const KeyState* account_of(const KeyRecords& state, const KeyState& key) {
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

void admit_check(const Circumstances& given, const KeyTerms& terms, const UseKey& check,
                 UseVerdict& verdict) {
    if (verdict.outcome != Outcome::valid) return list_limits(given, terms, check, verdict);
    const std::span<JudgedLimit> limits = judged_limits(given, terms, check);
    const JudgedLimit* full = first_without_room(limits);
    if (!full) full = take_all_rates(given, terms, limits);
    if (full) {
        verdict.outcome = full->denial();
        verdict.exceeded = full->which;
        if (full->named) verdict.exceeded_name = full->named->name;
    } else {
        for (JudgedLimit& limit : limits) {
            if (limit.named && limit.quota)
                limit.standing.take(limit.units);
            else
                limit.standing.balance -= static_cast<std::int64_t>(limit.units);
        }
    }
    list_in_verdict(limits, verdict);
}

void list_limits(const Circumstances& given, const KeyTerms& terms, const UseKey& check,
                 UseVerdict& verdict) {
    list_in_verdict(judged_limits(given, terms, check), verdict);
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
        state_spent_credits(key, use.credits, std::min(use.credits, left), row);
    }
    return row;
}

UseRow opening_row(const Circumstances& given, const KeyId& id, std::size_t previous) {
    UseRow row;
    row.key = id;
    row.secret_version = 1;
    row.first = row.last = given.now;
    row.total = 1;
    row.prev_seq = given.state.next_seq() + previous;
    return row;
}

void state_spent_credits(const KeyState& payer, std::int64_t before, std::int64_t after,
                         UseRow& row) {
    if (before != after && !payer.is_customer())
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
    decision.events.push_back(on_uses_stream(system_slug, KeysUsed{{}, std::move(rows)}));
    return decision;
}

}}  // namespace keyledger::ledger
