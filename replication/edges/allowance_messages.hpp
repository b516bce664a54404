#pragma once
// The bodies of POST /v1/edge/allowance and POST /v1/edge/check. docs/contributing/edge-protocol.md
// has their format.

#include "ledger/decide/check_batch.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/rules/command.hpp"
#include "projections/tables/rate_cells.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// The longest list in a request.
inline constexpr std::size_t allowance_items_max = 1000;

// Draws places in a rate window of a key or account, or returns unused ones.
struct RateDraw {
    KeyId key{};
    Duration length{};
    std::uint32_t window = 0;    // its window_index()
    std::uint32_t counted = 0;   // places that the edge knows to be taken, or holds
    std::uint32_t needed = 0;    // for checks that are waiting
    std::uint32_t expected = 0;  // for checks to come
    std::uint32_t returned = 0;
    std::uint64_t pool = 0;  // that the edge last drew from in this window; 0 if it hasn't
    std::uint64_t counter = 0;

    RateId id() const { return {key, counter}; }
};

struct RateGrant {
    std::uint32_t places = 0;
    std::uint32_t left = 0;  // in the pool
    std::uint64_t pool = 0;
};

// A LeaseQuota or ReturnQuota. The request's signature says who the holder is.
struct LeaseChange {
    KeyId key{};
    bool is_return = false;
    std::uint64_t number = 0;
    std::uint64_t units = 0;  // wanted, or spent if it is a return
};

// The leader's counts for a key or account. An edge receives no uses, so it can't derive them.
struct KeyBalance {
    KeyId key{};
    std::uint64_t revision = 0;
    KeyUse use{};                 // without last_seq
    std::uint64_t rate_bits = 0;  // RateCell::bits()
    LeaseHolders holders{};
    RateCounts further_rates{};
};

struct AllowanceRequest {
    std::vector<RateDraw> draws{};
    std::vector<LeaseChange> changes{};
    std::vector<KeyId> balances{};
};

// The response to an AllowanceRequest, and a part of a BatchAnswer.
struct LimitsAnswer {
    std::uint64_t seq = 0;                // verdicts and balances reflect at least this event
    std::vector<RateGrant> grants{};      // one for each draw
    std::vector<EdgeVerdict> verdicts{};  // one for each use
    std::vector<KeyBalance> balances{};
};

// The response to a CheckBatch.
struct BatchAnswer {
    std::uint64_t event = 0;  // as in BatchVerdicts
    LimitsAnswer limits{};
};

// Both are defined for the requests and answers above, and for CheckBatch.
template <class Message>
std::string encode_limits(const Message& message);
template <class Message>
std::optional<Message> decode_limits(std::string_view bytes);

}}  // namespace keyledger::replication
