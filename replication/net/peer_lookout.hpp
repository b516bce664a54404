#pragma once
// Who listens where nodes of a cluster were: for a program that is no node itself, and is about to
// do what must not be done while one of them runs.

#include "replication/net/peer_hello.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// The later ones say more than those before them.
enum class PeerPresence : std::uint8_t {
    unreachable,  // nothing is known of it: the network may be cut between here and there
    absent,       // its machine says that nothing listens there
    silent,       // something takes connections and says nothing, as a node that hangs does
    stranger,     // something that is no node
    guarded,      // it speaks TLS, and talks to nobody without a certificate that it trusts
    node,
};

struct PeerSighting {
    PeerPresence presence = PeerPresence::unreachable;
    std::string reason = "timed out";  // of `unreachable` and `guarded`
    PeerHello hello{};                 // of `node`
};

// One for each address, in their order; or why `certificate` and `key` can't be used.
struct PeerSightings {
    std::vector<PeerSighting> seen;
    std::string problem;
};

// Looks at all of these addresses ("host:port") at once, and says nothing of a cluster to anybody.
// `certificate` and `key` are a node's files of PEM; both may be empty. Waits on this thread, until
// the deadline at the latest; a look-up of a name that is under way can't be ended, and is waited
// for.
PeerSightings look_for_peers(const std::vector<std::string>& addresses,
                             const std::string& certificate, const std::string& key,
                             std::chrono::milliseconds deadline);

}}  // namespace keyledger::replication
