// `keyledger verify`, `access` and `explain`: may it, who could, and why not.

#include "ledger/values/derived_token.hpp"
#include "ledger/values/secret.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <span>

namespace keyledger { inline namespace tools {

namespace {

constexpr Column access_columns[] = {{"KEY", "keyId"},   {"SINCE SEQ", "sinceSeq"},
                                     {"SINCE", "since"}, {"BY", "actor"},
                                     {"SCOPE", "scope"}, {"OWNER", "owner"},
                                     optional_column("LIMITED TO", "limitedTo"),
                                     optional_column("KIND", "kind"),
                                     optional_column("HOLDER", "holder.name"),
                                     optional_column("BOUND TO", "boundTo"),
                                     optional_column("UNKNOWN", "unknown")};
constexpr Column period_columns[] = {{"KEY", "keyId"},
                                     {"FROM", "from"},
                                     {"TO", "to"},
                                     {"BY", "actor"},
                                     {"SCOPE", "scope"},
                                     {"OWNER", "owner"},
                                     optional_column("LIMITED TO", "limitedTo"),
                                     optional_column("KIND", "kind"),
                                     optional_column("HOLDER", "holder.name"),
                                     optional_column("BOUND TO", "boundTo"),
                                     optional_column("UNKNOWN", "unknown"),
                                     optional_column("RESOURCE", "resource"),
                                     optional_column("CHANGED BY", "changedBy")};
constexpr Column other_way_columns[] = {{"OTHER WAY IN", "id"},
                                        {"SINCE", "since"},
                                        optional_column("FROM", "from"),
                                        optional_column("TO", "to"),
                                        {"SCOPE", "scope"},
                                        optional_column("BOUND TO", "boundTo"),
                                        optional_column("UNKNOWN", "unknown"),
                                        {"NAME", "name"}};

// The token to check, or what is wrong with where it comes from.
struct TokenRead {
    std::string text, problem;
};

TokenRead read_token(const Api& api) {
    if (api.prints_curl()) return {std::string(token_placeholder), {}};
    const std::string file = api.line().value("file").value_or("-");
    if (file == "-" && is_terminal(STDIN_FILENO)) {
        return {{}, "no token given; use --file or standard input"};
    }
    FileText read = read_token_file(file);
    if (!read.problem.empty()) return {{}, "--file: can't be read: " + read.problem};
    return {std::move(read.text), {}};
}

// Rates are counted in memory alone, so a node knows only the present window, and only its own
// count. Other rules are `not_asked` since the question names nothing for them.
std::string what_is_not_known(const JsonValue* rules) {
    if (!rules) return {};
    for (const JsonValue& rule : rules->items) {
        const bool is_rate = cell_text(rule.find("rule")) == "rate_limited";
        if (!is_rate || cell_text(rule.find("result")) != "not_asked") continue;
        return rule.find("remaining") ? " (by this node's count of the rate limits)"
                                      : " (rate limits are not included)";
    }
    return {};
}

std::string rule_detail_text(const JsonValue& rule) {
    if (const JsonValue* const remaining = rule.find("remaining"))
        return cell_text(remaining) + " left in this window";
    std::string detail = cell_text(rule.find("detail"));
    if (!rule.find("meter") || detail == "not_in_ledger" || detail == "-") return detail;
    const std::string meter = cell_text(rule.find("meter"));
    if (detail.starts_with('-')) return meter + ": a debt of " + detail.substr(1);
    return meter + ": " + detail + " left before any overage";
}

std::string recent_denials_text(const JsonValue& explanation) {
    const JsonValue* const denials = explanation.find("recentDenials");
    if (!denials) return {};
    std::string text;
    if (const JsonValue* const count = denials->find("rate_limited"))
        text += "\nChecks that exceeded a rate limit in the last 5 minutes: " + cell_text(count);
    if (const JsonValue* const count = denials->find("quota_exceeded"))
        text += "\nChecks that exceeded a quota in the last 5 minutes: " + cell_text(count) +
                ". If they cost more, add --cost or --meter.";
    return text;
}

// `quota` is a failed rule, or an item of `spentMeters`.
std::string quota_cause_text(const JsonValue& quota) {
    const std::string name = cell_text(quota.find("limitName"));
    const JsonValue* const cap = quota.find("overageCap");
    if (!cap) return "the customer's quota " + name + " has nothing left";
    return "the customer's own cap allows an overage of only " + cell_text(cap) +
           (quota.find("limitName") ? " on the quota " + name : "");
}

// Without a meter, the explained check may pass while all of the client's real checks get 429. The
// spent meters then come first.
enum class ExplanationLead : std::uint8_t { result, spent_meters };

std::string explanation_summary(const JsonValue& value, ExplanationLead lead) {
    const JsonValue* const decided = value.find("decidedBy");
    const std::string code = cell_text(value.find("code"));
    std::string result = code;
    const bool is_said = !decided || decided->kind != JsonKind::string || decided->text == code;
    if (!is_said) result += ", decided by " + cell_text(decided);
    if (value.find("unknown")) result += " (unknown: " + cell_text(value.find("unknown")) + ")";
    if (code == "valid") result += what_is_not_known(value.find("rules"));
    // Any other denial comes before the quotas are asked.
    if (code != "valid" && code != "rate_limited" && code != "quota_exceeded") return result;
    for (const JsonValue& rule : items_at(value, "rules"))
        if (code == "quota_exceeded" && rule.find("overageCap"))
            result += ", because " + quota_cause_text(rule);
    const bool meters_lead = lead == ExplanationLead::spent_meters && code == "valid";
    std::string meters;
    for (const JsonValue& spent : items_at(value, "spentMeters")) {
        meters += meters_lead && meters.empty() ? "checks" : "\nChecks";
        meters += " that use the meter " + cell_text(spent.find("meter")) +
                  " are denied, because " + quota_cause_text(spent) + ".";
    }
    if (!meters_lead || meters.empty()) return result + meters;
    return meters + "\nOther checks are " + result + ", as the table shows.";
}

// A person wants the cause of a denial. With --output, the table has every rule, as scripts expect.
enum class ShownRules : std::uint8_t { all, cause };

std::string explanation_text(const JsonValue& value, ExplanationLead lead, ShownRules shown) {
    constexpr Column columns[] = {{"RULE", "rule"},
                                  {"RESULT", "result"},
                                  {"SEQ", "event.seq"},
                                  {"EVENT", "event.type"},
                                  {"TIME", "event.time"},
                                  {"REASON", "event.reason"},
                                  optional_column("ACCOUNT", "account"),
                                  optional_column("LIMIT", "limit"),
                                  optional_column("NAMED LIMIT", "limitName"),
                                  optional_column("PLAN", "plan"),
                                  optional_column("RATE LIMIT", "rateLimit"),
                                  optional_column("QUOTA", "quota"),
                                  {"DETAIL", "detail", rule_detail_text}};
    Table table{titles_of(columns), {}};
    const auto& rules = items_at(value, "rules");
    const auto has_failed = [](const JsonValue& rule) {
        return cell_text(rule.find("result")) == "failed";
    };
    const bool is_short = shown == ShownRules::cause && std::ranges::any_of(rules, has_failed);
    for (const JsonValue& rule : rules)
        if (!is_short || has_failed(rule)) table.rows.push_back(row_of(rule, columns));
    drop_unused_columns(table, columns);
    return cell_text(value.find("keyId")) + " at " + cell_text(value.find("at")) + ": " +
           explanation_summary(value, lead) + recent_denials_text(value) + "\n\n" +
           table_text(table, 0) + (is_short ? "\nAdd `-o table` to see every rule.\n" : "");
}

}  // namespace

ExitCode verify_token(Api& api) {
    const TokenRead token = read_token(api);
    if (!token.problem.empty()) return api.fail(token.problem, ExitCode::usage);
    RequestBody body(api.line());
    body.set("token", json_text(token.text));
    body.text("workspace", "workspace");
    body.text("environment", "environment");
    if (api.line().has("scopes")) body.words("scopes", "scopes");
    body.resource("resource", "resource");
    body.text("ip", "ip");
    body.text("origin", "origin");
    body.number("cost", "cost");
    body.amounts("meter", "meters");
    body.truth("durable", "durable");
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", "/v1/verify", body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask(call);
    const auto verdict = api.understand(answer, {"valid", "code"});
    if (answer.status == 401) {
        return api.fail(
            "this is about your own key, not the one to check; a light edge knows only admin keys "
            "whose only scope is keys:verify or keys:check",
            verdict.error());
    }
    if (!verdict) return verdict.error();
    const ExitCode shown = api.show(*verdict);
    const bool is_valid = verdict->find("valid")->truth;
    return is_valid || shown != ExitCode::success ? shown : ExitCode::not_authorised;
}

ExitCode list_access(Api& api) {
    const bool is_range = api.line().has("since") || api.line().has("until");
    const std::span<const Column> columns =
        is_range ? std::span<const Column>(period_columns) : access_columns;
    Table ways{titles_of(other_way_columns), {}};
    const auto take_ways = [&](const JsonValue& page) {
        for (const JsonValue& way : items_at(page, "otherWays"))
            ways.rows.push_back(row_of(way, other_way_columns));
    };
    Parameters parameters = parameters_of(api.line(), {{"workspace", "workspace"},
                                                       {"scope", "scope"},
                                                       {"resource", "resource"},
                                                       {"as-of", "asOf"},
                                                       {"since", "since"},
                                                       {"until", "until"}});
    if (api.line().has("include-instants")) parameters.emplace_back("includeInstants", "true");
    const ExitCode listed = api.list("/v1/access", parameters, columns, {}, take_ways);
    if (listed == ExitCode::success && !ways.rows.empty()) {
        drop_unused_columns(ways, other_way_columns);
        if (api.list_format() != OutputFormat::table) {
            // Scripts expect a key in each item.
            for (const TableRow& way : ways.rows)
                api.note("another way in: " + way.front() + " (" + way.back() + ")");
        } else if (!print_all("\n" + table_text(ways, 0))) {
            return ExitCode::error;
        }
    }
    return listed;
}

ExitCode explain_key(Api& api) {
    Parameters parameters = parameters_of(api.line(), {{"at", "at"},
                                                       {"secret", "secret"},
                                                       {"meter", "meters"},
                                                       {"cost", "cost"},
                                                       {"scopes", "scopes"},
                                                       {"resource", "resource"},
                                                       {"environment", "environment"},
                                                       {"workspace", "workspace"},
                                                       {"ip", "ip"},
                                                       {"origin", "origin"}});
    if (const std::optional<std::string> file = api.line().value("derived")) {
        const FileText read = read_token_file(*file);
        if (!read.problem.empty())
            return api.fail("--derived: can't be read: " + read.problem, ExitCode::usage);
        const std::string_view claims = claims_part(read.text);
        if (claims.empty()) return api.fail("--derived: not a derived token", ExitCode::usage);
        parameters.emplace_back("derived", claims);
    }
    const std::string path =
        "/v1/keys/" + url_encoded(api.line().arguments.front()) + "/explanation";
    const ExplanationLead lead =
        api.line().has("meter") ? ExplanationLead::result : ExplanationLead::spent_meters;
    const ShownRules shown = api.line().has("output") ? ShownRules::all : ShownRules::cause;
    return api.show(
        api.call("GET", path + query_text(parameters)), {"keyId", "code", "rules"},
        [lead, shown](const JsonValue& value) { return explanation_text(value, lead, shown); });
}

}}  // namespace keyledger::tools
