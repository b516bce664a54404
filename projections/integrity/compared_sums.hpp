#pragma once
// How many statements, or daily sums of keys, a verification has compared with the events.

#include <cstdint>

namespace keyledger { inline namespace projections {

struct ComparedSums {
    std::uint64_t proved = 0;
    std::uint64_t from_saved = 0;  // statements that begin with a saved book of removed checks
    std::uint64_t unproved = 0;    // their checks were removed
    std::uint64_t incomplete = 0;  // they lack checks that an honest leader may not have seen yet
};

}}  // namespace keyledger::projections
