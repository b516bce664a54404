#pragma once
// The SHA-256 compression function (FIPS 180-4, 6.2.2) on one block in each lane of a vector.
//
// Everything is inlined into a caller whose `target` attribute selects the instructions. Vectors
// are passed by reference because passing them by value has a different ABI for each target.

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace sha256_lanes {

inline constexpr std::size_t block_bytes = 64, block_words = 16, state_words = 8;

inline constexpr std::array<std::uint32_t, state_words> initial_state{
    0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};

inline constexpr std::array<std::uint32_t, 64> round_constants{
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

// Word by word, so that one word of all lanes is a vector.
template <std::size_t Lanes>
using States = std::array<std::array<std::uint32_t, Lanes>, state_words>;

template <std::size_t Lanes>
using Blocks = std::array<const char*, Lanes>;

// Interleaves the lower halves of `a` and `b` into `low`, and the upper halves into `high`.
template <class Vector, std::size_t... Lane>
[[gnu::always_inline]] inline void interleave(const Vector& a, const Vector& b, Vector& low,
                                              Vector& high, std::index_sequence<Lane...>) {
    constexpr std::size_t lanes = sizeof...(Lane);
    low = __builtin_shufflevector(a, b, (Lane / 2 + Lane % 2 * lanes)...);
    high = __builtin_shufflevector(a, b, (lanes / 2 + Lane / 2 + Lane % 2 * lanes)...);
}

// Loads the big-endian words from `first` to `first + Lanes` of every block, transposed.
template <class Vector, std::size_t Lanes>
[[gnu::always_inline]] inline void load_words(const Blocks<Lanes>& blocks, std::size_t first,
                                              Vector* words) {
    Vector rows[Lanes], mixed[Lanes];
#pragma GCC unroll 16
    for (std::size_t i = 0; i < Lanes; ++i)
        std::memcpy(&rows[i], blocks[i] + first * 4, sizeof(Vector));
#pragma GCC unroll 4
    for (std::size_t step = 1; step < Lanes; step *= 2) {
#pragma GCC unroll 8
        for (std::size_t i = 0; i < Lanes / 2; ++i) {
            interleave(rows[i], rows[i + Lanes / 2], mixed[2 * i], mixed[2 * i + 1],
                       std::make_index_sequence<Lanes>());
        }
#pragma GCC unroll 16
        for (std::size_t i = 0; i < Lanes; ++i) rows[i] = mixed[i];
    }
#pragma GCC unroll 16
    for (std::size_t i = 0; i < Lanes; ++i) {
        const Vector& x = rows[i];
        words[first + i] = ((x >> 8 | x << 24) & 0xff00ff00) | ((x << 8 | x >> 24) & 0x00ff00ff);
    }
}

// Replaces word `i` of the message schedule by the one 16 rounds later.
template <class Vector>
[[gnu::always_inline]] inline void extend_schedule(Vector* words, std::size_t i) {
    const Vector& x = words[(i + 1) % block_words];
    const Vector& y = words[(i + 14) % block_words];
    words[i] += ((x >> 7 | x << 25) ^ (x >> 18 | x << 14) ^ x >> 3) + words[(i + 9) % block_words] +
                ((y >> 17 | y << 15) ^ (y >> 19 | y << 13) ^ y >> 10);
}

// The working variables stay in place: their roles rotate with the round's number `i`.
template <class Vector>
[[gnu::always_inline]] inline void run_round(Vector* variables, std::size_t i, const Vector& word,
                                             std::uint32_t constant) {
    const std::size_t first = block_words - i;
    const Vector& a = variables[first % state_words];
    const Vector& b = variables[(first + 1) % state_words];
    const Vector& c = variables[(first + 2) % state_words];
    Vector& d = variables[(first + 3) % state_words];
    const Vector& e = variables[(first + 4) % state_words];
    const Vector& f = variables[(first + 5) % state_words];
    const Vector& g = variables[(first + 6) % state_words];
    Vector& h = variables[(first + 7) % state_words];
    h += word + constant + (g ^ (e & (f ^ g))) +
         ((e >> 6 | e << 26) ^ (e >> 11 | e << 21) ^ (e >> 25 | e << 7));
    d += h;
    h += ((a >> 2 | a << 30) ^ (a >> 13 | a << 19) ^ (a >> 22 | a << 10)) +
         ((a & b) | (c & (a | b)));
}

template <class Vector, std::size_t Lanes>
[[gnu::always_inline]] inline void compress(States<Lanes>& states, const Blocks<Lanes>& blocks) {
    static_assert(sizeof(Vector) == sizeof(states[0]));
    Vector words[block_words], variables[state_words];
#pragma GCC unroll 2
    for (std::size_t first = 0; first < block_words; first += Lanes)
        load_words(blocks, first, words);
#pragma GCC unroll 8
    for (std::size_t i = 0; i < state_words; ++i)
        std::memcpy(&variables[i], states[i].data(), sizeof(Vector));
    for (std::size_t round = 0; round < round_constants.size(); round += block_words) {
#pragma GCC unroll 16
        for (std::size_t i = 0; i < block_words; ++i) {
            if (round > 0) extend_schedule(words, i);
            run_round(variables, i, words[i], round_constants[round + i]);
        }
    }
#pragma GCC unroll 8
    for (std::size_t i = 0; i < state_words; ++i) {
        Vector sum;
        std::memcpy(&sum, states[i].data(), sizeof sum);
        sum += variables[i];
        std::memcpy(states[i].data(), &sum, sizeof sum);
    }
}

}  // namespace sha256_lanes
}}  // namespace keyledger::ledger
