#pragma once
// Each node's side of read leases: whether it may answer a check from its own tables.
// docs/contributing/leases.md has the order of steps.

#include "ledger/base/random.hpp"
#include "ledger/base/time.hpp"
#include "replication/leases/boot_clock.hpp"
#include "replication/leases/lease_settings.hpp"
#include "replication/leases/read_lease.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

namespace keyledger { inline namespace replication {

// Written on the ledger thread; any thread may call the members behind "Any thread". The clock
// outlives it.
//
// Who leads asks itself as the others do. Only where this node is the only voter, leads, and has
// applied an entry of its own term, it holds the lease without asking: nobody else can change
// anything then.
class HeldLease {
public:
    // Asks that are remembered; an older one that is granted yet comes to nothing.
    static constexpr std::size_t asks_max = 8;

    HeldLease(const BootClock& clock, Random& random, const LeaseSettings& settings);

    // When to ask the leader again; also do so at once when another one leads. Never while what was
    // granted last is not reached: a node that is far behind would only keep changes waiting.
    BootTime next_ask() const;
    // A new ask: its nonce, to be sent after the call and to one node. The lease counts from here.
    std::uint64_t ask();
    // An ask was granted, for who shows the ledger as of `index`. It may come late, twice, in
    // another order, or be meant for this node before it was started again.
    // A light edge doesn't have the cluster's settings, so its grants state their length.
    void granted(std::uint64_t nonce, std::uint64_t index, std::optional<Duration> length = {});
    // The tables show the ledger as of this Raft index.
    void applied(std::uint64_t index);

    // It became the only voter, see above; or that is over, which is said before anything is sent
    // to others from then on. It then has the lease for its usual length.
    void hold_alone();
    void hold_no_longer_alone();
    // Ends the lease now. Another may follow.
    void expire();

    // Ends the lease, and takes no other. Call it once no check is running any more. Returns the
    // nonce of the last ask, for LeaseBook::give_back.
    std::uint64_t give_up();
    bool is_given_up() const { return is_given_up_; }

    // Any thread, without a lock or a wait. For each look-up in this order: `read_lease`, the
    // look-up, `is_current` (read_lease.hpp says why).
    ReadLease read_lease() const;
    bool is_current(ReadLease lease) const;
    // For an answer that is marked as stale: all that was committed so long ago was seen. Nothing
    // if that can't be told, since this node had no lease since its start.
    std::optional<Duration> age(ReadLease lease) const;
    // Whether half of it has passed. It is renewed after a quarter.
    bool is_overdue(ReadLease lease) const;
    // Whether this node would answer a check now.
    bool is_current() const { return is_current(read_lease()); }

private:
    struct Ask {
        std::uint64_t nonce;
        BootTime at;
        std::optional<std::uint64_t> index;  // once it is granted
        BootTime::duration length{};
    };

    // Ends beyond `alone_from` are no times but names: of a period in which this node was alone.
    // Each has another, so that a check that has slept from one to the next is not taken for a good
    // one.
    static constexpr BootTime alone_from = BootTime(BootTime::duration::max() / 2);
    static constexpr BootTime never = BootTime::min();

    void take_what_is_reached();

    const BootClock& clock_;
    const LeaseSettings settings_;
    std::uint64_t nonce_;  // of the last ask
    std::uint64_t applied_ = 0;
    bool is_given_up_ = false;
    std::deque<Ask> asks_;  // oldest first
    BootTime asked_at_ = never;
    BootTime next_alone_ = BootTime::max();
    std::atomic<BootTime> end_ = never;
    std::atomic<BootTime::duration> length_ = settings_.length();  // of the newest lease
};

}}  // namespace keyledger::replication
