#pragma once
// What of a key's history belongs to one owner: what an erasure of that owner takes.

#include "ledger/rules/command.hpp"
#include "ledger/rules/key_state.hpp"
#include "projections/history/history.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// The times in which `owner` had the key, as tidied() spells it. A time in which nobody had the key
// belongs to the next owner: names are often given before owners are. Nothing if there is none.
// Any thread; reads the key's events only if its owner may have changed.
std::optional<OwnedKey> times_of_owner(const History& history, const KeyState& key,
                                       std::string_view owner);

// Which values the key still has that were set in these times, as ErasedKey::lost.
std::uint32_t values_left_of(const History& history, const KeyState& key,
                             const std::vector<ErasedKey>& times);

}}  // namespace keyledger::projections
