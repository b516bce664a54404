#pragma once
// Between an event and the bytes that are hashed and kept. The format is final: bytes once written
// are never encoded again, and every version ever written stays readable (tests/golden).
//
//   leaf     := "KL" 0x00 0x01 schema:u32be message
//   message  := one canonical single-segment Cap'n Proto message, without its segment table
//   personal := (ordinal:u8 salt:32 length:u32be value:length)*
//
// What may be erased stands in the leaf as SHA-256(salt || value), and in `personal` with its salt.
// Ordinals are in ledger/stored/event.capnp beside each field; in KeysUsed the ordinal is followed
// by the row's number, u32be, before the salt.

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/proof/merkle_tree.hpp"  // leaf_hash
#include "ledger/rules/event.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t leaf_bytes_max = 65'535;
// What precedes the message in a leaf.
inline constexpr std::size_t leaf_frame_bytes = 8;

struct StoredEvent {
    std::string leaf;
    std::string personal;  // empty if the event has nothing that may be erased
};

// Writes `event`, drawing salts, and sets the commitments in it. The leaf may come out longer than
// leaf_bytes_max: the caller refuses it. Asserts the conditions of event_mapping.hpp. Any thread.
StoredEvent encode(Event& event, Random& salts);
// The leaf alone, of an event whose commitments are set.
std::string encode_leaf(const Event& event);

// True if `leaf` has the outer shape of one: its frame, whole words, not too long. Much faster than
// to decode it.
bool has_leaf_frame(std::string_view leaf);

// The event that `leaf` holds, with its erasable values from `personal` where they are still there;
// an EventRemoved if it was removed (removed_event.hpp). Nothing if the bytes are neither, or a
// value does not fit its commitment. Texts are not checked to be UTF-8. Any thread.
std::optional<Event> decode(std::string_view leaf, std::string_view personal);
// The same, but reuses the memory that `event` holds.
void decode_into(std::string_view leaf, std::string_view personal, std::optional<Event>& event);

// Whether `leaf` has a schema number, type, field or enumerator that this program doesn't know.
// Damage can look the same, so a verifier says so only of a leaf that was signed. Any thread.
bool is_of_newer_format(std::string_view leaf);

}}  // namespace keyledger::ledger
