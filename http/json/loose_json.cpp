#include "http/json/loose_json.hpp"

#include "http/json/json_document.hpp"

#include <optional>

namespace keyledger { inline namespace http {
namespace {

// A string with a bad escape or bad bytes stays as it was written.
std::string without_json_escapes(const std::string& written) {
    if (written.find('\\') == std::string::npos) return written;
    const std::optional<JsonValue> value = parse_answer('"' + written + '"');
    return value ? value->text : written;
}

}  // namespace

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
