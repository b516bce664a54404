#include "ledger/policy/adopted_limits.hpp"

#include "ledger/policy/key_change.hpp"
#include "ledger/rules/restrictions.hpp"

#include <algorithm>
#include <optional>

namespace keyledger { inline namespace ledger {
namespace {

// Whether the customer was an account before, or came with keys. Signing up takes a single event.
bool has_earlier_terms(const Circumstances& given, const KeyState& customer) {
    if (customer.settings.customer_since != customer.created_at) return true;
    const std::optional<Envelope> created = given.state.envelope(customer.created_seq);
    return created && created->command_events != 1;
}

std::uint32_t changed_as_customer(const Circumstances& given, const KeyState& customer) {
    const auto changes =
        given.state.changes_since(customer.id, {.time = *customer.settings.customer_since});
    if (!changes) return all_settings;
    std::uint32_t changed = 0;
    for (const PastChange& change : *changes) {
        if (change.fact.has(Setting::customer_since)) break;
        changed |= change.fact.changed;
    }
    return changed;
}

}  // namespace

void yield_to_plan(const Plans& plans, std::uint32_t kept, KeySettings& settings) {
    const Plan* plan = plans.find_live(settings.plan);
    if (!plan) return;
    const PlanTerms& terms = plan->terms;
    const bool has_quota =
        terms.quota ||
        std::ranges::any_of(limits_on(plan->named_limits.all(), cost_meter), &NamedLimit::is_quota);
    if (has_quota && (kept & (bit_of(Setting::quota) | bit_of(Setting::quota_override))) == 0) {
        settings.quota.reset();
        settings.quota_override.reset();
    }
    if ((terms.rate_limit || terms.key_rate_limit) && (kept & bit_of(Setting::rate_limit)) == 0)
        settings.rate_limit.reset();
}

void yield_to_first_plan(const Circumstances& given, const KeyState& customer, std::uint32_t named,
                         KeySettings& after) {
    if (!customer.is_customer() || !customer.settings.plan.empty() || after.plan.empty() ||
        !has_earlier_terms(given, customer))
        return;
    const std::uint32_t changed = changed_as_customer(given, customer);
    if ((changed & bit_of(Setting::plan)) == 0)
        yield_to_plan(plans_of(given, customer.workspace), named | changed, after);
}

void update_adopted_rates(const Circumstances& given, const KeyState& customer,
                          const KeySettings& after, std::vector<Draft>& events) {
    if (!customer.is_customer() || !customer.rate_limit() || customer.plan.key_rate_limit) return;
    const WorkspaceState& workspace = *given.state.workspace(customer.workspace);
    KeyState next = customer;
    next.settings = after;
    resolve_plan(next, workspace.plans);
    const bool limits_keys = next.plan.key_rate_limit.has_value();
    if (!limits_keys && (!next.rate_limit() || next.rate_limit() == customer.rate_limit())) return;
    if (!has_earlier_terms(given, customer)) return;
    given.state.any_key_in(customer, [&](const KeyState& key) {
        const Environment* environment = find_environment(workspace.document, key.environment);
        if (key.revoked_at || !environment || key.created_at > *customer.settings.customer_since ||
            key.settings.rate_limit != customer.rate_limit() ||
            is_within(customer.rate_limit(), environment->rate_limit))
            return false;
        KeySettings own = key.settings;
        own.rate_limit = next.rate_limit();
        if (limits_keys || is_within(own.rate_limit, environment->rate_limit))
            own.rate_limit.reset();
        events.push_back(change_of(given, key, difference(key.settings, own)));
        events.back().reason = "follows the rate limit of its customer";
        return events.size() > items_per_command_max;
    });
}

}}  // namespace keyledger::ledger
