#pragma once
// What `audit report` and `audit prove` must know before they open a source.

#include "http/reports/report_options.hpp"
#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ReportOptions read_report_flags(const CommandLine& line);

// Asks the server who is calling. A failure has been reported.
Result<ReportCaller, ExitCode> ask_report_caller(Api& api);

}}  // namespace keyledger::tools
