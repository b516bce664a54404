#include "ledger/base/json_writer.hpp"

#include "ledger/base/text.hpp"

#include <algorithm>
#include <array>
#include <cstring>

namespace keyledger { inline namespace ledger {

namespace {

constexpr char as_it_is = '\0';
constexpr char by_number = 'u';

// What follows the backslash for each character: `as_it_is` if there is none.
constexpr std::array<char, 256> escapes = [] {
    std::array<char, 256> table{};
    for (std::size_t control = 0; control < 0x20; ++control) table[control] = by_number;
    table['\b'] = 'b';
    table['\f'] = 'f';
    table['\n'] = 'n';
    table['\r'] = 'r';
    table['\t'] = 't';
    table['"'] = '"';
    table['\\'] = '\\';
    return table;
}();

constexpr char escape_of(char character) {
    return escapes[static_cast<unsigned char>(character)];
}

void append_escaped(std::string& out, char character) {
    constexpr std::string_view digits = "0123456789abcdef";
    const char escape = escape_of(character);
    out.push_back('\\');
    out.push_back(escape);
    if (escape != by_number) return;
    const auto code = static_cast<unsigned char>(character);
    out.append("00");
    out.push_back(digits[code >> 4]);
    out.push_back(digits[code & 0xf]);
}

// Tests eight bytes at once: subtracting n from a byte below 0x80 sets its top bit only if the byte
// is less than n, and XOR turns the byte that is looked for into 0.
bool word_needs_escape(const char* bytes) {
    constexpr std::uint64_t ones = 0x0101'0101'0101'0101;
    std::uint64_t word = 0;
    std::memcpy(&word, bytes, sizeof word);
    const std::uint64_t control = word - ones * 0x20;
    const std::uint64_t quote = (word ^ (ones * '"')) - ones;
    const std::uint64_t backslash = (word ^ (ones * '\\')) - ones;
    return ((control | quote | backslash) & ~word & (ones * 0x80)) != 0;
}

bool needs_escape(std::string_view text) {
    constexpr std::size_t word = sizeof(std::uint64_t);
    if (text.size() < word)
        return std::ranges::any_of(text, [](char c) { return escape_of(c) != as_it_is; });
    const std::size_t last = text.size() - word;
    for (std::size_t at = 0; at < last; at += word) {
        if (word_needs_escape(text.data() + at)) return true;
    }
    return word_needs_escape(text.data() + last);
}

// Copies what needs no escape a run at a time: most text is one run.
void append_string(std::string& out, std::string_view text) {
    const auto stays = [](char character) { return escape_of(character) == as_it_is; };
    out.push_back('"');
    if (!needs_escape(text)) {
        out.append(text);
        out.push_back('"');
        return;
    }
    std::size_t run = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (stays(text[i])) continue;
        out.append(text, run, i - run);
        append_escaped(out, text[i]);
        run = i + 1;
    }
    out.append(text, run);
    out.push_back('"');
}

}  // namespace

JsonWriter& JsonWriter::begin_object() {
    separate();
    out_.push_back('{');
    comma_ = false;
    return *this;
}

JsonWriter& JsonWriter::end_object() {
    out_.push_back('}');
    comma_ = true;
    return *this;
}

JsonWriter& JsonWriter::begin_array() {
    separate();
    out_.push_back('[');
    comma_ = false;
    return *this;
}

JsonWriter& JsonWriter::end_array() {
    out_.push_back(']');
    comma_ = true;
    return *this;
}

// The hottest functions are flattened: GCC would otherwise make a call for each push_back.
[[gnu::flatten]] JsonWriter& JsonWriter::key(std::string_view name) {
    separate();
    append_string(out_, name);
    out_.push_back(':');
    comma_ = false;
    return *this;
}

[[gnu::flatten]] JsonWriter& JsonWriter::plain_key(std::string_view name) {
    separate();
    out_.push_back('"');
    out_.append(name);
    out_.push_back('"');
    out_.push_back(':');
    comma_ = false;
    return *this;
}

[[gnu::flatten]] JsonWriter& JsonWriter::value(std::string_view text) {
    separate();
    append_string(out_, text);
    return *this;
}

JsonWriter& JsonWriter::value(Timestamp time) {
    separate();
    out_.push_back('"');
    append_rfc3339(out_, time);
    out_.push_back('"');
    return *this;
}

JsonWriter& JsonWriter::value(std::nullptr_t) {
    return raw("null");
}

[[gnu::flatten]] JsonWriter& JsonWriter::raw(std::string_view json) {
    separate();
    out_.append(json);
    return *this;
}

JsonWriter& JsonWriter::truth_(bool truth) {
    return raw(truth ? "true" : "false");
}

JsonWriter& JsonWriter::number_(std::int64_t number) {
    separate();
    const auto bits = static_cast<std::uint64_t>(number);
    if (number < 0) out_.push_back('-');
    out_.append(Digits(number < 0 ? 0 - bits : bits));
    return *this;
}

JsonWriter& JsonWriter::number_(std::uint64_t number) {
    separate();
    out_.append(Digits(number));
    return *this;
}

// Every value comes through here first; after one, a comma is due.
void JsonWriter::separate() {
    if (comma_) out_.push_back(',');
    comma_ = true;
}

}}  // namespace keyledger::ledger
