#pragma once
// The proxy through which commands reach object stores, STS and GitHub.

#include "http/client/proxy_rules.hpp"
#include "ledger/base/result.hpp"

namespace keyledger { inline namespace tools {

// Reads KEYLEDGER_PROXY and NO_PROXY. HTTPS_PROXY doesn't count, because jobs that set it for other
// programs rely on keyledger's direct connections.
Result<ProxyRules, std::string> command_proxy();

}}  // namespace keyledger::tools
