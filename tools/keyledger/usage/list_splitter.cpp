#include "tools/keyledger/usage/list_splitter.hpp"

#include "http/text/json_build.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

bool ListSplitter::add(std::string_view piece) {
    has_failed_ =
        has_failed_ || !std::ranges::all_of(piece, [this](char byte) { return add_byte(byte); });
    return !has_failed_;
}

std::optional<JsonValue> ListSplitter::finish() const {
    if (has_failed_ || place_ != Place::tail) return {};
    return parse_answer(rest_);
}

bool ListSplitter::opens_items() const {
    const std::optional<JsonValue> head = parse_answer(rest_ + "]}");
    return head && head->find("items");
}

bool ListSplitter::add_byte(char byte) {
    const bool is_blank = byte == ' ' || byte == '\n' || byte == '\r' || byte == '\t';
    if (place_ == Place::first_item || place_ == Place::next_item || place_ == Place::after_item) {
        if (is_blank) return true;
        if (byte == ',') return std::exchange(place_, Place::next_item) == Place::after_item;
        if (byte == '{' && place_ != Place::after_item)
            place_ = Place::in_item;
        else if (byte == ']' && place_ != Place::next_item)
            place_ = Place::tail;
        else
            return false;
    }
    std::string& text = place_ == Place::in_item ? item_ : rest_;
    if (text.size() == bytes_max_) return false;
    const bool is_outside_strings = scanner_.add(byte);
    text.push_back(is_blank && is_outside_strings ? ' ' : byte);
    if (!is_outside_strings) return true;
    if (byte == '{' || byte == '[') ++depth_;
    if (byte == '}' || byte == ']') --depth_;
    constexpr int depth_of_items = 2;
    if (depth_ != depth_of_items) return true;
    if (place_ == Place::head && byte == '[' && opens_items()) place_ = Place::first_item;
    if (place_ != Place::in_item) return true;
    place_ = Place::after_item;
    return take_(std::exchange(item_, {}));
}

}}  // namespace keyledger::tools
