#pragma once
// The flags that give a webhook the user's headers and Basic credentials.

#include "tools/keyledger/commands/commands.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Reads --headers-file, --basic-auth-file and --no-headers. Returns what is wrong, or an empty
// text. A message never repeats what a file contains.
std::string add_webhook_headers(const Api& api, RequestBody& body);

}}  // namespace keyledger::tools
