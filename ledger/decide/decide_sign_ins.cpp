// The part of decide_sessions.hpp for people and workloads whose tokens the server has verified.

#include "ledger/base/unicode.hpp"
#include "ledger/decide/decide_identity.hpp"
#include "ledger/decide/decide_sessions.hpp"
#include "ledger/policy/admission.hpp"
#include "ledger/policy/key_change.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// `role` is null for an invited person.
void take_claims(KeyState& person, const SsoSettings& sso, const SignInPerson& command,
                 const RoleRule* role) {
    KeySettings& settings = person.settings;
    if (!command.email.empty()) settings.owner = tidied(command.email);
    // An erasure finds people by their owner.
    if (settings.owner.empty()) settings.owner = to_text(person.id);
    if (!command.name.empty()) settings.name = command.name;
    // Older versions used the ID as a name.
    if (settings.name.empty() || settings.name == to_text(person.id))
        settings.name = command.fallback_name;
    if (settings.name.empty()) settings.name = settings.owner;
    settings.metadata = person_metadata(sso, command.subject, role == nullptr);
    if (!role) return;
    settings.resource = workspace_binding(role->workspace);
    person.scopes = role->scopes;
}

KeyState newcomer(const WorkspaceDocument& system, const KeyId& id) {
    KeyState person;
    person.id = id;
    person.workspace = system.slug;
    person.environment = system.environments.front().name;
    person.origin = Origin::person;
    return person;
}

Decision decision_by(const KeyState& identity) {
    Decision decision;
    decision.signed_in = ActingIdentity{identity.id, identity.origin};
    return decision;
}

// The events that turn `before` into `person`.
Decision person_changes(const Circumstances& given, const std::optional<KeyState>& before,
                        const KeyState& person, const Digest& digest) {
    Decision decision = decision_by(person);
    std::vector<Draft>& events = decision.events;
    if (before) {
        KeyChanged changed = difference(before->settings, person.settings);
        if (changed.changed != 0) events.push_back(change_of(given, *before, std::move(changed)));
        if (before->scopes != person.scopes)
            events.push_back(
                on_key_stream(person, KeyScoped{person.id, before->scopes, person.scopes}));
    } else {
        events.push_back(on_new_key_stream(person.workspace, {.key = person.id,
                                                              .environment = person.environment,
                                                              .settings = stated(person.settings),
                                                              .scopes = person.scopes,
                                                              .origin = Origin::person,
                                                              .digest = digest,
                                                              .hint = {}}));
    }
    for (Draft& event : events) event.reason = "from the identity provider's claims";
    return decision;
}

Result<Draft> identity_session(const Circumstances& given, const KeyState& identity,
                               OpenSession session, Duration lasts) {
    if (given.state.key_of_digest(session.digest)) return Rejection{Refusal::digest_taken};
    session.lasts = lasts;
    const Authority authority{.key = identity.id,
                              .scopes = identity.scopes,
                              .bound_workspace = {},
                              .restrictions = restrictions_of(identity.settings)};
    return session_created(authority, identity, session, given.now);
}

// A sign-in counts as a use, so that reviews and reports can tell who is still active. `changes` is
// the number of the identity's own events at the start of this decision.
Draft sign_in_use(const Circumstances& given, const KeyState& identity, std::size_t changes,
                  bool takes_rate = false) {
    const KeyUse before = given.state.key(identity.id) ? given.state.use(identity.id) : KeyUse{};
    UseRow row;
    row.key = identity.id;
    row.secret_version = 1;
    row.count = 1;
    row.spent = takes_rate ? 1 : 0;
    row.first = row.last = given.now;
    row.total = before.total + 1;
    row.prev_seq = changes > 0 ? given.state.next_seq() + changes - 1 : before.last_seq;
    return on_uses_stream(system_slug, KeysUsed{.flush = {}, .rows = {row}});
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const SignInPerson& command) {
    const IdentityState& identity = given.state.identity();
    if (identity.revision != command.identity_revision || !identity.document.sso)
        return Rejection{Refusal::stale_revision};
    const SsoSettings& sso = *identity.document.sso;
    const std::optional<KeyState> known = known_person(given, sso, command);
    // The ID is for the record of the request. No response shows it.
    const auto refuse = [&](Refusal why) {
        return known ? Rejection{why, "", {to_text(known->id)}} : Rejection{why};
    };
    if (depends_on_unknown_claims(given, sso, command, known))
        return refuse(Refusal::groups_overage);
    if (known && status_of(*known, given.now) != KeyStatus::active)
        return refuse(Refusal::person_blocked);
    const bool invited = known && is_invited(*known);
    if (invited && (!command.is_admitted || known->scopes.empty())) return refuse(Refusal::no_role);
    if (!invited && command.has_overage) return refuse(Refusal::groups_overage);
    const WorkspaceDocument* system = TRY(workspace_of(given, std::string(system_slug)));
    KeyState person = known.value_or(newcomer(*system, command.new_person));
    if (!invited && !(command.is_admitted && command.role)) {
        if (person.scopes.empty()) return refuse(Refusal::no_role);
        person.scopes.clear();
        return person_changes(given, known, person, {});
    }
    take_claims(person, sso, command, invited ? nullptr : &sso.roles.at(*command.role));
    Decision decision = person_changes(given, known, person, command.new_digest);
    const std::size_t changes = decision.events.size();
    person.revision += changes;
    Draft session = TRY(identity_session(given, person, command.session, sso.session_lifetime));
    decision.events.push_back(std::move(session));
    decision.events.push_back(sign_in_use(given, person, changes));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const SignInWorkload& command) {
    const KeyState* workload = given.state.key(command.workload);
    if (!workload || workload->origin != Origin::workload ||
        status_of(*workload, given.now) != KeyStatus::active)
        return Rejection{Refusal::workload_blocked};
    // A stolen token must not use up the workload's exchanges from elsewhere.
    const std::vector<AddressRange>& ranges = workload->settings.allowed_ranges;
    const std::optional<Address> from = parse_address(given.submission.actor.address.value);
    if (!ranges.empty() && !(from && contains(ranges, *from)))
        return Rejection{Refusal::workload_blocked};
    if (workload->revision != command.workload_revision ||
        given.state.identity().revision != command.identity_revision)
        return Rejection{Refusal::stale_revision};
    // The document may have changed since the workload was created.
    const std::optional<WorkloadTrust>& trust = workload->settings.trust;
    TRY(require_fitting_trust(given, workload->origin, trust));
    if (!command.is_repeat &&
        !given.state.take_rate({workload->id}, exchange_rate_of(*workload), given.now, 1))
        return Rejection{Refusal::too_many_exchanges};
    Draft session =
        TRY(identity_session(given, *workload, command.session, trust->session_lifetime));
    get<KeyCreated>(session.body).settings.metadata = command.metadata;
    Decision decision = decision_by(*workload);
    decision.events.push_back(std::move(session));
    decision.events.push_back(sign_in_use(given, *workload, 0, !command.is_repeat));
    return decision;
}

}}  // namespace keyledger::ledger
