#pragma once
// Each key has its own rate window, so a replacement must not begin with an empty one. An owner
// then gets a rate limit once for each key that works at the same time, however often they replace
// them.

#include "ledger/policy/circumstances.hpp"

#include <span>
#include <vector>

namespace keyledger { inline namespace ledger {

// Lets a new key continue the window of the key in `owned` that it replaces. `events` has only the
// key's creation.
void continue_rate_window(const Circumstances& given, std::span<const KeyState> owned,
                          std::vector<Draft>& events);

}}  // namespace keyledger::ledger
