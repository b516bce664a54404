#pragma once
// What `keyledger doctor` says about backups, the copy of the checkpoint, and the place of the
// signing key. A ledger works without these safeguards, so no finding is a failure.

#include "ledger/base/time.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// An empty member is unknown, and gets no finding.
struct Safeguards {
    std::optional<Timestamp> newest_backup;  // 1970: none is recorded
    Duration backup_interval{};
    std::optional<bool> copies_checkpoints, has_signing_key_inside;
    bool is_temporary = false;
    bool is_from_server = false;

    void read_directory(const Settings& settings);
    // What the server says wins, because it may run with other settings than `doctor` was given.
    void read_metrics(std::string_view page);
};

std::vector<Finding> judge_safeguards(const Safeguards& safeguards, Timestamp now);

}}  // namespace keyledger::tools
