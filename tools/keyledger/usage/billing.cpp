#include "tools/keyledger/usage/billing.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/moment.hpp"
#include "tools/keyledger/terminal/terminal.hpp"
#include "tools/keyledger/usage/exported_usage.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace tools {
namespace {

std::string usage_path_of(const CommandLine& line) {
    return "/v1/workspaces/" + url_encoded(*line.value("workspace")) + "/usage";
}

// Nothing if a flag is wrong, which has been reported then.
std::optional<Parameters> usage_parameters(const Api& api) {
    using namespace std::chrono;
    const CommandLine& line = api.line();
    Parameters parameters = parameters_of(line, {{"since", "since"},
                                                 {"until", "until"},
                                                 {"environment", "environment"},
                                                 {"owner", "owner"},
                                                 {"account", "account"},
                                                 {"bucket", "bucket"},
                                                 {"units", "units"},
                                                 {"order", "order"}});
    parameters.emplace_back("by", line.value("by").value_or("key"));
    const std::optional<std::string> named = line.value("month");
    if (!named) return parameters;
    if (line.has("since") || line.has("until")) {
        api.fail("--month can't be combined with --since or --until", ExitCode::usage);
        return {};
    }
    const std::optional<Timestamp> start = parse_time(*named + "-01", {}, TimeRole::past);
    if (!start) {
        api.fail("--month: must be a year and a month, such as 2026-11", ExitCode::usage);
        return {};
    }
    const sys_days end(year_month_day(floor<days>(*start)) + months(1));
    parameters.emplace_back("since", to_rfc3339(*start));
    parameters.emplace_back("until", to_rfc3339(Timestamp(end)));
    return parameters;
}

// Warns of everything that may make an invoice wrong, and returns whether there was anything.
bool warn_about_usage(const Api& api, const JsonValue& totals, Timestamp now) {
    std::vector<std::string> warnings;
    if (totals.find("rounded")) {
        warnings.push_back("the period was rounded to whole days in UTC: " +
                           text_at(totals, "since") + " to " + text_at(totals, "until"));
    }
    if (time_at(totals, "until") > now) warnings.emplace_back("the period is not over yet");
    for (const JsonValue& gap : items_at(totals, "gaps")) {
        warnings.push_back("checks from " + text_at(gap, "from") + " to " + text_at(gap, "until") +
                           " may be missing (UsageGap, event " + cell_text(gap.find("seq")) + ")");
    }
    for (const std::string& warning : warnings)
        api.fail("warning: " + shown_text(warning), ExitCode::success);
    return !warnings.empty();
}

// Names a mistyped filter, which could pass for a period without usage.
Result<void, ExitCode> check_usage_filters(Api& api) {
    struct Filter {
        const char *flag, *list, *problem;
    };
    constexpr Filter filters[] = {
        {"account", "/accounts?ids=", "--account: the workspace has no such account"},
        {"key", "/keys?ids=", "--key: the workspace has no such key"},
    };
    const std::string home = "/v1/workspaces/" + url_encoded(*api.line().value("workspace"));
    for (const Filter& filter : filters) {
        const std::optional<std::string> value = api.line().value(filter.flag);
        if (!value) continue;
        const HttpCall call = api.call("GET", home + filter.list + url_encoded(*value));
        const JsonValue page = TRY(api.understand(api.ask(call), {"items"}));
        if (items_at(page, "items").empty()) return api.fail(filter.problem, ExitCode::not_found);
    }
    return {};
}

ExitCode show_usage_answer(Api& api, const JsonValue& answer, const std::vector<JsonValue>& rows,
                           std::span<const Column> columns) {
    if (rows.empty()) TRY(check_usage_filters(api));
    if (api.list_format() == OutputFormat::json) return api.show(answer);
    ItemStream out(api.list_format(), columns);
    const bool is_shown = out.show(rows) && out.end();
    return is_shown || is_reader_gone() ? ExitCode::success : ExitCode::error;
}

}  // namespace

Result<void, ExitCode> check_excel_flag(const Api& api) {
    if (!api.line().has("excel")) return {};
    if (api.line().value("output").value_or("csv") != "csv")
        return api.fail("--excel: works only with -o csv", ExitCode::usage);
    if (is_terminal(STDOUT_FILENO))
        return api.fail("--excel: can't print to a terminal; add > FILE.csv", ExitCode::usage);
    return {};
}

HttpAnswer download_rows(Api& api, const HttpCall& call, const HttpClient::Take& take) {
    constexpr int attempts = 10;
    for (int attempt = 1;; ++attempt) {
        HttpAnswer answer = api.stream(call, take);
        if (answer.status != 503 || attempt == attempts) return answer;
        api.client().pause(std::chrono::seconds(1));
    }
}

ExitCode export_usage_rows(Api& api) {
    const CommandLine& line = api.line();
    if (!line.has("month") && !line.has("since"))
        return api.fail("give the period with --month or --since", ExitCode::usage);
    const bool for_excel = line.has("excel");
    TRY(check_excel_flag(api));
    const std::optional<Parameters> parameters = usage_parameters(api);
    if (!parameters) return ExitCode::usage;
    HttpCall call = api.call("GET", usage_path_of(line) + ":export" + query_text(*parameters));
    // A node that lags would leave out usage without a sign.
    call.headers.push_back({"X-Ledger-At-Least", "latest"});
    if (api.prints_curl()) return api.print_curl_stream(call);
    const std::string by = line.value("by").value_or("key");
    ExportedUsage usage(by == "key" ? "keyId" : by);
    const HttpAnswer answer =
        download_rows(api, call, [&](std::string_view piece) { return usage.add(piece); });
    if (answer.status == 400) TRY(check_usage_filters(api));
    if (usage.problem().empty() && answer.status != 200) return api.fail(answer);
    const JsonValue* totals = usage.finish();
    if (!totals) return api.fail(usage.problem(), ExitCode::error);
    if (number_at(*totals, "rows") == 0U) TRY(check_usage_filters(api));
    const Timestamp now = answer.date() ? Timestamp(*answer.date()) : system_clock().now();
    if (warn_about_usage(api, *totals, now) && line.has("strict"))
        return api.fail("nothing was exported, because of --strict", ExitCode::conflict);
    const std::string output = for_excel ? "excel" : line.value("output").value_or("");
    if (usage.print(output, api.list_format(), *line.value("workspace"))) return ExitCode::success;
    if (!usage.problem().empty()) return api.fail(usage.problem(), ExitCode::error);
    return is_reader_gone() ? ExitCode::success : ExitCode::error;
}

ExitCode show_top_usage(Api& api) {
    std::optional<Parameters> parameters = usage_parameters(api);
    if (!parameters) return ExitCode::usage;
    parameters->emplace_back("limit", api.line().value("limit").value_or("10"));
    const std::string by = api.line().value("by").value_or("key");
    std::vector<Column> columns;
    if (by == "key") columns = {{"KEY", "keyId"}, {"NAME", "name"}};
    if (by == "account") columns = {{"ACCOUNT", "account"}, {"NAME", "name"}};
    columns.insert(
        columns.end(),
        {{"OWNER", "owner"}, {"ALLOWED", "allowed"}, {"DENIED", "denied"}, {"COST", "cost"}});
    if (api.line().has("previous")) {
        parameters->emplace_back("previous", "true");
        columns.insert(columns.end(), {{"ALLOWED BEFORE", "previous.allowed"},
                                       {"DENIED BEFORE", "previous.denied"},
                                       {"COST BEFORE", "previous.cost"}});
    }
    const HttpCall call = api.call("GET", usage_path_of(api.line()) + query_text(*parameters));
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask(call);
    if (answer.status == 400) TRY(check_usage_filters(api));
    const JsonValue ranking = TRY(api.understand(answer, {"items", "rows"}));
    const std::vector<JsonValue>* items = api.items_of(ranking);
    if (!items) return ExitCode::error;
    return show_usage_answer(api, ranking, *items, columns);
}

ExitCode show_usage_refusals(Api& api) {
    std::vector<Column> columns = {
        {"CODE", "code"},
        {"BY", "by"},
        {"RESOLVED", "resolved"},
        {"COUNT", "count"},
        {"FIRST", "firstAt"},
        {"LAST", "lastAt"},
        {"LAST KEY", "keyId"},
        optional_column("RESETS", "quota.resetsAt"),
        optional_column("VALUES", "values"),
    };
    const CommandLine& line = api.line();
    Parameters parameters =
        parameters_of(line, {{"account", "account"}, {"owner", "owner"}, {"key", "key"}});
    if (parameters.size() != 1)
        return api.fail("give one of --account, --owner and --key", ExitCode::usage);
    if (const auto since = line.value("since")) parameters.emplace_back("since", *since);
    const HttpCall call =
        api.call("GET", usage_path_of(line) + ":refusals" + query_text(parameters));
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue found = TRY(api.understand(api.ask(call), {"causes", "complete"}));
    const auto names_limit = [](const JsonValue& cause) { return cause.find("exceeded"); };
    if (std::ranges::any_of(items_at(found, "causes"), names_limit))
        columns.push_back({"LIMIT", "exceeded"});
    if (!found.find("complete")->truth)
        api.fail("warning: there are too many keys to find every cause", ExitCode::success);
    return show_usage_answer(api, found, items_at(found, "causes"), columns);
}

}}  // namespace keyledger::tools
