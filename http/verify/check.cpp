#include "http/verify/check.hpp"

#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace keyledger { inline namespace http {

bool sort_asked_meters(std::span<MeterAmount> meters) {
    std::ranges::sort(meters, {}, &MeterAmount::meter);
    return std::ranges::adjacent_find(meters, {}, &MeterAmount::meter) == meters.end() &&
           std::ranges::all_of(meters, [](const MeterAmount& amount) {
               return is_meter_name(amount.meter) && !is_built_in_meter(amount.meter);
           });
}

void Check::list_meters() {
    // The caller must learn nothing about the meters of another workspace.
    if (question->workspace && *question->workspace != state->workspace) return;
    thread_local std::array<MeterAmount, meters_of_check_max> due;
    std::size_t count = 0;
    const auto add = [&](const std::string& meter, std::uint64_t units) {
        if (count == due.size()) has_bad_meters = true;
        if (has_bad_meters) return;
        const MeterAmount* paid = find_amount_on(paid_meters(), meter);
        due[count].meter = meter;
        due[count++].units = paid ? units - std::min(units, paid->units) : units;
    };
    for (const auto& [meter, units] : asked.meters) {
        if (!find_meter(*workspace, meter)) has_bad_meters = true;
        add(meter, units);
    }
    if (asked.counts_scopes && !question->scopes.empty()) {
        for (const Meter& meter : workspace->meters) {
            if (!meter.scopes.empty() && meter.lists_any(question->scopes) &&
                !find_amount_on(asked.meters, meter.name))
                add(meter.name, asked.cost);
        }
    }
    const std::span listed(due.data(), count);
    if (count > 1 && count > asked.meters.size())
        std::ranges::sort(listed, {}, &MeterAmount::meter);
    meters = listed;
}

std::uint32_t Check::fully_paid_meters() const {
    std::uint32_t bits = 0;
    for (std::size_t i = 0; i < meters.size(); ++i)
        if (meters[i].units == 0 && find_amount_on(paid_meters(), meters[i].meter)) bits |= 1U << i;
    return bits;
}

void Check::list_limits() {
    thread_local std::vector<CheckedLimit> buffer;
    auto& listed = buffer;
    listed.clear();
    const Demand demand{cost, meters, skips_rate, skips_rate ? fully_paid_meters() : 0,
                        !asked.spends};
    terms.each_limit(demand, [&](const AppliedLimit& limit) {
        listed.emplace_back(limit);
        if (limit.quota) has_quota = true;
        if (limit.named) has_named_limit = true;
    });
    limits = listed;
}

void Check::deny(const AppliedLimit& limit) {
    outcome = limit.denial();
    exceeded = limit.which;
    if (limit.named) exceeded_name = limit.named->name;
}

Timestamp Check::end_of(const CheckedLimit& limit) const {
    if (limit.end != Timestamp{}) return limit.end;
    if (limit.rate) return limit.end = window_end(now, limit.rate->window);
    const std::int64_t window = limit.named ? limit.standing->window : use_of(limit).quota_window;
    return limit.end = quota_resets_at(*limit.quota, window, now).value_or(Timestamp::max());
}

}}  // namespace keyledger::http
