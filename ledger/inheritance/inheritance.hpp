#pragma once
// The portal for an owner who is not a customer. Their terms are spread over their keys, accounts
// and sessions, so a new key must piece them together. Customers never reach this folder.

#include "ledger/policy/owner_bounds.hpp"
#include "ledger/rules/adoption_result.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// Gives `key` the account, limits, addresses, origins and end of trial that its owner has.
Result<void> inherit_terms(const Circumstances& given, const OwnerRecords& owned, CreateKey& key);

// The scopes that plans would allow such a key, in at least one of the session's environments.
std::vector<std::string> inherited_scope_limit(const KeyRecords& records,
                                               const WorkspaceState& workspace,
                                               const Authority& caller, const OwnerRecords& owned,
                                               Timestamp now);

// Refuses an owner who has a suspended key or account.
Result<void> require_unsuspended_owner(const Circumstances& given, const OwnerRecords& owned);

// `created`, with the events around it that keep `key` from adding to its owner's limits.
Result<std::vector<Draft>> create_within_limits(const Circumstances& given,
                                                const OwnerRecords& owned, CreateKey key,
                                                Draft created);

// Adds a warning for each restriction that the owner's new keys would have inherited.
void warn_of_lost_inheritance(const Circumstances& given, const WorkspaceDocument& workspace,
                              const std::string& owner, AdoptionResult& adopted);

}}  // namespace keyledger::ledger
