#pragma once
// Keeps this node's lease, and the book of all of them where it leads: the steps that
// docs/contributing/leases.md lists, in their order.

#include "replication/leases/boot_clock.hpp"
#include "replication/leases/held_lease.hpp"
#include "replication/leases/lease_book.hpp"
#include "replication/raft/replica.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

// What it needs of others. Called on the ledger thread.
struct LeaseLinks {
    // Asks the node that leads.
    std::function<void(NodeId leader, std::uint64_t nonce)> ask;
    std::function<void(const LeaseGrant& grant)> grant;
    // Whether this node may grant itself one, where it leads.
    std::function<bool()> may_grant_own;
    // All nodes that the ledger has ever named.
    std::function<std::vector<NodeId>()> ever_members;
};

// Lives on the ledger thread; `held` may be looked at on any. All outlive it.
class LeaseKeeper {
public:
    LeaseKeeper(Replica& replica, NodeId self, const BootClock& clock, Random& random,
                const LeaseSettings& settings, LeaseLinks links);

    const HeldLease& held() const { return held_; }

    // After each step and each tick of the replica, before anything else is sent.
    void stepped();

    // Another node asks for a lease, or tells how far it shows the ledger.
    void asked(NodeId node, std::uint64_t nonce);
    void applied(NodeId node, std::uint64_t index);
    void granted(std::uint64_t nonce, std::uint64_t index) { held_.granted(nonce, index); }

    // See HeldLease and LeaseBook. `term` is that in which the node took this one for the leader.
    std::uint64_t give_up() { return held_.give_up(); }
    void given_back(NodeId node, std::uint64_t term, std::uint64_t nonce);
    void measured(NodeId node, Duration trip) { book_.measured(node, trip, clock_.now()); }
    bool is_slow(NodeId node) const { return book_.is_slow(node); }

    // Calls `known` when no node accepts a check any more that does not know all that this one
    // shows now.
    void when_everywhere(std::function<void()> known);

    // How far what this node showed at that index has come by now.
    Reach reach(std::uint64_t index) const { return book_.reach(index, clock_.now()); }

private:
    struct Waiting {
        std::uint64_t index;
        BootTime at_latest;
        std::function<void()> known;
    };

    void follow_role(const RaftStatus& status);
    bool is_catching_up();
    void ask_if_due(const RaftStatus& status);
    void begin_round();
    void answer();

    Replica& replica_;
    const NodeId self_;
    const BootClock& clock_;
    const LeaseSettings settings_;
    const LeaseLinks links_;
    HeldLease held_;
    LeaseBook book_;
    Members members_;
    NodeId asked_ = no_node;  // who leads, as of the last ask
    bool catch_up_began_ = false, catch_up_ended_ = false;
    std::vector<Waiting> waiting_;
};

}}  // namespace keyledger::replication
