#pragma once
// Which sign-on rules an offboarding may remove. Its preview and its decision both ask this.

#include "ledger/base/result.hpp"
#include "ledger/rules/authority.hpp"
#include "ledger/rules/identity.hpp"
#include "ledger/rules/rejection.hpp"

#include <span>
#include <vector>

namespace keyledger { inline namespace ledger {

// `rules` without `unwanted`, except those whose removal could give somebody more access. The
// ledger stores no claims, so anybody may match any two rules. `people` includes invitations.
std::vector<RoleRule> rules_without(const std::vector<RoleRule>& rules,
                                    const std::vector<RoleRule>& unwanted,
                                    std::span<const KeyState> people, Timestamp now);

// The caller must be able to set the identity document, and to get in without the rule. So somebody
// with `*` always remains.
Result<void> require_right_to_remove(const KeyRecords& records, const Authority& caller,
                                     const RoleRule& rule);

// Such as "groups=admins -> administrator".
std::string rule_text(const RoleRule& rule);
// A hash of the rule's terms, so that it stays the same when other rules are removed.
std::string rule_id(const RoleRule& rule);

}}  // namespace keyledger::ledger
