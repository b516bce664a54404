#pragma once
// Requests the next page of a list while the caller works on the current one.

#include "http/client/http_call.hpp"

#include <functional>
#include <future>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// The cursor at the very end of a page, where keyledger writes it, found without parsing the page.
// Only a hint: the page may turn out to be malformed.
std::optional<std::string> peek_next_cursor(std::string_view page);

// At most one request is in flight. While one is, the client behind `send` belongs to another
// thread.
class PageFetcher {
public:
    using Send = std::function<HttpAnswer(const HttpCall&)>;
    // `interrupt` makes a `send` on another thread return.
    PageFetcher(Send send, std::function<void()> interrupt);
    // Interrupts a prefetch that nobody took, so that an error is not delayed by its retries.
    ~PageFetcher();
    PageFetcher(const PageFetcher&) = delete;
    PageFetcher& operator=(const PageFetcher&) = delete;

    // Uses the prefetched response if it is for the same target, and discards it otherwise.
    HttpAnswer fetch(const HttpCall& call);
    // At most once after each `fetch`.
    void prefetch(HttpCall call);

private:
    Send send_;
    std::function<void()> interrupt_;
    std::string target_;  // of `pending_`
    std::future<HttpAnswer> pending_;
};

}}  // namespace keyledger::http
