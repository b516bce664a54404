#pragma once
// Where a thread builds its events' messages: room that it keeps from one to the next.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace keyledger { inline namespace ledger {

using Words = std::vector<std::uint64_t>;

// Enough for a full leaf and the slack that trimming it takes off.
inline constexpr std::size_t scratch_words = 16 * 1024;

// All zero between two events: both builders ask for that.
struct Scratch {
    Words building = Words(scratch_words);
    Words canonical = Words(scratch_words);
};

}}  // namespace keyledger::ledger
