#pragma once
// What somebody who acts for one owner may do (OwnerBounds, ledger/rules/command.hpp).

#include "ledger/decide/circumstances.hpp"

namespace keyledger::inline ledger {

// All of these succeed where the caller is not bound to an owner.

// Whether that kind of command is open to the caller at all.
Result<void> require_owners_command(const Submission& submission);

// The owner's own key, and one that the caller could have created. Another owner's is not found.
Result<void> require_owners_key(const Circumstances& given, const KeyState& key);

// A new key within all bounds, the number of the owner's keys among them.
Result<void> require_owners_key(const Circumstances& given, const WorkspaceDocument& workspace,
                                const CreateKey& command);

// The account for a key that a customer creates: that of their newest key that has one, revoked or
// not. Otherwise a new key would escape the limits that their keys share.
std::optional<KeyId> owners_account(const Circumstances& given, std::string_view workspace);

}  // namespace keyledger::inline ledger
