#include "tools/keyledger/commands/offboard.hpp"

#include "tools/keyledger/terminal/terminal.hpp"

namespace keyledger { inline namespace tools {
namespace {

constexpr Column descendant_columns[] = {
    optional_column("ACTION", "action"),
    optional_column("OBSTACLE", "obstacle"),
    optional_column("WHY", "why"),
    {"KIND", "kind"},
    {"ID", "id"},
    {"HOW", "how"},
    {"EVENT", "seq"},
    {"NAME", "name"},
};

void print_descendants(const JsonValue& page, bool has_more) {
    Table table{titles_of(descendant_columns), {}};
    for (const JsonValue& item : items_at(page, "items"))
        table.rows.push_back(row_of(item, descendant_columns));
    drop_unused_columns(table, descendant_columns);
    const std::string text = table_text(table, 0);
    for (std::size_t from = 0, end = 0; (end = text.find('\n', from)) != text.npos; from = end + 1)
        print_error(text.substr(from, end - from));
    if (has_more) print_error("There may be more: `keys offboard --dry-run` lists everything.");
}

std::optional<ExitCode> confirm_offboarding(Api& api, const HttpCall& preview) {
    if (api.line().has("yes")) return {};
    if (!can_ask()) return refused_by_person(api, "offboard", "");
    const JsonValue page = TRY(api.understand(api.ask(preview), {"items"}));
    print_descendants(page, !text_at(page, "nextCursor").empty());
    return refused_by_person(api, "change", "Go ahead? Revocations can't be undone.");
}

}  // namespace

void warn_of_descendants(const Api& api, const JsonValue& key) {
    const JsonValue* left = key.find("descendants");
    if (!left) return;
    api.fail(
        "warning: these came from the key, and still work; if it leaked or its holder has left, "
        "end them with `keyledger keys offboard " +
            text_at(key, "id") + "`",
        ExitCode::success);
    print_descendants(*left, !true_at(*left, "complete"));
}

ExitCode run_keys_offboard(Api& api) {
    const CommandLine& line = api.line();
    const bool is_preview = line.has("dry-run");
    if (!is_preview && !line.has("customer-keys"))
        return api.fail("--customer-keys must be keep, suspend or revoke; --dry-run lists the keys",
                        ExitCode::usage);
    if (line.has("end-widened") && line.has("force"))
        return api.fail("--end-widened and --force can't be combined", ExitCode::usage);
    RequestBody body(line);
    body.set("customerKeys", json_text(line.value("customer-keys").value_or("keep")));
    body.words("keep", "keep");
    body.text("since", "since");
    body.truth("suspend", "suspend");
    body.truth("end-widened", "endWidened");
    body.truth("end-rules", "endRules");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const auto call = [&](const std::string& query) {
        return api.call("POST",
                        "/v1/keys/" + url_encoded(line.arguments.front()) + ":offboard?" + query,
                        body.text());
    };
    const std::string query = is_preview ? "limit=5000&preview=true" : "limit=5000";
    if (api.prints_curl()) return api.print_curl(call(query));
    if (!is_preview) {
        if (const auto refused = confirm_offboarding(api, call("limit=20&preview=true")))
            return *refused;
    }
    ItemStream output(api.list_format(), descendant_columns);
    std::string cursor;
    bool leaves_rule = false, needs_review = false;
    do {
        const auto page =
            api.understand(api.ask(call(query + "&cursor=" + url_encoded(cursor))), {"items"});
        if (!page && is_preview) return page.error();
        if (!page || !output.show(items_at(*page, "items")))
            return api.fail("offboarding is not finished; --dry-run shows what is left",
                            page ? ExitCode::error : page.error());
        for (const JsonValue& item : items_at(*page, "items")) {
            leaves_rule = leaves_rule || text_at(item, "why") == "would_widen";
            needs_review = needs_review || text_at(item, "action") == "review";
        }
        cursor = text_at(*page, "nextCursor");
    } while (!cursor.empty());
    if (!output.end()) return ExitCode::error;
    if (needs_review && (line.has("end-widened") || line.has("end-rules")))
        api.fail("warning: offboarding doesn't end what is marked review; go through those rows",
                 ExitCode::success);
    else if (needs_review && is_preview)
        api.fail("note: --end-widened and --end-rules may end some of the rows to review",
                 ExitCode::success);
    if (!leaves_rule) return ExitCode::success;
    return api.fail(std::string(is_preview ? "warning: " : "the rest has ended, but ") +
                        "the rules marked would_widen stay, because removing them could give "
                        "somebody more access; edit them with `keyledger identity set`",
                    is_preview ? ExitCode::success : ExitCode::conflict);
}

}}  // namespace keyledger::tools
