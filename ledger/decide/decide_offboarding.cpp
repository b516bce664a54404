#include "ledger/decide/decide_offboarding.hpp"

#include "ledger/decide/authorize.hpp"
#include "ledger/decide/decide_edges.hpp"
#include "ledger/decide/decide_keys.hpp"
#include "ledger/decide/decide_webhooks.hpp"
#include "ledger/policy/lineage.hpp"
#include "ledger/policy/rule_removal.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

namespace keyledger { inline namespace ledger {
namespace {

// The admin keys that the holders have got since the search. Without this, a chain of keys that
// each create the next could stay ahead of every search.
std::vector<KeyId> late_descendants(const LedgerView& state, const Offboard& command) {
    if (command.holders.empty()) return {};
    std::vector<KeyId> changed, late;
    state.each_key(system_slug, [&](const KeyState& key) {
        if (key.seq > command.seen_seq && !is_sign_in(key)) changed.push_back(key.id);
    });
    std::map<std::uint64_t, std::pair<KeyId, KeyId>> steps;  // holder and key, by seq
    for (const KeyId& id : changed) {
        const std::vector<Event> events =
            state.history().life_cycle(id).value_or(std::vector<Event>());
        for (const Handover& handover : handovers_in(state, events))
            if (handover.from.seq > command.seen_seq) steps[handover.from.seq] = {handover.by, id};
    }
    std::set<KeyId> holders(command.holders.begin(), command.holders.end());
    for (const auto& [seq, step] : steps) {
        if (!holders.contains(step.first)) continue;
        holders.insert(step.second);
        if (step.second != command.key && std::ranges::count(command.kept, step.second) == 0)
            late.push_back(step.second);
    }
    return late;
}

Result<Decision> ending_of(const Circumstances& given, const KeyId& id, KeyEnding ending) {
    const KeyState& key = *given.state.key(id);
    if (key.revoked_at) return Decision{};
    if (given.authority && given.authority->admin_key() == id)
        return Rejection{Refusal::ends_caller, "", {to_text(id)}};
    TRY(require_reach(given, key));
    if (ending == KeyEnding::retire) return decision_on(given, RetireSecrets{id});
    if (ending == KeyEnding::suspend) return decision_on(given, SuspendKey{id});
    return decision_on(given, RevokeKey{id});
}

// Refused as stale if a change since the search has made one of the removals unsafe.
Result<void> add_rule_removal(const Circumstances& given, const Offboard& command,
                              Decision& decision) {
    IdentityDocument document = given.state.identity().document;
    if (command.rules.empty() || !document.sso) return {};
    std::vector<KeyState> people;
    given.state.each_key(system_slug, [&](const KeyState& key) {
        if (key.origin == Origin::person) people.push_back(key);
    });
    std::vector<RoleRule>& roles = document.sso->roles;
    roles = rules_without(roles, command.rules, people, given.now);
    for (const RoleRule& rule : command.rules) {
        if (given.authority) TRY(require_right_to_remove(given.state, *given.authority, rule));
        if (std::ranges::count(roles, rule) > 0) return Rejection{Refusal::stale_revision};
    }
    if (document != given.state.identity().document)
        decision.events.push_back(on_ledger_stream(IdentitySet{std::move(document)}));
    return {};
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const Offboard& command) {
    const std::uint64_t revision = given.state.key(command.key)->revision;
    if (command.is_first && given.submission.if_match.value_or(revision) != revision)
        return Rejection{Refusal::stale_revision};
    std::map<KeyId, KeyEnding> keys;
    // A key can be listed for several reasons. Retiring a token yields to ending the key, and
    // revoking an invitation to suspending it.
    for (const auto& [id, ending] : command.keys) {
        KeyEnding& chosen = keys.try_emplace(id, ending).first->second;
        if (chosen == KeyEnding::retire || ending == KeyEnding::suspend) chosen = ending;
    }
    for (const KeyId& id : late_descendants(given.state, command)) keys[id] = KeyEnding::revoke;

    // If-Match and the last administrator concern the whole command, not its parts.
    Submission forced;
    forced.force = true;
    const Circumstances part{given.state, forced, given.now, given.authority};
    Decision decision;
    for (const auto& [id, ending] : keys) {
        Decision one = TRY(ending_of(part, id, ending));
        std::ranges::move(one.events, std::back_inserter(decision.events));
    }
    for (const auto& [id, token] : command.group_tokens) {
        const EdgeGroup* group = given.state.edges().find_group(id);
        if (!group || !group->accepts(token, given.now)) continue;
        decision.events.push_back(
            on_ledger_stream(end_group_tokens(*group, group->token == token, given.now)));
    }
    for (const WebhookId& id : command.webhooks) {
        if (!given.state.ledger_state().webhooks->contains(id)) continue;
        if (given.authority && !covers(given.authority->scopes, "workspaces:write"))
            return Rejection{Refusal::beyond_authority, "", {"workspaces:write"}};
        Decision one = TRY(decision_on(part, RemoveWebhook{id}));
        std::ranges::move(one.events, std::back_inserter(decision.events));
    }
    TRY(add_rule_removal(given, command, decision));
    TRY(require_administrator_without(given, [&](const KeyState& key) {
        const auto found = keys.find(key.id);
        return found != keys.end() && found->second != KeyEnding::retire;
    }));
    return decision;
}

}}  // namespace keyledger::ledger
