#pragma once
// The link to the console that a trial prints when it starts.

#include "ledger/values/secret.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Asks this process's own server for it, which must answer by now. Empty if there is no console, or
// no address that a browser can open. `ports` are those of settings.listen.
std::string sign_in_link(const Settings& settings, const std::vector<std::uint16_t>& ports,
                         const Token& root);

}}  // namespace keyledger::tools
