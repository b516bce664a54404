#include "ledger/base/crc.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger {

TEST_CASE("CRC-32 of the nine digits is the check value of its catalogue") {
    CHECK(crc32("123456789") == 0xcbf43926);
}

TEST_CASE("CRC-32 agrees with python3's zlib") {
    CHECK(crc32("") == 0);
    CHECK(crc32(std::string_view()) == 0);
    CHECK(crc32("a") == 0xe8b7be43);
    CHECK(crc32("abc") == 0x352441c2);
    CHECK(crc32("The quick brown fox jumps over the lazy dog") == 0x414fa339);
}

TEST_CASE("CRC-32 goes on from that of the bytes before") {
    CHECK(crc32("6789", crc32("12345")) == 0xcbf43926);
    CHECK(crc32("", crc32("a")) == crc32("a"));
    CHECK(crc32(std::string_view(), crc32("a")) == crc32("a"));
}

// RFC 3720, appendix B.4, whose bytes are the checksum's from its lowest on.
TEST_CASE("CRC-32C agrees with the examples of its standard") {
    CHECK(crc32c("123456789") == 0xe3069283);
    CHECK(crc32c(std::string(32, '\0')) == 0x8a9136aa);
    CHECK(crc32c(std::string(32, '\xff')) == 0x62a8ab43);
    std::string ascending;
    for (char byte = 0; byte < 32; ++byte) ascending += byte;
    CHECK(crc32c(ascending) == 0x46dd794e);
    CHECK(crc32c("") == 0);
    for (std::size_t at = 0; at <= ascending.size(); ++at)
        CHECK(crc32c(ascending.substr(at), crc32c(ascending.substr(0, at))) == 0x46dd794e);
}

TEST_CASE("CRC-32 sees every flipped bit") {
    const std::string text = "hr_live_AbCd1234_0123456789ABCDEFGHIJKLMNOPQRSTUV";
    const std::uint32_t right = crc32(text);
    for (std::size_t bit = 0; bit < text.size() * 8; ++bit) {
        std::string damaged = text;
        damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
        CHECK(crc32(damaged) != right);
    }
}

}  // namespace keyledger
