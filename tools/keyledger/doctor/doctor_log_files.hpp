#pragma once
// What `keyledger doctor` says of the small files beside a ledger: the key that signs, and the last
// checkpoint.

#include "tools/keyledger/doctor/doctor_checks.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// The systemd unit keeps the key beside the configuration. Returns that file if neither the
// settings nor a running service lead to another key.
std::optional<std::string> key_beside_config(const Settings& settings,
                                             const std::string& config_file);

// Nothing where the directory holds no ledger that this process may read.
std::vector<Finding> look_at_log_files(const Settings& settings);

// The file of the signing key against what a server of that log answers to GET /v1/ledger/key.
// Nothing where they agree, or either can't be read.
std::optional<Finding> look_for_rotation(const Settings& settings, std::string_view served);

}}  // namespace keyledger::tools
