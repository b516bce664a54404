#pragma once
// Compares a saved report with the one that an export gives, while that one is written. Only rows
// that differ or are out of order stay in memory.

#include "http/reports/report_kinds.hpp"
#include "http/reports/report_writer.hpp"
#include "ledger/log/event_log.hpp"
#include "tools/keyledger/offline/export_api.hpp"
#include "tools/keyledger/offline/merged_rows.hpp"
#include "tools/keyledger/offline/personal_check.hpp"
#include "tools/keyledger/offline/saved_report.hpp"

#include <set>

namespace keyledger { inline namespace tools {

// Prints what is found in a folder.
struct FolderFindings {
    void differs(const std::string& file, const std::string& what);
    void note(const std::string& file, const std::string& what);

    std::uint64_t differences = 0;
    bool is_printed = true;
};

// What the reports of a folder share. It outlives their comparisons.
struct ComparedFolder {
    std::string path{};
    ReportCells head{};
    ReportCells encodings{};           // of the files that aren't read as UTF-8
    bool is_of_other_version = false;  // which may have fewer reports and columns
    bool names_periods = true;         // as programs after 0.4.0 do
    bool has_recent_rows = true;       // its server too must be after 0.4.0
    bool has_held_scopes = true;       // as programs after 0.5.0 do
    bool counts_unknown_pasts = true;  // as programs after 0.6.0 do
    bool has_merged_rows = false;      // because 0.5.0 or older computed them; see merged_rows.hpp
    bool has_older_cells = false;      // likewise, up to 0.6.0; see older_cells.hpp
    bool is_from_export = false;
    bool is_strict = false;
    std::vector<std::string> asked_scopes{};
    bool records_inconsistency = false;  // a `bad` row that the export doesn't refute
    PersonalCheck* personal = nullptr;   // null if the folder has no salts
    const EventLog* whole_export = nullptr;
    const ExportApi* replayed = nullptr;
    FolderFindings findings{};
    std::uint64_t merged_subjects = 0;  // of which only the periods were checked

    // For what an honest folder may lack, but a forger would also remove.
    void doubt(const std::string& file, const std::string& what);
};

class ReportComparison {
public:
    ReportComparison(ComparedFolder& folder, const std::string& file, const ReportKind& kind);

    // For the recomputed report.
    ReportWriter& writer() { return writer_; }
    // Each of these prints the differences.
    void compare_head();
    void finish();
    // After finish(): how many rows an honest file has.
    std::uint64_t rows_due() const { return writer_.count() + merged_count_ - excused_count_; }

private:
    using Row = NumberedRow;
    using Rows = std::multimap<std::string, Row>;  // by what identifies them

    bool take_recomputed(std::string_view text);
    bool take_saved();
    void match(Row row, Rows& own, Rows& others);
    std::string differences(const ReportCells& saved, const Row& recomputed);
    std::string personal_difference(const Row& right, const std::string& name,
                                    const std::string& saved);
    std::optional<Timestamp> time_of_names(const ReportCells& row) const;
    void settle_title(const std::string& saved, std::string& right);
    bool may_have_value(const ReportCells& row, const std::string& name) const;
    bool shows_plans_scopes(const ReportCells& right, const std::string& saved) const;
    bool is_excused_check(const ReportCells& saved, const ReportCells& right);
    void settle_merged_rows();
    std::string excused_omission(const ReportCells& right) const;
    std::string without_true_trees(std::string detail) const;

    ComparedFolder& folder_;
    std::string file_;
    Report report_;
    SavedReport saved_;
    ReportParser recomputed_;
    ReportWriter writer_;
    std::vector<PersonalCell> personal_;  // of the row that is being written
    std::uint64_t saved_count_ = 0;
    std::uint64_t merged_count_ = 0, excused_count_ = 0;  // saved and true rows without a match
    Rows only_saved_, only_recomputed_;
    // The true `heldScope` of each saved row that matched, by the row's number. A merged report
    // doesn't have that cell, but its other rows of the key can rest on the wildcard.
    std::map<std::uint64_t, std::string> held_scopes_;
    std::set<std::string> unchecked_, absent_, present_;  // names of cells
};

}}  // namespace keyledger::tools
