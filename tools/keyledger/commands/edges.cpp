#include "tools/keyledger/commands/edges.hpp"

#include "ledger/base/log_value.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rules/edges.hpp"
#include "ledger/values/identifiers.hpp"
#include "tools/keyledger/commands/deletion.hpp"
#include "tools/keyledger/commands/new_secret.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr const char* edges_route = "/v1/edges";
constexpr const char* groups_route = "/v1/edge-groups";

std::string milliseconds_cell(const JsonValue& edge, std::string_view member) {
    const std::optional<std::uint64_t> length = number_at(edge, member);
    if (!length) return "-";
    if (*length < 10'000) return std::to_string(*length) + " ms";
    return length_text(std::chrono::milliseconds(*length));
}

std::string edge_state_cell(const JsonValue& edge) {
    return cell_text(edge.find("state")) +
           (true_at(edge, "renewalsFail") ? ", renewals fail" : "") +
           (edge.find("keepsRestrictions") ? ", keeps restrictions" : "");
}

std::string report_lag_cell(const JsonValue& edge) {
    const bool is_overdue = true_at(edge, "reportsOverdue");
    return milliseconds_cell(edge, "reportLagMs") + (is_overdue ? " (overdue)" : "");
}

constexpr std::array<Column, 8> light_edge_columns{{
    {"ID", "id"},
    {"NAME", "name"},
    {"GROUP", "group"},
    {"STATE", {}, edge_state_cell},
    {"ROUND TRIP", {}, [](const JsonValue& e) { return milliseconds_cell(e, "roundTripMs"); }},
    {"LAST HEARD", {}, [](const JsonValue& e) { return milliseconds_cell(e, "lastContactMs"); }},
    {"VERSION", "version"},
    {"REPORT LAG", {}, report_lag_cell},
}};

constexpr std::array<Column, 5> edge_group_columns{{
    {"ID", "id"},
    {"NAME", "name"},
    {"EDGES", "edges"},
    {"DISCLOSE", "disclose"},
    {"WORKSPACES", "workspaces"},
}};

// Reads a list that the server returns in one piece.
Result<JsonValue, ExitCode> read_unpaged(Api& api, const char* route) {
    JsonValue list = TRY(api.understand(api.ask({"GET", route, {}, {}}), {"items"}));
    if (!api.items_of(list)) return ExitCode::error;
    return list;
}

ExitCode print_unpaged(const Api& api, const std::vector<JsonValue>& items,
                       std::span<const Column> columns) {
    const bool is_table = api.list_format() == OutputFormat::table;
    if (items.empty() && is_table && is_terminal(STDERR_FILENO)) print_error("none");
    ItemStream stream(api.list_format(), columns);
    return stream.show(items) && stream.end() ? ExitCode::success : ExitCode::error;
}

Result<std::string, ExitCode> resolve_listed_name(Api& api, const char* route,
                                                  const std::string& kind,
                                                  const std::string& name) {
    if (name.empty()) return api.fail("the " + kind + "'s name is empty", ExitCode::usage);
    if (api.prints_curl())
        return api.fail("--curl needs the " + kind + "'s ID, not its name", ExitCode::usage);
    const JsonValue list = TRY(read_unpaged(api, route));
    std::vector<std::string> ids;
    for (const JsonValue& item : items_at(list, "items"))
        if (text_at(item, "name") == name) ids.push_back(cell_text(item.find("id")));
    if (ids.size() == 1 && ids.front().empty()) return ExitCode::error;
    if (ids.size() == 1) return ids.front();
    if (ids.empty()) return api.fail("no " + kind + " has this name", ExitCode::not_found);
    const std::string problem = "more than one " + kind + " is named " + log_value(name);
    return api.fail(problem + "; use its ID from `keyledger edges list`", ExitCode::usage);
}

Result<std::string, ExitCode> resolve_edge_group(Api& api, const std::string& given) {
    if (parse_edge_group_id(given)) return given;
    return resolve_listed_name(api, groups_route, "edge group", given);
}

std::string route_to(const char* route, const std::string& id) {
    return std::string(route) + "/" + url_encoded(id);
}

std::string group_and_token(const JsonValue& group) {
    JsonValue shown = json_object();
    copy_members(shown, group, {"id", "name", "workspaces", "disclose"});
    return table_text(details_of(shown), 0) + "\n" + text_at(group, "token") +
           "\n\nThis is the group's token. Store it now: it can't be shown again.\n"
           "Edges read it from the file of `keyledger serve --upstream-token-file`.\n";
}

}  // namespace

ExitCode run_edges_list(Api& api) {
    const std::optional<std::string> state = api.line().value("state");
    if (state && state != "current" && state != "slow" && state != "silent")
        return api.fail("--state: must be current, slow or silent", ExitCode::usage);
    const std::optional<std::string> given = api.line().value("group");
    if (api.prints_curl() && (state || given))
        return api.fail("--curl can't be combined with --group or --state", ExitCode::usage);
    if (api.prints_curl()) return api.print_curl(api.call("GET", edges_route));
    std::string group;
    if (given) group = TRY(resolve_edge_group(api, *given));
    const JsonValue list = TRY(read_unpaged(api, edges_route));
    std::vector<JsonValue> edges = items_at(list, "items");
    std::erase_if(edges, [&](const JsonValue& edge) {
        return (state && text_at(edge, "state") != state) ||
               (given && text_at(edge, "groupId") != group);
    });
    return print_unpaged(api, edges, light_edge_columns);
}

ExitCode run_edges_forget(Api& api) {
    const std::string& given = api.line().arguments.front();
    std::string edge = given;
    if (!decimal_number(given)) edge = TRY(resolve_listed_name(api, edges_route, "edge", given));
    return delete_after_asking(api, edges_route, edge,
                               "Forget edge " + given + "? The ledger records a gap in its usage.");
}

ExitCode run_edges_accept_history(Api& api) {
    RequestBody body(api.line());
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", "/v1/edges:accept-history", body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const std::string question =
        "Accept this history? Keys that were revoked only in the lost one will work at edges.";
    if (const auto refused = refused_by_person(api, "accept", question)) return *refused;
    const HttpAnswer answer = api.ask(call);
    if (answer.status / 100 != 2) return api.fail(answer);
    if (answer.status != 204)
        return api.fail("the server's response does not confirm the acceptance", ExitCode::error);
    JsonValue accepted = json_object();
    add_member(accepted, "accepted", json_truth(true));
    return api.show(accepted);
}

ExitCode run_edges_key(Api& api) {
    const HttpAnswer answer = api.ask(api.call("GET", "/v1/ledger/key"));
    if (answer.status != 200) return api.fail(answer);
    const std::string key = answer.body.substr(0, answer.body.find('\n'));
    if (!parse_verifier_key(key))
        return api.fail("the server's response is not a verifier key", ExitCode::error);
    return print_all(escape_controls(key) + "\n") ? ExitCode::success : ExitCode::error;
}

ExitCode run_edges_groups(Api& api) {
    if (api.prints_curl()) return api.print_curl(api.call("GET", groups_route));
    const JsonValue list = TRY(read_unpaged(api, groups_route));
    return print_unpaged(api, items_at(list, "items"), edge_group_columns);
}

ExitCode run_edges_create_group(Api& api) {
    if (!is_name(api.line().arguments.front()))
        return api.fail("NAME must be 1 to 64 letters, digits, '.', '_' or '-'", ExitCode::usage);
    RequestBody body(api.line());
    body.set("name", json_text(api.line().arguments.front()));
    body.words("workspaces", "workspaces");
    body.words("disclose", "disclose");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return show_new_secret(api, api.call("POST", groups_route, body.text()), SecretOf::edge_group,
                           SecretChange::created, group_and_token);
}

ExitCode run_edges_change_group(Api& api) {
    RequestBody body(api.line());
    body.text("name", "name");
    body.words("workspaces", "workspaces");
    body.words("disclose", "disclose");
    const bool has_change = !body.is_empty();
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    if (!has_change) {
        return api.fail("nothing to change; see `keyledger help edge-groups update`",
                        ExitCode::usage);
    }
    const std::string group = TRY(resolve_edge_group(api, api.line().arguments.front()));
    return api.show(api.call("PATCH", route_to(groups_route, group), body.text()),
                    {"id", "workspaces"});
}

ExitCode run_edges_rotate_token(Api& api) {
    RequestBody body(api.line());
    body.text("grace", "grace");
    body.text("end", "end");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const std::string group = TRY(resolve_edge_group(api, api.line().arguments.front()));
    const std::string route = route_to(groups_route, group) + ":rotate";
    return show_new_secret(api, api.call("POST", route, body.text()), SecretOf::edge_group,
                           SecretChange::rotated, group_and_token);
}

ExitCode run_edges_remove_group(Api& api) {
    const std::string& given = api.line().arguments.front();
    const std::string group = TRY(resolve_edge_group(api, given));
    return delete_after_asking(
        api, groups_route, group,
        "Remove edge group " + given + "? Its edges lose their leases, and can't report any more.");
}

}}  // namespace keyledger::tools
