#pragma once
// Is this credential good, now? Looks it up, judges it, and counts the answer.

#include "http/verify/check.hpp"
#include "http/verify/upstream_limits.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/rules/command.hpp"
#include "projections/history/stored_keys.hpp"
#include "projections/tables/tables.hpp"
#include "replication/cluster/clock_jumps.hpp"
#include "replication/leases/quota_purses.hpp"
#include "replication/leases/read_lease.hpp"
#include "replication/sequencer/use_batcher.hpp"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// A valid use that has counted for the rate limit, and waits for the outcome of its request.
struct HeldUse {
    CountedUse use;  // its key, texts and address are below
    KeyId key;
    std::string scope, resource;
    std::optional<Address> address;
    bool has_limits = true;  // so the next use may be refused
    std::optional<std::string> bound_workspace{};
};

// One for all HTTP threads. All outlive it. Hold a ReadGuard around each call that takes a Check,
// and for as long as the Check is read. `thread` is the number of the HTTP thread that calls.
class Checker {
public:
    // A light edge has no history, and only a light edge has an upstream.
    Checker(const Tables& tables, const History* history, UseBatcher& uses, QuotaPurses& purses,
            const Clock& clock, std::size_t threads, UpstreamLimits* upstream = nullptr,
            const ClockJumps* jumps = nullptr)
        : tables_(tables),
          history_(history),
          uses_(uses),
          purses_(purses),
          clock_(clock),
          jumps_(jumps),
          upstream_(upstream),
          shares_(upstream ? &upstream->shares() : nullptr),
          outcomes_(threads) {}

    // Says what a check comes to, and counts it, unless it needs a commit or is stale. With a
    // holder it is stale if its read lease did not last until the key was looked up.
    void decide(Check& check, std::size_t thread, const ReadLeaseHolder* holder) const;
    // For a check that `decide` left waiting. False: it has waited too long to try again.
    boost::asio::awaitable<bool> wait(LimitWait& waiting) const { return upstream_->wait(waiting); }

    // For a check that needs a commit: the command that decides it. And after the commit, for the
    // same question as a new Check: what the sequencer said, with what the tables say now. A denial
    // is counted here; a valid use is an event already. The new Check has the command's meters.
    UseKey command_for(const Check& check) const;
    void decide_committed(Check& check, const Digest& digest, const UseVerdict& verdict,
                          std::size_t thread) const;

    // Counts a use that `decide` left in a trail. Hold a ReadGuard.
    void count(const HeldUse& held, Outcome outcome, std::size_t thread) const;
    // Tells the trail whose token this is. Judges and counts nothing.
    void identify(std::string_view token, RequestTrail& trail) const;

    // Whether such a check is answered where this node is stale. Counts nothing.
    bool is_answered_stale(Check& check) const;

    // How many checks came to that, by all threads, since the start. Any thread.
    std::uint64_t outcome_count(Outcome outcome) const;
    std::uint64_t overdraft_misses() const { return uses_.overdrafts().misses(); }

    Timestamp now() const;
    // Null on a light edge and in quarantine.
    const ClockJumps* clock_jumps() const { return jumps_; }
    const Tables& tables() const { return tables_; }
    StoredKeys stored_keys() const { return {tables_, history_}; }

private:
    void look_up(Check& check) const;
    bool is_vetoed(Check& check, std::size_t thread) const;
    bool tolerates_stale(const Check& check) const;
    void read_limits(Check& check) const;
    void deduct_paid_units(Check& check) const;
    bool pay_here(Check& check, std::size_t thread) const;
    void count_outcome(Outcome outcome, std::size_t thread) const;

    const Tables& tables_;
    const History* history_;
    UseBatcher& uses_;
    QuotaPurses& purses_;
    const Clock& clock_;
    const ClockJumps* jumps_;
    UpstreamLimits* upstream_;
    RateShares* shares_;
    // Each thread's own, written by it alone.
    struct alignas(64) Outcomes {
        std::array<std::atomic<std::uint64_t>, outcomes_count> counts{};
    };
    mutable std::vector<Outcomes> outcomes_;
};

}}  // namespace keyledger::http
