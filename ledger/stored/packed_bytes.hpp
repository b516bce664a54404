#pragma once
// Numbers as LEB128, and words without their zeros, as packed_uses.hpp has them.

#include "ledger/stored/words.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline std::uint64_t zigzag(std::uint64_t distance) {
    return distance << 1 ^ (distance >> 63 != 0 ? ~std::uint64_t{0} : 0);
}

inline std::uint64_t unzigzag(std::uint64_t number) {
    return number >> 1 ^ ((number & 1) != 0 ? ~std::uint64_t{0} : 0);
}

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

// After the first thing that is not there or not right, `failed` is true and all that follows zero.
class PackedReader {
public:
    explicit PackedReader(std::string_view bytes)
        : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

    std::uint64_t number() {
        // Most are small.
        if (at_ != end_ && static_cast<std::uint8_t>(*at_) < 0x80)
            return static_cast<std::uint8_t>(*at_++);
        std::uint64_t value = 0;
        for (unsigned shift = 0; shift < 64; shift += 7) {
            const std::uint64_t next = byte();
            value |= (next & 0x7f) << shift;
            if (next < 0x80) return value;
        }
        return fail();
    }
    std::uint64_t word() {
        std::uint64_t value = 0;
        for (std::uint64_t mask = byte(), shift = 0; mask != 0; mask >>= 1, shift += 8)
            if ((mask & 1) != 0) value |= byte() << shift;
        return value;
    }
    std::string_view bytes(std::uint64_t count) {
        if (count > static_cast<std::size_t>(end_ - at_)) {
            fail();
            return {};
        }
        const std::string_view taken(at_, count);
        at_ += count;
        return taken;
    }

    bool failed() const { return failed_; }
    bool at_end() const { return at_ == end_; }

private:
    std::uint64_t byte() { return at_ == end_ ? fail() : static_cast<std::uint8_t>(*at_++); }
    std::uint64_t fail() {
        at_ = end_;
        failed_ = true;
        return 0;
    }

    const char* at_;
    const char* end_;
    bool failed_ = false;
};

}}  // namespace keyledger::ledger
