#include "ledger/rules/authority.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

std::optional<Authority> admin_authority(const KeyState& key, Timestamp now) {
    std::optional<AdminGrant> grant = stored_grant(key);
    if (!grant || status_of(key, now) != KeyStatus::active) return {};
    return Authority{.key = key.id,
                     .scopes = std::move(grant->scopes),
                     .bound_workspace = std::move(grant->workspace),
                     .restrictions = restrictions_of(key.settings)};
}

// A session has the authority of its admin key for as long as that key is unchanged, and no longer
// than any session that it was opened through. The event that created a key names its opener.
std::optional<Authority> session_authority(const KeyRecords& records, const KeyState& session,
                                           Timestamp now) {
    const std::optional<SignIn> sign_in = sign_in_of(session);
    const KeyState* admin = sign_in ? records.key(sign_in->by) : nullptr;
    if (!admin || admin->revision != sign_in->revision) return {};
    std::optional<Authority> authority = admin_authority(*admin, now);
    if (!authority || status_of(session, now) != KeyStatus::active) return {};
    if (admin->is_identity()) {
        if (!records.identity().backs_session(*admin, session.created_seq)) return {};
        authority->identity = ActingIdentity{admin->id, admin->origin};
        if (authority->is_person() && covers(admin->scopes, "*"))
            authority->lasting_restrictions = authority->restrictions;
    }
    for (const KeyState* step = &session; step->id != admin->id;) {
        const KeyState* opener = creator_of(records, *step);
        if (!opener || !is_opened_by(*step, *opener) || step->scopes != admin->scopes) return {};
        if (!is_within(step->settings.allowed_ranges, admin->settings.allowed_ranges)) return {};
        if (++authority->depth > sign_in_depth_max) return {};
        if (sign_in_of(*step)->is_link) {
            // A link above a session was revoked when it was used, and has passed its bound on.
            if (step == &session) authority->restrictions.end_by(session_end_of(*step));
        } else {
            if (step->revoked_at) return {};
            authority->restrictions.end_by(step->settings.expires_at);
            authority->person = step->settings.name;
        }
        step = opener;
    }
    authority->key = session.id;
    authority->signed_in = admin->id;
    authority->is_link = sign_in->is_link;
    return authority;
}

template <class T>
bool is_listed_or_unbounded(const std::vector<T>& allowed, const T& value) {
    return allowed.empty() || std::ranges::find(allowed, value) != allowed.end();
}

}  // namespace

const KeyState* creator_of(const KeyRecords& records, const KeyState& key) {
    const std::optional<Envelope> created = records.envelope(key.created_seq);
    if (!created || created->actor.kind != ActorKind::admin_key) return nullptr;
    return records.key(created->actor.id);
}

std::optional<Authority> authority_of(const KeyRecords& records, const KeyState& key,
                                      const Digest& token, Timestamp now) {
    const Secret* secret = find_secret(key, token);
    if (!secret || !key.has_token()) return {};
    std::optional<Authority> authority =
        is_sign_in(key) ? session_authority(records, key, now) : admin_authority(key, now);
    if (!authority) return {};
    authority->restrictions.end_by(secret->valid_until);
    const std::optional<Timestamp>& until = authority->restrictions.until;
    if (until && *until <= now) return {};
    authority->token = token;
    authority->revision = key.revision;
    return authority;
}

std::optional<Authority> authority_of(const KeyRecords& records, const PortalGrant& grant,
                                      Timestamp now) {
    const KeyState* key = records.key(grant.by);
    if (!key || key->revision != grant.revision || grant.ends <= now) return {};
    std::optional<Authority> authority =
        authority_of(records, *key, key->secrets.back().digest, now);
    if (!authority || authority->is_link || !authority->reaches(grant.workspace)) return {};
    const AdminGrant opener{authority->scopes, authority->bound_workspace};
    if (opener.scope_for(portal_scope).empty() || grant.workspace == system_slug) return {};
    authority->scopes.clear();
    // `identity` stays: whoever opens a portal can act in it, under any name.
    authority->lasting_restrictions.reset();
    authority->bound_workspace = grant.workspace;
    authority->bound_owner = grant.bounds;
    authority->restrictions.end_by(grant.ends);
    return authority;
}

LedgerMoment opening_of(const Authority& session) {
    return {session.bound_owner->opened_seq,
            session.restrictions.until.value_or(Timestamp()) - portal_session_lasts_max};
}

bool was_closed_since(const KeyRecords& records, const KeyState& customer, LedgerMoment opened) {
    if (customer.settings.closed_at) return true;
    if (customer.seq < opened.seq) return false;
    const auto changes = records.changes_since(customer.id, opened);
    return !changes || std::ranges::any_of(*changes, [](const PastChange& change) {
        return change.fact.has(Setting::closed_at);
    });
}

std::optional<Authority> current_authority(const KeyRecords& records, const Authority& earlier,
                                           Timestamp now) {
    if (!earlier.token) return earlier;
    if (earlier.bound_owner) {
        const PortalGrant grant{.workspace = *earlier.bound_workspace,
                                .by = earlier.key,
                                .revision = earlier.revision,
                                .ends = *earlier.restrictions.until,
                                .bounds = *earlier.bound_owner};
        return authority_of(records, grant, now);
    }
    const KeyState* key = records.key(earlier.key);
    return key ? authority_of(records, *key, *earlier.token, now) : std::nullopt;
}

std::optional<OutOfBounds> out_of_bounds(const OwnerBounds& bounds,
                                         const WorkspaceDocument& workspace,
                                         const std::string& environment,
                                         const std::optional<Resource>& resource,
                                         const std::vector<std::string>& scopes) {
    if (!is_listed_or_unbounded(bounds.environments, environment))
        return OutOfBounds{"/environment", {environment}};
    if (!is_listed_or_unbounded(bounds.resources, resource)) return OutOfBounds{"/resource", {}};
    if (bounds.scopes.empty()) return {};
    if (scopes.empty() && workspace.empty_scopes == EmptyScopes::all && !covers(bounds.scopes, "*"))
        return OutOfBounds{"/scopes", {"*"}};
    for (std::size_t i = 0; i < scopes.size(); ++i)
        if (!covers(bounds.scopes, scopes[i]))
            return OutOfBounds{"/scopes/" + std::to_string(i), {scopes[i]}};
    return {};
}

bool reaches_whole_environment(const OwnerBounds& bounds, const std::string& name) {
    return !bounds.account &&
           (bounds.resources.empty() ||
            std::ranges::count(bounds.resources, std::optional<Resource>()) > 0) &&
           (bounds.environments.empty() || std::ranges::count(bounds.environments, name) > 0);
}

bool reaches_whole_bill(const OwnerBounds& bounds, const WorkspaceDocument& workspace) {
    const auto is_reached = [&](const Environment& one) {
        return reaches_whole_environment(bounds, one.name);
    };
    const auto is_covered = [&](const Environment& one) { return one.is_free || is_reached(one); };
    return std::ranges::any_of(workspace.environments, is_reached) &&
           std::ranges::all_of(workspace.environments, is_covered);
}

Sight sight_of(const Authority& authority, const KeyState& key) {
    const std::optional<OwnerBounds>& bounds = authority.bound_owner;
    if (!authority.reaches(key.workspace)) return bounds ? Sight::hidden : Sight::forbidden;
    if (!bounds) return Sight::visible;
    if (bounds->is_owner_erased || key.is_account()) return Sight::hidden;
    if (tidied(key.settings.owner) != bounds->owner) return Sight::hidden;
    const bool is_within = is_listed_or_unbounded(bounds->environments, key.environment) &&
                           is_listed_or_unbounded(bounds->resources, key.settings.resource);
    return is_within ? Sight::visible : Sight::forbidden;
}

bool is_within_workspace(const Event& event, std::string_view workspace) {
    if (event.envelope.workspace != workspace) return false;
    if (workspace != system_slug) return true;
    return visit([]<class Fact>(const Fact&) { return Fact::event_kind.confined; }, event.body);
}

}}  // namespace keyledger::ledger
