#pragma once
// `keyledger serve`: builds all parts of the server, runs them, and takes them down in order.

#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <spdlog/fwd.h>

namespace keyledger { inline namespace tools {

// Returns after SIGTERM or SIGINT, when all that was taken in is committed. SIGHUP opens the log
// anew (reopen_log). `logger` is one of open_log.
ExitCode run_serve(const Settings& settings, spdlog::logger& logger);

}}  // namespace keyledger::tools
