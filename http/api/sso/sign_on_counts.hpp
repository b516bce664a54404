#pragma once
// The metrics of single sign-on and token exchange. Any thread may use them.

#include <atomic>
#include <cstdint>

namespace keyledger { inline namespace http {

struct SignOnCounts {
    struct Results {
        std::atomic<std::uint64_t> accepted{0}, refused{0}, token_rejected{0},
            provider_unavailable{0}, rate_limited{0};
    };
    Results people, workloads;
    std::atomic<std::uint64_t> failed_fetches{0};
};

}}  // namespace keyledger::http
