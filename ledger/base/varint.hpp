#pragma once
// Numbers as LEB128: seven bits a byte, the lowest first. Most are small. ByteReader reads them.

#include <cstdint>
#include <string>

namespace keyledger { inline namespace ledger {

inline void append_varint(std::string& out, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
    out += static_cast<char>(number);
}

// Gives small negative numbers small codes too.
inline std::uint64_t zigzag(std::uint64_t distance) {
    return distance << 1 ^ (distance >> 63 != 0 ? ~std::uint64_t{0} : 0);
}

inline std::uint64_t unzigzag(std::uint64_t number) {
    return number >> 1 ^ ((number & 1) != 0 ? ~std::uint64_t{0} : 0);
}

}}  // namespace keyledger::ledger
