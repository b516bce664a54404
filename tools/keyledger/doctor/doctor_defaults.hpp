#pragma once
// The check of `keyledger doctor` for settings whose default doesn't suit every server.

#include "tools/keyledger/doctor/doctor_checks.hpp"

#include <vector>

namespace keyledger { inline namespace tools {

// Stating a setting silences its warning, even with the default value. Returns nothing unless a
// file or the environment configures the server, because doctor can't see the server's flags.
std::vector<Finding> judge_default_settings(const LoadedSettings& loaded);

}}  // namespace keyledger::tools
