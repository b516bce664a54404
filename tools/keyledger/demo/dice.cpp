#include "tools/keyledger/demo/dice.hpp"

#include <algorithm>
#include <cmath>

namespace keyledger { inline namespace tools {

void Dice::fill(std::span<std::uint8_t> bytes) {
    std::ranges::generate(bytes, [this] { return static_cast<std::uint8_t>(engine_() >> 56); });
}

Duration Dice::below(Duration end) {
    return Duration(static_cast<Duration::rep>(below(static_cast<std::size_t>(end.count()))));
}

double Dice::below_one() {
    return std::ldexp(static_cast<double>(engine_() >> 11), -53);
}

// Knuth's algorithm for a Poisson distribution; for large numbers, which it is slow for, something
// that looks like one.
std::uint32_t Dice::about(double expected) {
    if (expected <= 0) return 0;
    if (expected > 20) {
        const double spread = below_one() + below_one() + below_one() - 1.5;
        return static_cast<std::uint32_t>(expected + 2 * std::sqrt(expected) * spread);
    }
    const double limit = std::exp(-expected);
    std::uint32_t count = 0;
    double product = below_one();
    while (product > limit) {
        product *= below_one();
        ++count;
    }
    return count;
}

}}  // namespace keyledger::tools
