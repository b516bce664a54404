#include "ledger/base/keyed_hash.hpp"

#include "ledger/base/random.hpp"

#include <sodium.h>

#include <array>
#include <cstring>

namespace keyledger { inline namespace ledger {
namespace {

using Key = std::array<std::uint8_t, crypto_shorthash_KEYBYTES>;

Key draw_key() {
    Key key{};
    system_random().fill(key);
    return key;
}

using Factors = std::array<std::uint64_t, sizeof(Digest) / 4 + 1>;

Factors draw_factors() {
    Factors factors{};
    system_random().fill({reinterpret_cast<std::uint8_t*>(factors.data()), sizeof factors});
    return factors;
}

}  // namespace

std::uint64_t keyed_hash(std::string_view bytes) {
    static const Key key = draw_key();
    std::array<std::uint8_t, crypto_shorthash_BYTES> hash{};
    crypto_shorthash(hash.data(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size(),
                     key.data());
    std::uint64_t value = 0;
    std::memcpy(&value, hash.data(), sizeof value);
    return value;
}

std::uint64_t keyed_hash(const Digest& digest) {
    static const Factors factors = draw_factors();
    std::array<std::uint32_t, sizeof(Digest) / 4> words{};
    std::memcpy(words.data(), digest.data(), sizeof words);
    std::uint64_t sum = factors.back();
    for (std::size_t i = 0; i < words.size(); ++i) sum += factors[i] * words[i];
    return sum >> 32;
}

}}  // namespace keyledger::ledger
