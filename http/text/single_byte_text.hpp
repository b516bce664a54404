#pragma once
// Text in encodings of one byte a character, as spreadsheets save plain CSV.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

enum class SingleByteEncoding : std::uint8_t {
    windows_1252,  // Western Europe
    windows_1250,  // Central Europe
    windows_1254,  // Turkish
    windows_1251,  // Cyrillic
    windows_1253,  // Greek
    macintosh,     // Western Europe, by older Macs
    cp850,         // Western Europe, by DOS
};

inline constexpr std::size_t single_byte_encodings = 7;

// "windows-1252"
std::string_view name_of(SingleByteEncoding encoding);
std::optional<SingleByteEncoding> parse_encoding(std::string_view name);
std::string names_of_encodings();  // with commas

// Appends the bytes as UTF-8.
void append_decoded(std::string_view bytes, SingleByteEncoding encoding, std::string& out);

// Finds the encoding in which all words are words of some language that is written in it.
class EncodingGuess {
public:
    // Some text that is not UTF-8.
    void add(std::string_view bytes);
    // Nothing where several are as good and give different texts. Windows-1252 is by far the most
    // frequent, and wins over others that have Latin letters.
    std::optional<SingleByteEncoding> encoding() const;
    // A word that shows whether the guess is right.
    std::string example() const;

private:
    std::set<std::string> words_;  // with a byte that is not ASCII
    std::string first_;
};

}}  // namespace keyledger::http
