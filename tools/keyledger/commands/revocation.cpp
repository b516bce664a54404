#include "tools/keyledger/commands/revocation.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/base/unicode.hpp"
#include "tools/keyledger/commands/offboard.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t list_file_bytes_max = 256u * 1024 * 1024;
constexpr std::size_t usage_asked_max = 1000;  // a question for each key; beyond, it is left out

std::string parts_key(const Api& api, std::size_t part) {
    const std::optional<std::string> key = api.line().value("idempotency-key");
    return part == 0 || !key ? std::string() : *key + "-" + std::to_string(part + 1);
}

}  // namespace

ListedLines read_lines(const std::string& file) {
    const FileText read =
        within_line_limit(file == "-" ? read_descriptor(STDIN_FILENO, list_file_bytes_max)
                                      : read_file(file, list_file_bytes_max));
    if (!read.problem.empty()) return {{}, file + ": can't be read: " + read.problem};
    ListedLines result;
    // jq without -r adds quotes, and a spreadsheet the separators of empty columns.
    constexpr std::string_view padding = " \t\"',;";
    for (const NumberedLine& line : numbered_lines(read.text)) {
        std::string text = tidied(line.text);
        text.erase(text.find_last_not_of(padding) + 1);
        text.erase(0, text.find_first_not_of(padding));
        if (!text.empty()) result.lines.push_back({line.number, std::move(text)});
    }
    return result;
}

std::optional<ExitCode> refused_by_person(Api& api, const std::string& what) {
    return refused_by_person(api, "revoke", "Revoke " + what + "? This can't be undone.");
}

HttpCall part_of(const Api& api, std::size_t part, std::string target, std::string body) {
    HttpCall call = api.call("POST", std::move(target), std::move(body));
    for (HttpHeader& header : call.headers) {
        if (header.name == "Idempotency-Key" && part > 0) header.value = parts_key(api, part);
    }
    return call;
}

std::optional<JsonValue> Results::ask(const HttpCall& call, Promised promised,
                                      std::optional<ExitCode>& failed) {
    if (api_.prints_curl()) {
        const ExitCode printed = api_.print_curl(call);
        if (printed != ExitCode::success) failed = printed;
        return std::nullopt;
    }
    auto answer = api_.understand(api_.ask(call), promised);
    if (answer) return std::move(*answer);
    failed = answer.error();
    return std::nullopt;
}

std::optional<ExitCode> Results::take_key(const HttpCall& call) {
    std::optional<ExitCode> failed;
    std::optional<JsonValue> key = ask(call, {"id", "status"}, failed);
    if (!key) return failed;
    if (key->find("status")->text != "revoked") {
        return api_.fail("the server's response does not confirm the revocation", ExitCode::error);
    }
    warn_of_descendants(api_, *key);
    items_.items.push_back(with_usage(std::move(*key)));
    return std::nullopt;
}

std::optional<ExitCode> Results::take_items(const HttpCall& call, std::string_view member,
                                            std::optional<std::size_t> count) {
    std::optional<ExitCode> failed;
    const std::optional<JsonValue> value = ask(call, {"items"}, failed);
    if (!value) return failed;
    const std::vector<JsonValue>* const items = api_.items_of(*value);
    if (!items) return ExitCode::error;
    const bool is_whole =
        std::all_of(items->begin(), items->end(),
                    [member](const JsonValue& item) { return item.find(member) != nullptr; });
    if (!is_whole || items->size() != count.value_or(items->size())) {
        return api_.fail("the server's response does not have a result for each item",
                         ExitCode::error);
    }
    for (const JsonValue& item : *items) items_.items.push_back(with_usage(item));
    unknown_ = items_at(*value, "unknown");
    return std::nullopt;
}

// Where the answer does not tell when the key was used, and how often in the last 24 hours,
// that is asked for. The revocation stands whatever comes of it.
JsonValue Results::with_usage(JsonValue item) {
    const JsonValue* id = item.find("keyId");
    if (!id) id = item.find("id");
    const bool is_key = id && id->kind == JsonKind::string;
    if (item.find("usesLast24h") || !is_key || ++usage_asked_ > usage_asked_max) return item;
    HttpCall call;
    call.target = "/v1/keys/" + url_encoded(id->text) + "/usage?since=-24h&bucket=1m";
    const HttpAnswer answer = api_.ask(call);
    FaultList faults;
    const std::optional<JsonValue> usage = parse_json(answer.body, faults);
    if (answer.status != 200 || !usage) return item;
    JsonValue counts;
    counts.kind = JsonKind::object;
    counts.name = "usesLast24h";
    for (const JsonValue& member : usage->items) {
        const bool is_count = member.name == "total" || member.name == "cost";
        if (is_count || member.name == "outcomes") counts.items.push_back(member);
        if (member.name == "lastUsedAt" && !item.find(member.name)) item.items.push_back(member);
    }
    item.items.push_back(std::move(counts));
    return item;
}

ExitCode Results::show() const {
    if (api_.prints_curl()) return ExitCode::success;
    std::string out;
    switch (api_.list_format()) {
        case OutputFormat::json:
            out = indented_json(items_);
            break;
        case OutputFormat::ndjson:
            for (const JsonValue& item : items_.items) out += to_json(item) + "\n";
            break;
        case OutputFormat::csv:  // this command doesn't offer it
        case OutputFormat::table:
            out = table();
            break;
    }
    return print_all(out) ? ExitCode::success : ExitCode::error;
}

ExitCode Results::end(const std::string& what) const {
    const ExitCode shown = show();
    if (can_ask() && !api_.prints_curl()) {
        print_error(std::to_string(items_.items.size()) + " " + what);
    }
    return shown;
}

std::string Results::table() const {
    if (items_.items.empty()) return {};
    Table table{titles_of(columns_), {}};
    for (const JsonValue& item : items_.items) table.rows.push_back(row_of(item, columns_));
    return table_text(table, terminal_columns());
}

}}  // namespace keyledger::tools
