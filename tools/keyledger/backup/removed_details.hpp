#pragma once
// What a retention rule means for a ledger that is restored: how far it can go back, what it must
// say itself, and which rule it has.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/integrity/removals.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Fails if a copy can't end before the event `end`. What removed checks had added up
// to stands only in a later summary. `removals` are those of the whole log.
Result<void, Failure> check_long_enough(const EventLog& log, const RemovalsByDetails& removals,
                                        std::uint64_t end);

// What was removed from the copy's events, and is said only by events that it lacks.
std::vector<DetailsRemoved> unsaid_removals(const RemovalsByDetails& removals, std::uint64_t end);

// A line about the rule of the ledger in `data`; empty if it can't be read.
std::string told_of_retention(const std::string& data);

}}  // namespace keyledger::tools
