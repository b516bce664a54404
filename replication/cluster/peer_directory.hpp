#pragma once
// Tracks the addresses of the other nodes, and tells the network whom to dial and to admit.
//
// The ledger has the addresses, but a node that was down while another one joined or moved lacks
// that event, and can't get it from a leader that it can't answer. So each node states its address
// when it dials, and a node that hears two others introduces them to each other.
//
// Edges have nothing to say to each other, so they neither dial nor are introduced to other edges.

#include "projections/tables/tables.hpp"
#include "replication/net/peer_network.hpp"
#include "replication/raft/replica.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. The arguments outlive it; `network` is empty on a node that is alone.
class PeerDirectory {
public:
    PeerDirectory(NodeId self, const Tables& tables, Replica& replica,
                  std::optional<PeerNetwork>& network)
        : self_(self), tables_(tables), replica_(replica), network_(network) {}

    // `moved` overrides a node's address until the ledger states a new one.
    void start(const std::vector<PeerAddress>& moved);
    // Catches up with changes of the membership.
    void refresh();
    // A node has opened or closed its link to this one.
    void entered(const PeerAddress& peer);
    void left(NodeId node);
    // Takes a message of PeerSubject::address.
    void hear_of(std::string_view introduced);

    // The ledger's nodes as of the last refresh. Null before the first.
    const MemberNodes* nodes() const { return seen_nodes_.get(); }
    const std::string& address_of(NodeId node, const MemberNode& named) const;
    // Whether the node may open a link. Any thread.
    bool admits(NodeId node) const;

private:
    // Where another node is, as it said itself or another one did, and where the ledger had it
    // then.
    struct Met {
        std::string address, instead_of;
        bool is_here = false;  // it has a link to this node
    };

    void know_peers();
    bool is_edge(NodeId node) const;
    bool is_newcomer(NodeId node) const;
    void introduce(NodeId to, const PeerAddress& other);
    std::string named_address(NodeId node) const;

    const NodeId self_;
    const Tables& tables_;
    Replica& replica_;
    std::optional<PeerNetwork>& network_;
    std::shared_ptr<const MemberNodes> seen_nodes_;
    std::map<NodeId, Met> met_;
    // The nodes that the ledger has removed, but the engine hasn't yet. Only the ledger thread
    // writes the set, so it reads without the lock.
    std::set<NodeId> leaving_;
    mutable std::mutex leaving_mutex_;
};

}}  // namespace keyledger::replication
