// Fetches and writes the report of an access review (declared in report_runs.hpp).

#include "http/reports/audit_bundle.hpp"
#include "http/reports/review_report.hpp"
#include "ledger/rules/review.hpp"
#include "tools/keyledger/report/report_runs.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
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
    const JsonValue usual = report_head(run.api, run.source, *find_report("review"));
    copy_members(head, usual, {"name", "title"});
    copy_members(head, report.head, {"review"});
    copy_members(head, usual, {"checkpoint", "server", "askedBy", "askedAt", "program"});
    report.head = std::move(head);
}

}  // namespace

ExitCode run_review_report(ReportRun& run, ReportWriter& writer, ReportForm form,
                           const std::string& id, ReportOutput* file) {
    std::vector<JsonValue> receipts;
    const Parameters size{{"size", std::to_string(run.source.checkpoint.checkpoint.tree.size)}};
    const ExitCode code =
        run.api.pages("/v1/reviews/" + url_encoded(id) + "/receipts", size, [&](const auto& items) {
            receipts.insert(receipts.end(), items.begin(), items.end());
            run.done = receipts.size();
            run.show_progress("events");
            return std::optional<ExitCode>();
        });
    if (code != ExitCode::success) return code;
    auto made = make_review_report(run.source.note, std::move(receipts), run.source.keys);
    if (const auto* problem = std::get_if<std::string>(&made))
        return run.api.fail("the server's proof fails: " + *problem, verdict_code(*problem));
    auto& report = std::get<ReviewReport>(made);
    if (parse_review_id(cell_text(member_at(report.head, "review.id"))) != parse_review_id(id))
        return run.api.fail("the server sent the proof of another review", ExitCode::integrity);
    if (file) {
        ReportWriter proof(ReportForm::ndjson, {}, 0, [&](auto text) { return file->write(text); });
        if (!write_review_report(proof, report) || !proof.end()) return ExitCode::error;
    } else if (form == ReportForm::json && !fits_one_document(report)) {
        return run.api.fail("the report is too large to verify as one document; use -o ndjson",
                            ExitCode::usage);
    }
    if (form != ReportForm::json && form != ReportForm::ndjson) make_head_readable(run, report);
    return write_review_report(writer, report) ? ExitCode::success : ExitCode::error;
}

}}  // namespace keyledger::tools
