// `keyledger erase` and `keyledger erasures list`: personal data that goes for good.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::string_view erasures_path = "/v1/erasures";
const Promised erasure_members{"seq", "keys", "finished"};

constexpr Column erasure_columns[] = {
    {"SEQ", "seq"},         {"TIME", "time"},         {"KEYS", "keys"},
    {"REVOKED", "revoked"}, {"FINISHED", "finished"},
};

std::string keys_text(const JsonValue& erasure, std::string_view member) {
    const std::uint64_t keys = number_at(erasure, member).value_or(0);
    return std::to_string(keys) + (keys == 1 ? " key" : " keys");
}

std::string erasure_text(const JsonValue& erasure) {
    const std::vector<JsonValue> nodes = items_at(erasure, "nodes");
    const auto outstanding = std::ranges::count_if(
        nodes, [](const JsonValue& node) { return cell_text(node.find("finished")) != "yes"; });
    const std::string deleted = outstanding == 0 ? "from all files of all nodes"
                                                 : std::to_string(outstanding) + " of " +
                                                       std::to_string(nodes.size()) +
                                                       " nodes have still to delete it";
    Table table;
    table.rows = {
        {"event", cell_text(erasure.find("seq"))},
        {"erased from", keys_text(erasure, "keys")},
        {"revoked", keys_text(erasure, "revoked")},
        {"deleted", deleted},
    };
    return table_text(table, terminal_columns());
}

// Who is asked knows what it is about.
std::optional<ExitCode> refused_at_terminal(Api& api, const std::string& owner,
                                            const std::string& body) {
    if (!can_ask() || api.line().has("yes")) return {};
    const HttpCall preview = api.call("POST", std::string(erasures_path) + "?preview=true", body);
    const Understood found = api.understand(api.ask(preview), erasure_members);
    if (!found.value) return found.exit_code;
    return refused_by_person(
        api, "erase",
        "Erase the personal data of " + owner + " from " + keys_text(*found.value, "keys") +
            ", of which " + std::to_string(number_at(*found.value, "workingKeys").value_or(0)) +
            " still work? This can't be undone.");
}

}  // namespace

ExitCode erase_person(Api& api) {
    const CommandLine& line = api.line();
    if (line.has("revoke") && line.has("keep"))
        return api.fail("--revoke and --keep exclude each other", ExitCode::usage);
    const std::string owner = *line.value("owner");
    RequestBody body(line);
    body.set("owner", json_text(owner));
    if (line.has("revoke")) body.set("keys", json_text("revoke"));
    if (line.has("keep")) body.set("keys", json_text("keep"));
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", std::string(erasures_path), body.text());
    if (api.prints_curl()) return api.print_curl(call);
    if (const auto refused = refused_at_terminal(api, owner, body.text())) return *refused;
    const Understood erasure = api.understand(api.ask(call), erasure_members);
    if (!erasure.value) return erasure.exit_code;
    if (!number_at(*erasure.value, "seq"))
        return api.fail("the ledger has no personal data of " + owner, ExitCode::not_found);
    return api.show(*erasure.value, erasure_text);
}

ExitCode list_past_erasures(Api& api) {
    if (!api.line().has("for-restore"))
        return api.list(std::string(erasures_path), {}, erasure_columns);
    const HttpCall call = api.call("GET", std::string(erasures_path) + "?format=list");
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask_patiently(call);
    if (answer.status != 200) return api.fail(answer);
    return print_all(answer.body) ? ExitCode::success : ExitCode::error;
}

}}  // namespace keyledger::tools
