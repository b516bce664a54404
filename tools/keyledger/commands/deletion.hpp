#pragma once
// The steps that commands share when they delete one item of a collection.

#include "tools/keyledger/api/api.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Asks the question unless --yes is given, then sends DELETE to `collection`/`id`.
ExitCode delete_after_asking(Api& api, const std::string& collection, const std::string& id,
                             const std::string& question);

}}  // namespace keyledger::tools
