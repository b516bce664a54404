#pragma once
// A life of such a cluster: changes, checks on every node, and faults.

#include "tests/replication/simulation/endured.hpp"
#include "tests/replication/simulation/lease_world.hpp"
#include "tests/replication/simulation/light_fleet.hpp"

#include <cstdint>
#include <string>

namespace keyledger {

struct LeaseLife {
    std::string violation;  // empty: each change that was answered was known to every later check
    std::uint64_t accepted = 0, refused = 0;  // checks
    std::uint64_t answers = 0, elections = 0, changes_of_members = 0;
    Millis longest_wait{};  // of a change, once it was committed
    FleetCounts fleet;
    Endured endured;
};

// A minute of it.
LeaseLife live(const LeaseWorldSettings& settings);

}  // namespace keyledger
