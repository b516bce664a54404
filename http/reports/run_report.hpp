#pragma once
// Makes the reports of `keyledger audit report` and of GET /v1/reports/{report}. It trusts no
// answer that it can verify, so the command checks all proofs itself.

#include "http/reports/report_runs.hpp"

#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

class ReportSink {
public:
    ReportSink() = default;
    ReportSink(const ReportSink&) = delete;
    ReportSink& operator=(const ReportSink&) = delete;
    virtual ~ReportSink() = default;

    // Called for each report before any is written. The writer lives as long as the sink.
    // Null leaves a report out of `all`.
    virtual Called<ReportWriter*> open(const ReportKind& kind) = 0;
    // Null if the proof of a key or review is not to be saved.
    virtual ProofFile* open_proof() { return nullptr; }
    // Says why `all` lacks a report, or what a report has no place for.
    virtual void say_left_out(const std::string& /*what*/) {}
};

struct WrittenReports {
    ReportSource source;
    std::optional<CallFailure> finding;  // a check that does not hold
};

// The reports that the options ask for, or what makes no sense about them.
Called<std::vector<const ReportKind*>> choose_reports(const ReportOptions& options);

// Writes heads and items. The count marks a report as complete, so ending the writers is left to
// the caller, who knows whether its reader will learn of a finding.
Called<WrittenReports> run_report(ApiCalls& api, const ReportOptions& options,
                                  const ReportCaller& caller, ReportSink& sink,
                                  ProgressView& progress);

// The flag of the option that a query parameter came from, or the parameter if none was given.
std::string report_option_at(const ReportOptions& options, std::string_view parameter);

}}  // namespace keyledger::http
