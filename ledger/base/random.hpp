#pragma once
// Where the shell gets its randomness from. The core never asks: random values are arguments there.

#include <cstddef>
#include <cstdint>
#include <span>

namespace keyledger { inline namespace ledger {

// May be called on any thread.
class Random {
public:
    virtual ~Random() = default;
    virtual void fill(std::span<std::uint8_t> bytes) = 0;
};

// The kernel's generator, by libsodium; lives for ever. Each `fill` asks the kernel and keeps no
// state, which a restored virtual machine would use again. That takes about a microsecond: draw for
// many values in one call, but never keep bytes for later.
Random& system_random();

}}  // namespace keyledger::ledger
