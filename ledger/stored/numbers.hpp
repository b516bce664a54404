#pragma once
// What the schema holds as numbers: UUIDs and addresses in two halves, times, enumerators.

#include "ledger/base/bytes.hpp"
#include "ledger/base/time.hpp"

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace ledger {

using SixteenBytes = std::array<std::uint8_t, 16>;

// Big end first.
struct Halves {
    std::uint64_t high = 0, low = 0;
};

inline SixteenBytes joined(const Halves& halves) {
    return std::bit_cast<SixteenBytes>(
        std::array{as_big_endian(halves.high), as_big_endian(halves.low)});
}

// Comparing with Digest{} would call memcmp.
inline bool is_all_zero(const Digest& digest) {
    const auto words = std::bit_cast<std::array<std::uint64_t, 4>>(digest);
    return (words[0] | words[1] | words[2] | words[3]) == 0;
}

// Since the epoch.
inline std::int64_t milliseconds(Timestamp time) {
    return time.time_since_epoch().count();
}

inline Timestamp at(std::int64_t milliseconds) {
    return Timestamp(Duration(milliseconds));
}

// A number, or an enumerator, from 0 to `last`; false for any other.
template <class Number>
bool number(std::uint64_t value, Number last, Number& out) {
    out = static_cast<Number>(value);
    return value <= static_cast<std::uint64_t>(last);
}

}}  // namespace keyledger::ledger
