#include "ledger/rules/key_terms.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/customer_status.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

template <class T>
const T* limit_or_null(const std::optional<T>& limit) {
    return limit ? &*limit : nullptr;
}

// In checks per second. Null is no limit.
bool is_lower_rate(const RateLimit* one, const RateLimit* other) {
    if (!one || !other) return one != nullptr;
    const auto seconds = [](const RateLimit* rate) { return rate->window / window_min; };
    return one->limit * seconds(other) < other->limit * seconds(one);
}

bool is_exempt_from(const NamedLimit& limit, const Demand& demand) {
    return std::ranges::any_of(limit.except, [&demand](const std::string& meter) {
        return std::ranges::count(demand.meters, meter, &MeterAmount::meter) > 0;
    });
}

}  // namespace

inline void KeyTerms::add(Limit which, const RateLimit* rate, const QuotaLimit* quota,
                          bool is_burst) {
    if (!rate && (!quota || is_free)) return;
    const bool is_shared = which >= Limit::account_rate;
    const std::uint64_t overage =
        quota && quota->overage != 0 ? (is_shared ? account : key)->overage_in_force() : 0;
    unnamed_.at(unnamed_count_++) = {rate,  quota,     nullptr,  0,    overage,
                                     which, is_shared, is_burst, false};
}

[[gnu::noinline]] void KeyTerms::add_key_rate_limits(const WorkspaceDocument& workspace,
                                                     const RateLimit* of_environment) {
    const bool is_reduced = std::ranges::any_of(workspace.environments, [&](const auto& other) {
        return is_lower_rate(of_environment, limit_or_null(other.rate_limit));
    });
    const RateLimit* of_payer = limit_or_null(payer().plan.key_rate_limit);
    const RateLimit* of_key = limit_or_null(key->plan.key_rate_limit);
    const RateLimit* slowest = std::min(
        {of_payer, of_key, is_reduced ? of_environment : nullptr, limit_or_null(key->rate_limit())},
        is_lower_rate);
    const RateLimit* burst = nullptr;
    for (const RateLimit* planned : {of_key, of_payer})
        if (planned && planned->limit < slowest->limit) burst = planned;
    add(Limit::rate, slowest, nullptr);
    add(Limit::rate, burst, nullptr, true);
}

KeyTerms::KeyTerms(const KeyState& of_account) : key(&of_account) {
    add(Limit::rate, limit_or_null(key->rate_limit()), nullptr);
    add(Limit::quota, nullptr, limit_or_null(key->quota()));
}

KeyTerms::KeyTerms(const KeyState& of_key, const WorkspaceDocument& workspace,
                   const KeyState* its_account)
    : key(&of_key), account(of_key.is_account() ? nullptr : its_account) {
    const Environment* environment =
        key->is_account() ? nullptr : find_environment(workspace, key->environment);
    is_free = environment && environment->is_free;
    const RateLimit* usual = environment ? limit_or_null(environment->rate_limit) : nullptr;
    if ((key->plan.key_rate_limit || payer().plan.key_rate_limit) && !key->is_account())
        add_key_rate_limits(workspace, usual);
    else
        add(Limit::rate, key->rate_limit() ? &*key->rate_limit() : usual, nullptr);
    add(Limit::quota, nullptr, limit_or_null(key->quota()));
    if (!account) return;
    add(Limit::account_rate, limit_or_null(account->rate_limit()), nullptr);
    add(Limit::account_quota, nullptr, limit_or_null(account->quota()));
    named_ = account->named_limits();
}

std::span<const AppliedLimit> KeyTerms::named_for(const Demand& demand) const {
    thread_local std::vector<AppliedLimit> applied;
    applied.clear();
    const auto count = [&](std::span<const NamedLimit> limits, std::uint64_t units, bool is_paid) {
        for (const NamedLimit& limit : limits) {
            const bool is_quota = limit.is_quota();
            if (is_quota ? is_free : is_exempt_from(limit, demand)) continue;
            applied.push_back(
                {is_quota ? nullptr : &limit.rate, is_quota ? &limit.allowance : nullptr, &limit,
                 units, limit.overage_in_force, Limit::named, !limit.is_per_key, false, is_paid});
        }
    };
    if (demand.is_survey) {
        count(named_, 0, true);
        return applied;
    }
    count(limits_on(named_, checks_meter), demand.is_further ? 0 : 1, demand.is_further);
    count(limits_on(named_, cost_meter), demand.cost, demand.is_further && demand.cost == 0);
    for (std::size_t i = 0; i < demand.meters.size(); ++i) {
        const auto& [meter, units] = demand.meters[i];
        count(limits_on(named_, meter), units, units == 0 && (demand.paid_meters >> i & 1) != 0);
    }
    if (!std::ranges::is_sorted(applied, {}, &AppliedLimit::named))
        std::ranges::sort(applied, {}, &AppliedLimit::named);
    return applied;
}

void KeyTerms::record(const Demand& demand, std::uint64_t row_cost, RowMeters& row) const {
    if (row.uses.size() > demand.meters.size()) row.uses.clear();
    for (std::size_t i = 0; i < demand.meters.size(); ++i) {
        MeterUse& use = i < row.uses.size() ? row.uses[i] : row.uses.emplace_back();
        use.meter = demand.meters[i].meter;
        use.places = demand.meters[i].units;
        use.units = static_cast<std::int64_t>(cost_of(use.places));
    }
    if (row_cost == demand.cost ||
        std::ranges::all_of(limits_on(named_, cost_meter), &NamedLimit::is_quota))
        return;
    // Other nodes need the weight that a rate limit has counted, and would go by the row's cost.
    row.uses.push_back({std::string(cost_meter), 0, demand.cost});
    std::ranges::sort(row.uses, {}, &MeterUse::meter);
}

const RateLimit* KeyTerms::rate(Limit which, bool is_burst) const {
    for (const AppliedLimit& limit : std::span(unnamed_.data(), unnamed_count_))
        if (limit.which == which && limit.is_burst == is_burst) return limit.rate;
    return nullptr;
}

const QuotaLimit* KeyTerms::quota(Limit which) const {
    for (const AppliedLimit& limit : std::span(unnamed_.data(), unnamed_count_))
        if (limit.which == which) return limit.quota;
    return nullptr;
}

QuotaLimit KeyTerms::calendar() const {
    return billing_calendar(payer());
}

KeyStatus KeyTerms::status(Timestamp now) const {
    return customer_status(payer(), now);
}

}}  // namespace keyledger::ledger
