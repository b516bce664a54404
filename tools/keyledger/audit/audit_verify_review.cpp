// `audit verify --file` of the report of an access review (declared in audit_verify.hpp).

#include "http/reports/review_report.hpp"
#include "http/text/json_view.hpp"
#include "ledger/base/text.hpp"
#include "ledger/proof/saved_note.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/audit/file_trust.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/offline/saved_review.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <utility>

namespace keyledger { inline namespace tools {
namespace {

std::string review_verdict(const ReviewReport& report) {
    const auto at = [&](const std::string& path) {
        return cell_text(member_at(report.head, "review." + path));
    };
    std::string keys = "workspace " + at("workspace");
    for (const char* filter : {"environment", "scope"})
        if (at(filter) != "-") keys += std::string(", ") + filter + " " + at(filter);
    const std::string name = at("signedBy.name");
    const bool lacks_rules = at("workspace") == "system" && at("rulesAsOf") == "-";
    return "verified: review " + at("id") + " of " + keys + "\nits " + at("counts.total") +
           " keys as of event " + at("asOf") + " were all decided: " + at("counts.kept") +
           " kept, " + at("counts.revoked") + " revoked, " + at("counts.alreadyRevoked") +
           " already revoked\nsigned at " + at("signedAt") + " by " + at("signedBy.id") +
           (name == "-" ? "" : " (" + name + ")") +
           (lacks_rules ? "\nit covers no sign-on rules: roles are those of the last sign-in"
                        : "") +
           "\nonly an export proves that the list left out no key\n";
}

}  // namespace

ExitCode verify_review_file(const CommandLine& line, const InputFile& input, JsonSequence& texts,
                            const std::vector<VerifierKey>& keys) {
    const std::string& file = input.name();
    for (const char* flag :
         {"checkpoint", "max-age", "id", "since", "until", "witness", "quorum"}) {
        if (line.has(flag))
            return say(line, std::string("--") + flag + " can't be used with a report",
                       ExitCode::usage);
    }
    auto read = read_saved_review(input, texts);
    if (!input.problem().empty()) return say(line, unread_failure(input));
    if (!read) return say(line, file + " " + read.error(), ExitCode::integrity);
    std::vector<JsonValue>& documents = *read;
    if (!texts.problem().empty())
        return say(line, file + ": the text " + texts.problem(), ExitCode::integrity);
    const JsonValue* note =
        documents.empty() ? nullptr : member_at(documents.front(), "report.checkpoint");
    const auto trust = trust_for_file(line, {file, note ? as_signed(note->text) : ""}, keys);
    if (!trust) return say(line, trust.error());
    const auto checked = verify_review_report(std::move(documents), trust->keys);
    if (const auto* problem = std::get_if<std::string>(&checked))
        return say(line, file + ": " + *problem, verdict_code(*problem));
    return show(review_verdict(std::get<ReviewReport>(checked)) + trust->signed_by);
}

}}  // namespace keyledger::tools
