#pragma once
// A light edge's side of the read leases of one run, without I/O. docs/contributing/leases.md has
// the protocol.

#include "replication/leases/edge_status.hpp"
#include "replication/leases/held_lease.hpp"

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <utility>

namespace keyledger { inline namespace replication {

// One thread changes it. Any thread may call the members from `read_lease` on.
class EdgeLease final : public ReadLeaseHolder {
public:
    // The caller keeps this until the answer comes.
    struct Asked {
        FeedHead reached{};
        std::uint64_t number = 0;              // counts up from 1
        std::optional<std::uint64_t> lease{};  // HeldLease's nonce, if a lease is wanted
    };

    // Whether a head of the leader is missing from the edge's feed. Such a lease is not used.
    using IsForeign = std::function<bool(const FeedHead&)>;

    EdgeLease(const BootClock& clock, Random& random, IsForeign is_foreign)
        : clock_(clock), is_foreign_(std::move(is_foreign)), held_(clock, random, {}) {}

    // The tables show the feed up to this head.
    void reached(const FeedHead& head);
    const FeedHead& head() const { return head_; }

    // Until the first lease, the age counts from here: the tables show all earlier changes.
    void assume_fresh_at(BootTime time) { fresh_at_ = time; }

    // Call these before sending. `renew` wants no lease while earlier ones are out of reach.
    Asked renew();
    Asked look() { return {.reached = head_, .number = ++asks_}; }
    void answered(const Asked& asked, const EdgeAnswer& answer);

    std::uint64_t asks() const { return asks_; }
    // The tables show every change that was committed before the ask with this number.
    std::uint64_t caught_up_with() const { return caught_up_with_; }
    // The leader has another history than this edge, as after a restore. The lease is given up.
    bool has_diverged() const { return has_diverged_; }
    // Ends the lease at once, also for checks that are running, and takes no other.
    void give_up() { is_given_up_ = true; }
    bool is_given_up() const { return is_given_up_; }

    ReadLease read_lease() const override { return held_.read_lease(); }
    bool is_current(ReadLease lease) const override {
        return held_.is_current(lease) && !is_given_up_;
    }
    using ReadLeaseHolder::is_current;
    std::optional<Duration> age(ReadLease lease) const override;
    bool is_overdue(ReadLease lease) const override { return held_.is_overdue(lease); }
    // The tables show all of the group's changes up to this seq of the ledger.
    std::uint64_t ledger_seq() const { return ledger_seq_; }
    // How long the edge has lacked a change that it knows of. Once the leader has been silent for
    // the length of a lease, any change may be missing, so the time of that silence counts.
    Duration lag() const;

private:
    struct Goal {
        EdgeAnswer answer{};
        std::uint64_t ask = 0;
        std::optional<std::uint64_t> lease{};  // only if it was granted
        BootTime heard_at{};
    };

    void take_reached_goals();

    const BootClock& clock_;
    const IsForeign is_foreign_;
    HeldLease held_;
    FeedHead head_;
    std::deque<Goal> goals_;  // the leader's heads that are not reached yet, as they came
    std::uint64_t asks_ = 0, caught_up_with_ = 0;
    bool has_diverged_ = false;
    std::atomic<bool> is_given_up_ = false;
    std::atomic<std::uint64_t> ledger_seq_ = 0;
    std::atomic<BootTime> behind_since_ = BootTime::max(), heard_at_ = clock_.now();
    std::atomic<BootTime> fresh_at_ = BootTime::min();
    std::atomic<Duration> length_{Duration(0)};
};

}}  // namespace keyledger::replication
