#pragma once
// Who may lift a block, and when an invitation counts. An invitation carries the authority of its
// inviter, and a block that of whoever imposed it.

#include "ledger/policy/circumstances.hpp"

namespace keyledger { inline namespace ledger {

inline bool is_unclaimed_invitation(const KeyState& key) {
    return key.origin == Origin::person && key.settings.metadata == invitation_metadata;
}

// Whether the key has expired, and wasn't revoked before that.
bool has_lapsed(const KeyState& key, Timestamp now);
// Whether the role, which may be null, allows anything that the invitation didn't.
bool gives_more(const RoleRule* role, const KeyState& invited);

// Whether the caller's suspension of a person would be harder to lift than the one in force.
bool strengthens_block(const Circumstances& given, const KeyState& suspended);

// Refuses a caller whose credential the suspended or revoked administrator may hold.
Result<void> require_independent_caller(const Circumstances& given, const KeyState& blocked);

// Whether the caller may resume a blocked person, or invite them again. A refusal blames `field`.
Result<void> require_right_to_readmit(const Circumstances& given, const KeyState& blocked,
                                      const std::string& field = {});

// The rules that give more than this invitation, and would decide without it. The ledger doesn't
// know which of them the person matches. Empty for any other key, and once the invitation has
// ended.
std::vector<RoleRule> outranked_rules(const Circumstances& given, const KeyState& key);

// Revoking an invitation needs the scopes of the rules that it outranks. If it is suspended, that
// also lifts a block, which needs the same authority as resuming it.
Result<void> require_right_to_revoke(const Circumstances& given, const KeyState& key);

// Erasing a block record lifts its block too.
Result<void> require_right_to_erase(const Circumstances& given, const KeyState& person);

// The person or invitation that decides a sign-in, which fails unless that is active. Nothing for
// a newcomer.
std::optional<KeyState> known_person(const Circumstances& given, const SsoSettings& sso,
                                     const SignInPerson& command);

// Whether claims that the provider failed to deliver could lead to another result than `known`.
bool depends_on_unknown_claims(const Circumstances& given, const SsoSettings& sso,
                               const SignInPerson& command, const std::optional<KeyState>& known);

// Revokes the unclaimed invitations of each administrator whom `events` suspend or revoke.
void end_invitations(const Circumstances& given, std::vector<Draft>& events);

}}  // namespace keyledger::ledger
