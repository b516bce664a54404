#pragma once
// The setting clock_jumps: what a single voter does when its wall clock jumps ahead.

#include <cstdint>

namespace keyledger { inline namespace replication {

enum class JumpPolicy : std::uint8_t {
    follow,  // the ledger takes the new time at once
    hold,    // the ledger's time goes on as before
};

}}  // namespace keyledger::replication
