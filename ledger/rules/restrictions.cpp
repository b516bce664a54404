#include "ledger/rules/restrictions.hpp"

#include "ledger/values/calendar.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace ledger {
namespace {

// Whether all windows of the asked limit that begin in one window of the bound fit into its limit.
bool limit_fits(std::uint64_t limit, Duration window, std::uint64_t bound, Duration bound_window) {
    const auto windows = static_cast<std::uint64_t>((bound_window + window - Duration(1)) / window);
    return limit <= bound / windows;
}

// Moving the anchor or the time zone would bring the next refill forward, again and again.
bool keeps_calendar(const QuotaLimit& asked, const QuotaLimit& bound) {
    if (asked.unit == bound.unit)
        return asked.anchor == bound.anchor && asked.time_zone == bound.time_zone;
    // A detour through a fixed window of the same length would otherwise reach any zone.
    const bool replaces_fixed = asked.is_calendar() && window_length(asked) == window_length(bound);
    return asked.anchor == 0 && (!replaces_fixed || asked.time_zone == utc_zone);
}

}  // namespace

void Restrictions::end_by(const std::optional<Timestamp>& end) {
    if (end && (!until || *end < *until)) until = end;
}

Restrictions restrictions_of(const KeySettings& settings) {
    return {settings.expires_at, settings.allowed_ranges, settings.rate_limit, settings.quota};
}

void inherit(KeySettings& settings, const Restrictions& from) {
    if (!settings.expires_at) settings.expires_at = from.until;
    if (settings.allowed_ranges.empty()) settings.allowed_ranges = from.allowed_ranges;
    if (!settings.rate_limit) settings.rate_limit = from.rate_limit;
    if (!settings.quota) settings.quota = from.quota;
}

std::string_view first_exceeded(const Restrictions& asked, const Restrictions& bound) {
    if (bound.until && (!asked.until || *asked.until > *bound.until)) return "expiresAt";
    if (!is_within(asked.allowed_ranges, bound.allowed_ranges)) return "allowedIps";
    if (!is_within(asked.rate_limit, bound.rate_limit)) return "rateLimit";
    if (!is_within(asked.quota, bound.quota)) return "quota";
    if (asked.quota && bound.quota && !keeps_calendar(*asked.quota, *bound.quota)) return "quota";
    if (asked.quota && bound.quota && asked.quota->overdraft > bound.quota->overdraft)
        return "quota";
    return {};
}

bool is_within(const std::vector<AddressRange>& asked, const std::vector<AddressRange>& bound) {
    const auto is_covered = [&](const AddressRange& range) {
        return std::ranges::any_of(bound, [&](const AddressRange& outer) {
            return outer.prefix_bits <= range.prefix_bits && contains(outer, range.base);
        });
    };
    return bound.empty() || (!asked.empty() && std::ranges::all_of(asked, is_covered));
}

bool is_within(const std::optional<RateLimit>& asked, const std::optional<RateLimit>& bound) {
    if (!bound || !asked) return !bound;
    return limit_fits(asked->limit, asked->window, bound->limit, bound->window);
}

bool is_within(const std::optional<QuotaLimit>& asked, const std::optional<QuotaLimit>& bound) {
    if (!bound || !asked) return !bound;
    if (window_length(*bound) == endless_window && window_length(*asked) != endless_window)
        return false;
    const auto fits = [&](std::uint64_t QuotaLimit::*units) {
        return limit_fits((*asked).*units, window_length(*asked), (*bound).*units,
                          window_length(*bound));
    };
    return fits(&QuotaLimit::limit) &&
           (bound->overage == unlimited_overage || fits(&QuotaLimit::overage));
}

double allowance(const QuotaLimit& quota) {
    return static_cast<double>(quota.limit) / static_cast<double>(window_length(quota).count());
}

}}  // namespace keyledger::ledger
