#pragma once
// The setting clock_jumps: what a node does when its wall clock jumps ahead.

#include <cstdint>

namespace keyledger { inline namespace replication {

enum class JumpPolicy : std::uint8_t {
    follow,     // the ledger takes the new time at once
    hold,       // a single voter's ledger time goes on as before
    automatic,  // every node holds a very long jump for a while, and follows the others at once
};

}}  // namespace keyledger::replication
