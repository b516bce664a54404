// `keyledger workspaces ...`.

#include "ledger/rules/overloaded.hpp"
#include "tools/keyledger/commands/commands.hpp"

namespace keyledger { inline namespace tools {

namespace {

constexpr Column workspace_columns[] = {
    {"SLUG", "slug"},         {"PREFIX", "prefix"}, {"REVISION", "revision"},
    {"CREATED", "createdAt"}, {"NAME", "name"},
};

std::string workspace_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(api.line().arguments.front());
}

// --environment NAME[:TAG], each a member of the document; a tag is the name if it is not given.
void add_environments(const CommandLine& line, RequestBody& body) {
    if (!line.has("environment")) return;
    JsonValue environments = json_array({});
    for (const std::string& given : line.values("environment")) {
        const std::size_t colon = given.find(':');
        JsonValue& entry = environments.items.emplace_back(json_object());
        add_member(entry, "name", json_text(given.substr(0, colon)));
        add_member(entry, "tag", json_text(colon == given.npos ? given : given.substr(colon + 1)));
    }
    body.set("environments", std::move(environments));
}

void add_catalogue(const CommandLine& line, RequestBody& body) {
    if (!line.has("scopes")) return;
    JsonValue scopes = json_array({});
    for (const std::string& name : listed(line.value("scopes").value_or("")))
        add_member(scopes.items.emplace_back(json_object()), "name", json_text(name));
    body.set("scopes", std::move(scopes));
}

// The document of the server's profile that --profile names. Returns what the command ends with if
// there is none.
std::optional<ExitCode> start_from_profile(Api& api, RequestBody& body) {
    const std::optional<std::string> name = api.line().value("profile");
    if (!name) return {};
    if (api.line().has("file"))
        return api.fail("--file and --profile can't be combined", ExitCode::usage);
    const JsonValue answer =
        TRY(api.understand(api.ask(api.call("GET", "/v1/profiles")), {"items"}));
    const std::vector<JsonValue>* const profiles = api.items_of(answer);
    if (!profiles) return ExitCode::error;
    std::string known;
    for (const JsonValue& profile : *profiles) {
        const std::string slug = text_at(profile, "slug");
        if (slug == *name) {
            body.start_from(profile);
            return {};
        }
        known += (known.empty() ? "" : ", ") + slug;
    }
    return api.fail("unknown profile " + *name + "; the server has " + known, ExitCode::not_found);
}

// Reads the flag of each field. --curl shows the members in this order.
void add_workspace_fields(const CommandLine& line, RequestBody& body) {
    for (const WorkspaceField& field : workspace_table_from(
             {"slug", "name", "prefix", "resourceScopes", "tokenFrom", "meters", "maxKeyLifetime",
              "suspendUnusedAfter", "onStale", "staleFor", "requireCustomer", "derivedTokens"})) {
        if (field.flag.empty()) continue;
        const std::string flag(field.flag), text = line.value(flag).value_or("");
        const Overloaded read_flag{
            [&](WorkspaceMember<std::vector<ResourceScopes>>) { body.resource_scopes(); },
            [&](WorkspaceMember<std::vector<TokenPlace>>) { body.token_from(); },
            [&](WorkspaceMember<std::vector<Meter>>) { body.meters(); },
            [&](WorkspaceMember<std::optional<bool>>) { body.json(flag, field.name); },
            [&](auto) { body.text(flag, field.name); }};
        std::visit(read_flag, field.member);
        if (field.allowed.inner.empty() || text.empty()) continue;
        JsonValue object = json_object();
        add_member(object, field.allowed.inner, json_text(text));
        body.set(field.name, std::move(object));
    }
}

ExitCode save_workspace(Api& api, const HttpCall& call) {
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue workspace = TRY(api.understand(api.ask(call), {"slug"}));
    if (!api.line().value("stale-for").value_or("").empty() &&
        text_at(workspace, "onStale") != "serve")
        api.fail("warning: --stale-for has no effect without --on-stale serve", ExitCode::success);
    return api.show(workspace);
}

}  // namespace

ExitCode create_workspace(Api& api) {
    RequestBody body(api.line());
    if (const auto ended = start_from_profile(api, body)) return *ended;
    body.start_from_file();
    body.argument("SLUG", "slug");
    add_workspace_fields(api.line(), body);
    add_environments(api.line(), body);
    body.free_environments();
    add_catalogue(api.line(), body);
    if (body.is_empty() && body.problem().empty()) {
        return api.fail(
            "nothing to create; use --file, --profile, or SLUG, --name, --prefix and --environment",
            ExitCode::usage);
    }
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return save_workspace(api, api.call("POST", "/v1/workspaces", body.text()));
}

ExitCode list_workspaces(Api& api) {
    return api.list("/v1/workspaces", {}, workspace_columns);
}

ExitCode get_workspace(Api& api) {
    Parameters parameters;
    if (api.line().has("counts")) parameters.emplace_back("counts", "true");
    return api.show(api.call("GET", workspace_path(api) + query_text(parameters)), {"slug"});
}

ExitCode update_workspace(Api& api) {
    RequestBody body(api.line());
    body.start_from_file();
    add_workspace_fields(api.line(), body);
    body.portal_settings();
    if (api.line().has("free") && !body.has("environments")) {
        // A patch replaces the whole list, so it must not undo a change that comes in between.
        const JsonValue current = TRY(api.understand(api.ask(api.call("GET", workspace_path(api))),
                                                     {"environments", "revision"}));
        body.set("environments", *current.find("environments"));
        // A repeat would read another revision, and so be another request.
        if (!api.line().has("if-match") && !api.line().has("idempotency-key") &&
            !body.has("revision"))
            body.set("revision", *current.find("revision"));
    }
    body.free_environments();
    if (body.is_empty() && body.problem().empty()) {
        return api.fail(
            "nothing to change; use --file PATCH, --name, --max-key-lifetime, --on-stale, "
            "--default-plan, --require-customer, --token-from, --free, --meter, "
            "--stale-for, --suspend-unused-after, --derived-tokens, --resource-scopes or a "
            "--portal-* flag",
            ExitCode::usage);
    }
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return save_workspace(api, api.call("PATCH", workspace_path(api), body.text()));
}

}}  // namespace keyledger::tools
