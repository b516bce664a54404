#pragma once
// Cells of reports that meant something else up to version 0.6.0. Its folders must still verify.

#include "projections/history/history.hpp"
#include "tools/keyledger/offline/saved_report.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Whether such a version would have written the cell `name` of `saved` for the true row `right`.
// `head` is that of the true report.
bool has_older_meaning(const History& history, const ReportCells& head, const ReportCells& saved,
                       const ReportCells& right, const std::string& name);

}}  // namespace keyledger::tools
