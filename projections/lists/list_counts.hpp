#pragma once
// How many of a list's matches each further filter would leave. http/openapi.yaml names the
// filters.

#include "projections/history/limited_checks.hpp"
#include "projections/lists/key_health.hpp"

#include <array>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace projections {

struct ListCounts {
    std::uint32_t total = 0;
    std::array<std::uint32_t, 5> by_status{};  // in the order of KeyStatus
    std::uint32_t refused = 0, revoked_tried = 0;
    // These count only active keys.
    std::uint32_t never_expiring = 0, full_access = 0, old_secret_in_use = 0;
    std::uint32_t unused = 0, not_rotated = 0, expiring = 0, expiring_in_use = 0;
    std::uint32_t quota_near = 0, quota_used_up = 0;
    bool of_customers = false;  // then closed ones count as revoked
    // Of the last 90 and 7 days. Set them before the first add().
    std::optional<LimitedChecks> long_period{}, last_week{};

    void add(const ListedKey& key, const WorkspaceDocument& workspace, const HealthReader& health,
             Timestamp now);
};

}}  // namespace keyledger::projections
