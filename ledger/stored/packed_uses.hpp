#pragma once
// The uses of many keys in less room. Most of a KeysUsed leaf is the same from row to row, or
// follows from what stands before it. Only the leaf is hashed, and it comes back byte for byte.
//
//   packed  := "KL" 0x00 0x03 head keys fields texts       number := LEB128
//   head    := words:number (mask:u8 byte*)*   the leaf's words up to its first row; of each the
//                                              bytes that are not zero, the lowest first
//   keys    := (0                              that of the row before
//              | zigzag(distance) * 2 + 1      its number, from the one before
//              | zigzag(distance) * 2 + 2      the time in its id, from the one before; the rest of
//              )* rest:10*                     such ids follows, of all rows
//   fields  := varying:number column*          bit by bit which columns have a number for each row;
//                                              the others have one for all
//   texts   := count:number (size:number byte*)*
//
// The columns are the fields of UseRow in the order of packed_uses.cpp, each as its distance from
// what was to be expected, and then its texts, as places in `texts` from 1 on. The list's tag,
// which is the last word of the head, says how many rows there are and which fields they have.

#include "ledger/base/time.hpp"
#include "ledger/values/identifiers.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// Numbers that take less room than a key's id.
class KeyNumbers {
public:
    KeyNumbers() = default;
    KeyNumbers(const KeyNumbers&) = default;
    KeyNumbers& operator=(const KeyNumbers&) = default;
    virtual ~KeyNumbers() = default;

    // Below 2^61. Nothing for a key that is to stand there with its id.
    virtual std::vector<std::optional<std::uint64_t>> numbers_of(std::span<const KeyId> keys) = 0;
    // Nothing unless all are known.
    virtual std::optional<std::vector<KeyId>> keys_of(std::span<const std::uint64_t> numbers) = 0;
};

bool is_packed(std::string_view stored);
// Whether the leaf is one that may be packed.
bool tells_of_uses(std::string_view leaf);

// Nothing if the leaf has to be stored as it is. Without `numbers` all keys have their ids.
std::optional<std::string> pack_uses(std::string_view leaf, KeyNumbers* numbers = nullptr);
// Nothing if the bytes are no packed leaf, or a number is not known. Bytes that `pack_uses` has not
// made may come out as no event.
std::optional<std::string> unpack_uses(std::string_view packed, KeyNumbers* numbers = nullptr);

// What one KeysUsed event says about one key.
struct UsesOfKey {
    Timestamp recorded_at{};
    std::uint64_t total = 0;
    std::optional<Timestamp> last_use{};
    friend bool operator==(const UsesOfKey&, const UsesOfKey&) = default;
};
// Reads a leaf, packed or not. In a packed one it skips the rows of other keys, so it needs only
// this key's `number`. Nothing if the leaf is of another type, or what it reads is malformed.
std::optional<UsesOfKey> uses_of_key(std::string_view stored, const KeyId& key,
                                     std::uint64_t number);

}}  // namespace keyledger::ledger
