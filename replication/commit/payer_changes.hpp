#pragma once
// Flushed checks are attributed by their time, so a change of who pays takes a millisecond of its
// own, after that of every check that came first.

#include "ledger/base/clock.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/command.hpp"

#include <chrono>
#include <cstdint>
#include <thread>

namespace keyledger { inline namespace replication {

// Whether checks are billed differently from this command on.
inline bool changes_payer(const Command& command) {
    constexpr std::uint32_t payers = bit_of(Setting::owner) | bit_of(Setting::account);
    const auto* change = get_if<ChangeKey>(&command);
    return (change != nullptr && (change->changed & payers) != 0) ||
           holds_alternative<SetCustomer>(command) || holds_alternative<CloseAccount>(command);
}

// Call it before a batch with such changes, or quick batches would push the ledger's time ahead of
// the clock. It takes a millisecond at most, or a few while the wall clock is behind the ledger.
inline void wait_for_ledger_time(const Clock& clock, Timestamp ledger_time) {
    constexpr std::chrono::milliseconds wait_max{5};
    constexpr std::chrono::microseconds look_every{100};
    const auto end = std::chrono::steady_clock::now() + wait_max;
    while (clock.now() < ledger_time && std::chrono::steady_clock::now() < end)
        std::this_thread::sleep_for(look_every);
}

}}  // namespace keyledger::replication
