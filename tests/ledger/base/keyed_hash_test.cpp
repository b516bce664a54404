#include "ledger/base/keyed_hash.hpp"

#include "ledger/base/sha256.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <string>

namespace keyledger {

TEST_CASE("a digest has one hash, whose low bits spread evenly over any table") {
    constexpr std::size_t digests = 64 * 1024, places = 64;
    std::array<std::size_t, places> low{}, high{};
    for (std::size_t i = 0; i < digests; ++i) {
        const Digest digest = sha256(std::to_string(i));
        const auto hash = static_cast<std::uint32_t>(keyed_hash(digest));
        CHECK(hash == static_cast<std::uint32_t>(keyed_hash(digest)));
        low[hash % places] += 1;
        high[hash >> 26] += 1;
    }
    // 1,024 are expected at each place, with a standard deviation of 32.
    for (const auto& counts : {low, high}) {
        CHECK(*std::ranges::min_element(counts) > 1024 - 8 * 32);
        CHECK(*std::ranges::max_element(counts) < 1024 + 8 * 32);
    }
}

TEST_CASE("digests that differ in one bit, wherever, have other hashes") {
    const Digest digest = sha256("a token");
    std::set<std::uint64_t> hashes{keyed_hash(digest)};
    for (std::size_t bit = 0; bit < 256; ++bit) {
        Digest other = digest;
        other[bit / 8] = static_cast<std::uint8_t>(other[bit / 8] ^ (1U << bit % 8));
        hashes.insert(keyed_hash(other));
    }
    CHECK(hashes.size() >= 256);
}

}  // namespace keyledger
