#include "http/json/loose_json.hpp"

#include "http/json/json_document.hpp"
#include "ledger/base/bytes.hpp"

#include <charconv>
#include <optional>

namespace keyledger { inline namespace http {
namespace {

// A string with a bad escape or bad bytes stays as it was written.
std::string without_json_escapes(const std::string& written) {
    if (written.find('\\') == std::string::npos) return written;
    const std::optional<JsonValue> value = parse_answer('"' + written + '"');
    return value ? value->text : written;
}

constexpr std::string_view escaped_space = "\\u0020";

std::optional<unsigned> escaped_code_unit(std::string_view text) {
    if (!text.starts_with("\\u") || text.size() < escaped_space.size()) return std::nullopt;
    unsigned unit = 0;
    const char* const end = text.data() + escaped_space.size();
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return std::nullopt;
    return unit;
}

// The length of the first character of a JSON string's content, or 0 if it is invalid.
std::size_t json_character_bytes(std::string_view text) {
    if (const std::optional<unsigned> unit = escaped_code_unit(text)) {
        if ((*unit & 0xf800U) != 0xd800U) return escaped_space.size();
        const unsigned next = escaped_code_unit(text.substr(escaped_space.size())).value_or(0);
        return *unit < 0xdc00U && (next & 0xfc00U) == 0xdc00U ? 2 * escaped_space.size() : 0;
    }
    const auto first = static_cast<unsigned char>(text.front());
    if (first == '\\') return text.substr(1, 1).find_first_of("\"\\/bfnrt") == 0 ? 2 : 0;
    if (first < 0x80) return first < ' ' ? 0 : 1;
    for (std::size_t bytes = 2; bytes <= 4; ++bytes) {
        if (is_utf8(text.substr(0, bytes))) return bytes;
    }
    return 0;
}

}  // namespace

std::string with_readable_items(std::string_view body) {
    std::string readable(body);
    bool is_in_string = false;
    std::ptrdiff_t lists = 0;
    for (std::size_t at = 0; at < body.size(); ++at) {
        if (body[at] == '"') {
            is_in_string = !is_in_string;
        } else if (!is_in_string) {
            if (body[at] == '[') ++lists;
            if (body[at] == ']') --lists;
        } else if (const std::size_t bytes = json_character_bytes(body.substr(at)); bytes > 0) {
            at += bytes - 1;
        } else if (lists > 0) {
            const std::string_view space = escaped_code_unit(body.substr(at)) ? escaped_space : " ";
            space.copy(&readable[at], space.size());
        }
    }
    return readable;
}

void LooseJson::read(std::string_view piece) {
    for (const char c : piece) {
        if (state_ == State::between || state_ == State::after_string) {
            read_between(c);
        } else if (c == '\n') {
            // No string spans lines, so the next line is a good place to go on.
            is_damaged_ = true;
            state_ = State::after_string;
        } else if (state_ == State::string && c == '"') {
            state_ = State::after_string;
        } else {
            state_ = state_ == State::string && c == '\\' ? State::escape : State::string;
            keep(c);
        }
    }
}

void LooseJson::read_between(char c) {
    using Kind = JsonPart::Kind;
    if (c == ' ' || c == '\t' || c == '\r' || c == '\n') return;
    const bool follows_string = std::exchange(state_, State::between) == State::after_string;
    const bool closes = c == ']' || c == '}';
    const bool ends_value = closes || c == ',';
    if (c == ':') {
        name_ = without_json_escapes(text_);
        text_.clear();
        return;
    }
    if (follows_string) {
        is_damaged_ |= !ends_value;
        emit(Kind::string, without_json_escapes(text_));
    } else if (!text_.empty() && (ends_value || c == '"')) {
        emit(Kind::literal, text_);
    }
    if (c == '"') {
        state_ = State::string;
    } else if (c == '[' || c == '{') {
        emit(Kind::open, {&c, 1});
        ++depth_;
    } else if (closes && depth_ == 0) {
        is_damaged_ = true;
    } else if (closes) {
        --depth_;
        emit(Kind::close, {&c, 1});
    } else if (c != ',') {
        keep(c);
    }
}

void LooseJson::keep(char c) {
    if (text_.size() < text_bytes_max) text_ += c;
}

void LooseJson::emit(JsonPart::Kind kind, std::string_view text) {
    visit_({.kind = kind, .depth = depth_, .name = name_, .text = text});
    name_.clear();
    text_.clear();
}

}}  // namespace keyledger::http
