#pragma once
// The lines of `progress=true`. They let a reader resume after events that its filter skipped, and
// notice another history or a removal, without more requests, which would each be recorded.

#include "projections/history/history.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

// The part of the ledger that was searched for one piece of a stream.
struct SearchedSlice {
    std::uint64_t begin = 0, end = 0;
    std::uint64_t details_from = 0;  // read after the search, so that it covers a removal meanwhile
    bool is_caught_up = false;
    bool is_past_until = false;  // then `end` may lie after an event that was not shown
};

class EventProgress {
public:
    // Adds the lines that are due before and after the events in `piece`. Reads the log.
    void add_lines(std::string& piece, const SearchedSlice& slice, const History& history);
    // How long a stream may wait for new events before it must call add_lines again.
    std::chrono::milliseconds longest_wait() const;

private:
    std::string line(std::uint64_t next, const History& history);

    std::optional<std::uint64_t> next_;  // as last reported
    std::uint64_t details_from_ = 0;
    std::chrono::steady_clock::time_point due_, batch_due_;
    bool has_unreported_events_ = false;
};

}}  // namespace keyledger::http
