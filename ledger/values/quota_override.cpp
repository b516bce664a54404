#include "ledger/values/quota_override.hpp"

#include "ledger/values/calendar.hpp"

namespace keyledger { inline namespace ledger {

void QuotaOverride::set(QuotaPart part, bool is_stated) {
    const auto bit = static_cast<unsigned>(part);
    parts = static_cast<std::uint8_t>(is_stated ? parts | bit : parts & ~bit);
}

QuotaOverride override_of(const QuotaLimit& quota) {
    QuotaOverride own{.parts = all_quota_parts, .values = quota};
    own.set(QuotaPart::time_zone, quota.is_calendar());
    own.set(QuotaPart::anchor, quota.unit >= CalendarUnit::week);
    own.set(QuotaPart::overage, quota.overage != 0);
    return own;
}

void apply_override(std::optional<QuotaLimit>& quota, const QuotaOverride& own) {
    if (!quota && !own.has(QuotaPart::limit)) return;
    if (!quota) quota.emplace().unit = CalendarUnit::month;
    const QuotaLimit& values = own.values;
    if (own.has(QuotaPart::limit)) quota->limit = values.limit;
    if (own.has(QuotaPart::overage)) quota->overage = values.overage;
    if (own.has(QuotaPart::window)) {
        if (own.has(QuotaPart::anchor) || quota->unit != values.unit) quota->anchor = values.anchor;
        quota->window = values.window;
        quota->unit = values.unit;
    }
    if (!quota->is_calendar())
        quota->time_zone.clear();
    else if (own.has(QuotaPart::time_zone))
        quota->time_zone = values.time_zone;
    else if (quota->time_zone.empty())
        quota->time_zone = utc_zone;
    // A lease and an overdraft exclude each other, and the customer's own wins.
    if (own.has(QuotaPart::overdraft) || values.lease) quota->overdraft = values.overdraft;
    if (own.has(QuotaPart::lease)) quota->lease = values.lease;
    if (quota->overdraft != 0 || quota->limit < quota_lease_limit_min) quota->lease = false;
}

}}  // namespace keyledger::ledger
