#pragma once
// Splits a text of any length into the JSON objects that follow each other in it.

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Only finds where each object ends; the caller's parser decides whether it is valid.
class JsonSequence {
public:
    // Appends at least one byte, or returns false at the end.
    using ReadMore = std::function<bool(std::string& out)>;

    // `start` is the part of the text that was read already.
    JsonSequence(std::string start, ReadMore read_more, std::size_t object_bytes_max);

    // The view lasts until the next call. Returns nothing at the end, or if there is a problem.
    std::optional<std::string_view> next();
    // The same, but next() returns the object again.
    std::optional<std::string_view> peek();
    // Says what is wrong with the text after the last object, such as "is cut off"; or is empty.
    const std::string& problem() const { return problem_; }

private:
    bool skip_blanks();

    std::string text_;
    ReadMore read_more_;
    std::size_t object_bytes_max_;
    std::size_t at_ = 0;
    std::string problem_;
};

}}  // namespace keyledger::tools
