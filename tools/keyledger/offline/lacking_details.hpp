#pragma once
// Reports from a partial export depend on what it lacks, so their folder's index records that.

#include "projections/tables/tables.hpp"

namespace keyledger { inline namespace tools {

// Empty if a replayed export lacks nothing.
inline std::string lacking_details(const Tables& replayed) {
    const auto retention = replayed.retention();
    const std::uint64_t uses = retention->removal(Details::uses).until;
    const std::uint64_t reads = retention->removal(Details::reads).until;
    if (uses == 0 && reads == 0) return {};
    return "checks before event " + std::to_string(uses) + " and reads before event " +
           std::to_string(reads);
}

}}  // namespace keyledger::tools
