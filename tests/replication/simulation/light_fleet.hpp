#pragma once
// Light edges around a LeaseWorld: real EdgeBooks on its nodes, and a real EdgeLease for each run.
// An index of that world is a seq here. The wiring follows EdgeLeaseKeeper and LeaseClient.

#include "replication/edges/edge_lease.hpp"
#include "replication/leases/edge_books.hpp"
#include "tests/replication/simulation/lease_world.hpp"

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger {

struct FleetCounts {
    std::uint64_t revocations = 0, accepted = 0, refused = 0, runs = 0;
    Millis longest_wait{};
};

class LightFleet {
public:
    static constexpr Millis longest_round_trip{250};

    LightFleet(LeaseWorld& world, const LeaseWorldSettings& settings);

    // These two do nothing unless the node can commit.
    void revoke(LeaseWorld::Node& node);
    void change_a_group(LeaseWorld::Node& node);
    // Returns the name of the fault.
    std::string_view disturb_an_edge();
    const FleetCounts& counts() const { return counts_; }

private:
    using Node = LeaseWorld::Node;
    struct Feed {
        std::uint64_t since = 0, head = 0;
    };
    struct State {
        Edges edges;
        std::map<EdgeGroupId, Feed> feeds;
    };
    struct Revocation {
        std::string workspace;
        std::uint64_t seq;
        EdgeWait wait;
        Millis since;
    };
    struct Voter {
        std::uint64_t boot = 0, term = 0;
        std::unique_ptr<EdgeBooks> books;
        std::vector<Revocation> waiting;
    };
    struct Edge {
        EdgeRunId run;
        EdgeGroup group;  // as it was when the run loaded its tables
        LeaseWorld::Clock clock;
        std::unique_ptr<EdgeLease> lease;
        std::uint64_t loaded_at = 0;
        Millis delay{}, cut_off_until{}, next_ask{};
    };

    std::shared_ptr<const State> state_at(std::uint64_t seq) const;
    bool commit(Node& node, const std::function<void(State&, std::uint64_t seq)>& change);
    void add_group(State& state, std::uint64_t seq);
    void end_run(State& state, std::uint64_t edge, bool is_clean) const;
    Voter& step(Node& node);
    void hear(Node& node, Edge& edge, EdgeRunId run, const EdgeAsk& ask,
              const EdgeLease::Asked& asked);

    void tick();
    void begin_run(Edge& edge);
    void send_feed(Edge& edge);
    void send(Edge& edge, LeaseStep step, const EdgeLease::Asked& asked = {});
    void carry(const Edge& edge, const std::function<void()>& arrive);
    void check(const Edge& edge);
    int up_to(int most);

    LeaseWorld& world_;
    const LeaseWorldSettings settings_;
    SeededRandom nonces_;
    std::map<std::uint64_t, std::shared_ptr<const State>> states_;  // from each seq on
    std::map<NodeId, Voter> voters_;
    std::array<Edge, 4> edges_;
    std::map<EdgeRunId, EdgeGroupId> group_of_run_;
    std::map<std::string, std::uint64_t> returned_;  // the newest revocation of each workspace
    std::uint64_t tickets_ = 0;
    std::uint8_t groups_made_ = 0;
    FleetCounts counts_;
};

}  // namespace keyledger
