#include "ledger/decide/authorize.hpp"

#include "ledger/decide/decide_edges.hpp"
#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/widening.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// What a command needs of an administrator, and what it is about.
struct NeededAccess {
    std::vector<std::string_view> any_scope;      // empty: only the server may ask
    std::optional<std::string_view> workspace{};  // `system` also stands for the whole ledger
    const KeyId* key = nullptr;
};

// A new command fails to compile until it is listed here or in demand_of().
template <
    OneOf<SignInPerson, SignInWorkload, OpenSession, UseKey, RecordUses, RecordStart, RecordStop,
          RecordHistoryReads, SealStreamHeads, RotateLogKey, RecordTablesDigest, LeaseQuota,
          ReturnQuota, SummarizeUsage, RemoveDetails, FinishErasure, RaiseNotices, StateDeliveries,
          PostStatements, RehashKeys, StartEdge, StopEdge, RecordEdgeUses, SetTokenKey, SealFeeds,
          HandleUnusedKeys, StartNextPlans, RecountPlanUsers, RecordSettings>
        C>
NeededAccess no_scope_allows(const C&) {
    return {};
}

NeededAccess demand_of(const Command& command) {
    constexpr std::string_view keys = "keys:write", verify = "keys:verify",
                               workspaces = "workspaces:write", cluster = "cluster:write";
    return visit(
        [&]<class C>(const C& c) -> NeededAccess {
            if constexpr (OneOf<C, CreateWorkspace, ChangeWorkspace>)
                return {{workspaces}, c.document.slug};
            else if constexpr (OneOf<C, CreatePlan, ChangePlan, DeletePlan>)
                return {{workspaces}, c.workspace};
            else if constexpr (OneOf<C, CreateKey, ImportKeys, RevokeKeys, UpdateKeys, SetCustomer,
                                     AdoptCustomers>)
                return {{keys}, c.workspace};
            else if constexpr (OneOf<C, ScopeKey, ChangeKey, RotateKey, RetireSecrets, SuspendKey,
                                     ResumeKey, RevokeKey, CreditKey, ReclaimQuota, CloseAccount,
                                     Offboard>)
                return {{keys}, {}, &c.key};
            else if constexpr (OneOf<C, ChargeKey>)
                return {{keys, verify}, {}, &c.key};
            else if constexpr (OneOf<C, RefundKey>)
                return {{c.receipt ? check_scope : keys, verify}, {}, &c.key};
            else if constexpr (OneOf<C, RevokeDigests>)
                return {{keys, c.shown == Shown::tokens ? verify : keys}};
            else if constexpr (OneOf<C, SetIdentity, RaiseFormat>)
                return {{"*"}, system_slug};
            else if constexpr (OneOf<C, OpenReview, DecideReview, CloseReview>)
                return {{reviews_scope}, c.workspace};
            else if constexpr (OneOf<C, CreateWebhook>)
                return {{workspaces}, workspace_of_webhook(c.webhook.of_workspace)};
            else if constexpr (OneOf<C, ChangeWebhook, RemoveWebhook>)
                return {{workspaces}};
            else if constexpr (OneOf<C, AddNode, RemoveNode, SetRetention, ConfirmArchive,
                                     EraseValues, CreateEdgeGroup, ChangeEdgeGroup, RemoveEdgeGroup,
                                     ForgetEdge, AcceptHistory>)
                return {{cluster}, system_slug};
            else
                return no_scope_allows(c);
        },
        command);
}

// A caller that is bound to `system` can't change it: an unbound key made there would unbind it.
Result<void> require_workspace(const Authority& authority, std::string_view workspace) {
    const bool is_allowed =
        workspace == system_slug ? !authority.bound_workspace : authority.reaches(workspace);
    if (!is_allowed) return Rejection{Refusal::beyond_authority};
    return {};
}

// `field` is where the command states the scopes; empty if they are those of a key that it names.
Result<void> require_own_scopes(const Authority& authority, const std::vector<std::string>& scopes,
                                std::string field) {
    const auto beyond = std::ranges::find_if_not(scopes, [&](const std::string& scope) {
        return covers(authority.scopes, scope) ||
               (scope == check_scope && covers(authority.scopes, verify_scope));
    });
    if (beyond == scopes.end()) return {};
    return Rejection{Refusal::beyond_authority, std::move(field), {*beyond}};
}

// A portal session sees and revokes keys with any scopes, so that a leaked one is never out of its
// owner's reach. It gets a token for a key, or changes it, only if it could have created it.
Result<void> require_creatable(const Circumstances& given, const KeyState& key) {
    const WorkspaceDocument* workspace = TRY(workspace_of(given, key.workspace));
    const auto outside = out_of_bounds(*given.customer(), *workspace, key.environment,
                                       key.settings.resource, key.scopes);
    if (!outside) return {};
    return Rejection{Refusal::beyond_authority, "", outside->value};
}

// Any administrator may sign in and out, whatever its scopes and workspace.
bool signs_in_or_out(const Authority& authority, const Command& command) {
    if (const auto* open = get_if<OpenSession>(&command))
        return !(authority.is_link && open->is_link);
    const auto* revoke = get_if<RevokeKey>(&command);
    return revoke && revoke->key == authority.key && authority.signed_in && !authority.is_link;
}

// Whether the event lets the key do anything that it couldn't do before.
bool widens(const KeyState& key, const EventBody& body) {
    return visit(Overloaded{
                     [](const KeyRevoked&) { return false; },
                     [](const KeyRehashed&) { return false; },
                     [](const KeySuspended&) { return false; },
                     // A token that the key has already is stated again to end older ones.
                     [&](const KeyRotated& rotated) { return !find_secret(key, rotated.digest); },
                     [&](const KeyScoped& scoped) { return is_widened(key.scopes, scoped.after); },
                     [&](const KeyChanged& changed) {
                         return is_widened(key.settings, changed_settings(key.settings, changed));
                     },
                     []<class Fact>(const Fact&) {
                         static_assert(
                             !OfOneKey<Fact> || OneOf<Fact, KeyCreated, KeyResumed, KeyCredited>,
                             "say whether the event widens its key");
                         return true;
                     },
                 },
                 body);
}

// `stated` tells whether the request has the key's settings as fields, so that one can be blamed.
Result<void> require_own_restrictions(const Authority& authority, const Restrictions& asked,
                                      bool stated) {
    const std::string field(first_exceeded(asked, authority.grant_bounds()));
    if (field.empty()) return {};
    return Rejection{Refusal::exceeds_caller, stated ? "/" + field : "", {field}};
}

Result<void> authorize_admin_key(const Circumstances& given, const Draft& event) {
    const Authority& authority = *given.authority;
    if (const auto* created = get_if<KeyCreated>(&event.body)) {
        TRY(require_own_scopes(authority, created->scopes, "/scopes"));
        return require_own_restrictions(authority, restrictions_of(born({}, *created, {}).settings),
                                        true);
    }
    const KeyState& key = *given.state.key(event.stream.key);
    TRY(require_own_scopes(authority, key.scopes, ""));
    if (!widens(key, event.body)) return {};
    if (const auto* scoped = get_if<KeyScoped>(&event.body))
        TRY(require_own_scopes(authority, scoped->after, "/scopes"));
    const auto* changed = get_if<KeyChanged>(&event.body);
    Restrictions after =
        restrictions_of(changed ? changed_settings(key.settings, *changed) : key.settings);
    // Credits come on top of the quota.
    if (holds_alternative<KeyCredited>(event.body)) after.quota.reset();
    return require_own_restrictions(authority, after, changed != nullptr);
}

// A group's token has no expiry and works from any address. As with such an admin key, only an
// unrestricted caller may get one, or let an existing one reach more.
Result<void> authorize_edge_group(const Circumstances& given, const EdgeGroupSet& set) {
    // A revocation by digest gets here with `keys:write` alone.
    TRY(require_own_scopes(*given.authority, {"cluster:write"}, ""));
    if (!is_widened(given.state.edges().find_group(set.group), set)) return {};
    return require_own_restrictions(*given.authority, Restrictions{}, false);
}

// Sign-on has no end and works from any address, so only an unrestricted caller may widen it.
Result<void> authorize_identity(const Circumstances& given, const IdentityDocument& after) {
    if (!is_widened(given.state.identity().document, after)) return {};
    return require_own_restrictions(*given.authority, Restrictions{}, false);
}

Result<void> authorize_event(const Circumstances& given, const Draft& event) {
    const Authority& authority = *given.authority;
    const Command& command = given.submission.command;
    // Events of uses belong to `system`, whatever the keys in their rows.
    if (event.stream.kind == StreamKind::uses) return {};
    // Whoever shows a token could act as its key, and so end it.
    const auto* leak = get_if<RevokeDigests>(&command);
    if (leak && leak->shown == Shown::tokens && authority.reaches(event.workspace)) return {};
    if (!signs_in_or_out(authority, command)) TRY(require_workspace(authority, event.workspace));
    if (const auto* set = get_if<EdgeGroupSet>(&event.body))
        return authorize_edge_group(given, *set);
    if (const auto* set = get_if<IdentitySet>(&event.body))
        return authorize_identity(given, set->document);
    if (event.workspace != system_slug || event.stream.kind != StreamKind::key) return {};
    return authorize_admin_key(given, event);
}

}  // namespace

Result<void> require_reach(const Circumstances& given, const KeyState& key) {
    if (!given.authority) return {};
    const Sight sight = sight_of(*given.authority, key);
    if (sight == Sight::hidden) return Rejection{Refusal::key_not_found, "", {to_text(key.id)}};
    if (sight == Sight::forbidden) return Rejection{Refusal::beyond_authority};
    TRY(require_workspace(*given.authority, key.workspace));
    if (key.workspace != system_slug) return {};
    return require_own_scopes(*given.authority, key.scopes, "");
}

Result<void> authorize_command(const Circumstances& given) {
    if (!given.authority) return {};
    const Authority& authority = *given.authority;
    const Command& command = given.submission.command;
    const NeededAccess demand = demand_of(command);
    if (authority.bound_owner) {
        TRY(require_portal_command(given, command));
        TRY(require_open_session(given));
    } else {
        if (signs_in_or_out(authority, command)) return {};
        const bool has_scope = std::ranges::any_of(
            demand.any_scope, [&](std::string_view one) { return covers(authority.scopes, one); });
        if (!has_scope || authority.is_link) return Rejection{Refusal::beyond_authority};
    }
    if (demand.workspace) TRY(require_workspace(authority, *demand.workspace));
    const KeyState* key = demand.key ? given.state.key(*demand.key) : nullptr;
    if (!key) return {};
    TRY(require_reach(given, *key));
    if (authority.bound_owner && !holds_alternative<RevokeKey>(command))
        TRY(require_creatable(given, *key));
    if (is_sign_in(*key) && !holds_alternative<RevokeKey>(command))
        return Rejection{Refusal::is_session};
    // Its event is checked too, but the command may be refused first with advice to force it.
    const auto* scoping = get_if<ScopeKey>(&command);
    if (!scoping || key->workspace != system_slug) return {};
    return require_own_scopes(authority, scoping->scopes, "/scopes");
}

Result<void> authorize_events(const Circumstances& given, const Decision& decision) {
    if (!given.authority) return {};
    for (std::size_t i = 0; i < decision.events.size(); ++i) {
        const Result<void> allowed = authorize_event(given, decision.events[i]);
        if (allowed) continue;
        Rejection rejection = allowed.error();
        if (holds_alternative<ImportKeys>(given.submission.command))
            rejection.pointer.insert(0, "/items/" + std::to_string(i));
        return rejection;
    }
    return {};
}

}}  // namespace keyledger::ledger
