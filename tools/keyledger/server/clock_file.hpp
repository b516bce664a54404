#pragma once
// Keeps the JumpGuard's offset in DIR/clock, so that a restart doesn't hide a jump of the clock.
// The file has one line: the kernel's boot ID, the offset, and during an automatic hold its
// start. Both numbers are in milliseconds.

#include "replication/cluster/jump_guard.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Sets all but `ledger_time`. A damaged file counts as missing, and `follow` removes the file.
JumpGuardSettings jump_guard_settings(const std::string& data, JumpPolicy policy);

}}  // namespace keyledger::tools
