#pragma once
// The ledger says who is in the cluster; the engine's members follow it, one at a time.

#include "ledger/rules/member_node.hpp"
#include "replication/raft/raft_engine.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

// A learner that lacks no more entries than this is caught up: it may vote.
inline constexpr std::uint64_t entries_behind_max = 100;

// What the leader, which knows `members`, changes next; nothing if all is as the ledger says.
// Nodes join as learners, and vote when they are caught up, but for edges. Whom the ledger does not
// name stays: it is the cluster's first node, before it has said its name.
std::optional<MemberChange> next_member_change(const MemberNodes& ledger,
                                               const std::vector<RaftMember>& members,
                                               std::uint64_t commit);

}}  // namespace keyledger::replication
