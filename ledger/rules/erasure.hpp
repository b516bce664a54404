#pragma once
// Which values an erasure takes.

#include "ledger/rules/event.hpp"

#include <cstdint>

namespace keyledger { inline namespace ledger {

// A KeyChanged states values as they are now, and as they were before.
enum class StatedValue : std::uint8_t { now, before };

// Whether it takes such values from event `seq`, which speaks of the key. What was before belongs
// to the time before the event: so the event that gave the key to its owner keeps the earlier
// values, and the one that gave it to somebody else loses them. Where `from` is `until`, nothing
// else goes.
bool takes(const ErasedKey& erased, std::uint64_t seq, StatedValue value);

// The key itself loses the values that it still had.
void evolve(KeySettings& settings, const ErasedKey& erased);

}}  // namespace keyledger::ledger
