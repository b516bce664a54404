#pragma once
// Which node of a cluster.

#include <cstdint>

namespace keyledger { inline namespace replication {

// Random, from 1 on, and never used again, not even by the same machine with another disk.
enum class NodeId : std::uint64_t {};
inline constexpr NodeId no_node{0};

}}  // namespace keyledger::replication
