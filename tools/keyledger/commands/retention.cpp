// `keyledger retention ...` and `keyledger archive confirm`: what the ledger keeps.

#include "ledger/log/expiry.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/retention_warning.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::string_view rule_path = "/v1/ledger/retention";
constexpr std::string_view forever = "forever";
const Promised rule_members{"details", "reads", "archive"};

std::string kept_text(const JsonValue& rule, std::string_view member) {
    const std::string kept = text_at(rule, member);
    return kept.empty() ? "kept forever" : "kept for " + kept;
}

std::string removed_text(const JsonValue& rule, std::string_view member) {
    const JsonValue* const removed = rule.find("removed");
    const JsonValue* const part = removed ? removed->find(member) : nullptr;
    if (!part) return {};
    const std::string before = text_at(*part, "before");
    if (before.empty()) return {};
    // Only whole bundles of events go, so some from before that day may be left.
    return "; removed before " + before.substr(0, before.find('T')) + ", up to event " +
           cell_text(part->find("until"));
}

std::string archive_text(const JsonValue& rule) {
    const bool is_needed = text_at(rule, "archive") == "required";
    const std::string text = is_needed ? "details are kept until an archive has them" : "optional";
    const std::uint64_t until = number_at(rule, "archivedUntil").value_or(0);
    return until == 0 ? text : text + "; it has the events before " + std::to_string(until);
}

std::string rule_text(const JsonValue& rule) {
    const JsonValue* const summary = rule.find("summary");
    const std::string summarized = summary ? text_at(*summary, "time") : "";
    Table table;
    table.rows = {
        {"details of checks", kept_text(rule, "details") + removed_text(rule, "details")},
        {"reads of the history", kept_text(rule, "reads") + removed_text(rule, "reads")},
        {"archive", archive_text(rule)},
        {"newest summary", summarized.empty() ? "-" : summarized},
        {"revision", cell_text(rule.find("revision"))},
    };
    return table_text(table, terminal_columns());
}

// A word, since nobody guesses that an empty value means for ever.
void add_kept(RequestBody& body, const CommandLine& line, const std::string& flag) {
    if (line.value(flag) == forever)
        body.set(flag, JsonValue{});
    else
        body.text(flag, flag);
}

// What a newcomer would miss only in some weeks.
void say_consequences(const Api& api, const JsonValue& rule) {
    warn_of_unarchived_removal(api, rule, api.line().has("archive") ? "" : "--archive required");
    const auto kept = parse_duration(text_at(rule, "details"));
    if (!kept || !api.line().has("details")) return;
    if (*kept >= hour_buckets_kept) return;
    api.fail("usage by hour will reach back only " + text_at(rule, "details") +
                 "; usage by day is kept forever",
             ExitCode::success);
}

}  // namespace

ExitCode show_retention_rule(Api& api) {
    return api.show(api.call("GET", std::string(rule_path)), rule_members, rule_text);
}

ExitCode set_retention_rule(Api& api) {
    RequestBody body(api.line());
    add_kept(body, api.line(), "details");
    add_kept(body, api.line(), "reads");
    body.text("archive", "archive");
    if (body.is_empty())
        return api.fail("nothing to change; use --details, --reads or --archive", ExitCode::usage);
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("PUT", std::string(rule_path), body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue rule = TRY(api.understand(api.ask(call), rule_members));
    say_consequences(api, rule);
    return api.show(rule, rule_text);
}

ExitCode confirm_events_archived(Api& api) {
    RequestBody body(api.line());
    body.number("until", "until");
    body.text("label", "label");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return api.show(api.call("POST", "/v1/ledger/archive:confirm", body.text()), rule_members,
                    rule_text);
}

}}  // namespace keyledger::tools
