#pragma once
// A leaf as words of eight bytes, little end first, as Cap'n Proto has them.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t leaf_word_bytes = 8;

constexpr std::size_t whole_words(std::size_t bytes) {
    return (bytes + leaf_word_bytes - 1) / leaf_word_bytes;
}

// `at` is in bytes; the word lies within them.
inline std::uint64_t load_word(std::string_view bytes, std::size_t at) {
    std::uint64_t value;
    std::memcpy(&value, bytes.data() + at, leaf_word_bytes);
    return std::endian::native == std::endian::little ? value : std::byteswap(value);
}

inline void store_word(std::string& bytes, std::size_t at, std::uint64_t value) {
    if constexpr (std::endian::native != std::endian::little) value = std::byteswap(value);
    std::memcpy(bytes.data() + at, &value, leaf_word_bytes);
}

}}  // namespace keyledger::ledger
