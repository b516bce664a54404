#include "ledger/policy/customer_calendar.hpp"

#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"

namespace keyledger { inline namespace ledger {

CalendarLookup calendar_of(const Circumstances& given, const KeyState& payer,
                           const QuotaLimit& quota) {
    if (!payer.is_customer() || !has_same_windows(quota, billing_calendar(payer)))
        return calendar_of(given, quota);
    return [&given, &quota, id = payer.id](Timestamp time) -> std::optional<Timestamp> {
        const CalendarLookup end_after = calendar_of(given, quota);
        const Timestamp end = *end_after(time);
        if (end - short_period_max > given.now) return end;
        const std::optional<Timestamp> start = given.state.history().joined_start(id, end);
        if (!start) return end;
        return time < *start ? start : end_after(end);
    };
}

bool joins_next_period(const Circumstances& given, const KeyChanged& changed) {
    const std::optional<QuotaLimit>& quota = changed.quota_after();
    if (!changed.effective_at || !quota || quota->unit < CalendarUnit::week) return false;
    const CalendarLookup end_after = calendar_of(given, *quota);
    const Timestamp end = *end_after(*changed.effective_at);
    return is_short_period(*changed.effective_at, end) && given.now < *end_after(end);
}

}}  // namespace keyledger::ledger
