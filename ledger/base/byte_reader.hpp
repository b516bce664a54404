#pragma once
// Takes numbers and texts off the front of untrusted bytes. Most code uses it through fields.hpp.
//
//   number := LEB128      signed, time := number, zigzag      text := length:number bytes

#include "ledger/base/time.hpp"
#include "ledger/base/varint.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// After the first value that is missing or out of range, the reader has failed and is at its end,
// and all further values are zero or empty. Mostly inline, since every key check reads a record.
class ByteReader {
public:
    explicit ByteReader(std::string_view bytes)
        : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

    std::uint64_t number() {
        // Most are small.
        if (at_end() || static_cast<std::uint8_t>(*at_) >= 0x80) return long_number();
        return static_cast<std::uint8_t>(*at_++);
    }
    std::uint64_t number(std::uint64_t most) { return bounded(number(), most); }
    std::uint32_t number_u32() { return static_cast<std::uint32_t>(number(UINT32_MAX)); }
    std::int64_t signed_number() { return static_cast<std::int64_t>(unzigzag(number())); }
    Timestamp time() { return Timestamp(Duration(signed_number())); }
    std::uint64_t byte() { return at_end() ? fail() : static_cast<std::uint8_t>(*at_++); }
    std::uint64_t big_endian(std::size_t width);

    // A count of items of at least this size. It is never more than the rest can hold.
    std::size_t count(std::size_t item_bytes_min = 1) {
        const std::uint64_t claimed = number();
        return bounded(claimed, left() / item_bytes_min);
    }
    std::string_view bytes(std::size_t size) {
        if (size > left()) {
            fail();
            return {};
        }
        const std::string_view taken(at_, size);
        at_ += size;
        return taken;
    }
    std::string_view text() { return bytes(number()); }
    void text(std::string& into) {
        const std::string_view taken = text();
        // A string that is reused mostly has the right size already.
        if (taken.size() == into.size())
            taken.copy(into.data(), taken.size());
        else
            into.assign(taken);
    }

    void require(bool condition) {
        if (!condition) fail();
    }
    bool failed() const { return failed_; }
    std::size_t left() const { return static_cast<std::size_t>(end_ - at_); }
    bool at_end() const { return at_ == end_; }
    bool is_complete() const { return at_end() && !failed_; }

protected:
    std::uint64_t bounded(std::uint64_t value, std::uint64_t most) {
        return value <= most ? value : fail();
    }

private:
    std::uint64_t long_number();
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
