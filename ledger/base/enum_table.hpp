#pragma once
// A table with one row for each value of an enum that counts from zero. Rows have a member `value`.

#include <array>
#include <cstddef>
#include <string_view>

namespace keyledger { inline namespace ledger {

// GCC and Clang spell a value that has no name as a cast: "[Value = (Color)3]".
template <auto Value>
constexpr bool is_enumerator() {
    const std::string_view signature = __PRETTY_FUNCTION__;
    return signature[signature.find_last_not_of("0123456789]")] != ')';
}

// For a static_assert. Unlike a count, it also notices a value that was appended to the enum.
template <class Row, std::size_t Size>
constexpr bool has_row_for_each_value(const std::array<Row, Size>& rows) {
    using Enum = decltype(Row::value);
    for (std::size_t i = 0; i < Size; ++i)
        if (static_cast<std::size_t>(rows[i].value) != i) return false;
    return !is_enumerator<static_cast<Enum>(Size)>();
}

template <class Row, std::size_t Size>
constexpr const Row& row_in(const std::array<Row, Size>& rows, decltype(Row::value) value) {
    return rows.at(static_cast<std::size_t>(value));
}

}}  // namespace keyledger::ledger
