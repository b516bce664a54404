#pragma once
// `serve --upstream`: the process of a light edge.

#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <spdlog/fwd.h>

namespace keyledger { inline namespace tools {

// Returns after a signal, or if the edge can't start. The caller has blocked the signals.
ExitCode serve_edge(const Settings& settings, spdlog::logger& logger);

}}  // namespace keyledger::tools
