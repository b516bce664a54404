#pragma once
// Reads as much as it can of JSON that may be damaged. Reports of leaks quote arbitrary bytes, and
// a strict parser would lose all their findings at the first bad one.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace http {

struct JsonPart {
    enum class Kind : std::uint8_t { open, close, string, literal };
    Kind kind;
    std::size_t depth;      // how many arrays and objects are around it
    std::string_view name;  // of a member
    std::string_view text;  // the bracket or the value, which need not be UTF-8
};

// Takes a text in pieces, and needs a fixed amount of memory.
class LooseJson {
public:
    static constexpr std::size_t text_bytes_max = std::size_t{1} << 20;  // longer values are cut

    using Visitor = std::function<void(const JsonPart& part)>;
    explicit LooseJson(Visitor visit) : visit_(std::move(visit)) {}

    void read(std::string_view piece);

    std::size_t depth() const { return depth_; }
    // Whether a quote or a bracket was out of place, so that parts may have been missed.
    bool is_damaged() const { return is_damaged_; }

private:
    enum class State : std::uint8_t { between, string, escape, after_string };

    void read_between(char c);
    void keep(char c);
    void emit(JsonPart::Kind kind, std::string_view text);

    Visitor visit_;
    State state_ = State::between;
    std::string name_, text_;
    std::size_t depth_ = 0;
    bool is_damaged_ = false;
};

// Puts a space in the place of each bad byte, bad escape and lone surrogate in the strings of a
// body's lists. A space keeps the tokens on both sides apart, and offsets stay the same.
std::string with_readable_items(std::string_view body);

}}  // namespace keyledger::http
