#include "ledger/base/text_decoder.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/characters.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

using namespace std::string_view_literals;

struct ByteOrderMark {
    std::string_view bytes, encoding;
};
// That of UTF-32LE begins with that of UTF-16LE, so it comes first.
constexpr std::array<ByteOrderMark, 5> byte_order_marks{{
    {"\xef\xbb\xbf", ""},
    {"\xff\xfe\0\0"sv, "UTF-32LE"},
    {"\0\0\xfe\xff"sv, "UTF-32BE"},
    {"\xff\xfe", "UTF-16LE"},
    {"\xfe\xff", "UTF-16BE"},
}};
constexpr std::size_t character_bytes_max = 4;

// Null if iconv doesn't know the encoding.
void* open_converter(const std::string& encoding) {
    void* const converter = ::iconv_open("UTF-8", encoding.c_str());
    return reinterpret_cast<std::intptr_t>(converter) == -1 ? nullptr : converter;
}

// Where the first line that is not UTF-8, or the first NUL, begins; npos if there is neither.
std::size_t first_bad_text(std::string_view text) {
    const std::size_t nul = text.find('\0');
    text = text.substr(0, nul);
    if (is_utf8(text)) return nul;
    for (std::size_t begin = 0;;) {
        const std::size_t end = text.find_first_of("\r\n", begin);
        if (!is_utf8(text.substr(begin, end - begin))) return begin;
        begin = end + 1;
    }
}

}  // namespace

std::string EncodingFault::text() const {
    return "line " + std::to_string(line) + " " + what + ": save the file as UTF-8";
}

bool is_known_encoding(const std::string& name) {
    // iconv takes an empty name for the locale's encoding, and options after a slash.
    constexpr CharacterSet name_characters = letters_digits_and("-_.:");
    constexpr std::size_t name_bytes_max = 40;
    if (name.size() > name_bytes_max || !are_all_in(name_characters, name)) return false;
    void* const converter = name.empty() ? nullptr : open_converter(name);
    return converter && ::iconv_close(converter) == 0;
}

TextDecoder::TextDecoder(std::string encoding, BadBytes bad_bytes)
    : encoding_(std::move(encoding)), bad_bytes_(bad_bytes), converter_(nullptr, ::iconv_close) {}

void TextDecoder::decode(std::string_view bytes, std::string& out) {
    if (fault_) return;
    waiting_ += bytes;
    if (has_begun_ || waiting_.size() >= character_bytes_max) advance(out);
}

void TextDecoder::finish(std::string& out) {
    is_at_end_ = true;
    advance(out);
}

void TextDecoder::advance(std::string& out) {
    if (!std::exchange(has_begun_, true)) begin();
    if (fault_) return;
    const std::size_t start = out.size();
    bool is_valid = true, has_nul = false;
    if (converter_)
        is_valid = convert(out);
    else
        copy(out);
    std::string_view text = std::string_view(out).substr(start);
    const std::size_t bad = bad_bytes_ == BadBytes::refused ? first_bad_text(text) : text.npos;
    if (bad != text.npos) {
        is_valid = false;
        has_nul = text[bad] == '\0';
        text = text.substr(0, bad);
    }
    newlines_ += static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
    if (newlines_ == 0) returns_ += static_cast<std::uint64_t>(std::ranges::count(text, '\r'));
    if (is_valid) return;
    out.resize(start + text.size());
    fault_ = {.line = (newlines_ > 0 ? newlines_ : returns_) + 1,
              .what = has_nul ? "has a NUL byte, as UTF-16 without a byte-order mark does"
                              : "is not " + (encoding_.empty() ? "UTF-8" : encoding_)};
}

void TextDecoder::begin() {
    for (const auto& [bytes, encoding] : byte_order_marks) {
        if (!waiting_.starts_with(bytes)) continue;
        waiting_.erase(0, bytes.size());
        encoding_ = encoding;
        break;
    }
    if (encoding_.empty()) return;
    converter_.reset(open_converter(encoding_));
    if (!converter_) fault_ = {1, "is in " + encoding_ + ", which this system's iconv lacks"};
}

// False at bytes that the encoding doesn't have.
bool TextDecoder::convert(std::string& out) {
    const std::size_t usable =
        bad_bytes_ == BadBytes::kept ? bytes_before_ascii_word() : waiting_.size();
    const bool is_all_usable = usable == waiting_.size();
    char* in = waiting_.data();
    std::size_t in_left = usable;
    int error = 0;
    const auto step = [&](char** from) {
        std::array<char, 16384> buffer;
        char* to = buffer.data();
        std::size_t room = buffer.size();
        const bool is_done = ::iconv(converter_.get(), from, &in_left, &to, &room) != SIZE_MAX;
        error = is_done ? 0 : errno;
        out.append(buffer.data(), to);
    };
    do {
        step(&in);
    } while (error == E2BIG);
    // Some converters hold a letter back, in case an accent follows.
    if (error == 0 && is_at_end_) step(nullptr);
    waiting_.erase(0, usable - in_left);
    return is_all_usable && (error == 0 || (error == EINVAL && !is_at_end_));
}

// ASCII that a shell has appended to a file in UTF-16 converts to Chinese without an error, and
// would hide its tokens from a search. No real text in UTF-16 has such a run of bytes.
std::size_t TextDecoder::bytes_before_ascii_word() {
    constexpr CharacterSet word_characters = letters_digits_and("_-");
    constexpr std::size_t word_bytes_max = 24;
    for (std::size_t i = 0; i < waiting_.size(); ++i) {
        word_bytes_ = is_in(word_characters, waiting_[i]) ? word_bytes_ + 1 : 0;
        if (word_bytes_ > word_bytes_max) return i;
    }
    return waiting_.size();
}

// The last character waits if the next bytes may belong to it.
void TextDecoder::copy(std::string& out) {
    std::size_t end = waiting_.size();
    for (std::size_t back = 1; !is_at_end_ && back < character_bytes_max && back <= end; ++back) {
        const auto byte = static_cast<unsigned char>(waiting_[end - back]);
        if (byte >= 0x80 && byte < 0xc0) continue;
        if (byte >= 0xc0) end -= back;
        break;
    }
    out.append(waiting_, 0, end);
    waiting_.erase(0, end);
}

std::string decoded_text(std::string_view bytes) {
    TextDecoder decoder({}, BadBytes::kept);
    std::string text;
    decoder.decode(bytes, text);
    decoder.finish(text);
    return decoder.fault() ? std::string(bytes) : text;
}

std::string encoding_problem(std::string_view bytes) {
    TextDecoder decoder;
    std::string text;
    decoder.decode(bytes, text);
    decoder.finish(text);
    const auto& fault = decoder.fault();
    return fault ? fault->text() : "";
}

}}  // namespace keyledger::ledger
