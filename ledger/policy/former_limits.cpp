#include "ledger/policy/former_limits.hpp"

#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_calendar.hpp"

#include <algorithm>
#include <iterator>

namespace keyledger { inline namespace ledger {
namespace {

// Null if the meter had no quota.
const QuotaLimit* main_quota_under(const PastTerms& terms, std::string_view meter) {
    if (meter == cost_meter && terms.quota) return &*terms.quota;
    const auto limits = limits_on(terms.named_limits, meter);
    const auto main = std::ranges::find_if(limits, &NamedLimit::is_main);
    return main == limits.end() ? nullptr : &main->allowance;
}

}  // namespace

std::vector<PastTerms>::const_iterator FormerLimits::terms_at(Timestamp time) const {
    return std::prev(
        std::ranges::upper_bound(terms_.begin() + 1, terms_.end(), time, {}, &PastTerms::from));
}

Timestamp FormerLimits::window_end_at(const QuotaLimit& quota, Timestamp time) const {
    if (quota.window) return window_end(time, *quota.window);
    return quota.is_calendar() ? *calendar_of(given_, customer_, quota)(time) : Timestamp::max();
}

std::uint64_t FormerLimits::paid_by_limits(std::string_view meter, Timestamp since) const {
    if (since > given_.now) return 0;
    UnitsQuestion question{.key = customer_.id, .since = since, .asked = UnitsAsked::count};
    if (meter != cost_meter) question.meter = meter;
    UnitsAnswer used = given_.state.history().units(question);
    // `unpaid` also has all units from before format 6, which don't say how they were paid.
    if (used.unpaid > 0) {
        question.asked = UnitsAsked::lots;
        question.filter.paid = Paid::overage;
        used.unpaid = std::min(used.unpaid, given_.state.history().units(question).units);
    }
    std::uint64_t paid = less_or_zero(used.units, used.from_credits + used.unpaid);
    for (const Taken& taken : taken_)
        if (taken.meter == meter && taken.time >= since) paid += taken.units;
    return paid;
}

std::optional<LateUnits> FormerLimits::take(std::string_view meter, std::uint64_t units,
                                            Timestamp time, const QuotaLimit& present,
                                            std::uint64_t counted) {
    const auto first = terms_at(time);
    std::vector limits{main_quota_under(*first, meter)};
    Timestamp horizon = Timestamp::max();
    bool has_same_periods = true;
    for (auto next = first + 1; limits[0] && next != terms_.end() && horizon > next->from; ++next) {
        const QuotaLimit *before = limits.back(), *after = main_quota_under(*next, meter);
        has_same_periods = has_same_periods && next->billing == first->billing;
        if (after && after->limit == before->limit && has_same_windows(*after, *before)) continue;
        const auto lasts = [&](const QuotaLimit& one) {
            return window_end_at(one, time) > next->from;
        };
        // A named quota pays the overage of the running period. `quota` pays the debt of a running
        // window, but not that of a `never` quota, which would rest.
        const bool is_named = meter != cost_meter || !next->quota;
        if (after && lasts(*after) &&
            (is_named ? has_same_periods && lasts(first->billing)
                      : lasts(*before) && (!never_resets(*before) || never_resets(*after))))
            limits.push_back(after);
        else
            horizon = next->from;
    }
    if (limits[0] && limits.size() == 1 && horizon == Timestamp::max()) return {};
    std::uint64_t room = limits[0] ? 0 : units;
    for (auto limit = limits.rbegin(); limit != limits.rend() && room < units; ++limit) {
        const QuotaLimit& quota = **limit;
        const Timestamp end = window_end_at(quota, time);
        // Where the balance has the count, no history is read. After an edit of a plan with many
        // customers, the next report would otherwise have to read that of each.
        const std::uint64_t used =
            has_same_windows(quota, present) && end <= horizon
                ? counted
                : less_or_zero(paid_by_limits(meter, window_start(given_, customer_, quota, time)),
                               paid_by_limits(meter, std::min(end, horizon)));
        room = std::max(room, less_or_zero(quota.limit, used));
    }
    taken_.push_back({std::string(meter), time, std::min(room, units)});
    return LateUnits{taken_.back().units, horizon != Timestamp::max()};
}

}}  // namespace keyledger::ledger
