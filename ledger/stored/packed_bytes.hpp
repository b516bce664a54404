#pragma once
// Numbers as LEB128, and words without their zeros, as packed_uses.hpp has them.

#include "ledger/base/byte_reader.hpp"
#include "ledger/stored/words.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t number_bytes_max = 10;

class PackedWriter {
public:
    explicit PackedWriter(std::string& out) : out_(out) {}

    void number(std::uint64_t value) {
        numbers(1, [value](std::size_t) { return value; });
    }
    // What `next` gives for 0, 1, 2...
    template <class Next>
    void numbers(std::size_t count, Next next) {
        const std::size_t before = out_.size();
        out_.resize(before + count * number_bytes_max);
        char* at = out_.data() + before;
        for (std::size_t i = 0; i < count; ++i) {
            std::uint64_t value = next(i);
            for (; value >= 0x80; value >>= 7) *at++ = static_cast<char>(value | 0x80);
            *at++ = static_cast<char>(value);
        }
        out_.resize(static_cast<std::size_t>(at - out_.data()));
    }
    void word(std::uint64_t value) {
        const std::size_t mask_at = out_.size();
        out_ += '\0';
        unsigned mask = 0;
        for (unsigned i = 0; value != 0; ++i, value >>= 8) {
            if ((value & 0xff) == 0) continue;
            mask |= 1U << i;
            out_ += static_cast<char>(value);
        }
        out_[mask_at] = static_cast<char>(mask);
    }

private:
    std::string& out_;
};

inline std::uint64_t read_packed_word(ByteReader& in) {
    std::uint64_t value = 0;
    for (std::uint64_t mask = in.byte(), shift = 0; mask != 0; mask >>= 1, shift += 8)
        if ((mask & 1) != 0) value |= in.byte() << shift;
    return value;
}

}}  // namespace keyledger::ledger
