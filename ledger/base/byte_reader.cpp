#include "ledger/base/byte_reader.hpp"

namespace keyledger { inline namespace ledger {

std::uint64_t ByteReader::big_endian(std::size_t width) {
    std::uint64_t value = 0;
    for (const char next : bytes(width)) value = value << 8 | static_cast<std::uint8_t>(next);
    return value;
}

std::uint64_t ByteReader::long_number() {
    std::uint64_t value = 0;
    const char* at = at_;
    // Unrolled, the shifts are constants, and only the last byte is tested for overflow.
#pragma GCC unroll 10
    for (unsigned shift = 0; shift < 64; shift += 7) {
        if (at == end_) break;
        const std::uint64_t next = static_cast<std::uint8_t>(*at++);
        if (shift == 63 && next > 1) break;
        value |= (next & 0x7f) << shift;
        if (next < 0x80) {
            at_ = at;
            return value;
        }
    }
    return fail();
}

}}  // namespace keyledger::ledger
