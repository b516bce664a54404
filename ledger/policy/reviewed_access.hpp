#pragma once
// What a reviewer approves by keeping a key.

#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/review_facts.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace ledger {

// A key at one moment, with all that it gets from elsewhere.
class ReviewedAccess {
public:
    // `account` may be null. Both have their plans resolved. `grants` count only in `system`.
    ReviewedAccess(KeyState key, const KeyState* account, const WorkspaceDocument& workspace,
                   std::vector<AdminGrant> grants);

    bool exceeds(const ReviewedAccess& kept) const;
    // Nothing if the key's own scopes and resource say it all.
    std::optional<EffectiveAccess> effective() const;

private:
    KeyState key_;        // with the limits and the standing in force
    KeySettings shared_;  // the limits of its account
    SharedList<NamedLimit> named_limits_;
    std::vector<std::string> granted_;
    std::vector<AdminGrant> grants_;
};

// The newest event that may have changed the key's ReviewedAccess. Doesn't read the disk.
std::uint64_t access_changed_at(const KeyState& key, const KeyState* account,
                                const WorkspaceState& workspace, const IdentityState& identity);

}}  // namespace keyledger::ledger
