#pragma once
// A new key never brings better terms. A customer's keys share the customer's limits. Any other
// owner has their limits on keys and plain accounts, which a further key would escape. So the
// portal gives such an owner no further key until they are adopted.

#include "ledger/policy/owner_bounds.hpp"
#include "ledger/rules/adoption_result.hpp"

#include <string_view>

namespace keyledger { inline namespace ledger {

// Refuses a new or revived `key` if it escapes a limit of its owner, who is not a customer.
Result<void> require_no_better_terms(const Circumstances& given, const OwnerRecords& owned,
                                     const KeyState& key);

// Adds a warning for each restriction of the owner's keys that a new key escapes after adoption.
void warn_of_escaped_limits(const Circumstances& given, std::string_view workspace,
                            std::string_view owner, AdoptionResult& adopted);

// The revocation of a key whose token was reported. Its owner can cause that, so it is marked
// wherever it could otherwise lift a limit.
Draft revocation_for_leak(const Circumstances& given, const KeyState& key);

}}  // namespace keyledger::ledger
