#pragma once
// Which clock `keyledger doctor` blames. A cluster goes by most of its voters, who can be wrong.

#include "http/json/json_document.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"

#include <chrono>
#include <optional>

namespace keyledger { inline namespace tools {

// What is known besides the vote.
struct ClockEvidence {
    // The clock of the server that was asked, minus this machine's.
    std::optional<std::chrono::milliseconds> server_ahead{};
    // How far that server has seen the clocks of most voters jump.
    std::chrono::milliseconds majority_jump{};
};

// Empty if the node's clock agrees with the leader's. `cluster` is the body of GET /v1/cluster.
std::optional<Finding> judge_node_clock(const JsonValue& cluster, const JsonValue& node,
                                        const ClockEvidence& evidence);

// For a single voter that keeps a jump of its clock out of the ledger.
Finding judge_held_jump(std::chrono::milliseconds jump);

}}  // namespace keyledger::tools
