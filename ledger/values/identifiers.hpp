#pragma once
// Names of things: UUIDv7 (RFC 9562), and how a key's id is written.

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/time.hpp"

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

using Uuid = std::array<std::uint8_t, 16>;

// 48 bits of milliseconds, version 7, 12 bits of Random::id_rank, variant 2, and 62 random bits.
// With system_random(), a later ID is higher even within a millisecond, but can't be guessed.
Uuid mint_uuid7(Timestamp now, Random& random);
// The same for many, with one call of Random::fill.
std::vector<Uuid> mint_uuid7s(Timestamp now, Random& random, std::size_t count);

// The same from bytes that the caller drew or derived. Without `ranks`, they also give the rank.
inline constexpr std::size_t uuid_random_bytes = 10;
Uuid uuid7_of(Timestamp now, std::span<const std::uint8_t, uuid_random_bytes> drawn, Random* ranks);

// "019abc...-....", lower case, RFC 9562 section 4.
std::string to_text(const Uuid& uuid);

// One half of it as a number, big end first.
inline std::uint64_t half(const Uuid& uuid, std::size_t which) {
    std::uint64_t value = 0;
    std::memcpy(&value, uuid.data() + which * sizeof value, sizeof value);
    return as_big_endian(value);
}

struct KeyId {
    Uuid uuid{};
    // As bytes, by halves: a search among keys does little else.
    friend bool operator==(const KeyId& left, const KeyId& right) {
        return half(left.uuid, 0) == half(right.uuid, 0) &&
               half(left.uuid, 1) == half(right.uuid, 1);
    }
    friend std::strong_ordering operator<=>(const KeyId& left, const KeyId& right) {
        const auto high = half(left.uuid, 0) <=> half(right.uuid, 0);
        return high != 0 ? high : half(left.uuid, 1) <=> half(right.uuid, 1);
    }
};

// "key_" and 26 characters of Crockford's base 32, upper case; the first is 0 to 7. Reading takes
// either case, and none of Crockford's look-alikes (I, L, O, U), so that an id has one spelling.
std::string to_text(const KeyId& id);
void append_text(std::string& out, const KeyId& id);
std::optional<KeyId> parse_key_id(std::string_view text);

// Spreads well without more hashing: the last eight bytes are random. Their end comes as the
// low bits, by which tables place what they hold; the first two bits are the same in all ids.
struct KeyIdHash {
    std::size_t operator()(const KeyId& id) const noexcept { return half(id.uuid, 1); }
};

// [a-z0-9-]{1,64}, neither first nor last a '-': a workspace's slug, as it stands in paths.
bool is_slug(std::string_view text);
// [a-z0-9]{1,16}: a token's prefix, an environment's tag.
bool is_tag(std::string_view text);
// [A-Za-z0-9._-]{1,64}: an environment's name, a resource's kind.
bool is_name(std::string_view text);

}}  // namespace keyledger::ledger
