#pragma once
// Measures a JSON text before it is parsed: a value of two bytes takes about 100 in memory.

#include "http/json/json_scanner.hpp"

#include <cstddef>
#include <string_view>

namespace keyledger { inline namespace tools {

// For one event, or one row of a report. The largest are made of hashes, and have fewer in 64 MiB.
inline constexpr std::size_t saved_row_values_max = 2'000'000;

// Each `,`, `[` and `{` outside of strings counts as one.
inline std::size_t count_json_values(std::string_view text) {
    std::size_t count = 0;
    JsonScanner scanner;
    for (const char byte : text)
        if (scanner.add(byte) && (byte == ',' || byte == '[' || byte == '{')) ++count;
    return count;
}

inline bool has_too_many_values(std::string_view row) {
    return row.size() > saved_row_values_max && count_json_values(row) > saved_row_values_max;
}

}}  // namespace keyledger::tools
