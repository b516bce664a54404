#pragma once
// Which keys may be among some: says of few others that they may, and of none of these that it
// can't.

#include "ledger/values/identifiers.hpp"

#include <array>
#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace projections {

// For some thousand keys.
class KeySieve {
public:
    void add(const KeyId& key) { word_of(key) |= bit_of(key); }
    bool may_hold(const KeyId& key) const { return (word_of(key) & bit_of(key)) != 0; }
    bool may_share(const KeySieve& other) const {
        for (std::size_t i = 0; i < words_.size(); ++i)
            if (words_[i] & other.words_[i]) return true;
        return false;
    }

private:
    static constexpr std::size_t words_count = 512;
    static std::size_t place_of(const KeyId& key) { return KeyIdHash{}(key) / 64 % words_count; }
    static std::uint64_t bit_of(const KeyId& key) {
        return std::uint64_t{1} << KeyIdHash{}(key) % 64;
    }
    std::uint64_t& word_of(const KeyId& key) { return words_[place_of(key)]; }
    std::uint64_t word_of(const KeyId& key) const { return words_[place_of(key)]; }

    std::array<std::uint64_t, words_count> words_{};
};

}}  // namespace keyledger::projections
