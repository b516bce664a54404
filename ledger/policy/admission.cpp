#include "ledger/policy/admission.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/erased_blocks.hpp"
#include "ledger/policy/lineage.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <set>

namespace keyledger { inline namespace ledger {
namespace {

// Who caused an event, with the scopes that they had then.
struct Author {
    const KeyState* key = nullptr;  // null for the server, and if the event is unreadable
    std::vector<std::string> scopes{"*"};
    std::uint64_t seq = 0;
};

Author author_of(const LedgerView& state, const std::optional<Envelope>& envelope) {
    if (!envelope) return {};
    Author author{.key = state.key(principal_of(state, envelope->actor)), .seq = envelope->seq};
    if (!author.key) return author;
    author.scopes = author.key->scopes;
    if (author.key->seq < author.seq) return author;
    for (const Event& event :
         state.history().life_cycle(author.key->id).value_or(std::vector<Event>())) {
        const auto* scoped = get_if<KeyScoped>(&event.body);
        if (!scoped || event.envelope.seq < author.seq) continue;
        author.scopes = scoped->before;
        break;
    }
    return author;
}

bool is_same_author(const Author& one, const Author& other) {
    return one.key && other.key && one.key->id == other.key->id;
}

Author inviter_of(const LedgerView& state, const KeyState& invitation) {
    return author_of(state, state.envelope(invitation.created_seq));
}

// Revoking an open invitation blocks nobody, and doesn't add to its suspension.
bool is_blocked_by_revocation(const KeyState& key) {
    return key.revoked_at && !is_unclaimed_invitation(key);
}

// Each suspension and revocation adds to the block, so that a weaker caller can't take it over. The
// result's `key` is null if several administrators imposed it.
Author blocker_of(const LedgerView& state, const KeyState& key) {
    std::vector<Envelope> blocks;
    bool is_unused = false;  // a deliberate suspension replaces the server's
    for (const Event& event : state.history().life_cycle(key.id).value_or(std::vector<Event>())) {
        const auto* suspended = get_if<KeySuspended>(&event.body);
        if (suspended ? is_unused : holds_alternative<KeyResumed>(event.body)) blocks.clear();
        if (suspended) is_unused = suspended->unused;
        if (suspended ||
            (is_blocked_by_revocation(key) && holds_alternative<KeyRevoked>(event.body)))
            blocks.push_back(event.envelope);
    }
    if (blocks.empty()) return {};
    Author blocker = author_of(state, blocks.front());
    for (const Envelope& block : std::span(blocks).subspan(1)) {
        const Author next = author_of(state, block);
        blocker.scopes.insert(blocker.scopes.end(), next.scopes.begin(), next.scopes.end());
        blocker.seq = next.seq;
        if (!is_same_author(blocker, next)) blocker.key = nullptr;
    }
    return blocker;
}

const std::string* first_lacking(const std::vector<std::string>& held,
                                 const std::vector<std::string>& wanted) {
    const auto found = std::ranges::find_if_not(
        wanted, [&](const std::string& scope) { return covers(held, scope); });
    return found == wanted.end() ? nullptr : &*found;
}

bool is_blocked(const KeyState& key) {
    return is_blocked_by_revocation(key) || key.suspended_at;
}

// Whether the ancestor may hold the credential of `key`, which may be null.
bool is_descendant(const LedgerView& state, const KeyState* key, const KeyState& ancestor) {
    return key && descends_from(state, *key, ancestor.id, Invitations::followed);
}

// An invitation overrides a role only if its inviter has that role's scopes.
bool overrides_role(const LedgerView& state, const KeyState& invitation, const RoleRule* role) {
    if (!role || !first_lacking(inviter_of(state, invitation).scopes, role->scopes)) return true;
    return invitation.suspended_at &&
           !first_lacking(blocker_of(state, invitation).scopes, role->scopes);
}

// Inviting checks this too, but a person can come back under another address.
bool readmits(const LedgerView& state, const KeyState& invitation, const KeyState& person) {
    if (!is_blocked(person)) return true;
    const Author inviter = inviter_of(state, invitation), blocker = blocker_of(state, person);
    return inviter.seq > blocker.seq && !first_lacking(inviter.scopes, blocker.scopes) &&
           (is_same_author(inviter, blocker) || !is_descendant(state, &invitation, person));
}

// Whether the invitation keeps its person from the role, once they can't take it or it has ended.
bool withholds_role(const LedgerView& state, const KeyState& invitation, const RoleRule* role) {
    return gives_more(role, invitation) && overrides_role(state, invitation, role);
}

// Newest first, including the erased ones that have a block record.
std::vector<KeyState> invitations_to(const LedgerView& state, const std::string& address) {
    if (address.empty()) return {};
    std::vector<KeyState> all = erased_invitations(state, address);
    state.each_key_of_owner(system_slug, address, [&](const KeyState& key) {
        if (is_unclaimed_invitation(key)) all.push_back(key);
    });
    std::ranges::sort(all, std::greater(), &KeyState::created_seq);
    return all;
}

// Returns the invitations that can decide the sign-in, newest first. Those that can't be taken are
// returned as revoked. A suspension outlasts its invitation, which then goes to `barred`. An
// address that the provider hasn't verified can be refused by an invitation, but not take it.
std::vector<KeyState> invitations_for(const Circumstances& given, const SignInPerson& command,
                                      const RoleRule* role, std::vector<KeyState>& barred) {
    std::vector<KeyState> found;
    for (KeyState& invitation : invitations_to(given.state, command.email)) {
        const bool is_open = !has_ended(*given.state.key(invitation.id), given.now);
        if (invitation.suspended_at) {
            if (is_open)
                found.push_back(invitation);
            else if (overrides_role(given.state, invitation, role))
                barred.push_back(invitation);
            continue;
        }
        // Older versions left invitations open when their inviter ended.
        const KeyState* inviter = inviter_of(given.state, invitation).key;
        if (!is_open || !command.is_email_verified || (inviter && is_blocked(*inviter))) {
            if (!withholds_role(given.state, invitation, role)) continue;
            invitation.revoked_at = given.now;
        }
        found.push_back(invitation);
    }
    return found;
}

// A new issuer or subject claim makes everybody a newcomer, and only their address leads to who
// they were. Returns the newest such person, if they were blocked or invited with less than the
// role.
std::optional<KeyState> former_person(const LedgerView& state, const SsoSettings& sso,
                                      const std::string& address, const RoleRule* role) {
    if (address.empty()) return {};
    std::optional<KeyState> newest;
    state.each_key_of_owner(system_slug, address, [&](const KeyState& key) {
        if (key.origin != Origin::person || is_unclaimed_invitation(key)) return;
        if (key.settings.metadata.empty() || is_of_provider(key, sso)) return;
        if (!newest || newest->created_seq < key.created_seq) newest = key;
    });
    const bool holds_back =
        newest &&
        (is_blocked(*newest) || (is_invited(*newest) && withholds_role(state, *newest, role)));
    return holds_back ? newest : std::nullopt;
}

// The ended invitation that keeps somebody who came in by a weaker rule from this one, or else that
// person. Their stored address counts too, since they may be able to change the one they send.
KeyState promoted_person(const Circumstances& given, const SignInPerson& command,
                         const KeyState& person, const RoleRule* role) {
    for (const std::string& address : {command.email, tidied(person.settings.owner)}) {
        for (const KeyState& invitation : invitations_to(given.state, address)) {
            const KeyState& stored = *given.state.key(invitation.id);
            if (has_ended(stored, given.now) && withholds_role(given.state, invitation, role))
                return stored;
        }
    }
    return person;
}

}  // namespace

bool gives_more(const RoleRule* role, const KeyState& invited) {
    const std::optional<Resource>& bound = invited.settings.resource;
    return role && (first_lacking(invited.scopes, role->scopes) ||
                    (bound && bound != workspace_binding(role->workspace)));
}

bool strengthens_block(const Circumstances& given, const KeyState& suspended) {
    if (!given.authority || suspended.origin != Origin::person) return false;
    const Author blocker = blocker_of(given.state, suspended);
    const KeyState* caller = given.state.key(given.authority->admin_key());
    return first_lacking(blocker.scopes, given.authority->scopes) ||
           (is_descendant(given.state, blocker.key, suspended) &&
            !is_descendant(given.state, caller, suspended));
}

Result<void> require_independent_caller(const Circumstances& given, const KeyState& blocked) {
    if (!given.authority || blocked.workspace != system_slug || !is_blocked(blocked)) return {};
    const KeyId caller = given.authority->admin_key();
    if (!is_descendant(given.state, given.state.key(caller), blocked)) return {};
    // A founder may have invited everybody, so whoever imposed a block can always lift it.
    const KeyState* blocker = blocker_of(given.state, blocked).key;
    if (blocker && blocker->id == caller) return {};
    // All admin keys may descend from the root key, and must be able to undo its suspension.
    if (blocked.has_token() && is_descendant(given.state, blocker, blocked)) return {};
    return Rejection{Refusal::caller_descends, "", {to_text(blocked.id)}};
}

Result<void> require_right_to_readmit(const Circumstances& given, const KeyState& blocked,
                                      const std::string& field) {
    if (!given.authority || !is_blocked(blocked)) return {};
    const Author blocker = blocker_of(given.state, blocked);
    if (const std::string* scope = first_lacking(given.authority->scopes, blocker.scopes))
        return Rejection{Refusal::blocked_by_stronger, field, {*scope}};
    return require_independent_caller(given, blocked);
}

Result<void> require_right_to_erase(const Circumstances& given, const KeyState& person) {
    if (!given.authority) return {};
    if (!is_block_record(person)) return require_independent_caller(given, person);
    const KeyState blocked = blocked_by_record(given.state, person);
    const std::optional<SsoSettings>& sso = given.state.identity().document.sso;
    for (const RoleRule& rule : sso ? sso->roles : std::vector<RoleRule>()) {
        const std::string* scope = first_lacking(given.authority->scopes, rule.scopes);
        if (scope && gives_more(&rule, blocked))
            return Rejection{Refusal::blocked_by_stronger, "", {*scope}};
    }
    return require_right_to_readmit(given, blocked);
}

std::optional<KeyState> known_person(const Circumstances& given, const SsoSettings& sso,
                                     const SignInPerson& command) {
    const RoleRule* role = command.role ? &sso.roles.at(*command.role) : nullptr;
    std::optional<KeyState> living;
    std::vector<KeyState> barred;
    bool is_newcomer = true;
    const auto sort_in = [&](const KeyState& person) {
        is_newcomer = false;
        if (!has_ended(person, given.now))
            living = person;
        else if (is_blocked(person) || withholds_role(given.state, person, role))
            barred.push_back(person);
    };
    for (const bool invited : {false, true})
        given.state.each_person(person_metadata(sso, command.subject, invited), sort_in);
    if (living && (is_invited(*living) || !gives_more(role, *living))) return living;
    const std::string metadata = person_metadata(sso, command.subject, false);
    for (const KeyState& person : erased_people(given.state, metadata))
        if (is_blocked(person) || withholds_role(given.state, person, role))
            barred.push_back(person);
    if (living)
        return barred.empty() ? promoted_person(given, command, *living, role)
                              : *given.state.key(barred.front().id);
    if (is_newcomer)
        if (auto former = former_person(given.state, sso, command.email, role))
            barred.push_back(*std::move(former));
    for (const KeyState& invitation : invitations_for(given, command, role, barred)) {
        const auto is_readmitted = [&](const KeyState& person) {
            return readmits(given.state, invitation, person);
        };
        if (barred.empty() ? overrides_role(given.state, invitation, role)
                           : std::ranges::all_of(barred, is_readmitted))
            return invitation;
    }
    if (barred.empty()) return {};
    KeyState refused = *given.state.key(barred.front().id);
    refused.revoked_at = given.now;  // a former person may still be active
    return refused;
}

const KeyState* replaced_person(const Circumstances& given, const std::string& address) {
    const std::optional<SsoSettings>& sso = given.state.identity().document.sso;
    if (!sso || !given.authority) return nullptr;
    std::optional<KeyState> living;
    std::vector<KeyState> ended = invitations_to(given.state, address);
    given.state.each_key_of_owner(system_slug, address, [&](const KeyState& key) {
        if (key.origin != Origin::person || !is_of_provider(key, *sso)) return;
        if (is_invited(key) && has_ended(key, given.now)) ended.push_back(key);
        if (!is_invited(key) && status_of(key, given.now) == KeyStatus::active) living = key;
    });
    if (!living) return nullptr;
    ended.append_range(erased_people(given.state, living->settings.metadata));
    for (const RoleRule& role : sso->roles) {
        if (!gives_more(&role, *living) || first_lacking(given.authority->scopes, role.scopes))
            continue;
        for (const KeyState& one : ended)
            if (withholds_role(given.state, one, &role)) return given.state.key(living->id);
    }
    return nullptr;
}

bool depends_on_unknown_claims(const Circumstances& given, const SsoSettings& sso,
                               const SignInPerson& command, const std::optional<KeyState>& known) {
    if (!command.lacks_userinfo && !command.has_overage) return false;
    if (known && !is_unclaimed_invitation(*known) && !has_ended(*known, given.now)) return false;
    if (command.lacks_userinfo && command.email.empty()) {
        // Any invitation may be theirs, and may block them or replace their role.
        if (has_erased_invitations(given.state)) return true;
        std::vector<KeyState> invitations;
        given.state.each_person(std::string(invitation_metadata),
                                [&](const KeyState& key) { invitations.push_back(key); });
        const RoleRule* role = command.role ? &sso.roles.at(*command.role) : nullptr;
        return std::ranges::any_of(invitations, [&](const KeyState& one) {
            return !one.revoked_at || one.suspended_at || withholds_role(given.state, one, role);
        });
    }
    SignInPerson possible = command;
    const auto differs = [&] { return known_person(given, sso, possible) != known; };
    possible.is_email_verified |= command.is_email_unknown;
    if (differs()) return true;
    for (std::size_t i = 0; known && command.has_overage && i < sso.roles.size(); ++i) {
        possible.role = i;
        if (differs()) return true;
    }
    return false;
}

void end_invitations(const Circumstances& given, std::vector<Draft>& events) {
    std::set<KeyId> ended;
    for (const Draft& event : events) {
        const bool ends = holds_alternative<KeyRevoked>(event.body) ||
                          holds_alternative<KeySuspended>(event.body);
        if (!ends || event.workspace != system_slug) continue;
        if (!is_sign_in(*given.state.key(event.stream.key))) ended.insert(event.stream.key);
    }
    if (ended.empty()) return;
    std::map<KeyId, KeyState> open;
    // A suspended one stays, so that whoever suspended it can still add to the block.
    given.state.each_person(std::string(invitation_metadata), [&](const KeyState& key) {
        if (!has_ended(key, given.now) && !key.suspended_at && !ended.contains(key.id))
            open.emplace(key.id, key);
    });
    for (const auto& [id, invitation] : open) {
        const std::optional<Envelope> created = given.state.envelope(invitation.created_seq);
        if (!created || !ended.contains(principal_of(given.state, created->actor))) continue;
        events.push_back(on_key_stream(invitation, KeyRevoked{id}));
        events.back().reason = "its inviter was suspended or revoked";
    }
}

}}  // namespace keyledger::ledger
