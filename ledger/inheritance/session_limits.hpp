#pragma once
// A session's limits are a copy of what the company had granted when it opened the session. These
// rules keep the copy from outliving the original.

#include "ledger/policy/circumstances.hpp"

#include <span>
#include <vector>

namespace keyledger { inline namespace ledger {

// The caller's session, with the stricter terms that the owner's keys have got since it was opened.
OwnerBounds session_after_downgrades(const KeyRecords& records, const Plans& plans,
                                     const Authority& caller, std::span<const KeyState> owned);

// Removes the limits that only repeat those of the key's account, as it is or was during the
// session. They would hold the key back after an upgrade of the account.
void leave_limits_to_account(const Circumstances& given, CreateKey& key);

// Appends the same correction for existing portal keys of the account's owner, when the account's
// settings become `after`.
void release_copied_limits(const Circumstances& given, const KeyState& account,
                           const KeySettings& after, std::vector<Draft>& events);

}}  // namespace keyledger::ledger
