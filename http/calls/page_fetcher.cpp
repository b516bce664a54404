#include "http/calls/page_fetcher.hpp"

#include <cassert>
#include <utility>

namespace keyledger { inline namespace http {

std::optional<std::string> peek_next_cursor(std::string_view page) {
    constexpr std::string_view before = R"(,"nextCursor":")", after = R"("})";
    if (!page.ends_with(after)) return std::nullopt;
    page.remove_suffix(after.size());
    const std::size_t quote = page.find_last_of("\"\\");
    if (quote == page.npos || !page.substr(0, quote + 1).ends_with(before)) return std::nullopt;
    return std::string(page.substr(quote + 1));
}

PageFetcher::PageFetcher(Send send, std::function<void()> interrupt)
    : send_(std::move(send)), interrupt_(std::move(interrupt)) {}

PageFetcher::~PageFetcher() {
    if (pending_.valid()) interrupt_();
}

HttpAnswer PageFetcher::fetch(const HttpCall& call) {
    if (pending_.valid()) {
        HttpAnswer answer = pending_.get();
        if (call.target == target_) return answer;
    }
    return send_(call);
}

void PageFetcher::prefetch(HttpCall call) {
    assert(!pending_.valid());
    target_ = call.target;
    // The default policy runs it in `fetch` if no thread can be started.
    pending_ = std::async([this, call = std::move(call)] { return send_(call); });
}

}}  // namespace keyledger::http
