#pragma once
// A text file as people save, mail and copy it, with nothing changed that it says.

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger {

inline std::string replaced(std::string text, std::string_view what, std::string_view with) {
    for (std::size_t at = text.find(what); at != text.npos; at = text.find(what, at + with.size()))
        text.replace(at, what.size(), with);
    return text;
}

enum class ByteOrder { little, big };

// Of characters with at most three bytes in UTF-8.
inline std::string utf16_of(std::string_view text, ByteOrder order) {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto bits = [&](std::size_t at, unsigned mask) {
            return static_cast<unsigned char>(text[at]) & mask;
        };
        unsigned unit = bits(i, 0xff);
        if (unit >= 0xe0) {
            unit = bits(i, 0x0f) << 12 | bits(i + 1, 0x3f) << 6 | bits(i + 2, 0x3f);
            i += 2;
        } else if (unit >= 0xc0) {
            unit = bits(i, 0x1f) << 6 | bits(i + 1, 0x3f);
            i += 1;
        }
        const char high = static_cast<char>(unit >> 8), low = static_cast<char>(unit & 0xff);
        out += order == ByteOrder::big ? high : low;
        out += order == ByteOrder::big ? low : high;
    }
    return out;
}

// `text` ends in one newline. Each has a name.
inline std::vector<std::pair<std::string, std::string>> savings_of(const std::string& text) {
    const std::string_view without_end = std::string_view(text).substr(0, text.size() - 1);
    return {{"as it is", text},
            {"with a byte-order mark", "\ufeff" + text},
            {"in UTF-16", utf16_of("\ufeff" + text, ByteOrder::little)},
            {"in big-endian UTF-16", utf16_of("\ufeff" + text, ByteOrder::big)},
            {"with the line ends of Windows", replaced(text, "\n", "\r\n")},
            {"with those made twice", replaced(text, "\n", "\r\r\n")},
            {"with the line ends of old Macs", replaced(text, "\n", "\r")},
            {"without the last newline", std::string(without_end)},
            {"with one newline more", text + "\n"},
            {"with many", "\n" + text + "\r\n\n \n"},
            {"with spaces at the ends of lines", replaced(text, "\n", "  \n")},
            {"indented", "    " + replaced(std::string(without_end), "\n", "\n    ") + "\n"},
            {"with tabs in front", "\t" + replaced(std::string(without_end), "\n", "\n\t")}};
}

}  // namespace keyledger
