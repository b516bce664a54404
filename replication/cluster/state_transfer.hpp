#pragma once
// Brings a follower up to date when the Raft log no longer has the entries that it needs. The
// leader offers a Raft snapshot, and the follower fetches the missing events before it accepts.

#include "ledger/log/event_log.hpp"
#include "replication/net/peer_network.hpp"
#include "replication/raft/raft_commit_log.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <spdlog/fwd.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. The arguments outlive it. Transfers need a `network`.
class StateTransfer {
public:
    StateTransfer(boost::asio::io_context& context, const EventLog& log, Replica& replica,
                  RaftCommitLog& commit_log, std::optional<PeerNetwork>& network,
                  spdlog::logger& logger)
        : context_(context),
          log_(log),
          replica_(replica),
          commit_log_(commit_log),
          network_(network),
          logger_(logger) {}

    // Offers the snapshot in `message`, and reports the outcome to the engine.
    void send_state(RaftMessage message);
    // Answers such an offer, a question of PeerSubject::raft_state.
    boost::asio::awaitable<void> take_state(NodeId from, std::string question,
                                            std::function<void(std::string)> answered);

    std::uint64_t sent() const { return states_sent_; }
    std::uint64_t taken() const { return states_taken_; }

private:
    boost::asio::io_context& context_;
    const EventLog& log_;
    Replica& replica_;
    RaftCommitLog& commit_log_;
    std::optional<PeerNetwork>& network_;
    spdlog::logger& logger_;
    bool taking_state_ = false;
    std::vector<std::function<void(std::string)>> offers_waiting_;
    std::uint64_t states_sent_ = 0, states_taken_ = 0;
};

}}  // namespace keyledger::replication
