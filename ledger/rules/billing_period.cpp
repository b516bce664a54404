#include "ledger/rules/billing_period.hpp"

#include "ledger/rules/quota.hpp"
#include "ledger/values/calendar.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

Timestamp period_end_after(const QuotaLimit& calendar, Timestamp time) {
    auto end = calendar_end(calendar.unit, calendar.time_zone, time, calendar.anchor);
    if (!end) end = calendar_end(calendar.unit, std::string(utc_zone), time, calendar.anchor);
    return end.value_or(Timestamp::max());
}

}  // namespace

QuotaLimit billing_calendar(const KeyState& customer) {
    return billing_calendar(customer.quota(), customer.settings.billing_anchor);
}

QuotaLimit billing_calendar(const std::optional<QuotaLimit>& quota,
                            std::string_view billing_anchor) {
    QuotaLimit calendar;
    calendar.time_zone = quota && quota->is_calendar() ? quota->time_zone : utc_zone;
    if (quota && quota->unit >= CalendarUnit::week) {
        calendar.unit = quota->unit;
        calendar.anchor = quota->anchor;
    } else {
        calendar.unit = CalendarUnit::month;
        apply_billing_anchor(calendar, billing_anchor);
    }
    return calendar;
}

CalendarPeriod billing_period(const KeyState& customer, Timestamp time) {
    const QuotaLimit calendar = billing_calendar(customer);
    const auto end_after = [&](Timestamp one) { return period_end_after(calendar, one); };
    return {quota_window_start(calendar, time, end_after), end_after(time)};
}

void anticipate_next_plan(KeyState& customer, KeyUse& use, const Plans& plans, Timestamp now,
                          std::uint32_t format) {
    if (!is_next_plan_due(customer, now)) return;
    const std::optional<QuotaLimit> before = customer.quota();
    customer.settings.plan = std::exchange(customer.settings.next_plan, {});
    const Timestamp start = *std::exchange(customer.settings.next_plan_at, std::nullopt);
    resolve_plan(customer, plans);
    const std::optional<QuotaLimit>& after = customer.quota();
    if (!before || !after || has_same_windows(*before, *after)) return;
    const bool may_join = format >= split_format && after->unit >= CalendarUnit::week;
    const Timestamp inside = may_join ? std::max(now, start + short_period_max) : now;
    const Timestamp end = after->is_calendar() ? period_end_after(*after, inside) : Timestamp{};
    carry_counts(use, before, after, now, end.time_since_epoch().count());
}

}}  // namespace keyledger::ledger
