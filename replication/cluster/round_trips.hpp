#pragma once
// Estimates the round trips to other nodes, from probes that they echo.
//
// Probes and echoes share their queues with clock readings and confirmations, so the estimate also
// says how late those may be.

#include "ledger/base/time.hpp"
#include "replication/leases/boot_clock.hpp"
#include "replication/raft/raft_types.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

// Has no clock and no thread.
class RoundTrips {
public:
    static constexpr std::chrono::milliseconds probe_interval{500};
    // A node that isn't heard for this long is forgotten.
    static constexpr std::chrono::seconds patience{6};

    // A clock reading of the node has arrived. Only such nodes are probed.
    void heard(NodeId node, BootTime now);
    // Returns the nodes that are due for a probe, which carries `now`.
    std::vector<NodeId> probe(BootTime now);
    void echoed(NodeId node, BootTime sent, BootTime now);

    // As of the node's last reading. Nothing while its first echo may still come.
    std::optional<Duration> to(NodeId node) const;

private:
    struct Link {
        BootTime first_heard{}, last_heard{};
        std::optional<BootTime> probed{}, echoed{};  // when the newest such probe was sent
        Duration measured{};
        std::optional<Duration> estimate{};
    };

    std::map<NodeId, Link> links_;
};

}}  // namespace keyledger::replication
