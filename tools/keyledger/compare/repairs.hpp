#pragma once
// Sends the requests that repeat the other copy's restrictions.

#include "ledger/policy/membership.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/compare/differences.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// The order of repairs. A workspace's new settings could forbid a change of its keys, and the
// caller may lose its own access.
enum class RepairTurn : std::uint8_t {
    key,
    plan,
    workspace,
    webhook,
    edge_group,
    admin_key,
    invitation,  // needs the earlier person with its address to have ended
    caller
};

struct PlannedRepair {
    RepairTurn turn = RepairTurn::key;
    std::string id, workspace;
    std::uint64_t revision = 0;  // that was compared
    JsonValue expiry;            // that a key must have afterwards
    Repair repair;
};

// Continues after a failure, and prints what failed and how much was done.
ExitCode run_repairs(Api& api, std::vector<PlannedRepair> repairs, const std::string& request_id);
// The same without the summary. Returns false if anything still allows more than the other copy.
bool repair_silently(Api& api, std::vector<PlannedRepair> repairs);

// The server's time at an answer, rounded up.
Timestamp server_time_at(const HttpAnswer& answer);

}}  // namespace keyledger::tools
