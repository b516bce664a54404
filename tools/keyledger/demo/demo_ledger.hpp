#pragma once
// The sample ledger of `serve --demo`: customers, keys and their use over some months, written by
// the ledger's own rules with a clock of its own.

#include "ledger/base/result.hpp"
#include "ledger/base/time.hpp"
#include "ledger/values/identifiers.hpp"

#include <chrono>
#include <string>

namespace keyledger { inline namespace tools {

// When a ledger that is to be filled begins, before now.
inline constexpr Duration demo_length = std::chrono::days(120);

// Fills the new ledger in the directory, which has both example workspaces and began at `begin`.
// Its last event is of `now`.
Result<void, std::string> fill_demo_ledger(const std::string& data, const KeyId& root,
                                           Timestamp begin, Timestamp now,
                                           const std::string& webhook_url);

}}  // namespace keyledger::tools
