#pragma once
// A cluster that is what a test says it is.

#include "replication/async/reply.hpp"
#include "replication/cluster/cluster.hpp"

#include <atomic>
#include <functional>
#include <mutex>
#include <string>
#include <utility>

namespace keyledger {

// Any thread. What is no atomic is set before it is used.
class TestCluster final : public Cluster {
public:
    std::atomic<bool> leading{true}, current{true}, catches_up{true};
    std::atomic<Transferred> transferred{Transferred::done};
    std::optional<Duration> known_until;  // ago
    ClusterStatus told;
    Everywhere everywhere{.in_time = true, .not_reached = {}};
    EverywhereTimes waits;
    // Hands a question to whoever leads. Nobody does without it.
    std::function<void(std::string question, std::function<void(Passed)> answered)> link;

    // How often each was asked.
    mutable std::atomic<int> currents{0};
    std::atomic<int> questions{0}, catch_ups{0};
    std::atomic<NodeId> transferred_to{no_node};

    bool leads() const override { return leading; }
    ReadLease read_lease() const override { return {}; }
    using Cluster::is_current;
    bool is_current(ReadLease) const override {
        ++currents;
        return current;
    }
    std::optional<Duration> age(ReadLease) const override { return known_until; }
    ClusterStatus status() const override { return told; }

    boost::asio::awaitable<Passed> ask_leader(std::string question, Duration) override {
        ++questions;
        if (!link) co_return Unavailable::not_leading;
        auto ask = [this, question = std::move(question)](std::function<void(Passed)> answered) {
            link(question, std::move(answered));
        };
        auto asking = await_reply<Passed>(std::move(ask));
        co_return co_await std::move(asking);
    }
    boost::asio::awaitable<bool> catch_up(Duration) override {
        ++catch_ups;
        co_return catches_up;
    }
    boost::asio::awaitable<Everywhere> known_everywhere(Duration, std::string_view) override {
        co_return everywhere;
    }
    const EverywhereTimes& everywhere_times() const override { return waits; }
    boost::asio::awaitable<std::optional<EdgeAnswer>> hear_edge(EdgeRunId, EdgeAsk) override {
        co_return std::nullopt;
    }
    EdgeStatuses edge_statuses() const override { return {}; }
    boost::asio::awaitable<Transferred> transfer(NodeId to, Duration) override {
        transferred_to = to;
        co_return transferred;
    }
};

}  // namespace keyledger
