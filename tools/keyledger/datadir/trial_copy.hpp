#pragma once
// `restore --trial` marks its data directory with the file DIR/trial.copy. A server keeps such a
// copy away from what belongs to the real ledger, even if it has that ledger's configuration.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

inline constexpr std::string_view trial_copy_notice =
    "this is a trial copy: it calls no webhooks, and ignores the settings witness, "
    "checkpoint_copy, signing_key, join and peer_at";

std::string trial_mark_path(const std::string& data);
Result<void, LogFault> mark_as_trial_copy(const std::string& data);
bool is_trial_copy(const std::string& data);

// Clears the settings that trial_copy_notice names.
void isolate_trial_copy(Settings& settings);

}}  // namespace keyledger::tools
