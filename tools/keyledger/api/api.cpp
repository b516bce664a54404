#include "tools/keyledger/api/api.hpp"

#include "ledger/values/format_move.hpp"
#include "tools/keyledger/api/api_host.hpp"
#include "tools/keyledger/api/page_fetcher.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <limits>
#include <set>
#include <string>

namespace keyledger { inline namespace tools {

namespace {

constexpr int attempts_max = 8;
constexpr const char* not_ours = "; check that the URL is that of a keyledger server";
constexpr std::chrono::seconds first_wait{1}, longest_wait{15};

std::chrono::milliseconds wait_after(const HttpAnswer& answer, int attempt) {
    std::chrono::seconds wait = first_wait * (1 << std::min(attempt, 4));
    const std::string_view text = answer.header("Retry-After");
    int seconds = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (!text.empty() && error == std::errc() && seconds >= 0) wait = std::chrono::seconds(seconds);
    return std::min(wait, longest_wait);
}

constexpr std::uint64_t page_items_max = 1000;

// Items as they come, in the form that was asked for.
class ListPrinter {
public:
    ListPrinter(OutputFormat format, std::span<const Column> columns)
        : format_(format), columns_(columns) {}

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
        if (format_ == OutputFormat::ndjson) return true;
        if (format_ == OutputFormat::json) return print_all(count_ == 0 ? "[]\n" : "\n]\n");
        table_.titles = titles_of(columns_);
        drop_unused_columns(table_, columns_);
        if (table_.rows.empty() && is_terminal(STDERR_FILENO)) print_error("none");
        return print_all(table_text(table_, columns_for(columns_, terminal_columns())));
    }

    std::uint64_t count() const { return count_; }

private:
    OutputFormat format_;
    std::span<const Column> columns_;
    Table table_;
    std::string out_;  // reused for each page
    std::uint64_t count_ = 0;
};

// Nothing where --limit is no whole number from 1 on.
std::optional<std::uint64_t> limit_of(const CommandLine& line) {
    const std::optional<std::string> text = line.value("limit");
    if (!text) return std::numeric_limits<std::uint64_t>::max();
    const std::optional<std::uint64_t> limit = decimal_number(*text);
    return limit == 0U ? std::nullopt : limit;
}

// The cursors of one list, each of which may come once.
class Cursors {
public:
    bool is_new(const std::string& cursor) { return seen_.insert(cursor).second; }

    // The cursor that will probably be followed after this response.
    std::optional<std::string> expected_after(const HttpAnswer& answer) const {
        if (answer.status != 200) return std::nullopt;
        const std::optional<std::string> cursor = peek_next_cursor(answer.body);
        return cursor && !seen_.contains(*cursor) ? cursor : std::nullopt;
    }

private:
    std::set<std::string> seen_;
};

constexpr const char* without_end =
    "the server's list never ends: it returned the same nextCursor twice";

Parameters with_page(Parameters parameters, std::uint64_t limit, const std::string& cursor) {
    parameters.emplace_back("limit", std::to_string(limit));
    if (!cursor.empty()) parameters.emplace_back("cursor", cursor);
    return parameters;
}

}  // namespace

ApiAccess api_access(const CommandLine& line) {
    ApiAccess access;
    std::string url = line.value("url").value_or(variable_text("KEYLEDGER_URL"));
    if (url.empty()) url = default_server_url;
    const std::optional<ServerUrl> parsed = parse_api_url(url);
    // A webhook's URL that was given as --url by mistake must not be sent the admin token.
    const bool may_be_receiver = takes_flag(*line.command, "to-file") && line.has("url") &&
                                 !line.has("to") && !line.has("to-file");
    if (may_be_receiver && (!parsed || !parsed->prefix.empty())) {
        access.problem =
            "--url: names the keyledger server, and --to the receiver; if this is the server's "
            "URL, give it in KEYLEDGER_URL";
    } else if (parsed) {
        access.url = *parsed;
    } else {
        access.problem = line.has("url") ? "--url: " : "KEYLEDGER_URL: ";
        access.problem += api_url_rule;
    }
    access.authority = line.value("ca").value_or(variable_text("KEYLEDGER_CA"));
    const auto failure = access.credential.choose(access.url, line.value("token-file"));
    if (failure && access.problem.empty()) {
        access.problem = failure->what;
        access.exit_code = failure->exit_code;
    }
    const std::string format = line.value("output").value_or("json");
    const std::vector<std::string> outputs = outputs_of(*line.command);
    if (std::ranges::count(outputs, format) == 0) {
        access.problem = "--output: must be " + outputs.front();
        for (std::size_t i = 1; i < outputs.size(); ++i)
            access.problem += (i + 1 == outputs.size() ? " or " : ", ") + outputs[i];
        if (format == "csv" && line.command->words == "keys list")
            access.problem += "; `keyledger audit report inventory -o csv` writes all keys as CSV";
    }
    return access;
}

Api::Api(const CommandLine& line, ApiAccess access, ApiHost* host)
    : line_(line),
      host_(host),
      authority_(access.authority),
      credential_(std::move(access.credential)),
      client_(std::move(access.url), std::move(access.authority)) {}

OutputFormat Api::format(OutputFormat elsewhere) const {
    const std::optional<std::string> asked = line_.value("output");
    if (!asked) return is_terminal(STDOUT_FILENO) ? OutputFormat::table : elsewhere;
    if (*asked == "table") return OutputFormat::table;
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

HttpAnswer Api::ask(const HttpCall& call) {
    HttpAnswer answer = host_ ? host_->link.ask(call) : credential_.send(client_, call);
    if (const auto format = decimal_number(answer.header(format_moved_header)))
        fail(format_moved_text(*format), ExitCode::success);
    return answer;
}

HttpAnswer Api::stream(const HttpCall& call, const HttpClient::Take& take) {
    return credential_.send(client_, call, take);
}

HttpAnswer Api::ask_patiently(const HttpCall& call) {
    HttpAnswer answer = ask(call);
    for (int attempt = 0; attempt + 1 < attempts_max; ++attempt) {
        const bool may_pass = answer.status == 0 || answer.status == 429 || answer.status == 503;
        if (!may_pass || answer.interrupted) break;
        // A server has few places for jobs, so their callers do the longer waiting.
        if (host_ && (attempt > 1 || wait_after(answer, attempt) > first_wait)) break;
        // A single lost answer needs no message, but a wrong address must not look like a hang.
        if (attempt == 1 && answer.status == 0)
            fail(answer.problem + "; trying again", ExitCode::unavailable);
        client_.pause(wait_after(answer, attempt));
        answer = ask(call);
    }
    return answer;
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
    if (host_) {
        host_->result = value;
        return ExitCode::success;
    }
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
    }
    return print_all(out) ? ExitCode::success : ExitCode::error;
}

ExitCode Api::show(const HttpCall& call, Promised promised, const Details& details) {
    if (prints_curl()) return print_curl(call);
    const Understood answer = understand(ask(call), promised);
    return answer.value ? show(*answer.value, details) : answer.exit_code;
}

Understood Api::understand(const HttpAnswer& answer, Promised promised, const PlaceNames& names,
                           const TakeItem& take) const {
    if (answer.status / 100 != 2) return {{}, fail(answer, names)};
    const auto refuse = [this](const std::string& what) -> Understood {
        return {{}, fail("the server's response " + what + not_ours, ExitCode::error)};
    };
    if (answer.body.empty()) return refuse("is empty (" + std::to_string(answer.status) + ")");
    std::optional<JsonValue> value = parse_answer(answer.body, take);
    if (!value) return refuse("is not JSON");
    if (value->kind != JsonKind::object) return refuse("is not a JSON object");
    for (const std::string_view member : promised) {
        if (!value->find(member)) return refuse("has no `" + std::string(member) + "`");
    }
    say_stale_nodes(*value);
    return {std::move(value), ExitCode::success};
}

// The change stands, and some nodes may not know it for a while: whoever ended a key must hear
// that.
void Api::say_stale_nodes(const JsonValue& answer) const {
    for (const JsonValue& node : items_at(answer, "staleNodes")) {
        const JsonValue* const edge = node.find("edge");
        const std::string until = text_at(node, "until");
        const std::string where = (edge && edge->truth ? "edge " : "node ") + text_at(node, "id") +
                                  " at " + text_at(node, "api");
        const std::string warning =
            "warning: " + where +
            " could not be reached, and may still accept what you just disabled, until " +
            (until.empty() ? "it is reached again or stopped" : until);
        if (said_.insert(where).second) fail(warning, ExitCode::success);
    }
}

const std::vector<JsonValue>* Api::items_of(const JsonValue& page) const {
    const JsonValue* const items = page.find("items");
    const auto is_object = [](const JsonValue& item) { return item.kind == JsonKind::object; };
    const bool is_list = items && items->kind == JsonKind::array &&
                         std::all_of(items->items.begin(), items->items.end(), is_object);
    if (is_list) return &items->items;
    fail("the server's response is not a list" + std::string(not_ours), ExitCode::error);
    return nullptr;
}

void Api::note_removed_details(const HttpAnswer& answer) {
    const auto seq = decimal_number(answer.header("X-Ledger-Details-From"));
    if (!seq) return;
    details_from_ = std::max(details_from_, *seq);
    const std::string warning = "details from before event " + std::to_string(*seq) +
                                " were removed by the retention rule, and are missing here";
    if (said_.insert(warning).second) fail(warning, ExitCode::success);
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
    const auto page_at = [&](const std::string& cursor) {
        return call("GET", path + query_text(with_page(parameters, page_items_max, cursor)));
    };
    PageFetcher fetcher([this](const HttpCall& page) { return ask_patiently(page); },
                        [this] { client_.interrupt(); });
    Cursors cursors;
    details_from_ = 0;
    for (std::optional<std::string> cursor = ""; cursor;) {
        if (!cursors.is_new(*cursor)) return fail(without_end, ExitCode::error);
        const HttpAnswer said = fetcher.fetch(page_at(*cursor));
        const std::optional<std::string> expected = cursors.expected_after(said);
        if (expected && take_item) fetcher.prefetch(page_at(*expected));
        const Understood answer = understand(said, {"items", "nextCursor"}, {}, take_item);
        if (!answer.value) return answer.exit_code;
        note_removed_details(said);
        const std::vector<JsonValue>* const items = items_of(*answer.value);
        if (!items) return ExitCode::error;
        if (const auto end = take_page(*items)) return *end;
        const JsonValue* const next = answer.value->find("nextCursor");
        cursor = next->kind == JsonKind::string ? std::optional(next->text) : std::nullopt;
    }
    return ExitCode::success;
}

ExitCode Api::list(const std::string& path, const Parameters& parameters,
                   std::span<const Column> columns, const TakeItem& seen) {
    const std::optional<std::uint64_t> limit = limit_of(line_);
    if (!limit) return fail("--limit: must be a whole number, at least 1", ExitCode::usage);
    ListPrinter printer(list_format(), columns);
    const TakeItem add = [&](const JsonValue& item) {
        printer.add(item);
        if (seen) seen(item);
    };
    const auto page_at = [&](const std::string& cursor, std::uint64_t wanted) {
        return call("GET", path + query_text(with_page(parameters, wanted, cursor)));
    };
    PageFetcher fetcher([this](const HttpCall& page) { return ask(page); },
                        [this] { client_.interrupt(); });
    Cursors cursors;
    for (std::optional<std::string> cursor = ""; cursor;) {
        if (!cursors.is_new(*cursor)) return fail(without_end, ExitCode::error);
        const std::uint64_t left = *limit - printer.count();
        const HttpCall asked = page_at(*cursor, std::min(left, page_items_max));
        if (prints_curl()) return print_curl(asked);
        const HttpAnswer said = fetcher.fetch(asked);
        // Near the limit, the size of the next page depends on the number of items in this one.
        const std::optional<std::string> expected = cursors.expected_after(said);
        if (expected && left >= 2 * page_items_max)
            fetcher.prefetch(page_at(*expected, page_items_max));
        const Understood answer = understand(said, {"items", "nextCursor"}, {}, add);
        if (!answer.value) return answer.exit_code;
        note_removed_details(said);
        if (!items_of(*answer.value) || !printer.end_page()) return ExitCode::error;
        const JsonValue* const next = answer.value->find("nextCursor");
        const bool more = next->kind == JsonKind::string && printer.count() < *limit;
        cursor = more ? std::optional(next->text) : std::nullopt;
    }
    return printer.end() ? ExitCode::success : ExitCode::error;
}

ExitCode Api::fail(const std::string& problem, ExitCode exit_code) const {
    if (!host_) return say(line_, problem, exit_code);
    (exit_code == ExitCode::success ? host_->notices : host_->problems).push_back(problem);
    return exit_code;
}

void Api::note(const std::string& line) const {
    if (!host_) return print_error(line);
    host_->notices.push_back(line);
}

ExitCode Api::fail(const HttpAnswer& answer, const PlaceNames& names) const {
    if (host_) host_->refusal = answer.status;
    // The server's text about API keys would mislead a person whose session has ended.
    if (answer.status == 401 && credential_.is_session() && !credential_.workload())
        return fail(credential_.advice(), ExitCode::not_authorised);
    std::size_t places = 0, of_flags = 0;
    const PlaceNames named = [&](std::string_view place) {
        ++places;
        if (names) return names(place);
        const std::string flag = flag_at(line_, place);
        of_flags += flag.starts_with("--") ? 1 : 0;
        return flag;
    };
    const std::vector<std::string> lines = failure_lines(answer, named);
    // What is wrong about flags alone is wrong on the command line, whoever finds it.
    const bool is_usage = answer.status == 400 && places > 0 && places == of_flags;
    const ExitCode exit_code = is_usage ? ExitCode::usage : exit_code_of(answer.status);
    for (const std::string& line : lines) fail(said_by_flags(line_, line), exit_code);
    if (answer.status == 401 && !credential_.advice().empty())
        fail(credential_.advice(), exit_code);
    return exit_code;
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
    ApiAccess access = api_access(line);
    if (!access.problem.empty()) return say(line, access.problem, access.exit_code);
    Api api(line, std::move(access));
    return command(api);
}

}}  // namespace keyledger::tools
