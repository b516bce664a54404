#include "tools/keyledger/api/api.hpp"

#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <string>

namespace keyledger { inline namespace tools {

namespace {

// Items as they come, in the form that was asked for.
class ListPrinter {
public:
    ListPrinter(OutputFormat format, std::span<const Column> columns)
        : format_(format), columns_(columns) {
        if (format_ == OutputFormat::csv) out_ = csv_heading(columns_);
    }

    void add(const JsonValue& item) {
        ++count_;
        switch (format_) {
            case OutputFormat::table:
                table_.rows.push_back(row_of(item, columns_));
                break;
            case OutputFormat::ndjson:
                append_json(out_, item);
                out_ += '\n';
                break;
            case OutputFormat::json:
                out_ += count_ == 1 ? "[\n" : ",\n";
                append_json(out_, item);
                break;
            case OutputFormat::csv:
                out_ += csv_item(item, columns_);
                break;
        }
    }

    // Prints a page's items; a table waits for all of them, since its columns are as wide as the
    // widest. False if they could not be written.
    bool end_page() {
        const bool is_written = print_all(out_);
        out_.clear();
        return is_written;
    }

    bool end() {
        if (format_ == OutputFormat::ndjson || format_ == OutputFormat::csv) return true;
        if (format_ == OutputFormat::json) return print_all(count_ == 0 ? "[]\n" : "\n]\n");
        table_.titles = titles_of(columns_);
        drop_unused_columns(table_, columns_);
        if (table_.rows.empty() && is_terminal(STDERR_FILENO)) print_error("none");
        return print_all(table_text(table_, columns_for(columns_, terminal_columns())));
    }

private:
    OutputFormat format_;
    std::span<const Column> columns_;
    Table table_;
    std::string out_;  // reused for each page
    std::uint64_t count_ = 0;
};

// Nothing where --limit is no whole number from 1 on.
std::optional<std::uint64_t> limit_of(const CommandLine& line, std::uint64_t usual) {
    const std::optional<std::string> text = line.value("limit");
    if (!text) return usual;
    const std::optional<std::uint64_t> limit = decimal_number(*text);
    return limit == 0U ? std::nullopt : limit;
}

// One record, with a column for each member.
std::string csv_of_object(const JsonValue& value) {
    std::vector<Column> columns;
    columns.reserve(value.items.size());
    for (const JsonValue& member : value.items) columns.push_back({member.name, member.name});
    return csv_heading(columns) + csv_item(value, columns);
}

Result<ApiAccess, Failure> read_server_and_credential(const CommandLine& line) {
    std::string url = line.value("url").value_or(variable_text("KEYLEDGER_URL"));
    if (url.empty()) url = default_server_url;
    const std::optional<ServerUrl> parsed = parse_api_url(url);
    // A webhook's URL that was given as --url by mistake must not be sent the admin token.
    const bool may_be_receiver = takes_flag(*line.command, "to-file") && line.has("url") &&
                                 !line.has("to") && !line.has("to-file");
    if (may_be_receiver && (!parsed || !parsed->prefix.empty())) {
        return Failure{
            "--url: names the keyledger server, and --to the receiver; if this is the server's "
            "URL, give it in KEYLEDGER_URL",
            ExitCode::usage};
    }
    if (!parsed) {
        std::string problem = line.has("url") ? "--url: " : "KEYLEDGER_URL: ";
        problem += api_url_rule;
        return Failure{problem, ExitCode::usage};
    }
    ApiAccess access{*parsed, line.value("ca").value_or(variable_text("KEYLEDGER_CA")), {}};
    TRY(access.credential.choose(access.url, line.value("token-file")));
    return access;
}

}  // namespace

Result<ApiAccess, Failure> api_access(const CommandLine& line) {
    auto access = read_server_and_credential(line);
    const std::string format = line.value("output").value_or("json");
    const std::vector<std::string> outputs = outputs_of(*line.command);
    if (std::ranges::count(outputs, format) > 0) return access;
    std::string problem = "--output: must be " + outputs.front();
    for (std::size_t i = 1; i < outputs.size(); ++i)
        problem += (i + 1 == outputs.size() ? " or " : ", ") + outputs[i];
    return Failure{problem, access ? ExitCode::usage : access.error().exit_code};
}

Api::Api(const CommandLine& line, ApiAccess access)
    : line_(line),
      authority_(access.authority),
      credential_(std::move(access.credential)),
      client_(std::move(access.url), std::move(access.authority)) {}

Api::Api(const CommandLine& line, AnswerLocally local)
    : line_(line), client_(ServerUrl{}, {}), local_(std::move(local)) {}

OutputFormat Api::format(OutputFormat elsewhere) const {
    const std::optional<std::string> asked = line_.value("output");
    if (!asked) return is_terminal(STDOUT_FILENO) ? OutputFormat::table : elsewhere;
    if (*asked == "table") return OutputFormat::table;
    if (*asked == "csv") return OutputFormat::csv;
    return *asked == "json" ? OutputFormat::json : OutputFormat::ndjson;
}

HttpCall Api::call(std::string method, std::string target, std::string body) const {
    HttpCall call{std::move(method), std::move(target), {}, std::move(body)};
    if (!call.body.empty()) call.headers.push_back({"Content-Type", "application/json"});
    if (call.method == "POST" && line_.has("no-wait")) call.target += "?wait=false";
    if (const auto key = line_.value("idempotency-key")) {
        call.headers.push_back({"Idempotency-Key", *key});
    }
    if (const auto revision = line_.value("if-match")) {
        const bool quoted = revision->starts_with('"');
        call.headers.push_back({"If-Match", quoted ? *revision : "\"" + *revision + "\""});
    }
    return call;
}

HttpAnswer Api::stream(const HttpCall& call, const HttpClient::Take& take) {
    return credential_.send(client_, call, take);
}

CurlCall Api::curl_call(const HttpCall& call) const {
    return {.url = client_.url(),
            .call = call,
            .has_token = credential_.exists(),
            .authority = authority_,
            .body_file = {},
            .before = {}};
}

ExitCode Api::print_curl(const HttpCall& call, std::string_view before_pipe) const {
    CurlCall shown = curl_call(call);
    shown.before = before_pipe;
    if (!before_pipe.empty()) shown.body_file = "-";
    return print_all(curl_text(shown)) ? ExitCode::success : ExitCode::error;
}

ExitCode Api::print_curl_stream(const HttpCall& call) const {
    CurlCall shown = curl_call(call);
    shown.streams = true;
    return print_all(curl_text(shown)) ? ExitCode::success : ExitCode::error;
}

ExitCode Api::show(const JsonValue& value, const Details& details) const {
    std::string out;
    switch (one_format()) {
        case OutputFormat::table:
            out = details ? details(value) : table_text(details_of(value), terminal_columns());
            break;
        case OutputFormat::json:
            out = indented_json(value);
            break;
        case OutputFormat::ndjson:
            out = to_json(value) + "\n";
            break;
        case OutputFormat::csv:
            out = csv_of_object(value);
            break;
    }
    return print_all(out) ? ExitCode::success : ExitCode::error;
}

ExitCode Api::show(const HttpCall& call, Promised promised, const Details& details) {
    if (prints_curl()) return print_curl(call);
    const JsonValue answer = TRY(understand(ask(call), promised));
    return show(answer, details);
}

Result<JsonValue, ExitCode> Api::understand(const HttpAnswer& answer, Promised promised,
                                            const PlaceNames& names, const TakeItem& take) const {
    Called<JsonValue> value = object_in(answer, promised, names, take);
    if (!value) return fail(value.error());
    return std::move(*value);
}

const std::vector<JsonValue>* Api::items_of(const JsonValue& page) const {
    return conclude(check_list(page)) == ExitCode::success ? &page.find("items")->items : nullptr;
}

ExitCode Api::pages(const std::string& path, const Parameters& parameters, const TakePage& take) {
    return walk_pages(path, parameters, {}, take);
}

ExitCode Api::each_item(const std::string& path, const Parameters& parameters,
                        const TakeOne& take) {
    std::optional<ExitCode> end;
    const auto take_item = [&](const JsonValue& item) {
        if (!end) end = take(item);
    };
    return walk_pages(path, parameters, take_item, [&](const auto&) { return end; });
}

// With `take_item`, `take_page` gets empty pages.
ExitCode Api::walk_pages(const std::string& path, const Parameters& parameters,
                         const TakeItem& take_item, const TakePage& take_page) {
    std::optional<ExitCode> end;
    const auto on_page = [&](const std::vector<JsonValue>& items) {
        end = take_page(items);
        return end ? ListStep::stop : ListStep::go_on;
    };
    const ExitCode code = conclude(walk_list(path, parameters, {on_page, take_item}));
    return end.value_or(code);
}

ExitCode Api::list(const std::string& path, const Parameters& parameters,
                   std::span<const Column> columns, const TakeItem& seen,
                   const TakeItem& on_members, std::uint64_t default_limit,
                   const std::function<bool()>& has_enough) {
    const std::optional<std::uint64_t> limit = limit_of(line_, default_limit);
    if (!limit) return fail("--limit: must be a whole number, at least 1", ExitCode::usage);
    if (prints_curl()) return print_curl(page_call(path, parameters, *limit, ""));
    ListPrinter printer(list_format(), columns);
    const TakeItem add = [&](const JsonValue& item) {
        printer.add(item);
        if (seen) seen(item);
    };
    const auto print = [&](const std::vector<JsonValue>&) -> Called<ListStep> {
        TRY(check_written(printer.end_page()));
        return has_enough && has_enough() ? ListStep::stop : ListStep::go_on;
    };
    const Called<> walked = walk_list(path, parameters,
                                      {.on_page = print,
                                       .on_item = add,
                                       .limit = *limit,
                                       .is_patient = false,
                                       .on_members = on_members});
    if (!walked) return fail(walked.error());
    return printer.end() ? ExitCode::success : ExitCode::error;
}

ExitCode Api::fail(const std::string& problem, ExitCode exit_code) const {
    return say(line_, problem, exit_code);
}

ExitCode Api::fail(const CallFailure& failure) const {
    const ExitCode exit_code = exit_code_of(failure.kind);
    for (const std::string& place : failure.places) note(place);
    for (const std::string& line : failure.lines) fail(line, exit_code);
    return exit_code;
}

ExitCode Api::conclude(const Called<>& result) const {
    return result ? ExitCode::success : fail(result.error());
}

void Api::note(const std::string& line) const {
    print_error(line);
}

ExitCode Api::fail(const HttpAnswer& answer, const PlaceNames& names) const {
    const ExitCode exit_code = fail(refusal(answer, names));
    return answer.status / 100 == 2 ? ExitCode::success : exit_code;
}

CallFailure Api::explain(const HttpAnswer& answer, const PlaceNames& names) const {
    // The server's text about API keys would mislead a person whose session has ended.
    if (answer.status == 401 && credential_.is_session() && !credential_.workload())
        return {FailureKind::not_authorised, {credential_.advice()}, answer.status};
    std::size_t places = 0, of_flags = 0;
    const PlaceNames named = [&](std::string_view place) {
        ++places;
        if (names) return names(place);
        const std::string flag = flag_at(line_, place);
        of_flags += flag.starts_with("--") ? 1 : 0;
        return flag == place ? source_of_member(line_, place) : flag;
    };
    CallFailure failure = ApiCalls::explain(answer, named);
    // What is wrong about flags alone is wrong on the command line, whoever finds it.
    if (answer.status == 400 && places > 0 && places == of_flags) failure.kind = FailureKind::usage;
    for (std::string& line : failure.lines) line = said_by_flags(line_, line);
    if (answer.status == 401 && !credential_.advice().empty())
        failure.lines.push_back(credential_.advice());
    return failure;
}

Parameters parameters_of(const CommandLine& line,
                         std::initializer_list<std::pair<const char*, const char*>> flags) {
    Parameters parameters;
    for (const auto& [flag, name] : flags) {
        if (const auto value = line.value(flag)) parameters.emplace_back(name, *value);
    }
    return parameters;
}

std::optional<ExitCode> refused_by_person(Api& api, const std::string& action,
                                          const std::string& question) {
    if (api.line().has("yes") || api.prints_curl()) return std::nullopt;
    if (!can_ask()) {
        return api.fail("can't ask for confirmation without a terminal; use --yes to " + action +
                            " without asking",
                        ExitCode::usage);
    }
    if (ask(question)) return std::nullopt;
    return api.fail("nothing was " + action + "d", ExitCode::error);
}

ExitCode with_api(const CommandLine& line, ExitCode (*command)(Api&)) {
    auto access = api_access(line);
    if (!access) return say(line, access.error());
    Api api(line, std::move(*access));
    return command(api);
}

}}  // namespace keyledger::tools
