#pragma once
// Counts the units that a key or customer has used since a time, and not got back. A refund takes
// the newest units, so one that reaches further back takes nothing from later uses.

#include "projections/history/history.hpp"

#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace projections {

// Adds up days, and looks at hours, minutes and events only where the start or the order matters.
// A bucket counts whole if its details are removed or too many. `is_move` says that the key changed
// its account at `since`: summaries keep the parts of such a day apart.
std::uint64_t find_net_units(const History& history, const KeyId& key, Timestamp since,
                             bool is_move);

// The same for a period that has ended. It errs low: of a bucket that is only partly inside and
// can't be read, just the refunds count. Each event that it reads is taken from `events_left`.
std::uint64_t find_net_units_until(const History& history, const KeyId& key, Timestamp since,
                                   bool is_move, Timestamp until, std::size_t& events_left);

}}  // namespace keyledger::projections
