#pragma once
// Counts the units that a key or customer has used since a time, and not got back. A refund takes
// the newest units, so one that reaches further back takes nothing from later uses.

#include "projections/history/history.hpp"

#include <cstdint>
#include <functional>

namespace keyledger { inline namespace projections {

// How many units of the refund in that event go back to uses that the count includes.
using RefundedPart =
    std::function<std::uint64_t(const KeysUsed& refund, std::uint64_t seq, std::uint64_t units)>;

// Adds up days, and looks at hours, minutes and events only where the start or the order matters.
// A bucket counts whole if its details are removed or too many. `is_move` says that the key changed
// its account at `since`: summaries keep the parts of such a day apart. Without `refunded_part`,
// every refund takes the newest units.
std::uint64_t find_net_units(const History& history, const KeyId& key, Timestamp since,
                             bool is_move, const RefundedPart& refunded_part = {});

}}  // namespace keyledger::projections
