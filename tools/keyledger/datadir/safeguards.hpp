#pragma once
// What protects a ledger if its data directory is copied or replaced. The server reports this in
// its metrics, and `doctor` also looks for itself.

#include "tools/keyledger/settings/settings.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Whether `checkpoint_copy` is outside the data directory, in a directory that this process may
// write.
bool can_copy_checkpoints(const Settings& settings);

// A key that was left behind counts too, even if the server reads another file.
bool has_signing_key_inside(const Settings& settings);

// Whether `serve --dev` has created the directory.
bool is_temporary_ledger(const std::string& data);

}}  // namespace keyledger::tools
