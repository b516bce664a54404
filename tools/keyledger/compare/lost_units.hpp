#pragma once
// `keys compare --bill`: records the credits, usage and refunds that only the other copy has.

#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"

#include <cstdint>
#include <map>
#include <string>

namespace keyledger { inline namespace tools {

struct LostUnits {
    std::int64_t credits = 0;
    std::int64_t used = 0;        // less refunds, so it can be negative
    std::uint64_t in_flight = 0;  // the part of `used` that must not be billed yet
};
using UnitsByPayer = std::map<KeyAndMeter, LostUnits>;

// Subtracts what earlier runs have billed since the event `shared_until`, and bills the rest.
// Continues after a refusal, and prints what failed and how much was done.
ExitCode bill_lost_units(Api& api, const UnitsByPayer& lost, std::uint64_t shared_until);

// A proxy that replaces request IDs would make every run look like the first.
bool passes_request_id(Api& api);

}}  // namespace keyledger::tools
