#pragma once
// What a check at a light edge needs from the leader to apply its limits.

#include "replication/edges/rate_shares.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace http {

// Lasts through all attempts at one check.
struct LimitWait {
    // With a need, the attempt decided nothing: wait, and try again.
    enum class Need : std::uint8_t { nothing, rate_places, balances } need = Need::nothing;
    KeyId key{};
    std::uint64_t counter = 0;  // with `key`, the RateId of the places
    std::uint32_t weight = 1;   // how many
    bool has_balances = false;
    bool leader_has_failed = false;  // to decide this check, so an overdraft pays if it can
    std::optional<std::chrono::steady_clock::time_point> since{};

    bool must_wait() const { return need != Need::nothing; }
};

// Called on HTTP threads, and resumes on the caller's.
class UpstreamLimits {
public:
    UpstreamLimits() = default;
    UpstreamLimits(const UpstreamLimits&) = delete;
    UpstreamLimits& operator=(const UpstreamLimits&) = delete;
    virtual ~UpstreamLimits() = default;

    virtual RateShares& shares() = 0;
    // Clears the need. Returns false if the check has waited too long, and must fail.
    virtual boost::asio::awaitable<bool> wait(LimitWait& waiting) = 0;
};

}}  // namespace keyledger::http
