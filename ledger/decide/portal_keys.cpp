#include "ledger/decide/portal_keys.hpp"

#include "ledger/policy/membership.hpp"
#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/owner_limits.hpp"
#include "ledger/policy/rate_succession.hpp"

namespace keyledger { inline namespace ledger {
namespace {

// Only the customer counts. What the company has done to one of their keys concerns that key alone.
Result<void> require_good_standing(const Circumstances& given, const KeyState& customer) {
    if (customer.suspended_at) return Rejection{Refusal::owner_suspended};
    if (has_ended(customer, given.now)) return Rejection{Refusal::owner_expired};
    return {};
}

}  // namespace

Result<Decision> create_in_portal(const Circumstances& given, const WorkspaceDocument& workspace,
                                  CreateKey key,
                                  const std::function<Result<Draft>(const CreateKey&)>& draft) {
    const OwnerBounds& session = *given.customer();
    if (auto outside =
            out_of_bounds(session, workspace, key.environment, key.settings.resource, key.scopes))
        return Rejection{Refusal::beyond_authority, outside->pointer, outside->value};
    const OwnerRecords owned = records_of(given, workspace.slug, session.owner);
    TRY(require_moderate_turnover(given, owned.keys));
    const KeyState* customer = given.state.customer(workspace.slug, session.owner);
    if (customer) {
        TRY(require_good_standing(given, *customer));
        key.settings.account = customer->id;
    }
    Decision decision;
    decision.events.push_back(TRY(draft(key)));
    if (!customer && !gets_default_plan(given, workspace, session.owner)) {
        // The session can be from a node of 0.6.0, or from when there was a default plan.
        if (session.names_limits()) return Rejection{Refusal::adoption_required};
        TRY(require_no_better_terms(given, owned, key_created_by(given, decision.events.front())));
    }
    TRY(require_room_for_key(given, owned.keys));
    continue_rate_window(given, owned.keys, decision.events);
    return decision;
}

Result<void> require_revivable(const Circumstances& given, const KeyState& key) {
    const std::string& owner = given.customer()->owner;
    const OwnerRecords owned = records_of(given, key.workspace, owner);
    if (const KeyState* customer = given.state.customer(key.workspace, owner)) {
        TRY(require_good_standing(given, *customer));
    } else {
        TRY(require_no_better_terms(given, owned, key));
    }
    return require_room_for_key(given, owned.keys);
}

}}  // namespace keyledger::ledger
