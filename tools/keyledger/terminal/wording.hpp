#pragma once
// Lists and counts, as messages write them.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

inline std::string joined(const std::vector<std::string>& words, std::string_view separator = " ") {
    std::string text;
    for (const std::string& word : words) text.append(text.empty() ? "" : separator).append(word);
    return text;
}

// "1 key", "2 keys".
inline std::string counted(std::size_t count, const char* one, const char* many) {
    return std::to_string(count) + " " + (count == 1 ? one : many);
}

}}  // namespace keyledger::tools
