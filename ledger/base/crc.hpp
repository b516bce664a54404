#pragma once
// Checksums of 32 bits.

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace ledger {

// With `before`, the checksum of other bytes: that of those and `bytes` after them.

// CRC-32 as zlib computes it (ISO 3309, reflected, 0xEDB88320).
std::uint32_t crc32(std::string_view bytes, std::uint32_t before = 0);

// CRC-32C (Castagnoli; RFC 3720, appendix B.4): where the processor has an instruction for it,
// eight bytes in three cycles; else byte by byte.
std::uint32_t crc32c(std::string_view bytes, std::uint32_t before = 0);
bool has_quick_crc32c();

}}  // namespace keyledger::ledger
