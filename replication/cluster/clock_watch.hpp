#pragma once
// Whether a node has the time that most voters have. Who leads moves the ledger's time, which never
// goes back: one clock that runs ahead would end keys for everybody, and for good.
//
// A node may lead by a clock that a majority of the voters' clocks is not behind: then at least one
// right clock is not behind it, as long as most are right. Of those that may, the ones furthest
// ahead lead, so that time does not stand still either.
//
// What a majority agreed on is remembered, by a clock that nobody sets, and told to nodes that were
// started since. It decides when no majority agrees any more: without it, of two clocks that differ
// the one behind is believed.

#include "ledger/base/time.hpp"
#include "replication/leases/boot_clock.hpp"
#include "replication/raft/raft_types.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

// Wall clocks that are no further apart than this are taken for the same.
inline constexpr Duration clocks_apart_max = std::chrono::seconds(1);

// What a node tells the others of its clocks, as of one moment.
struct ClockReading {
    Timestamp wall;
    Duration boot;  // since its machine was started: nobody sets it
    // What a clock would say that goes on from where a majority last agreed; and how long ago.
    struct Agreed {
        Timestamp wall;
        Duration age;
    };
    std::optional<Agreed> agreed{};
};

enum class ClockVerdict : std::uint8_t { unknown, good, ahead, behind };

// Of one node. Has no clock and no thread.
class ClockWatch {
public:
    // Who was not heard for longer than `presence` is taken for gone.
    ClockWatch(NodeId self, Duration presence) : self_(self), presence_(presence) {}

    // Another node's clocks said `theirs` when it wrote; `now` is when that came in, by this
    // node's.
    void heard(NodeId node, const ClockReading& theirs, BootTime now);

    // Judges all clocks, with what this node's say now.
    void look(const std::vector<NodeId>& voters, Timestamp wall, BootTime now);

    // Of this node or another one, as of the last look.
    ClockVerdict verdict(NodeId node) const;
    // It told its clocks before, and is taken for gone.
    bool is_silent(NodeId node, BootTime now) const;
    // For a reading.
    std::optional<ClockReading::Agreed> agreed(BootTime now) const;
    // How far this node's clock is ahead of the time that it is held to, below zero if behind;
    // nothing where that is not known.
    std::optional<Duration> off_by() const;
    // How far another node's clock is ahead of this one's, below zero if behind; nothing where it
    // was not heard.
    std::optional<Duration> ahead(NodeId node) const;

private:
    static constexpr std::size_t kept_max = 4;

    // A wall clock is kept as what it says when this machine's boot clock is at zero.
    struct Heard {
        Duration wall_at_boot{};  // by the node's own boot clock
        // That clock against this machine's. What was long on its way makes it seem behind, so the
        // best of the last few counts; newest last.
        std::vector<Duration> boot_ahead;
        BootTime at;

        Duration clock() const;
    };
    struct Agreed {
        Duration clock;
        BootTime at;
    };

    Heard& hear(NodeId node, const ClockReading& theirs, BootTime now);
    std::optional<Duration> clock_of(NodeId node) const;
    std::vector<Duration> present_clocks(const std::vector<NodeId>& voters, BootTime now) const;

    const NodeId self_;
    const Duration presence_;
    std::map<NodeId, Heard> heard_;
    std::optional<Agreed> agreed_;
    // As of the last look.
    Duration own_{};
    std::optional<Duration> reference_;  // nothing: too few were heard
    Duration earliest_{}, latest_{};     // between them a clock is good
};

}}  // namespace keyledger::replication
