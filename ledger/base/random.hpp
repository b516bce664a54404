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
    // The 12 bits by which an ID sorts among those of its millisecond. `drawn` is a random value
    // for them, which a seeded source keeps, so that its IDs depend on nothing but the seed.
    virtual std::uint16_t id_rank(std::int64_t /*millisecond*/, std::uint16_t drawn) {
        return drawn;
    }
};

inline constexpr std::uint16_t id_rank_max = 0xfff;

// The kernel's generator, by libsodium; lives for ever. Each `fill` asks the kernel and keeps no
// state, which a restored virtual machine would use again. That takes about a microsecond: draw for
// many values in one call, but never keep bytes for later.
//
// Its ranks ascend within a millisecond, for at least 2,048 IDs, and then stay at id_rank_max.
Random& system_random();

}}  // namespace keyledger::ledger
