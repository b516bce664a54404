#pragma once
// How long a node or a light edge waits for the leader.

#include "ledger/base/time.hpp"

#include <chrono>

namespace keyledger { inline namespace http {

// Longer than an election, and than a revocation waits for nodes that are cut off.
inline constexpr Duration leader_deadline = std::chrono::seconds(10);

}}  // namespace keyledger::http
