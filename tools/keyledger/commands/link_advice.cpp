#include "tools/keyledger/commands/link_advice.hpp"

#include "http/text/json_build.hpp"
#include "http/text/json_view.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

// The member that has taken over the address of `node`, as after a lost disk; null if none has.
const JsonValue* successor_of(const JsonValue& cluster, const JsonValue& node) {
    const std::string id = text_at(node, "id"), peer = text_at(node, "peer");
    const std::vector<JsonValue>& nodes = items_at(cluster, "nodes");
    const auto found = std::ranges::find_if(nodes, [&](const JsonValue& other) {
        return !peer.empty() && text_at(other, "peer") == peer && text_at(other, "id") != id;
    });
    return found == nodes.end() ? nullptr : &*found;
}

std::string advice_for_other_node(const JsonValue& cluster, const JsonValue& node, bool is_moved) {
    const JsonValue* const successor = is_moved ? nullptr : successor_of(cluster, node);
    if (!successor)
        return "another node answers at this address: check `serve --peer-at` for swapped IDs, and "
               "peer_address for swapped addresses. `keyledger cluster status --url` with a node's "
               "URL shows its ID";
    const std::string id = text_at(node, "id"), other = text_at(*successor, "id");
    return "node " + other + " has this address now. If node " + id +
           " has lost its disk, run `keyledger cluster replace " + id + " " + other +
           "`; otherwise, correct peer_address on one of the two";
}

}  // namespace

std::string how_to_end_second_ledger() {
    return "two ledgers are running. `keyledger cluster status --url URL` shows the cluster ID and "
           "SEQ of each. After a `recover` or `restore`, keep the ledger that it created; after a "
           "mistaken `init`, keep the one with more events. Stop the nodes of the other one. "
           "Before they join with empty directories, repeat the revocations made there: "
           "`keyledger keys compare --with DIR --revoke`";
}

std::string advice_for_link(const JsonValue& cluster, const JsonValue& node) {
    const std::string problem = text_at(node, "linkProblem");
    const auto says = [&problem](std::string_view text) {
        return problem.find(text) != std::string::npos;
    };
    if (says("other_cluster")) return how_to_end_second_ledger();
    if (says("other_node")) return advice_for_other_node(cluster, node, says("(tried at "));
    if (says("no longer responds"))
        return "it is hanging, or the network between the two drops packets: check its disk, "
               "memory and network; then resume it, or use `kill -9` and start it again";
    if (says("could not be reached in time"))
        return "its machine is down, or the network between the two drops packets: repair that, "
               "and it catches up on its own (if the node has moved, use `serve --peer-at`)";
    if (says("did not identify itself in time"))
        return "it is hanging, or the program at this address is not a cluster node: `serve "
               "--peer-at` and peer_address need the port of peer_listen, not that of the API";
    // An alert comes from the other side, which judged this one.
    if (says("alert") && (says("certificate") || says("unknown ca")))
        return "it rejects the certificate of the node at --url: renew peer_cert there, then run "
               "systemctl reload keyledger";
    if (says("certificate"))
        return "renew its peer_cert, or add its CA to peer_ca on all nodes; then run systemctl "
               "reload keyledger there";
    if (says("Connection refused"))
        return "start it: no program listens at this address (if the node has moved, use `serve "
               "--peer-at`)";
    return "start it, or check its machine and network; it catches up on its own";
}

}}  // namespace keyledger::tools
