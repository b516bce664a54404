#pragma once
// Asks the API for the events from which the unknown periods follow.

#include "http/reports/report_runs.hpp"

namespace keyledger { inline namespace http {

// Fills `run.unknown` with at least the periods that lack the `wanted` kinds of facts. It ignores
// events after the report's checkpoint, so that an export gives the same list later.
Called<> read_unknown_periods(ReportRun& run, unsigned wanted);

}}  // namespace keyledger::http
