#pragma once
// Whether a stopped node may go on without the cluster that its ledger names. The caller looks for
// the members and passes in what it saw; nothing here opens a socket.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rules/member_node.hpp"
#include "replication/net/peer_lookout.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// What a ledger knows of the cluster that it is, or was, in.
struct KnownCluster {
    std::string origin;      // the name of its log
    std::string cluster_id;  // may be empty
    MemberNodes others;      // that were not removed
};

enum class Including : bool { others, own_node };  // whose ledger this is
// `log` may be open for reading alone; nothing is written. Else what is wrong with it.
Result<KnownCluster, std::string> known_cluster(EventLog& log, std::string origin, Including which);

// What was seen at a member's API: nothing, another log, this log, or this log on a ready node.
enum class ApiAnswer : std::uint8_t { none, of_others, of_cluster, ready };

// What was seen at both addresses of one member.
struct MemberSighting {
    ApiAnswer api = ApiAnswer::none;
    PeerSighting peer{};
};

enum class Liveness : std::uint8_t {
    replaced,  // a node of another cluster has its address
    unknown,   // nobody can tell from here
    may_run,   // something listens there and does not say what it is
    runs,
};
Liveness liveness_of(const KnownCluster& cluster, const MemberSighting& seen);

enum class GoingAlone : std::uint8_t {
    allowed,
    if_others_are_gone,  // only an operator can know whether they are
    refused,             // there would be two ledgers
};
// `others` has the state of every other member that the ledger knows.
GoingAlone may_go_alone(const std::vector<Liveness>& others);

}}  // namespace keyledger::replication
