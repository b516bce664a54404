#pragma once
// A key's place is its position in WorkspaceEntry::keys. Indexes work on blocks of 64 places.

#include <cstddef>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace projections {

enum class KeyOrder : std::uint8_t { oldest, newest };  // which come first

inline constexpr std::size_t keys_per_block = 64;

// Some of the keys in one block.
struct KeyBlock {
    std::size_t number = 0;
    std::uint64_t keys = 0;  // one bit for each place
};

// Given the next block of each of two sets of keys, returns the next block of their union.
inline std::optional<KeyBlock> union_of(const std::optional<KeyBlock>& left,
                                        const std::optional<KeyBlock>& right, KeyOrder order) {
    if (!left || !right) return left ? left : right;
    if (left->number == right->number) return KeyBlock{left->number, left->keys | right->keys};
    return (left->number < right->number) == (order == KeyOrder::oldest) ? left : right;
}

}}  // namespace keyledger::projections
