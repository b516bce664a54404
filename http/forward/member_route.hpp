#pragma once
// How the checks of a voter or full edge reach the leader, which may be that node itself.

#include "http/forward/check_forwarder.hpp"
#include "replication/cluster/cluster.hpp"

namespace keyledger { inline namespace http {

class MemberRoute final : public LeaderRoute {
public:
    MemberRoute(Sequencer& sequencer, Cluster& cluster)
        : sequencer_(sequencer), cluster_(cluster) {}

    boost::asio::awaitable<Submitted> send(const CheckBatch& batch, bool& is_sent) override;
    bool is_cut_off() const override { return cluster_.is_cut_off(); }
    std::size_t batches_wanted() const override;

private:
    boost::asio::awaitable<Submitted> ask_leader(const CheckBatch& batch);

    Sequencer& sequencer_;
    Cluster& cluster_;
};

}}  // namespace keyledger::http
