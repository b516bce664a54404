#pragma once
// Raft engines without disk and network: whatever they want stored is, and what they send arrives
// at once, unless a test says otherwise.

#include "replication/raft/raft_engine.hpp"

#include <catch2/catch.hpp>

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger {

// The state that all first voters of a cluster begin with: an entry 1 that nobody sends.
inline RaftStored first_state(std::vector<NodeId> voters) {
    RaftStored stored;
    stored.hard_state = {.term = 1, .vote = no_node, .commit = 1};
    stored.base_index = stored.base_term = stored.applied = 1;
    stored.members.voters = std::move(voters);
    return stored;
}

inline RaftEngine make_engine(const RaftSettings& settings, const RaftStored& stored) {
    auto made = RaftEngine::create(settings, stored);
    if (!made) FAIL(made.error());
    return *std::move(made);
}

inline RaftEngine make_engine(NodeId node, const RaftStored& stored) {
    RaftSettings settings;
    settings.node = node;
    return make_engine(settings, stored);
}

// Why such an engine can't be made; empty if it can.
inline std::string why_not_made(NodeId node, const RaftStored& stored) {
    RaftSettings settings;
    settings.node = node;
    const auto made = RaftEngine::create(settings, stored);
    return made ? "" : made.error();
}

// Stores, applies and syncs all that there is. Returns the readies.
inline std::vector<RaftReady> store_all(RaftEngine& engine) {
    std::vector<RaftReady> readies;
    while (auto ready = engine.take_ready()) {
        REQUIRE(engine.advance() == RaftAnswer::done);
        REQUIRE(engine.synced(ready->number) == RaftAnswer::done);
        readies.push_back(*std::move(ready));
    }
    return readies;
}

// Returns how many messages there were.
inline std::size_t pass_messages(RaftEngine& from, NodeId node, RaftEngine& to) {
    std::size_t count = 0;
    for (const RaftMessage& message : from.take_output().messages) {
        if (message.to != node) continue;
        REQUIRE(to.step(message.bytes) == RaftAnswer::done);
        ++count;
    }
    return count;
}

class Engines {
public:
    void add(NodeId node, const RaftStored& stored) {
        engines_.insert_or_assign(node, make_engine(node, stored));
    }
    RaftEngine& at(NodeId node) { return engines_.at(node); }
    void stop_hearing(NodeId node) { deaf_.insert(node); }

    // Until nobody has anything to do.
    void settle() {
        for (bool worked = true; worked;) {
            worked = false;
            for (auto& [node, engine] : engines_) worked = run_once(node, engine) || worked;
            worked = deliver() || worked;
        }
    }

    // `node` leads when it returns; it has the votes for it.
    void elect(NodeId node) {
        REQUIRE(at(node).campaign() == RaftAnswer::done);
        settle();
        REQUIRE(at(node).status().role == RaftRole::leader);
    }

    // The same while `voter` still follows another leader: time passes for these two alone.
    void elect_after_timeout(NodeId node, NodeId voter) {
        constexpr std::uint32_t ticks_max = 100;
        REQUIRE(at(voter).stand_back(ticks_max) == RaftAnswer::done);
        for (std::uint32_t i = 0; i < ticks_max && at(node).status().leader != node; ++i) {
            for (const NodeId one : {voter, node}) REQUIRE(at(one).tick() == RaftAnswer::done);
            settle();
        }
        REQUIRE(at(node).status().role == RaftRole::leader);
    }

    // What was sent to nodes that don't hear or aren't here, since the last call.
    std::vector<RaftMessage> take_undelivered() { return std::exchange(undelivered_, {}); }

    // What was committed there since the beginning, but for what leaders mark their beginning with.
    const std::vector<std::string>& applied(NodeId node) { return applied_[node]; }
    const std::vector<ReadAnswer>& reads(NodeId node) { return reads_[node]; }

private:
    bool run_once(NodeId node, RaftEngine& engine) {
        const std::vector<RaftReady> readies = store_all(engine);
        for (const RaftReady& ready : readies)
            if (ready.committed && !ready.committed->change && !ready.committed->entry.data.empty())
                applied_[node].push_back(ready.committed->entry.data);
        RaftOutput output = engine.take_output();
        for (RaftMessage& message : output.messages) on_the_way_.emplace_back(std::move(message));
        for (ReadAnswer& read : output.reads) reads_[node].push_back(std::move(read));
        return !readies.empty() || !output.messages.empty();
    }

    bool deliver() {
        if (on_the_way_.empty()) return false;
        const RaftMessage message = std::move(on_the_way_.front());
        on_the_way_.pop_front();
        const auto to = engines_.find(message.to);
        if (to == engines_.end() || deaf_.contains(message.to))
            undelivered_.push_back(message);
        else
            REQUIRE(to->second.step(message.bytes) == RaftAnswer::done);
        return true;
    }

    std::map<NodeId, RaftEngine> engines_;
    std::set<NodeId> deaf_;
    std::deque<RaftMessage> on_the_way_;
    std::vector<RaftMessage> undelivered_;
    std::map<NodeId, std::vector<std::string>> applied_;
    std::map<NodeId, std::vector<ReadAnswer>> reads_;
};

}  // namespace keyledger
