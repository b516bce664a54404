#pragma once
// Why a node may not answer checks: one word that its log, /readyz and `keyledger doctor` share.

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace replication {

enum class StaleReason : std::uint8_t {
    not_a_member,        // it was removed from the cluster
    disk_stalled,        // it has fallen silent, because its disk finishes no write
    clock_off,           // its clock differs from the others': it will not lead either
    cut_off,             // it does not vote, and reaches no node that does
    no_majority,         // fewer voters can be reached than it takes to elect a leader
    no_leader,           // enough can be reached: an election is due, or under way
    leader_unreachable,  // another node leads, and there is no link to it
    old_format,          // its leader is an older program, and keeps a format that this one leaves
    too_slow,            // its link is slow, or it has kept a change waiting for too long
    catching_up,         // it waits for the leader's confirmation, or for the newest events
};

// As answers and the log say it.
std::string_view to_text(StaleReason reason);

// What a node knows of its own place in the cluster.
struct Standing {
    bool is_member = true;
    bool is_silent = false;  // see Replica::is_silent
    bool votes = true;
    bool is_clock_off = false;       // as the others' clocks have it, or the leader says
    std::size_t voters = 0;          // in the cluster
    std::size_t voters_reached = 0;  // that it has a link to, and itself if it votes
    bool knows_leader = false;
    bool reaches_leader = false;  // has a link to it, or leads
    bool is_slow = false;         // as the leader says, or the round trip to it
    bool has_old_format = false;  // see old_format.hpp
};

// The reason that has to be dealt with first. For a node that is not current.
StaleReason stale_reason(const Standing& standing);

}}  // namespace keyledger::replication
