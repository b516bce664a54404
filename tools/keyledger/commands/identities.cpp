#include "tools/keyledger/commands/identities.hpp"

#include "http/api/keys/shared_issuers.hpp"
#include "ledger/base/bytes.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

namespace keyledger { inline namespace tools {

namespace {

std::string role_or_scopes_cell(const JsonValue& key) {
    return cell_text(key.find(text_at(key, "role").empty() ? "scopes" : "role"));
}

std::string person_status_cell(const JsonValue& key) {
    const bool is_waiting =
        member_at(key, "metadata.invited") && !member_at(key, "metadata.subject");
    const std::string status = text_at(key, "status");
    return is_waiting && status == "active" ? "invited" : status;
}

std::string trusted_claims_cell(const JsonValue& key) {
    const JsonValue* const claims = member_at(key, "trust.claims");
    return claims ? to_json(*claims) : "-";
}

constexpr Column people_columns[] = {
    {"ID", "id"},
    {"STATUS", "status", person_status_cell},
    {"EMAIL", "owner"},
    {"ROLE", "role", role_or_scopes_cell},
    {"WORKSPACE", "resource.id"},
    {"NAME", "name"},
};
constexpr Column workload_columns[] = {
    {"ID", "id"},
    {"STATUS", "status"},
    {"NAME", "name"},
    {"ROLE", "role", role_or_scopes_cell},
    {"WORKSPACE", "resource.id"},
    {"ISSUER", "trust.issuer"},
    {"CLAIMS", "trust.claims", trusted_claims_cell},
};
constexpr Column admin_role_columns[] = {{"ROLE", "name"}, {"SCOPES", "scopes"}};
constexpr Column provider_check_columns[] = {
    {"OK", "ok"}, {"CHECK", "check"}, {"ISSUER", "issuer"}, {"DETAIL", "detail"}};

std::string identity_flag_at(const CommandLine& line, std::string_view pointer) {
    if (pointer == "/email") return "EMAIL";
    if (pointer.starts_with("/trust/claims")) return "--claim";
    if (pointer.starts_with("/trust/")) pointer.remove_prefix(std::string_view("/trust").size());
    return flag_at(line, pointer);
}

// Adds the flags that invitations and workloads share, and sends the request.
ExitCode submit_new_identity(Api& api, const std::string& path, RequestBody& body) {
    const CommandLine& line = api.line();
    if (line.has("role") == line.has("scopes"))
        return api.fail("give either --role or --scopes; see `keyledger identity roles`",
                        ExitCode::usage);
    // An unset shell variable must not grant all workspaces.
    body.key_settings();
    body.text("role", "role");
    body.words("scopes", "scopes");
    body.text("workspace", "workspace");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", path, body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask(call);
    const auto made = api.understand(
        answer, {"id"}, [&](std::string_view pointer) { return identity_flag_at(line, pointer); });
    if (!made) return answer.status == 400 ? ExitCode::usage : made.error();
    warn_of_wide_trust(api, *made);
    const std::string end = text_at(*made, "expiresAt");
    if (!end.empty() && !line.has("expires-at"))
        api.fail("warning: it expires at " + end + ", with your own key or session",
                 ExitCode::success);
    if (!line.has("quiet")) return api.show(*made);
    const bool is_printed = print_all(cell_text(made->find("id")) + "\n");
    return is_printed ? ExitCode::success : ExitCode::error;
}

std::string provider_checks_text(const JsonValue& report) {
    Table table{titles_of(provider_check_columns), {}};
    for (const JsonValue& check : items_at(report, "checks"))
        table.rows.push_back(row_of(check, provider_check_columns));
    std::string text = table_text(table, 0);
    if (!text_at(report, "redirectUri").empty())
        text += "\nRedirect URI to register: " + cell_text(report.find("redirectUri")) + "\n";
    return text;
}

}  // namespace

void warn_of_wide_trust(const Api& api, const JsonValue& record) {
    const JsonValue* const claims = member_at(record, "trust.claims");
    if (!claims || text_at(record, "status") != "active") return;
    WorkloadTrust trust;
    trust.issuer = cell_text(member_at(record, "trust.issuer"));
    for (const JsonValue& claim : claims->items)
        trust.claims.push_back({.name = claim.name, .value = claim.text});
    if (may_admit_other_tenants(trust))
        api.fail("warning: " + unknown_issuer_warning(trust.issuer, "this workload"),
                 ExitCode::success);
}

ExitCode run_people_list(Api& api) {
    return api.list("/v1/people", {}, people_columns);
}

ExitCode run_people_invite(Api& api) {
    const std::string& email = api.line().arguments.front();
    if (!is_utf8(email)) return api.fail("EMAIL: is not UTF-8", ExitCode::usage);
    RequestBody body(api.line());
    body.set("email", json_text(email));
    return submit_new_identity(api, "/v1/people", body);
}

ExitCode run_workloads_list(Api& api) {
    return api.list("/v1/workloads", {}, workload_columns);
}

ExitCode run_workloads_create(Api& api) {
    JsonValue claims = json_object();
    for (const std::string& claim : api.line().flags.at("claim")) {
        const std::string name = claim.substr(0, claim.find('='));
        if (name == claim || !is_utf8(claim))
            return api.fail("--claim: must be NAME=VALUE, in UTF-8", ExitCode::usage);
        if (claims.find(name))
            return api.fail("--claim: " + name + " is given twice", ExitCode::usage);
        add_member(claims, name, json_text(claim.substr(name.size() + 1)));
    }
    RequestBody trust(api.line());
    trust.text("issuer", "issuer");
    trust.set("audience", json_text(server_name(api.client().url())));
    trust.text("audience", "audience");
    trust.text("session-lifetime", "sessionLifetime");
    trust.set("claims", std::move(claims));
    if (!trust.problem().empty()) return api.fail(trust.problem(), ExitCode::usage);
    RequestBody body(api.line());
    body.set("trust", parse_answer(trust.text()).value_or(JsonValue{}));
    return submit_new_identity(api, "/v1/workloads", body);
}

ExitCode run_identity_show(Api& api) {
    return api.show(api.call("GET", "/v1/identity"), {"revision"}, indented_json);
}

ExitCode run_identity_test(Api& api) {
    const HttpCall call = api.call("POST", "/v1/sso:test");
    if (api.prints_curl()) return api.print_curl(call);
    JsonValue report = TRY(api.understand(api.ask(call), {"ok", "checks"}));
    for (const JsonValue& warning : items_at(report, "warnings"))
        api.fail("warning: " + cell_text(&warning), ExitCode::success);
    std::erase_if(report.items, [](const JsonValue& member) { return member.name == "warnings"; });
    const ExitCode shown = api.show(report, provider_checks_text);
    if (report.find("ok")->truth) return shown;
    return api.fail("a check failed", ExitCode::error);
}

ExitCode run_identity_roles(Api& api) {
    const HttpCall call = api.call("GET", "/v1/roles");
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue list = TRY(api.understand(api.ask(call), {"items"}));
    const std::vector<JsonValue>* const roles = api.items_of(list);
    ItemStream out(api.list_format(), admin_role_columns);
    return roles && out.show(*roles) && out.end() ? ExitCode::success : ExitCode::error;
}

}}  // namespace keyledger::tools
