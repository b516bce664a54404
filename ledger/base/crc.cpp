#include "ledger/base/crc.hpp"

#include <zlib.h>

#include <array>
#include <cstddef>
#include <cstring>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::array<std::uint32_t, 256> castagnoli = [] {
    std::array<std::uint32_t, 256> table{};
    for (std::uint32_t byte = 0; byte < table.size(); ++byte) {
        std::uint32_t rest = byte;
        for (int bit = 0; bit < 8; ++bit) rest = rest >> 1 ^ (rest & 1 ? 0x82f63b78U : 0);
        table[byte] = rest;
    }
    return table;
}();

std::uint32_t by_table(std::string_view bytes, std::uint32_t crc) {
    for (const char byte : bytes)
        crc = crc >> 8 ^ castagnoli[(crc ^ static_cast<std::uint8_t>(byte)) & 0xff];
    return crc;
}

#if defined(__x86_64__)

[[gnu::target("sse4.2")]] std::uint32_t by_instruction(std::string_view bytes, std::uint32_t crc) {
    std::uint64_t wide = crc;
    for (; bytes.size() >= sizeof wide; bytes.remove_prefix(sizeof wide)) {
        std::uint64_t word = 0;
        std::memcpy(&word, bytes.data(), sizeof word);
        wide = __builtin_ia32_crc32di(wide, word);
    }
    auto rest = static_cast<std::uint32_t>(wide);
    for (const char byte : bytes)
        rest = __builtin_ia32_crc32qi(rest, static_cast<std::uint8_t>(byte));
    return rest;
}

#endif

}  // namespace

std::uint32_t crc32(std::string_view bytes, std::uint32_t before) {
    // zlib takes a null pointer as a question for the initial value, which is that of no bytes: 0.
    if (bytes.empty()) return before;
    const auto* data = reinterpret_cast<const Bytef*>(bytes.data());
    return static_cast<std::uint32_t>(::crc32_z(before, data, bytes.size()));
}

bool has_quick_crc32c() {
#if defined(__x86_64__)
    static const bool has_it = __builtin_cpu_supports("sse4.2");
    return has_it;
#else
    return false;
#endif
}

std::uint32_t crc32c(std::string_view bytes, std::uint32_t before) {
#if defined(__x86_64__)
    if (has_quick_crc32c()) return ~by_instruction(bytes, ~before);
#endif
    return ~by_table(bytes, ~before);
}

}}  // namespace keyledger::ledger
