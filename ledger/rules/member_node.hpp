#pragma once
// Who is in the cluster, as the events tell of it.

#include "ledger/rules/event.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace keyledger { inline namespace ledger {

struct MemberNode {
    std::string peer, api;  // as NodeAdded has them
    bool edge = false;
    bool removed = false;    // it was a member once, and never will be again
    std::string cosigner{};  // as NodeAdded has it
    friend bool operator==(const MemberNode&, const MemberNode&) = default;
};

using MemberNodes = std::map<std::uint64_t, MemberNode>;  // by id

// A node that votes, and whether it was heard of a moment ago.
struct SeenVoter {
    std::uint64_t node = 0;
    bool there = false;
};

// Members at one time, voters and edges together.
inline constexpr std::size_t member_nodes_max = 100;
// Places beyond these that only voters get, if edges have taken theirs. The sum must fit the Raft
// engine, which holds 128 members in every release.
inline constexpr std::size_t spare_voter_places = 20;

inline MemberNode member_as(const NodeAdded& added) {
    return {.peer = added.peer, .api = added.api, .edge = added.edge, .cosigner = added.cosigner};
}

inline void evolve(MemberNodes& nodes, const NodeAdded& added) {
    nodes[added.node] = member_as(added);
}
inline void evolve(MemberNodes& nodes, const NodeRemoved& removed) {
    nodes[removed.node].removed = true;
}

}}  // namespace keyledger::ledger
