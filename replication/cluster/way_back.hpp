#pragma once
// What to do where the ledger's time is ahead of a wall clock that is right: one that ran ahead has
// moved it, and it never goes back by itself.

#include "ledger/base/time.hpp"

#include <chrono>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

// Less is a matter of NTP.
inline constexpr Duration ledger_ahead_told = std::chrono::seconds(10);

// For a jump that the JumpGuard holds back.
inline constexpr std::string_view held_jump_advice =
    "if the clock is wrong, correct it, and keys that expired early work again. If it is right, "
    "restart the server once with --clock-jumps follow. Unless clock_jumps is hold, the ledger "
    "follows the jump by itself after an hour";

// For a log or a terminal. Whatever has a later time than `now` was decided since the clock ran
// ahead.
inline std::string way_back(Timestamp now) {
    return "if this clock is behind, correct it. If it is right, another clock ran ahead, and "
           "the ledger's time runs at half speed until this clock reaches it. To return to the "
           "state before that, without the changes made since: stop all nodes, then keyledger "
           "backup --data DIR --to COPY --with-log-key && keyledger restore --from COPY --data NEW "
           "--until " +
           to_rfc3339(now);
}

}}  // namespace keyledger::replication
