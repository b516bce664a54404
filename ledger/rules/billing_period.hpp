#pragma once
// The periods that a customer is billed for, and the change of plan at the end of one.

#include "ledger/rules/key_state.hpp"
#include "ledger/rules/plan.hpp"

#include <chrono>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace ledger {

// A quota whose windows are the billing periods; only `unit`, `time_zone` and `anchor` are set.
// They are those of the quota in force if it counts weeks, months or years. Otherwise they are
// months from the billing anchor.
QuotaLimit billing_calendar(const KeyState& customer);
QuotaLimit billing_calendar(const std::optional<QuotaLimit>& quota,
                            std::string_view billing_anchor);

struct CalendarPeriod {
    Timestamp from{}, until{};
};
// The whole period of the present calendar that contains `time`; in UTC if this machine lacks the
// time zone.
CalendarPeriod billing_period(const KeyState& customer, Timestamp time);

// No two time zones are further apart. From format 6, a next plan's first period joins the
// following one if it is this short, and stays joined until the customer's calendar changes again.
inline constexpr Duration short_period_max = std::chrono::hours(26);
inline bool is_short_period(Timestamp from, Timestamp until) {
    return from < until && until - short_period_max <= from;
}

inline bool is_next_plan_due(const KeyState& customer, Timestamp now) {
    return customer.settings.next_plan_at && *customer.settings.next_plan_at <= now;
}

// Moves a copy of a customer to their next plan if that is due, since the leader's event comes a
// moment later, and never reaches a node that is cut off. Never store the result. The ledger's
// `format` matters only to `use`.
void anticipate_next_plan(KeyState& customer, KeyUse& use, const Plans& plans, Timestamp now,
                          std::uint32_t format = ledger_format_newest);

}}  // namespace keyledger::ledger
