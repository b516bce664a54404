#pragma once
// Turns the bytes of a text file into UTF-8. A file is in the encoding that its byte-order mark
// declares, else in the one that the user names, else in UTF-8. Nothing is guessed.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// What becomes of a NUL, and of bytes that should be UTF-8 and aren't. Broken UTF-16 is always
// refused, because nothing after the break can be trusted.
enum class BadBytes : std::uint8_t { refused, kept };

struct EncodingFault {
    std::uint64_t line = 0;  // from 1
    std::string what;        // "is not UTF-8"

    // "line 3 is not UTF-8: save the file as UTF-8"
    std::string text() const;
};

// Whether this system's iconv can read it.
bool is_known_encoding(const std::string& name);
// What to say of a name that isn't.
inline constexpr const char* unknown_encoding_text =
    "--encoding: must be a name that `iconv -l` lists, such as windows-1252";

// What a command with that flag adds to the text of a fault.
inline constexpr const char* or_name_encoding = ", or use --encoding";

// Takes the bytes of one file as they come, and drops its byte-order mark.
class TextDecoder {
public:
    // An empty `encoding` is UTF-8.
    explicit TextDecoder(std::string encoding = {}, BadBytes bad_bytes = BadBytes::refused);

    // Appends the text to `out`, up to the first fault. A few bytes may wait for those that follow.
    void decode(std::string_view bytes, std::string& out);
    // The file ends here.
    void finish(std::string& out);
    const std::optional<EncodingFault>& fault() const { return fault_; }

private:
    void advance(std::string& out);
    void begin();
    bool convert(std::string& out);
    std::size_t bytes_before_ascii_word();
    void copy(std::string& out);

    std::string encoding_;
    BadBytes bad_bytes_;
    std::unique_ptr<void, int (*)(void*)> converter_;  // an iconv_t; null for UTF-8
    std::string waiting_;
    bool has_begun_ = false, is_at_end_ = false;
    std::size_t word_bytes_ = 0;
    std::uint64_t newlines_ = 0, returns_ = 0;
    std::optional<EncodingFault> fault_;
};

// A whole file's text, for a parser that refuses what it doesn't know: bad bytes are kept.
std::string decoded_text(std::string_view bytes);
// The text of a whole file's fault, or an empty one. It explains why such a parser has failed.
std::string encoding_problem(std::string_view bytes);

}}  // namespace keyledger::ledger
