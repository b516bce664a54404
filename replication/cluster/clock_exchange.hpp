#pragma once
// Carries clock readings between the nodes' ClockKeepers, and logs when this node's clock is off.
// A reading that arrives late makes its clock seem behind, so the links are measured too.

#include "ledger/rules/member_node.hpp"
#include "replication/cluster/clock_keeper.hpp"
#include "replication/cluster/round_trips.hpp"
#include "replication/net/peer_network.hpp"

#include <spdlog/fwd.h>

#include <chrono>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. The arguments outlive it; `network` is empty on a node that is alone.
class ClockExchange {
public:
    ClockExchange(NodeId self, const Replica& replica, ClockKeeper& clocks,
                  std::optional<PeerNetwork>& network, spdlog::logger& logger)
        : self_(self), replica_(replica), clocks_(clocks), network_(network), logger_(logger) {}

    // Sends the readings and writes the log lines that are due. Call it every few ticks.
    void tick(const MemberNodes& nodes, Timestamp ledger_time);
    // These send and take a message of PeerSubject::clocks.
    void tell_clocks(NodeId to);
    void hear_clocks(NodeId from, std::string_view told);
    // Takes a message of PeerSubject::echo.
    void hear_echo(NodeId from, std::string_view echo);

    // Zero if it isn't known.
    Duration round_trip(NodeId node) const { return trips_.to(node).value_or(Duration::zero()); }
    // Whether the node's clock seems off, but by no more than a slow link explains. Such a clock
    // is neither trusted nor reported as wrong. The node may be this one.
    bool is_in_doubt(NodeId node) const;

private:
    bool explains(NodeId node, Duration seems_behind) const;
    void send_probes();
    void tell_clocks_if_due(const MemberNodes& nodes);
    void tell_own_clock();
    void log_held_jump();
    void tell_if_ledger_is_ahead(Timestamp ledger_time);

    const NodeId self_;
    const Replica& replica_;
    ClockKeeper& clocks_;
    std::optional<PeerNetwork>& network_;
    spdlog::logger& logger_;
    RoundTrips trips_;
    std::chrono::steady_clock::time_point clocks_told_{};
    std::chrono::steady_clock::time_point own_clock_at_{};  // when it became what it is
    std::chrono::steady_clock::time_point clock_good_at_ = std::chrono::steady_clock::now();
    bool is_own_clock_off_ = false;
    bool is_jump_logged_ = false;
    bool told_own_clock_off_ = false, is_ledger_ahead_ = false;  // as the log has them
};

}}  // namespace keyledger::replication
