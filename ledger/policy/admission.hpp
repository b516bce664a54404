#pragma once
// Who may lift a block, and when an invitation counts. An invitation carries the authority of its
// inviter, and a block that of whoever imposed it.
//
// Ending an invitation never gives its person more. One that can't be taken any longer still holds
// back each stronger role, and a suspended one remains a block. Only a new invitation gets past it.
// Either counts against a role only if its inviter had that role's scopes. For example, root
// invites a member of the administrators' group with `keys:read`, and support revokes that. The
// person is refused, also after support invites them, until root does.

#include "ledger/policy/circumstances.hpp"

namespace keyledger { inline namespace ledger {

inline bool is_unclaimed_invitation(const KeyState& key) {
    return key.origin == Origin::person && key.settings.metadata == invitation_metadata;
}

// Whether the role, which may be null, allows anything that the invitation didn't.
bool gives_more(const RoleRule* role, const KeyState& invited);

// Whether the caller's suspension of a person would be harder to lift than the one in force.
bool strengthens_block(const Circumstances& given, const KeyState& suspended);

// Refuses a caller whose credential the suspended or revoked administrator may hold.
Result<void> require_independent_caller(const Circumstances& given, const KeyState& blocked);

// Whether the caller may resume a blocked person, or invite them again. A refusal blames `field`.
Result<void> require_right_to_readmit(const Circumstances& given, const KeyState& blocked,
                                      const std::string& field = {});

// Erasing a block record lifts its block, and lets every sign-on rule decide again.
Result<void> require_right_to_erase(const Circumstances& given, const KeyState& person);

// The person or invitation that decides a sign-in, which fails unless that is active. Nothing for
// a newcomer.
std::optional<KeyState> known_person(const Circumstances& given, const SsoSettings& sso,
                                     const SignInPerson& command);

// The person whom an invitation to the address replaces, or null. They came in by a rule, and an
// ended invitation keeps them from a role whose scopes the caller has.
const KeyState* replaced_person(const Circumstances& given, const std::string& address);

// Whether claims that the provider failed to deliver could lead to another result than `known`.
bool depends_on_unknown_claims(const Circumstances& given, const SsoSettings& sso,
                               const SignInPerson& command, const std::optional<KeyState>& known);

// Revokes the unclaimed invitations of each administrator whom `events` suspend or revoke.
void end_invitations(const Circumstances& given, std::vector<Draft>& events);

}}  // namespace keyledger::ledger
