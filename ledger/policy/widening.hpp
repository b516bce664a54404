#pragma once
// Whether a change allows anything that wasn't allowed before.

#include "ledger/rules/edges.hpp"
#include "ledger/rules/identity.hpp"
#include "ledger/rules/key_state.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// The digest of a group whose token was revoked. No token has it.
inline constexpr Digest no_group_token{};

// For lists in any order.
bool has_all_of(const auto& whole, const auto& part) {
    return std::ranges::all_of(
        part, [&](const auto& item) { return std::ranges::count(whole, item) > 0; });
}

bool is_widened(const std::vector<std::string>& scopes, const std::vector<std::string>& after);
// For the `scopes` of plans, where no list means no cap.
bool is_cap_widened(const SharedList<std::string>& cap, const SharedList<std::string>& after);
bool is_widened(const KeySettings& before, const KeySettings& after);
// The document can let anybody in. So every change counts, except turning sign-on off, removing
// issuers, and having more keys watched.
bool is_widened(const IdentityDocument& before, const IdentityDocument& after);
// `before` is null for a new group.
bool is_widened(const EdgeGroup* before, const EdgeGroupSet& after);

}}  // namespace keyledger::ledger
