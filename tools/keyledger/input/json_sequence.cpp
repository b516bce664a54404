#include "tools/keyledger/input/json_sequence.hpp"

#include "http/json/json_scanner.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {

JsonSequence::JsonSequence(std::string start, ReadMore read_more, std::size_t object_bytes_max)
    : text_(std::move(start)),
      read_more_(std::move(read_more)),
      object_bytes_max_(object_bytes_max) {}

// Files that were joined may each begin with a byte-order mark, so its bytes count as blanks.
bool JsonSequence::skip_blanks() {
    do {
        text_.erase(0, text_.find_first_not_of(" \t\r\n\xef\xbb\xbf", std::exchange(at_, 0)));
    } while (text_.empty() && read_more_(text_));
    return !text_.empty();
}

std::optional<std::string_view> JsonSequence::next() {
    if (!problem_.empty() || !skip_blanks()) return {};
    if (text_.front() != '{') {
        problem_ = "is not a JSON object";
        return {};
    }
    JsonScanner scanner;
    while (at_ < object_bytes_max_ && (at_ < text_.size() || read_more_(text_))) {
        const std::string_view piece = std::string_view(text_).substr(at_, object_bytes_max_ - at_);
        const std::size_t end = scanner.end_of_object(piece);
        at_ += std::min(end, piece.size());
        if (end != piece.npos) return std::string_view(text_).substr(0, at_);
    }
    problem_ = at_ < object_bytes_max_
                   ? "is cut off"
                   : "is longer than " + std::to_string(object_bytes_max_) + " bytes";
    return {};
}

std::optional<std::string_view> JsonSequence::peek() {
    const std::optional<std::string_view> object = next();
    at_ = 0;
    return object;
}

}}  // namespace keyledger::tools
