#pragma once
// The leader's side of "revoked means revoked, everywhere, when the answer comes": which node may
// still accept checks without knowing a change, and until when. docs/contributing/leases.md has the
// order of steps.
//
// A node may answer checks by a lease: (C, end), good while it shows the ledger as of Raft index C
// or later and its own clock is before the end. So a change at index R is known to every check from
// the moment on when each node shows R, or has no lease left with a C below R.
//
// A learner is late if it keeps a change waiting for more than `slow_after`. If that goes on, or
// its round trip stays that long, it is slow: it gets no lease, and so delays no later change.

#include "replication/leases/boot_clock.hpp"
#include "replication/leases/lease_settings.hpp"
#include "replication/raft/raft_types.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

// To be sent to `node`.
struct LeaseGrant {
    NodeId node = no_node;
    std::uint64_t nonce = 0;  // as it asked
    std::uint64_t index = 0;  // C
    bool operator==(const LeaseGrant&) const = default;
};

// How far a change has come.
struct Reach {
    // From then on no node accepts a check by a lease without knowing the change; 0 if that is so
    // already. It may come sooner, never later, and holds even if this node ceases to lead
    // meanwhile.
    BootTime at_latest{};
    // Who has not said that it shows the change, by id. In a workspace that wants stale answers
    // rather than none, these may give some for longer.
    std::vector<NodeId> not_reached;
    bool operator==(const Reach&) const = default;
};

// Lives on the ledger thread, one on each node. Has no clock: each `now` is read after what the
// call tells of has happened, and before anybody hears of the answer.
class LeaseBook {
public:
    // Leases of one node that are remembered at a time. One that asks more often gets none.
    static constexpr std::size_t leases_per_node_max = 16;
    // A single stall delays changes for one lease. Lag is sustained once it lasts for this many.
    static constexpr int sustained_leases = 3;
    // How long a learner must keep up after sustained lag. It refuses checks meanwhile.
    static constexpr std::chrono::seconds probation_time{5};

    LeaseBook(NodeId self, const LeaseSettings& settings);

    // The members as of each entry that changes them, when it is applied, whether this node leads
    // or not. Who is no member any more counts until its leases are over.
    void know(const Members& members, BootTime now);

    // This node leads from now on. Leases of earlier leaders may last as long as one from now.
    // `ever_members` are all nodes that the ledger names, also the removed ones: they may have
    // some.
    void lead(const std::vector<NodeId>& ever_members, BootTime now);
    // It leads no more: nothing is granted from now on. What it has granted is remembered, since a
    // change that it has committed may still be asked about.
    void follow();
    bool leads() const { return leads_; }

    // A node asks for a lease; this one too, unless it is the only voter. False: it gets none,
    // since this node does not lead, the other is no member, is slow, or asks too often.
    bool ask(NodeId node, std::uint64_t nonce, BootTime now);
    // The number of a round that is to begin now, in which a majority confirms that this node still
    // leads. It is for all that were asked before: call it once for all that has come in. Nothing
    // if nobody waits for one.
    std::optional<std::uint64_t> begin_round();
    // The round is over; `index` is what was committed when it began.
    std::vector<LeaseGrant> confirm(std::uint64_t round, std::uint64_t index);
    // No answer came. Who waited for it wants another round.
    void lose(std::uint64_t round);
    // A run of the node has stopped answering checks for good; `nonce` is that of its last ask. No
    // change waits for its leases any more, but those of a later run stay. This also covers leases
    // of earlier leaders, so the caller must know that no later run can have one: for example,
    // because the message names this leader's term.
    void give_back(NodeId node, std::uint64_t nonce);

    // A node shows the ledger as of this index: all its look-ups find at least that, from before it
    // said so. For this node itself too. What comes late or twice changes nothing.
    void applied(NodeId node, std::uint64_t index, BootTime now);

    // A caller begins to wait until all that this node shows is known everywhere.
    void awaited(BootTime now);
    // The latest round trip to the node. Without it, a slow link would seem to keep up whenever
    // nothing changes.
    void measured(NodeId node, Duration round_trip, BootTime now);
    // As of the last call that changed the book.
    bool is_slow(NodeId node) const;

    // Each change up to this index is known to every check from now on. 0 where this node does not
    // lead. Look at it after each `applied`, and when an `at_latest` has come.
    std::uint64_t everywhere_through(BootTime now) const;
    // For a change that this node shows, and that was committed while it led and had applied an
    // entry of its own term. Who leads after it grants no lease with a C below that.
    Reach reach(std::uint64_t index, BootTime now) const;

private:
    struct Lease {
        std::uint64_t nonce;
        std::uint64_t index;  // until it is granted: what C will be at least
        std::uint64_t round;  // the first that began after it was asked for; 0 if granted
        BootTime end;
    };
    struct Probation {
        BootTime kept_up_since;
        std::chrono::seconds length;
    };
    struct Holder {
        bool is_member = false;
        bool is_learner = false;
        std::optional<std::uint64_t> returned_nonce;  // with one, `earlier_end_` doesn't apply
        std::optional<BootTime> slow_link_since;
        std::uint64_t applied = 0;
        std::vector<Lease> leases;
        BootTime asked_at{};
        std::optional<Probation> probation;
        // The first and the last of the deadlines that it has missed in close succession.
        std::optional<BootTime> late_since;
        BootTime late_at{};
    };
    // By `due`, a holder that keeps up has confirmed `shown`. A caller waits for `awaited`.
    struct Deadline {
        BootTime due;
        std::uint64_t shown = 0, awaited = 0;
    };

    bool admit(Holder& holder, BootTime now);
    Deadline& deadline_from(BootTime now);
    void enforce_deadlines(BootTime now);
    void enforce(const Deadline& deadline);
    void note_late(Holder& holder, BootTime due) const;
    BootTime earlier_end(const Holder& holder) const;
    BootTime end_below(const Holder& holder, std::uint64_t index) const;
    void forget_what_is_over(BootTime now);

    const NodeId self_;
    const LeaseSettings settings_;
    std::map<NodeId, Holder> holders_;  // this node is always one
    bool leads_ = false;
    BootTime earlier_end_{};    // of leases that were granted before this node led, or led no more
    std::uint64_t rounds_ = 0;  // that have begun, ever
    bool round_wanted_ = false;
    std::deque<Deadline> deadlines_;  // earliest first
    std::uint64_t awaited_ = 0;       // the highest index that a caller has waited for
};

}}  // namespace keyledger::replication
