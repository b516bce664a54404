#pragma once
// Text that is put together from pieces.

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

namespace detail {

// "00" to "99".
inline constexpr std::array<char, 200> two_digits = [] {
    std::array<char, 200> table{};
    for (std::size_t i = 0; i < 100; ++i) {
        table[2 * i] = static_cast<char>('0' + i / 10);
        table[2 * i + 1] = static_cast<char>('0' + i % 10);
    }
    return table;
}();

}  // namespace detail

// A whole number in decimal digits, as a piece of text.
class Digits {
public:
    explicit Digits(std::uint64_t number) {
        // From the last one on, two at a time.
        for (; number >= 10; number /= 100) {
            begin_ -= 2;
            std::memcpy(text_.data() + begin_, &detail::two_digits[2 * (number % 100)], 2);
        }
        // What is left is the first one, unless the pairs were all of them.
        if (number > 0 || begin_ == text_.size()) text_[--begin_] = static_cast<char>('0' + number);
    }
    operator std::string_view() const { return {text_.data() + begin_, text_.size() - begin_}; }

private:
    std::array<char, 20> text_;
    std::size_t begin_ = text_.size();
};

namespace detail {

// The length of a literal is known wherever it is used.
template <std::size_t size>
constexpr std::string_view piece(const char (&literal)[size]) {
    return {literal, size - 1};
}
constexpr std::string_view piece(std::string_view text) {
    return text;
}

}  // namespace detail

// Appends texts and literals, none of which may be in `out` itself. It grows once for all of them:
// where answers are written, this is several times quicker than one append after the other.
template <class... Pieces>
void append_all(std::string& out, const Pieces&... pieces) {
    std::size_t end = out.size();
    out.resize(end + (detail::piece(pieces).size() + ...));
    const auto put = [&](std::string_view piece) {
        // In large units GCC calls string_view::copy, although it knows the length of a literal.
        if (!piece.empty()) std::memcpy(out.data() + end, piece.data(), piece.size());
        end += piece.size();
    };
    (put(detail::piece(pieces)), ...);
}

}}  // namespace keyledger::ledger
