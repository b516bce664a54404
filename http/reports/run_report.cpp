#include "http/reports/run_report.hpp"

#include "http/reports/unknown_reader.hpp"
#include "http/reports/unknown_text.hpp"
#include "http/text/wording.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view all_name = "all";

struct ReportOptionUse {
    bool is_given;
    std::string_view flag, parameter;
    std::array<std::string_view, 6> reports;  // that take it; none: all do
};

std::vector<ReportOptionUse> option_uses(const ReportOptions& options) {
    constexpr std::array<std::string_view, 6> of_period{"revocations", "access-log", "access",
                                                        "requests",    "statements", "unknown"};
    return {
        {options.workspace.has_value(), "--workspace", "workspace", {}},
        {options.as_of.has_value(), "--as-of", "asOf", {}},
        {options.since.has_value(), "--since", "since", of_period},
        {options.until.has_value(), "--until", "until", of_period},
        {options.actor.has_value(), "--actor", "actor", {"requests"}},
        {options.address.has_value(), "--address", "address", {"requests"}},
        {options.only_refused, "--refused", "refused", {"requests"}},
        {options.unused_since.has_value(), "--unused-since", "unusedSince", {"dormant"}},
        {options.rotated_before.has_value(), "--rotated-before", "rotatedBefore", {"over-age"}},
        {options.scopes.has_value(), "--scope", "scope", {"privileged", "access"}},
        {options.checkpoint.has_value(), "--checkpoint", "checkpoint", {"integrity"}},
        {!options.witnesses.empty(), "--witness", "witness", {"integrity"}},
    };
}

std::string names_of_reports() {
    std::string names;
    for (const ReportKind& kind : report_kinds()) names += std::string(kind.name) + ", ";
    return names + "or " + std::string(all_name);
}

Called<> run_unknown_report(ReportRun& run, ReportWriter& writer) {
    for (const UnknownPeriod& period : periods_touching(run.unknown, run.source, Report::unknown))
        TRY(check_written(writer.add(unknown_item(period))));
    return {};
}

Called<> run_one(ReportRun& run, const BegunReport& report) {
    run.done = 0;
    switch (report.kind.report) {
        case Report::privileged:
            return run_privileged_report(run, report.writer);
        case Report::access:
            return run_access_report(run, report.writer);
        case Report::revocations:
            return run_revocations_report(run, report.writer);
        case Report::access_log:
            return run_access_log_report(run, report.writer);
        case Report::requests:
            return run_requests_report(run, report.writer);
        case Report::statements:
            return run_statements_report(run, report.writer);
        case Report::unknown:
            return run_unknown_report(run, report.writer);
        case Report::integrity:
            return run_integrity_report(run, report.writer);
        case Report::dormant:
            return run_key_reports(run, {&report, 1});
        case Report::inventory:
        case Report::over_age:
        case Report::no_expiry:
        case Report::over_lifetime:
        case Report::key_history:
        case Report::review:
            break;
    }
    return {};
}

Called<> run_lists(ReportRun& run, std::span<const BegunReport> reports, ReportSink& sink) {
    unsigned facts = 0;
    for (const BegunReport& report : reports) {
        facts |= facts_behind(report.kind.report);
        // In every list of keys, a row's `unknown` is about checks.
        if (report.kind.report <= Report::over_lifetime) facts |= lacks_checks;
        // Such a caller sees no requests, and must not conclude that there were none.
        if (report.kind.report == Report::requests && run.source.caller.bound_workspace) {
            return call_failure("this report needs a key that isn't bound to a workspace",
                                FailureKind::not_authorised);
        }
    }
    TRY(read_unknown_periods(run, facts));
    std::vector<BegunReport> of_keys;
    for (const BegunReport& report : reports) {
        JsonValue head = report_head(run.source, report.kind);
        name_unknown_periods(head, run.unknown, run.source, report.kind.report);
        const std::uint64_t unjudged = TRY(count_unknown_pasts(run, report.kind.report));
        if (unjudged > 0) {
            add_member(head, unknown_pasts_member, json_number(unjudged));
            sink.say_left_out("the report " + std::string(report.kind.name) + " can't judge " +
                              counted(unjudged, "imported key", "imported keys") +
                              " whose past is unknown");
        }
        TRY(check_written(report.writer.begin(head)));
        // Only the filter `unusedSince` knows of denials by limits, so `dormant` walks alone.
        if (report.kind.report <= Report::over_lifetime && report.kind.report != Report::dormant)
            of_keys.push_back(report);
    }
    if (!of_keys.empty()) TRY(run_key_reports(run, of_keys));
    for (const BegunReport& report : reports) TRY(run_one(run, report));
    return {};
}

Called<> run_with_proof(ReportRun& run, const BegunReport& report, ProofFile* file) {
    const std::string& id = *run.source.options.subject;
    if (report.kind.report == Report::review)
        return run_review_report(run, report.writer, id, file);
    return run_key_history_report(run, report.writer, report_head(run.source, report.kind), id,
                                  file);
}

// `all` writes what it can, where asking for one of these reports alone is an error.
void drop_impossible_reports(const ReportSource& source, ReportSink& sink,
                             std::vector<const ReportKind*>& chosen) {
    const auto drop = [&](std::string_view name, const char* why) {
        if (std::erase(chosen, find_report(name)) > 0)
            sink.say_left_out("the report " + std::string(name) + " is left out: " + why);
    };
    if (source.caller.bound_workspace)
        drop("requests", "it needs a key that isn't bound to a workspace");
    const Timestamp since = source.since.value_or(Timestamp{});
    if (since > source.time || (source.until && since >= *source.until))
        drop("access", "its period must begin in the past, before its end");
}

}  // namespace

Called<std::vector<const ReportKind*>> choose_reports(const ReportOptions& options) {
    const auto refused = [](const std::string& what) {
        return call_failure(what, FailureKind::usage);
    };
    const std::string& name = options.name;
    const bool is_all = name == all_name;
    const ReportKind* const one = find_report(name);
    if (!one && !is_all) return refused("unknown report; choose " + names_of_reports());
    std::vector<const ReportKind*> chosen;
    for (const ReportKind& kind : report_kinds()) {
        const bool is_wanted = is_all ? kind.is_in_all : &kind == one;
        if (is_wanted) chosen.push_back(&kind);
    }
    const bool is_review = one && one->report == Report::review;
    const bool has_subject = one && !one->subject.empty();
    if (has_subject != options.subject.has_value()) {
        if (!has_subject) return refused("only the reports `key` and `review` take an ID");
        return refused("name the " + name + ": keyledger audit report " + name +
                       (is_review ? " ID" : " KEY"));
    }
    if (is_review && (options.as_of || options.workspace))
        return refused("--as-of and --workspace can't be used with the report review");
    if (is_all && !options.allows_several)
        return refused("`all` writes several files; give --to DIR");
    for (const auto& [is_given, flag, parameter, reports] : option_uses(options)) {
        const bool is_its = reports.front().empty() || std::ranges::count(reports, name) > 0;
        if (is_given && !is_its && (!is_all || reports.front() == "requests"))
            return refused(std::string(flag) + ": can't be used with the report " + name);
    }
    return chosen;
}

Called<WrittenReports> run_report(ApiCalls& api, const ReportOptions& options,
                                  const ReportCaller& caller, ReportSink& sink,
                                  ProgressView& progress) {
    std::vector<const ReportKind*> chosen = TRY(choose_reports(options));
    const ReportSource source = TRY(open_report_source(api, options, caller));
    if (options.name == all_name) drop_impossible_reports(source, sink, chosen);
    std::vector<BegunReport> reports;
    for (const ReportKind* kind : chosen) {
        ReportWriter* const writer = TRY(sink.open(*kind));
        if (writer) reports.push_back({*kind, *writer});
    }
    ReportRun run{.api = api, .source = source, .progress = progress};
    TRY(options.subject ? run_with_proof(run, reports.front(), sink.open_proof())
                        : run_lists(run, reports, sink));
    // As JSON, a review has only what its receipts prove. A folder's titles are out of sight.
    if (options.name == "review" || (options.allows_several && !options.subject)) {
        const Report about = options.name == all_name ? Report::integrity : chosen.front()->report;
        std::vector<UnknownPeriod> periods = periods_touching(run.unknown, source, about);
        if (about != Report::review)
            std::erase_if(periods,
                          [](const auto& one) { return one.cause > UnknownCause::recovery; });
        if (!periods.empty()) sink.say_left_out("unknown to the ledger: " + unknown_text(periods));
        const bool has_revocations = about == Report::revocations || options.name == all_name;
        if (has_revocations && may_repeat_revocations(run.unknown, source))
            sink.say_left_out(std::string(repeat_warning));
    }
    return WrittenReports{source, run.finding};
}

std::string report_option_at(const ReportOptions& options, std::string_view parameter) {
    for (const ReportOptionUse& use : option_uses(options))
        if (use.is_given && use.parameter == parameter) return std::string(use.flag);
    return std::string(parameter);
}

}}  // namespace keyledger::http
