#pragma once
// How many keys a workspace has in each status, without accounts and sessions of the web console.

#include <cstdint>

namespace keyledger { inline namespace projections {

struct KeyCounts {
    std::uint32_t active = 0, suspended = 0, expired = 0, revoked = 0, pending = 0;
    std::uint32_t expiring = 0;  // active, and expires within 7 days
    std::uint32_t unused = 0;    // active, older than 90 days, and not used in that time
    friend bool operator==(const KeyCounts&, const KeyCounts&) = default;
};

}}  // namespace keyledger::projections
