#pragma once
// Reads a receiver's response, however sloppy. Pure.
//
// A response that is refused makes the receiver get the notice again, so the status line alone
// decides. Faults in the rest only keep the connection from being used again.

#include "http/client/client_messages.hpp"
#include "ledger/base/time.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

class ReplyReader {
public:
    static constexpr std::size_t bytes_max = 64 * 1024;

    explicit ReplyReader(std::size_t limit = bytes_max) : limit_(limit) {}

    void put(std::string_view bytes);
    // No more bytes will come, so an unfinished line counts as it is.
    void put_end();

    // Its status is 0 until a final one was read; interim responses (1xx) are skipped.
    const HttpAnswer& head() const { return head_; }
    bool is_empty() const { return total_ == 0; }
    bool wants_head() const { return part_ < Part::body; }
    bool wants_more() const { return part_ != Part::abandoned && !body_.done(); }
    // Whether the response ended exactly where it said, and allows another request.
    bool keeps_connection() const { return part_ == Part::body && body_.keeps_connection(); }
    // Call this after the last bytes. Nothing if the body is malformed, cut off or too long.
    std::optional<std::string> take_body();

private:
    enum class Part : std::uint8_t { status, interim, headers, body, abandoned };
    void take_line();
    void take_status(std::string_view line);
    void take_header(std::string_view line);

    std::size_t limit_;
    bool is_malformed_ = false;
    Part part_ = Part::status;
    std::size_t total_ = 0;
    std::string line_;
    HttpAnswer head_;
    // A well-formed copy of the lines that say where the body ends, for the strict `body_`.
    std::string framing_;
    AnswerReader body_{{}, limit_};
};

// The wait that Retry-After asks for, in seconds or as a date; nothing if it can't be read. A date
// is compared with the response's own Date, if it has one, because the two clocks may differ.
std::optional<Duration> retry_after_of(const HttpAnswer& head, Timestamp now);

}}  // namespace keyledger::http
