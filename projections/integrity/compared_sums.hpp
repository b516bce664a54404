#pragma once
// How many statements, or daily sums of keys, a verification has compared with the events.

#include <cstdint>
#include <map>
#include <string_view>

namespace keyledger { inline namespace projections {

struct ComparedSums {
    std::uint64_t proved = 0;
    std::uint64_t from_saved = 0;  // statements that begin with a saved book of removed checks
    std::uint64_t unproved = 0;    // their checks were removed
    std::uint64_t incomplete = 0;  // they lack checks that an honest leader may not have seen yet

    // Statements and saved books that pass only because an honest server can write them too.
    struct Tolerated {
        std::uint64_t count = 0, first_seq = 0;
    };
    std::map<std::string_view, Tolerated> tolerated{};  // by a literal that says what they did
};

}}  // namespace keyledger::projections
