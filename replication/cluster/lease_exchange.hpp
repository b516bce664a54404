#pragma once
// Carries read leases between the nodes' LeaseKeepers: asks the leader for them, and grants or
// refuses them while this node leads.

#include "ledger/base/fields.hpp"
#include "projections/tables/tables.hpp"
#include "replication/cluster/clock_exchange.hpp"
#include "replication/cluster/stale_reason.hpp"
#include "replication/leases/lease_keeper.hpp"
#include "replication/raft/raft_commit_log.hpp"

#include <boost/asio/io_context.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {

// The message of PeerSubject::applied.
struct AppliedMessage {
    std::uint64_t index = 0, seq = 0;
};
void fields(auto& io, MaybeConst<AppliedMessage> auto& message) {
    io(message.index, message.seq);
}

// The message of PeerSubject::lease_back.
struct LeaseBackMessage {
    std::uint64_t term = 0, nonce = 0;
};
void fields(auto& io, MaybeConst<LeaseBackMessage> auto& message) {
    io(message.term, message.nonce);
}

// Lives on the ledger thread. The arguments outlive it; `network` is empty on a node that is alone.
class LeaseExchange {
public:
    // `heard_clock` is called when a question has brought a clock reading, before it is answered.
    LeaseExchange(boost::asio::io_context& context, NodeId self, const LeaseSettings& settings,
                  const Tables& tables, Replica& replica, RaftCommitLog& commit_log,
                  ClockKeeper& clocks, ClockExchange& clock_exchange,
                  std::optional<PeerNetwork>& network, spdlog::logger& logger,
                  std::function<void()> heard_clock);

    LeaseKeeper& keeper() { return leases_; }
    std::optional<StaleReason> refusal() const { return refused_; }

    // Sends what the leader has yet to hear. Call it after each LeaseKeeper::stepped().
    void tell_leader(const RaftStatus& status);
    void return_lease();
    // Takes a question of PeerSubject::lease.
    void take_lease_question(NodeId from, const std::string& question,
                             std::function<void(std::string)> answered);
    // Call it when this node begins or ceases to lead, so that refusals are logged again.
    void role_changed() { logged_.clear(); }

private:
    struct Logged {
        bool is_clock_off = false, is_slow = false;
    };

    LeaseLinks lease_links();
    void tell_applied(const RaftStatus& status);
    void ask_for_lease(NodeId leader, std::uint64_t nonce);
    void take_lease_answer(std::uint64_t nonce, const std::string& answer);
    void grant_lease(const LeaseGrant& grant);
    void answer_lease_question(NodeId node, std::uint64_t nonce, std::string answer);
    void tell_lease_returned(const RaftStatus& status);
    bool is_clock_off(NodeId node);
    bool is_slow(NodeId node);

    boost::asio::io_context& context_;
    const NodeId self_;
    const std::chrono::milliseconds length_;  // of a lease
    const Tables& tables_;
    Replica& replica_;
    RaftCommitLog& commit_log_;
    ClockKeeper& clocks_;
    ClockExchange& clock_exchange_;
    std::optional<PeerNetwork>& network_;
    spdlog::logger& logger_;
    const std::function<void()> heard_clock_;
    LeaseKeeper leases_;
    std::map<NodeId, Logged> logged_;
    std::uint64_t told_applied_ = 0;
    NodeId told_to_ = no_node;
    std::optional<StaleReason> refused_;           // why the leader gives this node no lease
    std::optional<std::uint64_t> returned_nonce_;  // of the last ask, once the lease is given up
    std::uint64_t returned_in_term_ = 0;
    // Pending lease requests, by node and nonce.
    std::map<std::pair<NodeId, std::uint64_t>, std::function<void(std::string)>> lease_answers_;
};

}}  // namespace keyledger::replication
