#include "ledger/decide/decide_plans.hpp"

#include "ledger/policy/adopted_limits.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/named_terms.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"

#include <chrono>
#include <set>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// Covers every anchor that a key can have, so that no key needs to be read.
std::vector<AnchoredEnd> ends_for_all_anchors(const Circumstances& given, QuotaLimit quota) {
    constexpr std::chrono::sys_days leap_year = std::chrono::year(2000) / 1 / 1;
    std::set<Anchor> anchors{quota.anchor};
    for (int day = 0; day < 366; ++day)
        anchors.insert(anchor_on(quota.unit, leap_year + std::chrono::days(day)));
    std::vector<AnchoredEnd> ends;
    for (const Anchor anchor : anchors) {
        quota.anchor = anchor;
        ends.push_back({anchor, current_window(given, quota, 0)});
    }
    return ends;
}

Result<Decision> plan_event(const Circumstances& given, const std::string& workspace,
                            const Plan& before, PlanAction action, const PlanTerms& after) {
    if (action != PlanAction::deleted)
        TRY(require_valid_plan(given, given.state.workspace(workspace)->document, before, after));
    PlanSet set{.slug = before.slug,
                .revision = before.revision + 1,
                .action = action,
                .before = before.terms,
                .after = after};
    set.recounts_overrides = action == PlanAction::changed && !before.terms.quota && after.quota;
    if (set.recounts() && after.quota && after.quota->is_calendar())
        set.ends = ends_for_all_anchors(given, *after.quota);
    Decision decision;
    decision.events.push_back(on_ledger_stream(std::move(set)));
    decision.events.back().workspace = workspace;
    return decision;
}

Result<const Plan*> plan_to_change(const Circumstances& given, const std::string& workspace,
                                   const std::string& slug) {
    TRY(workspace_of(given, workspace));
    const Plan* plan = plans_of(given, workspace).find_live(slug);
    if (!plan) return Rejection{Refusal::plan_not_found};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != plan->revision) return Rejection{Refusal::stale_revision};
    return plan;
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const CreatePlan& command) {
    TRY(workspace_of(given, command.workspace));
    // A plan would let an administrator raise their own limits without changing their key.
    if (command.workspace == system_slug) return Rejection{Refusal::workspace_reserved};
    const Plans& plans = plans_of(given, command.workspace);
    const Plan* earlier = plans.find(command.slug);
    if (earlier && !earlier->is_deleted)
        return Rejection{Refusal::plan_exists, "/slug", {command.slug}};
    if (!earlier && plans.all().size() >= plans_max)
        return Rejection{Refusal::too_many_plans, "", {std::to_string(plans_max)}};
    return plan_event(given, command.workspace, earlier ? *earlier : Plan{.slug = command.slug},
                      PlanAction::created, command.terms);
}

Result<Decision> decision_on(const Circumstances& given, const ChangePlan& command) {
    const Plan* plan = TRY(plan_to_change(given, command.workspace, command.slug));
    if (command.based_on != plan->revision) return Rejection{Refusal::stale_revision};
    if (command.terms == plan->terms) return Decision{};
    return plan_event(given, command.workspace, *plan, PlanAction::changed, command.terms);
}

Result<Decision> decision_on(const Circumstances& given, const DeletePlan& command) {
    const Plan* plan = TRY(plan_to_change(given, command.workspace, command.slug));
    if (given.state.workspace(command.workspace)->document.default_plan == command.slug)
        return Rejection{Refusal::plan_is_default};
    const auto [keys, accounts, customers] =
        given.state.plan_users(command.workspace, command.slug);
    if (keys > 0 || accounts > 0)
        return Rejection{
            Refusal::plan_in_use, "", {std::to_string(keys), std::to_string(accounts)}};
    return plan_event(given, command.workspace, *plan, PlanAction::deleted, plan->terms);
}

Result<Decision> decision_on(const Circumstances& given, const StartNextPlans& command) {
    Decision decision;
    for (const KeyId& id : std::set(command.customers.begin(), command.customers.end())) {
        const KeyState* customer = given.state.key(id);
        if (!customer || !is_next_plan_due(*customer, given.now)) continue;
        KeySettings next = customer->settings;
        next.plan = std::exchange(next.next_plan, {});
        next.next_plan_at.reset();
        yield_to_first_plan(given, *customer, 0, next);
        KeyChanged changed = difference(customer->settings, next);
        changed.effective_at = customer->settings.next_plan_at;
        decision.events.push_back(change_of(given, *customer, std::move(changed)));
        update_adopted_rates(given, *customer, next, decision.events);
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const RecountPlanUsers& command) {
    Decision decision;
    decision.events = late_recounts(given, command);
    return decision;
}

}}  // namespace keyledger::ledger
