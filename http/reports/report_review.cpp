// Fetches and writes the report of an access review (declared in report_runs.hpp).

#include "http/reports/audit_bundle.hpp"
#include "http/reports/report_runs.hpp"
#include "http/reports/review_report.hpp"
#include "http/reports/unknown_reader.hpp"
#include "http/reports/unknown_text.hpp"
#include "ledger/rules/review.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

bool write_review_report(ReportWriter& writer, const ReviewReport& report) {
    return writer.begin(report.head) &&
           std::ranges::all_of(report.items, [&](const auto& item) { return writer.add(item); });
}

bool fits_one_document(const ReviewReport& report) {
    std::size_t bytes = 0;
    ReportWriter counter(ReportForm::json, {}, 0, [&](std::string_view text) {
        bytes += text.size();
        return bytes < bundle_bytes_max;
    });
    return write_review_report(counter, report) && counter.end();
}

// Tables and CSV are for reading. They name the checkpoint like other reports, without receipts.
void make_head_readable(ReportRun& run, ReviewReport& report) {
    JsonValue head = json_object();
    const JsonValue usual = report_head(run.source, *find_report("review"));
    copy_members(head, usual, {"name", "title"});
    copy_members(head, report.head, {"review"});
    copy_members(head, usual, {"checkpoint", "server", "askedBy", "askedAt", "program"});
    name_unknown_periods(head, run.unknown, run.source, Report::review);
    report.head = std::move(head);
}

}  // namespace

Called<> run_review_report(ReportRun& run, ReportWriter& writer, const std::string& id,
                           ProofFile* file) {
    std::vector<JsonValue> receipts;
    const Parameters size{{"size", std::to_string(run.source.checkpoint.checkpoint.tree.size)}};
    const auto take = [&](const std::vector<JsonValue>& items) {
        receipts.insert(receipts.end(), items.begin(), items.end());
        run.done = receipts.size();
        run.show_progress("events");
        return ListStep::go_on;
    };
    TRY(run.api.each_page("/v1/reviews/" + url_encoded(id) + "/receipts", size, take));
    auto made = make_review_report(run.source.note, std::move(receipts), run.source.keys);
    if (const auto* problem = std::get_if<std::string>(&made))
        return call_failure("the server's proof fails: " + *problem, proof_failure(*problem).kind);
    auto& report = std::get<ReviewReport>(made);
    if (parse_review_id(cell_text(member_at(report.head, "review.id"))) != parse_review_id(id))
        return call_failure("the server sent the proof of another review", FailureKind::integrity);
    TRY(read_unknown_periods(run, facts_behind(Report::review)));
    const ReportForm form = writer.form();
    if (file) {
        ReportWriter proof(ReportForm::ndjson, {}, 0, [&](auto text) { return file->write(text); });
        TRY(check_written(write_review_report(proof, report) && proof.end()));
    } else if (form == ReportForm::json && !fits_one_document(report)) {
        return call_failure("the report is too large to verify as one document; use -o ndjson",
                            FailureKind::usage);
    }
    if (form != ReportForm::json && form != ReportForm::ndjson) make_head_readable(run, report);
    return check_written(write_review_report(writer, report));
}

}}  // namespace keyledger::http
