#pragma once
// What can be checked in the reports `access` and `privileged` of version 0.5.0 and older. Their
// rows end only where a key's access does. A row has the names and scopes of any one moment in its
// period, and a next plan counts only from the event that records its start.

#include "tools/keyledger/offline/export_api.hpp"
#include "tools/keyledger/offline/saved_report.hpp"
#include "tools/keyledger/report/personal_cells.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

struct NumberedRow {
    std::uint64_t number;
    ReportCells cells;
    std::vector<PersonalCell> personal{};  // of a recomputed row
};

// The key, sign-on rule or edge group that a row is about.
std::string subject_of_row(const ReportCells& row);

// The saved and the true rows of one subject. They outlive it, as do the ledger and the scopes.
struct MergedRows {
    // Whether the saved rows claim all the access of this true row.
    bool has_saved(const ReportCells& row) const;
    // Whether such a version can have written the saved row. `is_it` compares it with a candidate.
    bool may_stand(const ReportCells& row,
                   const std::function<bool(const NumberedRow&)>& is_it) const;

    const ExportApi& ledger;
    bool is_of_access;                          // else it is a list of keys, such as `inventory`
    Timestamp as_of;                            // the time of rows without a period
    std::span<const std::string> asked_scopes;  // empty without that filter
    std::vector<const NumberedRow*> saved{}, recomputed{};
};

}}  // namespace keyledger::tools
