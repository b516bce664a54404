#pragma once
// A customer is the one account of an owner. Every unrevoked key of that owner is in it, and no
// other key is.

#include "ledger/policy/circumstances.hpp"

#include <cstddef>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// The request IDs of `keys compare` begin with this, which tells its changes from other people's.
inline constexpr const char* repair_request_id = "keys-compare";

// Holds the events of any command to that rule: it sets the account of each new or moved key, puts
// the customers that `defaultPlan` creates in front, and refuses what would break the rule.
Result<void> keep_membership(const Circumstances& given, std::vector<Draft>& events);

// Whether `defaultPlan` makes this owner a customer with their next key. `owner` is tidied(), and
// is no customer yet.
bool gets_default_plan(const Circumstances& given, const WorkspaceDocument& workspace,
                       std::string_view owner);

// An account with an unused ID, and a digest that no token has. Each account of one decision needs
// another `number`.
KeyCreated new_account(const Circumstances& given, const WorkspaceDocument& workspace,
                       const KeySettings& settings, std::size_t number);

}}  // namespace keyledger::ledger
