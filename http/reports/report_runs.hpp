#pragma once
// Each report, from its questions to its items.

#include "http/calls/progress_view.hpp"
#include "http/reports/report_source.hpp"
#include "http/reports/report_writer.hpp"
#include "http/reports/unknown_periods.hpp"

#include <cstdint>
#include <span>
#include <string>

namespace keyledger { inline namespace http {

// Where a proof is saved. Both functions return false if they fail.
class ProofFile {
public:
    ProofFile() = default;
    ProofFile(const ProofFile&) = delete;
    ProofFile& operator=(const ProofFile&) = delete;
    virtual ~ProofFile() = default;

    virtual bool write(std::string_view text) = 0;
    virtual bool start_over() = 0;  // empties the file
};

// A report that has begun. `kind` and `writer` outlive it.
struct BegunReport {
    const ReportKind& kind;
    ReportWriter& writer;
};

// What all of them share. All of it outlives a run.
struct ReportRun {
    ApiCalls& api;
    const ReportSource& source;
    ProgressView& progress;
    std::uint64_t done = 0;
    // A check does not hold, which the report says: it is whole all the same.
    std::optional<CallFailure> finding{};
    UnknownPeriods unknown{};  // see read_unknown_periods()

    void show_progress(std::string_view things);
};

// Any of inventory, over-age, no-expiry and over-lifetime in one walk; or dormant alone.
Called<> run_key_reports(ReportRun& run, std::span<const BegunReport> reports);
// How many imported keys `dormant` or `over-age` can't judge; 0 for any other report.
Called<std::uint64_t> count_unknown_pasts(ReportRun& run, Report report);
Called<> run_privileged_report(ReportRun& run, ReportWriter& writer);
Called<> run_access_report(ReportRun& run, ReportWriter& writer);
Called<> run_revocations_report(ReportRun& run, ReportWriter& writer);
Called<> run_access_log_report(ReportRun& run, ReportWriter& writer);
Called<> run_requests_report(ReportRun& run, ReportWriter& writer);
Called<> run_statements_report(ReportRun& run, ReportWriter& writer);
// Sets `finding` where a check fails; its items say which.
Called<> run_integrity_report(ReportRun& run, ReportWriter& writer);
// The same, of the proof of one key's history. Begins the report itself: `head` says what was
// proved. The proof is saved in `file`, unless that is null.
Called<> run_key_history_report(ReportRun& run, ReportWriter& writer, JsonValue head,
                                const std::string& key, ProofFile* file);
// The same for a signed access review.
Called<> run_review_report(ReportRun& run, ReportWriter& writer, const std::string& id,
                           ProofFile* file);

// Scripts raise an alarm on a failure of integrity, so a verifier that is merely too old avoids it.
CallFailure proof_failure(const std::string& problem);

}}  // namespace keyledger::http
