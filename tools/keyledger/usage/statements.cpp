#include "tools/keyledger/usage/statements.hpp"

#include "http/text/json_build.hpp"
#include "tools/keyledger/api/customer_path.hpp"
#include "tools/keyledger/terminal/terminal.hpp"
#include "tools/keyledger/usage/billing.hpp"
#include "tools/keyledger/usage/held_rows.hpp"
#include "tools/keyledger/usage/list_splitter.hpp"

#include <charconv>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

std::span<const JsonValue> meters_of_statement(const JsonValue& statement) {
    const JsonValue* const meters = statement.find("meters");
    return meters ? std::span(meters->items) : std::span<const JsonValue>();
}

std::string statement_meters_text(const JsonValue& statement) {
    std::string text;
    for (const JsonValue& meter : meters_of_statement(statement)) {
        const JsonValue name = json_text(meter.name);
        text += (text.empty() ? "" : " ") + cell_text(&name) + "=" + cell_text(meter.find("cost"));
        for (const std::string part : {"overage", "adjustments"})
            if (const JsonValue* units = meter.find(part); units && units->text != "0")
                text += " (" + part + " " + cell_text(units) + ")";
    }
    return text.empty() ? "-" : text;
}

constexpr Column statement_columns[] = {
    {"OWNER", "owner"},
    {"PLAN", "plan"},
    {"FROM", "from"},
    {"UNTIL", "until"},
    {"INCLUDED", "included"},
    {"COST", "cost"},
    {"ADJUSTMENTS", "adjustments"},
    {"FINAL", "final"},
    {"NAME", "name"},
};

// The columns that CSV has for each meter. A statement lacks the last three for `cost` too.
struct LineSum {
    const char* column;
    const char* member;
    bool is_adjustment;
};
constexpr LineSum line_sums[] = {
    {"cost", "cost", false},
    {"fromPlan", "fromPlan", false},
    {"fromCredits", "fromCredits", false},
    {"overage", "overage", false},
    {"adjustments", "cost", true},
    {"adjustmentsFromPlan", "fromPlan", true},
    {"adjustmentsFromCredits", "fromCredits", true},
    {"adjustmentsOverage", "overage", true},
};

struct ReceivedStatements {
    HeldRows rows{};
    std::uint64_t unfinished = 0, with_gaps = 0;
    std::set<std::string> meters{};
    JsonValue rest{};  // the list without its items

    bool add(std::string_view text) {
        const std::optional<JsonValue> item = parse_answer(text);
        const auto has = [&](std::string_view name, JsonKind kind) {
            const JsonValue* member = item ? item->find(name) : nullptr;
            return member && member->kind == kind;
        };
        if (!has("id", JsonKind::string) || !has("cost", JsonKind::number) ||
            !has("adjustments", JsonKind::number) || !has("final", JsonKind::boolean) ||
            !has("gaps", JsonKind::array))
            return false;
        if (!item->find("final")->truth) ++unfinished;
        if (!item->find("gaps")->items.empty()) ++with_gaps;
        for (const JsonValue& meter : meters_of_statement(*item)) meters.insert(meter.name);
        return rows.add(text);
    }
};

Result<void, ExitCode> receive_statements(Api& api, const HttpCall& call,
                                          ReceivedStatements& received) {
    ListSplitter list([&](std::string_view item) { return received.add(item); },
                      held_row_bytes_max);
    const HttpAnswer answer =
        download_rows(api, call, [&](std::string_view piece) { return list.add(piece); });
    if (!received.rows.problem().empty()) return api.fail(received.rows.problem(), ExitCode::error);
    if (list.has_failed())
        return api.fail("the server's response is not a list of statements", ExitCode::error);
    if (answer.status / 100 != 2) return api.fail(answer);
    const std::optional<JsonValue> rest = list.finish();
    if (!rest || number_at(*rest, "count") != received.rows.size())
        return api.fail("the statements are incomplete, so none was printed", ExitCode::error);
    received.rest = *rest;
    return {};
}

// Returns whether anything may make an invoice wrong.
bool warn_about_statements(const Api& api, const ReceivedStatements& received) {
    const auto warn = [&](std::uint64_t count, const std::string& what) {
        if (count == 0) return;
        api.fail("warning: " + what + ": " + std::to_string(count) + " of " +
                     std::to_string(received.rows.size()),
                 ExitCode::success);
    };
    warn(received.unfinished, "statements that are not final yet");
    warn(received.with_gaps, "statements that may lack checks (see `gaps`)");
    return received.unfinished > 0 || received.with_gaps > 0;
}

// Without a meter, those of `lines`: null if the statement has no split.
JsonValue sum_of_lines(const JsonValue& statement, const std::string& meter,
                       const LineSum& wanted) {
    const JsonValue* const lines = statement.find(meter.empty() ? "lines" : "meterLines");
    if (!lines || lines->kind != JsonKind::array)
        return meter.empty() ? JsonValue{} : json_number("0");
    std::uint64_t sum = 0;  // unsigned, so that a damaged answer can't overflow it
    for (const JsonValue& line : lines->items) {
        if (text_at(line, "meter") != meter) continue;
        const JsonValue* const number = line.find(wanted.member);
        if (!number || true_at(line, "adjustment") != wanted.is_adjustment) continue;
        const std::string& text = number->text;
        std::int64_t units = 0;
        if (std::from_chars(text.data(), text.data() + text.size(), units).ec != std::errc{})
            return {};
        sum += static_cast<std::uint64_t>(units);
    }
    return json_number(std::to_string(static_cast<std::int64_t>(sum)));
}

JsonValue flat_statement(const JsonValue& statement, const std::vector<JsonValue>& environments,
                         const std::set<std::string>& meters) {
    const auto units = [&](std::string_view member, const std::string& environment) {
        const JsonValue* const all = statement.find(member);
        const JsonValue* const one = all ? all->find(environment) : nullptr;
        return one ? *one : json_number("0");
    };
    JsonValue flat = json_object();
    for (const JsonValue& member : statement.items)
        if (member.kind != JsonKind::array) flat.items.push_back(member);
    for (const LineSum& sum : std::span(line_sums).last(3))
        add_member(flat, sum.column, sum_of_lines(statement, "", sum));
    for (const std::string& meter : meters)
        for (const LineSum& sum : line_sums)
            add_member(flat, "meters." + meter + "." + sum.column,
                       sum_of_lines(statement, meter, sum));
    add_member(flat, "gaps", json_number(items_at(statement, "gaps").size()));
    for (const JsonValue& name : environments) {
        add_member(flat, "cost." + name.text, units("environments", name.text));
        add_member(flat, "adjustments." + name.text, units("adjustmentsByEnvironment", name.text));
    }
    return flat;
}

bool print_statement_rows(const Api& api, ReceivedStatements& received) {
    const bool for_excel = api.line().has("excel");
    if (!for_excel && api.line().value("output") != "csv") {
        std::vector<Column> columns(std::begin(statement_columns), std::end(statement_columns));
        if (!received.meters.empty())
            columns.push_back({"METERS", "meters", statement_meters_text});
        return received.rows.print(api.list_format(), columns);
    }
    std::vector<std::string> members{"id",   "customer", "owner",    "name",        "plan",
                                     "from", "until",    "timeZone", "included",    "allowed",
                                     "cost", "credits",  "refunded", "adjustments", "excess",
                                     "gaps", "final"};
    const std::vector<JsonValue>& environments = items_at(received.rest, "environments");
    for (const JsonValue& name : environments)
        members.insert(members.end(), {"cost." + name.text, "adjustments." + name.text});
    members.insert(members.end(),
                   {"fromPlan", "fromCredits", "overage", "status", "adjustmentsFromPlan",
                    "adjustmentsFromCredits", "adjustmentsOverage"});
    for (const JsonValue& name : items_at(received.rest, "meters"))
        received.meters.insert(name.text);
    for (const std::string& meter : received.meters)
        for (const LineSum& sum : line_sums)
            members.push_back("meters." + meter + "." + sum.column);
    return received.rows.print_csv(
        members, {"owner", "name", "plan"}, for_excel ? CsvFor::excel : CsvFor::programs,
        [&](const JsonValue& row) { return flat_statement(row, environments, received.meters); });
}

ExitCode print_statements_of(Api& api, const std::string& path) {
    TRY(check_excel_flag(api));
    Parameters parameters =
        parameters_of(api.line(), {{"period", "period"}, {"ended-after", "endedAfter"}});
    // --owner only filters the list, but a customer's own route would default to all periods.
    if (parameters.empty() && api.line().has("owner")) parameters.emplace_back("period", "last");
    HttpCall call = api.call("GET", path + "/statements" + query_text(parameters));
    // A node that lags would leave out usage without a sign.
    call.headers.push_back({"X-Ledger-At-Least", "latest"});
    if (api.prints_curl()) return api.print_curl_stream(call);
    ReceivedStatements received;
    TRY(receive_statements(api, call, received));
    if (warn_about_statements(api, received) && api.line().has("strict"))
        return api.fail("nothing was printed, because of --strict", ExitCode::conflict);
    if (received.rows.size() == 0 && api.list_format() == OutputFormat::table) api.note("none");
    if (print_statement_rows(api, received)) {
        if (const auto until = time_at(received.rest, "endedUntil"))
            api.note("continue with --ended-after " + to_rfc3339(*until));
        return ExitCode::success;
    }
    if (!received.rows.problem().empty()) return api.fail(received.rows.problem(), ExitCode::error);
    return is_reader_gone() ? ExitCode::success : ExitCode::error;
}

}  // namespace

ExitCode print_all_statements(Api& api) {
    if (api.line().has("owner")) return print_customer_statements(api);
    return print_statements_of(api,
                               "/v1/workspaces/" + url_encoded(*api.line().value("workspace")));
}

ExitCode print_customer_statements(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return print_statements_of(api, path);
}

}}  // namespace keyledger::tools
