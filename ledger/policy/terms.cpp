#include "ledger/policy/terms.hpp"

#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/named_terms.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/values/calendar.hpp"

#include <chrono>
#include <optional>

namespace keyledger { inline namespace ledger {

namespace {

QuotaLimit calendar_under(const Plans& plans, const KeySettings& settings) {
    return billing_calendar(with_plan_limits(settings, plans).quota, settings.billing_anchor);
}

// Only a customer keeps an override. For anyone else, the plan's fields are copied.
void complete_own_quota(const Plans& plans, KeySettings& settings) {
    const Plan* plan = plans.find(settings.plan);
    if (settings.quota_override && plan && plan->terms.quota) {
        settings.quota = plan->terms.quota;
        settings.quota->lease = false;
        settings.quota->overage = 0;
        if (!settings.billing_anchor.empty()) settings.quota->anchor = 0;
        apply_override(settings.quota, *settings.quota_override);
    }
    settings.quota_override.reset();
}

void settle_billing_day(const Plans& plans, KeySettings& settings) {
    const std::optional<Timestamp> time = parse_rfc3339(settings.billing_anchor);
    if (!time) return;
    // Without a calendar there is no time zone but the one that the time is written in.
    settings.billing_anchor.resize(billing_anchor_bytes);
    const std::optional<QuotaLimit> quota = with_plan_limits(settings, plans).quota;
    if (!settings.customer_since && !(quota && quota->is_calendar())) return;
    const auto date = date_in_zone(billing_calendar(quota, {}).time_zone, *time);
    if (date && date->year() >= std::chrono::year(1) && date->year() <= std::chrono::year(9999))
        settings.billing_anchor =
            to_rfc3339(std::chrono::sys_days(*date)).substr(0, billing_anchor_bytes);
}

// An `anchor` in the same request wins, and a stored quota moves only with the billing anchor.
void anchor_own_quota(const KeySettings& before, KeySettings& after) {
    if (!after.quota) return;
    QuotaLimit& quota = *after.quota;
    if (!before.quota || before.quota->unit != quota.unit) {
        if (quota.anchor == 0) apply_billing_anchor(quota, after.billing_anchor);
        return;
    }
    if (after.billing_anchor == before.billing_anchor || quota.anchor != before.quota->anchor)
        return;
    QuotaLimit anchored = quota;
    apply_billing_anchor(anchored, before.billing_anchor);
    if (anchored == quota) quota.anchor = 0;
    apply_billing_anchor(quota, after.billing_anchor);
}

Result<void> schedule_next_plan(const Circumstances& given, std::string_view workspace,
                                const KeySettings& before, KeySettings& after) {
    if (after.closed_at || after.next_plan == after.plan) after.next_plan.clear();
    after.next_plan_at.reset();
    if (after.next_plan.empty()) return {};
    const Plans& plans = plans_of(given, workspace);
    if (!plans.find_live(after.next_plan))
        return Rejection{Refusal::unknown_plan, "/nextPlan", {after.next_plan}};
    const QuotaLimit calendar = calendar_under(plans, after);
    const bool stays = before.next_plan_at && calendar == calendar_under(plans, before);
    const KeyState* customer =
        before.customer_since ? given.state.customer(workspace, before.owner) : nullptr;
    after.next_plan_at =
        stays ? before.next_plan_at : current_period_end(given, calendar, customer);
    return {};
}

}  // namespace

Result<void> settle_terms(const Circumstances& given, std::string_view workspace,
                          const KeySettings& before, KeySettings& after) {
    const Plans& plans = plans_of(given, workspace);
    if (!after.customer_since) {
        const bool states_anchor =
            after.quota_override && after.quota_override->has(QuotaPart::anchor);
        complete_own_quota(plans, after);
        settle_billing_day(plans, after);
        // An admin key must not move its own refill.
        if (workspace != system_slug && !states_anchor) anchor_own_quota(before, after);
        return {};
    }
    if (after.quota && after.quota_override == before.quota_override)
        after.quota_override = override_of(*after.quota);
    after.quota.reset();
    settle_billing_day(plans, after);
    TRY(require_valid_own_terms(given, *given.state.workspace(workspace), before, after));
    return schedule_next_plan(given, workspace, before, after);
}

Timestamp current_period_end(const Circumstances& given, const QuotaLimit& calendar,
                             const KeyState* customer) {
    if (customer) return *calendar_of(given, *customer, calendar)(given.now);
    return Timestamp(Duration(current_window(given, calendar, 0)));
}

}}  // namespace keyledger::ledger
