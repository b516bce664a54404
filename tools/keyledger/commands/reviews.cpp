#include "tools/keyledger/commands/reviews.hpp"

#include "http/reports/review_report.hpp"
#include "ledger/rules/review.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace keyledger { inline namespace tools {
namespace {

std::string review_status_cell(const JsonValue& review) {
    const JsonValue* overdue = review.find("overdue");
    return overdue && overdue->truth ? "overdue" : cell_text(review.find("status"));
}

constexpr std::array<Column, 7> review_list_columns{{
    {"ID", "id"},
    {"WORKSPACE", "workspace"},
    {"STATUS", {}, review_status_cell},
    {"DUE", "dueAt"},
    {"KEYS", "counts.total"},
    {"PENDING", "counts.pending"},
    {"NAME", "name"},
}};

constexpr std::array<Column, 12> review_item_columns{{
    {"KEY", "keyId"},
    {"REVISION", "revision"},
    {"DECISION", "decision"},
    {"BY", "decidedBy.name"},
    {"LAST USED", "lastUsedAt"},
    {"OWNER", "owner"},
    {"SCOPES", "scopes"},
    {"EFFECTIVE", "effective", effective_cell, true},
    optional_column("REOPENED", "reopened"),
    {"NAME", "name"},
    optional_column("OLD SYSTEM LAST USED", "beforeImport.lastUsedAt"),
}};

std::string review_path(const Api& api, const std::string& rest = "") {
    return "/v1/reviews/" + url_encoded(api.line().arguments.front()) + rest;
}

// A decision from the command line. Its revision is 0 until it is known.
using TypedDecisions = std::map<KeyId, KeyDecision>;

Result<void, std::string> add_decisions(std::string list, bool revokes, TypedDecisions& decisions) {
    // The list may be the output of another command, or a column that a spreadsheet has saved.
    const auto separates = [](unsigned char c) { return c <= ' ' || c == ';' || c == '"'; };
    std::ranges::replace_if(list, separates, ',');
    for (const std::string& word : listed(list)) {
        if (word.empty()) continue;
        const std::size_t at = word.find('@');
        const std::optional<KeyId> id = parse_key_id(word.substr(0, at));
        const std::uint64_t revision =
            at == word.npos ? 0 : decimal_number(word.substr(at + 1)).value_or(0);
        if (!id || (at != word.npos && revision == 0))
            return "each item must be a key's ID, or ID@REVISION";
        if (!decisions.emplace(*id, KeyDecision{*id, revision, revokes}).second)
            return ledger::to_text(*id) + " is named twice";
    }
    return {};
}

// Reads --keep and --keep-file, or --revoke and --revoke-file.
Result<void, ExitCode> read_decision_flags(const Api& api, const std::string& flag,
                                           TypedDecisions& decisions) {
    const auto add = [&](const std::string& list,
                         const std::string& place) -> Result<void, ExitCode> {
        const auto added = add_decisions(list, flag == "revoke", decisions);
        if (!added) return api.fail(place + ": " + added.error(), ExitCode::usage);
        return {};
    };
    for (const std::string& list : api.line().values(flag)) TRY(add(list, "--" + flag));
    for (const std::string& file : api.line().values(flag + "-file")) {
        const ListedLines read = read_lines(file);
        if (!read.problem.empty()) return api.fail(read.problem, ExitCode::error);
        for (const ListedLine& row : read.lines)
            TRY(add(row.text, file + ": line " + std::to_string(row.number)));
    }
    return {};
}

// Checks all decisions before any is sent. The current revision is no default: the user may never
// have seen it.
ExitCode match_with_list(Api& api, TypedDecisions& decisions) {
    TypedDecisions unlisted = decisions;
    const auto match = [&](const JsonValue& item) -> std::optional<ExitCode> {
        const KeyId id = parse_key_id(text_at(item, "keyId")).value_or(KeyId{});
        if (unlisted.erase(id) == 0) return {};
        std::uint64_t& revision = decisions.at(id).revision;
        if (revision == 0) revision = number_at(item, "listedRevision").value_or(0);
        const std::uint64_t current = number_at(item, "currentRevision").value_or(0);
        if (revision == current || text_at(item, "status") == "revoked") return {};
        const std::string key = ledger::to_text(id);
        return api.fail(key + " has changed; look at it with `keyledger keys get`, then name it " +
                            "as " + key + "@" + std::to_string(current),
                        ExitCode::conflict);
    };
    const ExitCode code = api.each_item(review_path(api, "/items"), {}, match);
    if (code != ExitCode::success || unlisted.empty()) return code;
    return api.fail(ledger::to_text(unlisted.begin()->first) + " is not in this review",
                    ExitCode::not_found);
}

// Moves as many decisions as one request takes into its call.
HttpCall take_decision_call(const Api& api, TypedDecisions& decisions) {
    JsonValue items = json_array({});
    while (!decisions.empty() && items.items.size() < decisions_per_command_max) {
        const KeyDecision decision = decisions.extract(decisions.begin()).mapped();
        JsonValue& item = items.items.emplace_back(json_object());
        add_member(item, "keyId", json_text(ledger::to_text(decision.id)));
        add_member(item, "revision", json_number(decision.revision));
        add_member(item, "decision", json_text(decision.revokes ? "revoke" : "keep"));
    }
    RequestBody body(api.line());
    body.set("items", std::move(items));
    body.remarks();
    return api.call("POST", review_path(api, ":decide"), body.text());
}

ExitCode print_decision_curl(const Api& api, TypedDecisions& decisions) {
    const auto lacks_revision = [](const auto& one) { return one.second.revision == 0; };
    if (decisions.size() > decisions_per_command_max ||
        std::ranges::any_of(decisions, lacks_revision))
        return api.fail("--curl takes up to 500 keys, each as ID@REVISION", ExitCode::usage);
    return api.print_curl(take_decision_call(api, decisions));
}

ExitCode end_review(Api& api, const std::string& action, const std::string& question) {
    RequestBody body(api.line());
    body.number("rules-as-of", "rulesAsOf");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", review_path(api, ":" + action), body.text());
    if (api.prints_curl()) return api.print_curl(call);
    if (const auto refused = refused_by_person(api, "close", question)) return *refused;
    const JsonValue review = TRY(api.understand(api.ask(call), {"id", "status"}));
    return api.show(review);
}

}  // namespace

ExitCode run_reviews_open(Api& api) {
    RequestBody body(api.line());
    for (const char* member : {"name", "workspace", "environment", "scope"})
        body.text(member, member);
    body.text("due-at", "dueAt");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", "/v1/reviews", body.text());
    if (!api.line().has("quiet") || api.prints_curl()) return api.show(call, {"id", "status"});
    const JsonValue review = TRY(api.understand(api.ask(call), {"id"}));
    const bool is_printed = print_all(cell_text(review.find("id")) + "\n");
    return is_printed ? ExitCode::success : ExitCode::error;
}

ExitCode run_reviews_list(Api& api) {
    const Parameters filters =
        parameters_of(api.line(), {{"workspace", "workspace"}, {"status", "status"}});
    return api.list("/v1/reviews", filters, review_list_columns);
}

ExitCode run_reviews_show(Api& api) {
    return api.show(api.call("GET", review_path(api)), {"id", "status"});
}

ExitCode run_reviews_items(Api& api) {
    const Parameters filters = parameters_of(api.line(), {{"decision", "decision"}});
    return api.list(review_path(api, "/items"), filters, review_item_columns);
}

ExitCode run_reviews_decide(Api& api) {
    TypedDecisions decisions;
    const auto reads_input = [&](const char* flag) {
        return std::ranges::count(api.line().values(flag), std::string("-")) > 0;
    };
    if (reads_input("keep-file") && reads_input("revoke-file"))
        return api.fail("only one of the files can be standard input", ExitCode::usage);
    for (const char* flag : {"keep", "revoke"}) TRY(read_decision_flags(api, flag, decisions));
    if (decisions.empty()) {
        return api.fail("name keys with --keep, --revoke, --keep-file or --revoke-file",
                        ExitCode::usage);
    }
    if (api.prints_curl()) return print_decision_curl(api, decisions);
    if (const ExitCode code = match_with_list(api, decisions); code != ExitCode::success)
        return code;
    if (const auto revoked =
            std::ranges::count_if(decisions, [](const auto& one) { return one.second.revokes; })) {
        const std::string keys = std::to_string(revoked) + (revoked == 1 ? " key" : " keys");
        if (const auto refused = refused_by_person(api, "revoke", "Revoke " + keys + " for good?"))
            return *refused;
    }
    for (std::size_t done = 0;; done += decisions_per_command_max) {
        const HttpCall call = take_decision_call(api, decisions);
        const auto review = api.understand(api.ask(call), {"id", "counts"});
        if (review && decisions.empty()) return api.show(*review);
        if (review) continue;
        if (done == 0) return review.error();
        return api.fail(std::to_string(done) + " decisions were recorded; repeating them is safe",
                        review.error());
    }
}

ExitCode run_reviews_sign(Api& api) {
    return end_review(api, "sign", "Sign the review in your name, and close it for good?");
}

ExitCode run_reviews_cancel(Api& api) {
    return end_review(api, "cancel", "Cancel the review for good?");
}

}}  // namespace keyledger::tools
