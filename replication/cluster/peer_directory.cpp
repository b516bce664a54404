#include "replication/cluster/peer_directory.hpp"

#include "ledger/base/bytes.hpp"
#include "replication/net/peer_hello.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::chrono::seconds introduction_deadline{5};

}  // namespace

void PeerDirectory::start(const std::vector<PeerAddress>& moved) {
    for (const auto& [node, address] : moved)
        if (node != self_) met_[node] = {.address = address, .instead_of = named_address(node)};
    know_peers();
}

void PeerDirectory::refresh() {
    if (tables_.nodes() != seen_nodes_ || !leaving_.empty()) know_peers();
}

void PeerDirectory::entered(const PeerAddress& peer) {
    if (peer.address.empty()) return;
    met_[peer.node] = {
        .address = peer.address, .instead_of = named_address(peer.node), .is_here = true};
    know_peers();
    for (const auto& [node, met] : met_) {
        if (!met.is_here || node == peer.node || (is_edge(node) && is_edge(peer.node))) continue;
        introduce(node, peer);
        introduce(peer.node, {node, met.address});
    }
}

void PeerDirectory::left(NodeId node) {
    const auto found = met_.find(node);
    if (found == met_.end()) return;
    found->second.is_here = false;
    know_peers();
}

bool PeerDirectory::admits(NodeId node) const {
    const auto nodes = tables_.nodes();
    const auto known = nodes->find(static_cast<std::uint64_t>(node));
    // An unknown node may have joined while this one was down, so its certificate is enough.
    if (known == nodes->end() || !known->second.removed) return true;
    const std::scoped_lock lock(leaving_mutex_);
    return leaving_.contains(node);
}

//   node:u64 address
void PeerDirectory::introduce(NodeId to, const PeerAddress& other) {
    std::string bytes;
    append_u64(bytes, static_cast<std::uint64_t>(other.node));
    network_->ask(to, PeerSubject::address, bytes + other.address, introduction_deadline,
                  [](const PeerAnswer&) {});
}

void PeerDirectory::hear_of(std::string_view introduced) {
    if (introduced.size() <= 8 || introduced.size() > 8 + peer_address_bytes_max) return;
    const NodeId node{load_u64(introduced)};
    if (node == no_node || node == self_) return;
    // A voter that lags introduces a new edge too. A new voter dials this edge by itself.
    if (is_edge(self_) && is_newcomer(node)) return;
    Met& met = met_[node];
    if (met.is_here) return;
    met.address = introduced.substr(8);
    met.instead_of = named_address(node);
    know_peers();
}

// An edge that was added as a voter by mistake needs all its links until it has lost its vote.
bool PeerDirectory::is_edge(NodeId node) const {
    const auto named = seen_nodes_->find(static_cast<std::uint64_t>(node));
    return named != seen_nodes_->end() && named->second.edge &&
           !std::ranges::binary_search(replica_.members().voters, node);
}

// The tables don't say yet whether such a node is an edge. That can be this node itself, if it
// fetched the ledger from a voter that lagged.
bool PeerDirectory::is_newcomer(NodeId node) const {
    return !seen_nodes_->contains(static_cast<std::uint64_t>(node)) &&
           !std::ranges::binary_search(replica_.members().voters, node);
}

std::string PeerDirectory::named_address(NodeId node) const {
    const auto nodes = tables_.nodes();
    const auto named = nodes->find(static_cast<std::uint64_t>(node));
    return named == nodes->end() ? std::string() : named->second.peer;
}

// Where it was heard of, until it has gone and the ledger has another address than then. As long as
// it is here, what the ledger says may be old: an address that it had in between.
const std::string& PeerDirectory::address_of(NodeId node, const MemberNode& named) const {
    const auto found = met_.find(node);
    if (found == met_.end()) return named.peer;
    const Met& met = found->second;
    return met.is_here || met.instead_of == named.peer ? met.address : named.peer;
}

// A node that is removed is heard until it is no member of the engine's either: of two voters both
// must agree to that.
void PeerDirectory::know_peers() {
    seen_nodes_ = tables_.nodes();
    if (!network_) return;
    const std::vector<RaftMember> members = replica_.engine().members();
    std::vector<PeerAddress> peers;
    std::set<NodeId> leaving;
    for (const auto& [id, node] : *seen_nodes_) {
        const bool is_member =
            std::ranges::find(members, NodeId{id}, &RaftMember::node) != members.end();
        if (node.removed && is_member) leaving.insert(NodeId{id});
        if (!node.removed || is_member) peers.push_back({NodeId{id}, address_of(NodeId{id}, node)});
    }
    {
        const std::scoped_lock lock(leaving_mutex_);
        leaving_ = std::move(leaving);
    }
    for (const auto& [node, met] : met_)
        if (!seen_nodes_->contains(static_cast<std::uint64_t>(node)))
            peers.push_back({node, met.address});
    if (is_edge(self_) || is_newcomer(self_))
        std::erase_if(peers, [this](const PeerAddress& peer) { return is_edge(peer.node); });
    network_->know(peers);
}

}}  // namespace keyledger::replication
