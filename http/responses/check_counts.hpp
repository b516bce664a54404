#pragma once
// The checks that got no current answer in time, for /metrics.

#include "http/responses/exchange.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>

namespace keyledger { inline namespace http {

struct CheckCounts {
    std::atomic<std::uint64_t> refused{0}, declined{0}, stale{0}, late{0};

    // Call it once for each check, when its response is complete.
    void count_if_unanswered(const Exchange& exchange) {
        if (exchange.trail.cause == "not_current")
            ++declined;
        else if (exchange.response.status == 503)
            ++refused;
    }
    // A gateway that gives up sends its client a 503 which this node never sees, so a long wait
    // counts however it ends.
    void count_if_late(std::chrono::steady_clock::time_point began, std::size_t checks) {
        constexpr std::chrono::milliseconds late_after{500};
        if (std::chrono::steady_clock::now() - began > late_after) late += checks;
    }
};

// One for the process: an outage often ends with a new run of a light edge, and the next scrape
// must still see what the last run refused.
inline CheckCounts check_counts;

// Lives while a request waits.
class CheckStopwatch {
public:
    explicit CheckStopwatch(bool is_check) : is_check_(is_check) {}
    CheckStopwatch(const CheckStopwatch&) = delete;
    CheckStopwatch& operator=(const CheckStopwatch&) = delete;
    ~CheckStopwatch() {
        if (is_check_) check_counts.count_if_late(began_, 1);
    }

private:
    const bool is_check_;
    const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

}}  // namespace keyledger::http
