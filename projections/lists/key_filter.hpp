#pragma once
// The filters of a list of keys or accounts. A member that is empty matches all.

#include "ledger/rules/authority.hpp"
#include "projections/lists/key_health.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

struct KeyFilter {
    StatusFilter status{};
    std::optional<std::string> environment{}, owner{}, scope{}, plan{};
    std::optional<std::string> text{};  // as folded_without_marks() spells it
    std::optional<KeyId> account{};
    std::optional<bool> has_account{}, never_expires{}, is_over_lifetime{}, has_full_access{};
    // Imported since then, and nothing says whether it was last used, or created, before.
    std::optional<Timestamp> use_unknown_since{}, age_unknown_since{};
    // No key that the ledger has had for longer can match.
    std::optional<Timestamp> created_since() const {
        return std::max(use_unknown_since, age_unknown_since);
    }
    bool is_about_scopes() const { return scope || has_full_access.has_value(); }
    std::optional<std::set<KeyId>> ids{};
    const Authority* customer = nullptr;      // only the keys within its bounds
    std::optional<std::set<KeyId>> forged{};  // only these, sessions or not
    // Only customers, and if it isn't empty, only those with such a customer_status().
    std::optional<std::vector<KeyStatus>> customers_with{};

    bool matches(const KeyState& key, const KeyUse& use, const WorkspaceDocument& workspace,
                 Timestamp now) const;
    // The parts that TermIndex can look up.
    std::vector<Term> terms() const;
    // The part that TextIndex can look up.
    std::optional<SoughtTexts> sought_text(const WorkspaceDocument& workspace) const;
};

// These depend on recent checks, so they apply only to the present.
struct ActivityFilter {
    std::optional<std::uint64_t> quota_percent{};
    std::optional<bool> is_refused{}, is_revoked_and_tried{}, has_old_secret_in_use{};

    bool needs_refusals() const {
        return is_refused.has_value() || is_revoked_and_tried.has_value();
    }
    bool matches(const ListedKey& key, const HealthReader& health) const;
};

bool grants_everything(const KeyState& key, const WorkspaceDocument& workspace);

}}  // namespace keyledger::projections
