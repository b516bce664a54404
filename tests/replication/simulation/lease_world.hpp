#pragma once
// A small cluster that knows of terms, commits and leases and of little else, in virtual time: what
// real LeaseBooks and HeldLeases come to together. An election or a commit happens in one moment,
// on a majority that can be reached; all else are messages. Clocks run up to a hundredth apart.

#include "replication/leases/held_lease.hpp"
#include "replication/leases/lease_book.hpp"
#include "tests/replication/simulation/simulated_time.hpp"
#include "tests/support/randomness.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace keyledger {

// What is done wrongly on purpose, to see that it is noticed.
enum class LeaseMutation : std::uint8_t {
    none,
    lease_not_checked,
    lease_after_look_up,
    clock_before_look_up,
    new_leader_does_not_wait,
    old_leader_does_not_wait,
    no_allowance_for_clocks,
    round_before_receipt,
    removed_node_forgotten,
    said_before_shown,
    return_covers_later_runs,
    // These concern only light edges.
    edge_leases_not_waited_out,
    edge_lease_without_round,
    ended_run_forgotten,
    former_workspace_forgotten,
    returned_while_answering,
};

struct LeaseWorldSettings {
    std::uint64_t seed = 1;
    LeaseMutation mutation = LeaseMutation::none;
    bool has_faults = true;
    bool has_light_edges = false;
};

class LeaseWorld {
public:
    struct Clock final : BootClock {
        const SimulatedTime* time = nullptr;
        std::int64_t rate = 1'000'000;  // its nanoseconds in a millisecond
        BootTime now() const override {
            return BootTime(BootTime::duration(time->now().count() * rate));
        }
    };
    struct Round {
        std::uint64_t number, term, committed;
        std::set<NodeId> confirmed_by;
    };
    // A change that will be said to be known everywhere.
    struct Waiting {
        std::uint64_t index, term;
        BootTime at_latest;
        Millis since;
    };
    struct Node {
        NodeId id = no_node;
        Clock clock;
        std::unique_ptr<LeaseBook> book;
        std::unique_ptr<HeldLease> held;
        std::uint64_t boot = 0;
        bool is_cut_off = false;
        Millis stopped_until{};
        std::uint64_t promised = 0;   // the newest term that it knows of
        std::uint64_t leads = 0;      // the term in which it believes to lead, or 0
        std::uint64_t own_index = 0;  // the first entry of that term
        std::uint64_t stored = 0, committed = 0, applied = 0;
        std::uint64_t confirmed = 0;  // what the last round came to
        std::vector<Round> rounds;
        std::vector<Waiting> waiting;
    };

    explicit LeaseWorld(const LeaseWorldSettings& settings);

    SimulatedTime& time() { return time_; }
    std::map<NodeId, Node>& nodes() { return nodes_; }
    Node& any_node();
    // Does it when it is time and the node runs; never after a crash.
    void on(Node& node, Millis delay, std::function<void(Node&)> action);

    // Somebody who leads in the newest term can be reached.
    bool has_leader() const;
    bool may_decide(const Node& node) const;
    // Whether a majority confirms at this moment that the node leads.
    bool is_confirmed(const Node& node) {
        return may_decide(node) && !followers_of(node, node.leads).empty();
    }

    // Each of these may come to nothing.
    void elect(Node& node);
    void change(Node& leader);
    void change_members(Node& leader);
    void crash(Node& node);
    // Stops cleanly, which returns the lease, and starts again.
    void restart(Node& node);

    std::uint64_t answered = 0;  // each change up to this one was said to be known everywhere
    std::function<void()> when_answered = [] {};
    std::string violation;
    std::uint64_t elections = 0, changes_of_members = 0, answers = 0, messages_lost = 0;
    Millis longest_wait{};

private:
    bool runs(const Node& node) const { return node.stopped_until <= time_.now(); }
    const Members& members_at(std::uint64_t index) const;
    std::vector<Node*> followers_of(const Node& leader, std::uint64_t term);
    bool commit(Node& leader, const std::optional<Members>& members);
    void add_node();
    void start(Node& node);
    void run_regularly(Node& node);
    void send(const Node& from, NodeId to, std::function<void(Node&)> receive);

    // How a node wires its two sides to what happens: the order of steps that
    // docs/contributing/leases.md asks for.
    void know_term(Node& node, std::uint64_t term);
    void tell_if_alone(Node& node);
    void apply(Node& node, std::uint64_t through);
    void say_applied(const Node& node, std::uint64_t index);
    void ask(Node& node);
    void take_ask(Node& leader, NodeId from, std::uint64_t nonce);
    void begin_round(Node& leader);
    void take_confirmation(Node& leader, std::uint64_t round, NodeId from);
    void send_grants(const Node& leader, const std::vector<LeaseGrant>& grants);
    void wait_for(Node& asked, std::uint64_t index);
    void answer(Node& node);

    SimulatedTime time_;
    const LeaseWorldSettings settings_;
    SeededRandom nonces_;
    std::map<NodeId, Node> nodes_;
    std::map<std::uint64_t, Members> members_;  // by the index of the entry that made them so
    std::map<NodeId, std::uint64_t> added_at_;  // index
    std::uint64_t last_ = 0;                    // index that is committed
    std::uint64_t term_ = 0;
};

}  // namespace keyledger
