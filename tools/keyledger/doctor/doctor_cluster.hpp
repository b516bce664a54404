#pragma once
// What `keyledger doctor` makes of a server's own words: why it is not ready, and how its cluster
// does.

#include "http/client/http_call.hpp"
#include "http/json/json_document.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"
#include "tools/keyledger/doctor/doctor_clocks.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// The answer of GET /readyz?verbose.
Finding judge_readiness(const HttpAnswer& answer);
// The gauge keyledger_oldest_write_seconds. Nothing unless the disk has stalled.
std::optional<Finding> judge_oldest_write(std::chrono::milliseconds age);

// It says there that its clock is off.
bool has_clock_off(const HttpAnswer& answer);

// From a page of metrics: that a node of another ledger calls the server. Nothing where none does.
std::optional<Finding> look_for_other_ledger(std::string_view metrics);
// From a page of metrics of the leader: each outside witness that doesn't sign its checkpoints.
std::vector<Finding> look_for_lost_witnesses(std::string_view metrics);
// From the document of GET /v1/cluster: that a node which the server calls runs on another ledger.
bool sees_other_ledger(const JsonValue& cluster);

// The document of GET /v1/cluster: a finding on the whole, and one for each node that is not well.
std::vector<Finding> judge_cluster(const JsonValue& cluster, const ClockEvidence& clocks = {});

}}  // namespace keyledger::tools
