#include "ledger/rules/meter_quota.hpp"

#include "ledger/rules/quota.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

std::int64_t QuotaStanding::remaining(std::uint64_t overage) const {
    return balance >= 0 ? balance : std::min<std::int64_t>(room(overage), 0);
}

void QuotaStanding::take(std::uint64_t units) {
    used += units;
    balance -= static_cast<std::int64_t>(units);
    credits = std::min(credits, static_cast<std::uint64_t>(std::max<std::int64_t>(balance, 0)));
}

std::optional<NamedLimit> find_quota(const KeyState& key, std::string_view name) {
    std::optional<NamedLimit> found;
    each_quota(key, [&](const NamedLimit& quota) {
        if (quota.name == name) found = quota;
    });
    return found;
}

QuotaStanding standing_of(const QuotaLimit& unnamed, const KeyUse& use, Timestamp now) {
    if (is_window_over(unnamed, use.quota_window, now))
        return {use.quota_window, 0, credits_of(use), next_window_balance(unnamed, use).remaining};
    return {use.quota_window, use.quota_spent + std::max(use.beyond_limit, debt_of(use)),
            credits_of(use), counted_balance(unnamed, use).remaining};
}

QuotaStanding standing_of(const NamedLimit& limit, const KeyUse& use, Timestamp now) {
    if (!limit.is_named()) return standing_of(limit.allowance, use, now);
    const MeterBalance* balance = use.meters.find(limit.meter);
    const MeterCount* count = balance ? balance->find(limit.counter) : nullptr;
    QuotaStanding standing;
    std::uint64_t left = limit.allowance.limit, owed = 0;
    if (count) {
        standing.is_known = !count->awaits_recount && (count->is_main || !limit.is_main);
        const auto& length = limit.allowance.window;
        standing.window = length ? count->window / length->count() - 1 : count->window;
    } else {
        // Every row may have counted on a built-in meter, without leaving a balance.
        standing.is_known =
            !balance && (is_built_in_meter(limit.meter) ? use.total == 0 : !use.meters.is_full());
    }
    if (count && !count->has_ended(now)) {
        standing.used = count->used;
        owed = limit.is_main ? count->overage : count->used;
        if (limit.is_main) left = less_or_zero(left, count->spent());
    }
    if (limit.is_main)
        standing.credits =
            count && count->is_main ? balance->credits : credits_on(use, limit.meter);
    standing.balance = static_cast<std::int64_t>(left + standing.credits - owed);
    return standing;
}

std::uint64_t credits_on(const KeyUse& use, std::string_view meter) {
    if (meter == cost_meter) return credits_of(use);
    const MeterBalance* balance = use.meters.find(meter);
    return balance ? balance->credits : 0;
}

const MeterCount* main_count_on(const KeyUse& use, std::string_view meter) {
    const MeterBalance* balance = use.meters.find(meter);
    if (!balance) return nullptr;
    const auto found = std::ranges::find_if(balance->counts, &MeterCount::is_main);
    return found == balance->counts.end() ? nullptr : &*found;
}

const NamedLimit* main_quota_on(const KeyState& customer, std::string_view meter) {
    const auto limits = limits_on(customer.named_limits(), meter);
    const auto found = std::ranges::find_if(limits, &NamedLimit::is_main);
    return found == limits.end() ? nullptr : &*found;
}

std::set<std::string> unsettled_meters(const KeyState& customer, const KeyUse& use, Timestamp now) {
    std::set<std::string> meters;
    for (const NamedLimit& limit : customer.named_limits())
        if (limit.is_quota() && !standing_of(limit, use, now).is_known) meters.insert(limit.meter);
    for (const MeterBalance& balance : use.meters.all()) {
        const NamedLimit* main = main_quota_on(customer, balance.meter);
        for (const MeterCount& count : balance.counts) {
            if (!count.is_main) continue;
            if (!main || main->counter != count.counter ||
                (count.overage > 0 && !count.has_ended(now) &&
                 (balance.credits > 0 || count.spent() < main->allowance.limit)))
                meters.insert(balance.meter);
        }
    }
    return meters;
}

}}  // namespace keyledger::ledger
