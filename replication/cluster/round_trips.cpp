#include "replication/cluster/round_trips.hpp"

#include <algorithm>

namespace keyledger { inline namespace replication {

void RoundTrips::heard(NodeId node, BootTime now) {
    Link& link = links_.try_emplace(node, Link{.first_heard = now}).first->second;
    link.last_heard = now;
    if (link.echoed) {
        // A link that has just become slow shows in the echo that is overdue.
        const auto overdue = std::chrono::ceil<Duration>(now - *link.echoed - probe_interval);
        link.estimate = std::max(link.measured, overdue);
    }
}

std::vector<NodeId> RoundTrips::probe(BootTime now) {
    std::erase_if(links_,
                  [now](const auto& link) { return now - link.second.last_heard > patience; });
    std::vector<NodeId> due;
    for (auto& [node, link] : links_) {
        if (link.probed && now < *link.probed + probe_interval) continue;
        link.probed = now;
        due.push_back(node);
    }
    return due;
}

void RoundTrips::echoed(NodeId node, BootTime sent, BootTime now) {
    const auto found = links_.find(node);
    if (found == links_.end() || sent < found->second.first_heard || sent > now) return;
    Link& link = found->second;
    link.echoed = sent;
    link.measured = std::chrono::ceil<Duration>(now - sent);
    if (!link.estimate) link.estimate = link.measured;
}

std::optional<Duration> RoundTrips::to(NodeId node) const {
    const auto found = links_.find(node);
    return found == links_.end() ? Duration::zero() : found->second.estimate;
}

}}  // namespace keyledger::replication
