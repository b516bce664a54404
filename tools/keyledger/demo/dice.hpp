#pragma once
// Randomness from a seed, so that sample data is the same each time. Secrets never come from it.

#include "ledger/base/random.hpp"
#include "ledger/base/time.hpp"

#include <cstddef>
#include <cstdint>
#include <random>
#include <span>

namespace keyledger { inline namespace tools {

// Lives on one thread.
class Dice final : public Random {
public:
    explicit Dice(std::uint64_t seed) : engine_(seed) {}

    void fill(std::span<std::uint8_t> bytes) override;

    // These are from 0 up to, but not including, `end`. For the standard's distributions each
    // library has its own algorithm.
    std::size_t below(std::size_t end) { return engine_() % end; }
    Duration below(Duration end);
    double below_one();
    bool chance(double share) { return below_one() < share; }

    template <class Items>
    const auto& pick(const Items& items) {
        return items[below(items.size())];
    }

    // How many independent requests come when `expected` is their average.
    std::uint32_t about(double expected);

private:
    std::mt19937_64 engine_;
};

}}  // namespace keyledger::tools
