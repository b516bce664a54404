// `keyledger keys ...`: one key at a time, and lists of them.

#include "http/import/run_import.hpp"
#include "http/reports/event_detail.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/identities.hpp"
#include "tools/keyledger/commands/many_keys.hpp"
#include "tools/keyledger/commands/new_keys.hpp"
#include "tools/keyledger/commands/new_secret.hpp"
#include "tools/keyledger/commands/offboard.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <string>

namespace keyledger { inline namespace tools {

namespace {

std::string old_last_use_text(const JsonValue& key) {
    const JsonValue* const never = member_at(key, "beforeImport.neverUsed");
    return never && never->truth ? "never" : cell_text(member_at(key, "beforeImport.lastUsedAt"));
}

constexpr Column key_columns[] = {
    {"ID", "id"},
    {"STATUS", "status"},
    optional_column("HEALTH", "health.state"),
    optional_column("QUOTA %", "health.quota.percent"),
    optional_column("SUSPENDED FOR", "suspendedFor"),
    optional_column("ACCOUNT SUSPENDED", "accountSuspendedAt"),
    optional_column("CUSTOMER EXPIRED", "accountExpiredAt"),
    {"ENVIRONMENT", "environment"},
    {"OWNER", "owner"},
    optional_column("PLAN", "plan"),
    {"LAST USED", "lastUsedAt"},
    {"EXPIRES", "expiresAt"},
    {"SCOPES", "scopes"},
    {"NAME", "name"},
    {"OLD SYSTEM LAST USED", "beforeImport.lastUsedAt", old_last_use_text, true},
    optional_column("OLD SYSTEM HINT", "beforeImport.hint"),
};
constexpr Column history_columns[] = {
    {"SEQ", "seq"},     {"TIME", "time"},     {"TYPE", "type"},
    {"ACTOR", "actor"}, {"REASON", "reason"}, {"DETAIL", "data", event_detail},
};

std::string path_of(const Api& api, const std::string& behind = {}) {
    return "/v1/keys/" + url_encoded(api.line().arguments.front()) + behind;
}

std::string list_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/keys";
}

// What create and rotate answer: the key, and the one sight of its token.
std::string key_and_token(const JsonValue& value) {
    const JsonValue* const token = value.find("token");
    std::string out = table_text(details_of(*value.find("key")), terminal_columns());
    if (token->kind != JsonKind::string) {
        return out +
               "\nThis request was already made. Its token was shown then, and can't be shown "
               "again.\n";
    }
    const bool has_full_access = value.find("fullAccess") != nullptr;
    if (has_full_access) out += "\nIt has full access, because its scope list is empty.\n";
    return out + "\n" + token->text +
           "\n\nThis is the token. Save it now: it can't be shown again.\n";
}

HttpAnswer ask_for_workspace(Api& api, const std::string& slug) {
    return api.ask(api.get_call("/v1/workspaces/" + url_encoded(slug)));
}

// Whoever gives an empty --scopes has asked for none. The workspace isn't read just for this
// warning: a script's key may lack that scope, and would be listed as denied.
void warn_of_no_scopes(Api& api, const JsonValue& response,
                       const std::optional<HttpAnswer>& workspace) {
    const JsonValue& key = *response.find("key");
    if (!workspace || api.line().has("scopes") || response.find("fullAccess") ||
        !items_at(key, "scopes").empty())
        return;
    const std::optional<JsonValue> document = parse_answer(workspace->body);
    if (!document || items_at(*document, "scopes").empty() || none_means_all(*workspace)) return;
    api.fail("warning: the key has no scopes, so every check that asks for one is denied; add "
             "them with `keyledger keys scopes " +
                 cell_text(key.find("id")) + " --scopes LIST`",
             ExitCode::success);
}

}  // namespace

ExitCode show_token(Api& api, const HttpCall& call, const std::optional<HttpAnswer>& workspace) {
    const auto warn = [&](const JsonValue& made) { warn_of_no_scopes(api, made, workspace); };
    return show_new_secret(api, call, SecretOf::key, SecretChange::created, key_and_token, warn);
}

namespace {

// Warns if a change that succeeded doesn't have the effect that its author probably expects.
ExitCode show_changed_record(Api& api, const HttpCall& call, Promised promised) {
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue record = TRY(api.understand(api.ask(call), promised));
    warn_of_descendants(api, record);
    warn_of_wide_trust(api, record);
    const CommandLine& line = api.line();
    const auto warn_if_own = [&](const std::string& flag, std::string_view member) {
        const JsonValue* const own = record.find(member);
        if (!own || !own->find("limit") || line.has(flag)) return;
        const bool is_customer = line.command->words.starts_with("customers ");
        api.fail("warning: its own limit overrides the plan; remove it with --" + flag +
                     (is_customer ? " ''" : " unlimited"),
                 ExitCode::success);
    };
    if (!line.value("plan").value_or("").empty()) {
        warn_if_own("rate-limit", "rateLimit");
        warn_if_own("quota", "quota");
        if (line.command->words.starts_with("customers ") && time_at(record, "expiresAt") &&
            !line.has("expires-at")) {
            api.fail("warning: the customer keeps their expiry; remove it with --expires-at ''",
                     ExitCode::success);
        }
    }
    if (line.command->words == "keys resume" && time_at(record, "accountSuspendedAt")) {
        api.fail("warning: the key stays denied until you run `keyledger accounts resume " +
                     cell_text(record.find("account")) + "`",
                 ExitCode::success);
    }
    return api.show(record);
}

ExitCode act(Api& api, const std::string& action) {
    return act_on_record(api, path_of(api), action);
}

// Without the line of the total, which a spreadsheet would count as one more bucket.
ExitCode print_usage_csv(const JsonValue& usage) {
    constexpr Column columns[] = {{"FROM", "start"},    {"CHECKS", "total"},
                                  {"COST", "cost"},     {"REFUNDED", "refunded"},
                                  {"EXCESS", "excess"}, {"OUTCOMES", "outcomes"}};
    ItemStream out(OutputFormat::csv, columns);
    return out.show(items_at(usage, "items")) && out.end() ? ExitCode::success : ExitCode::error;
}

std::string usage_text(const JsonValue& usage) {
    std::vector<Column> columns{{"FROM", "start"}, {"CHECKS", "total"}, {"COST", "cost"}};
    if (usage.find("excess")) columns.push_back({"EXCESS", "excess"});
    columns.push_back({"OUTCOMES", "outcomes"});
    Table table{titles_of(columns), {}};
    for (const JsonValue& item : usage.find("items")->items) {
        table.rows.push_back(row_of(item, columns));
    }
    table.rows.push_back(row_of(usage, columns));
    table.rows.back().front() = "total";
    return "last used " + cell_text(usage.find("lastUsedAt")) + "\n\n" +
           table_text(table, terminal_columns());
}

// What a key must not get because a flag was left out.
std::optional<ExitCode> refused_as_all(Api& api, const HttpAnswer& workspace) {
    // Scripts that issue keys often have only keys:write, and must keep working.
    if (workspace.status == 403 || workspace.status == 429 || workspace.status == 503) {
        api.fail("warning: could not check whether a key without scopes has full access here",
                 ExitCode::success);
    }
    if (!none_means_all(workspace)) return {};
    return api.fail(
        "in this workspace, a key without scopes has full access; use --scopes, or --all to "
        "confirm",
        ExitCode::conflict);
}

}  // namespace

void add_new_key_flags(RequestBody& body) {
    body.key_settings();
    body.text("environment", "environment");
    body.words("scopes", "scopes");
    body.remarks();
}

ExitCode create_key(Api& api) {
    const CommandLine& line = api.line();
    if (line.has("like") || line.has("like-ids-file") || line.has("like-owner"))
        return create_keys_like(api);
    if (line.has("as-of"))
        return api.fail("--as-of works only with --like, --like-ids-file or --like-owner",
                        ExitCode::usage);
    if (!line.has("workspace")) return api.fail("--workspace is missing", ExitCode::usage);
    std::optional<HttpAnswer> workspace;
    const bool names_access = !line.value("scopes").value_or("").empty() || line.has("all");
    if (!names_access && !line.has("file") && !api.prints_curl()) {
        workspace = ask_for_workspace(api, *line.value("workspace"));
        if (const auto refused = refused_as_all(api, *workspace)) return *refused;
    }
    RequestBody body(api.line());
    if (!api.line().has("file")) body.set("scopes", json_array({}));
    body.start_from_file();
    add_new_key_flags(body);
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return show_token(api, api.call("POST", list_path(api), body.text()), workspace);
}

ExitCode list_filtered(Api& api, const std::string& path, std::span<const Column> columns) {
    Parameters parameters = parameters_of(api.line(), {{"status", "status"},
                                                       {"environment", "environment"},
                                                       {"owner", "owner"},
                                                       {"account", "account"},
                                                       {"plan", "plan"},
                                                       {"ids", "ids"},
                                                       {"scope", "scope"},
                                                       {"unused-since", "unusedSince"},
                                                       {"used-since", "usedSince"},
                                                       {"expires-before", "expiresBefore"},
                                                       {"never-expires", "neverExpires"},
                                                       {"rotated-before", "rotatedBefore"},
                                                       {"full-access", "fullAccess"},
                                                       {"quota-used", "quotaUsed"},
                                                       {"refused", "refused"},
                                                       {"revoked-tried", "revokedTried"},
                                                       {"old-secret-in-use", "oldSecretInUse"},
                                                       {"old-hash", "oldHash"},
                                                       {"search", "q"},
                                                       {"as-of", "asOf"},
                                                       {"order", "order"},
                                                       {"health", "health"}});
    if (!api.line().has("counts")) return api.list(path, parameters, columns);
    parameters.emplace_back("counts", "true");
    parameters.emplace_back("limit", "1");
    const HttpCall call = api.call("GET", path + query_text(parameters));
    if (api.prints_curl()) return api.print_curl(call);
    const auto page = api.understand(api.ask(call), {"counts"});
    return page ? api.show(*page->find("counts")) : page.error();
}

ExitCode list_keys(Api& api) {
    return list_filtered(api, list_path(api), key_columns);
}

ExitCode get_key(Api& api) {
    const Parameters parameters = parameters_of(api.line(), {{"as-of", "asOf"}});
    return api.show(api.call("GET", path_of(api) + query_text(parameters)), {"id"});
}

ExitCode update_settings(Api& api, const std::string& path, Promised promised) {
    RequestBody body(api.line());
    body.start_from_file();
    body.key_settings();
    if (body.is_empty() && body.problem().empty()) {
        const std::string words(api.line().command->words);
        return api.fail("nothing to change; see `keyledger help " + words + "`", ExitCode::usage);
    }
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return show_changed_record(api, api.call("PATCH", path, body.text()), promised);
}

ExitCode put_settings(Api& api, const std::string& path) {
    RequestBody body(api.line());
    body.start_from_file();
    body.key_settings();
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return show_changed_record(api, api.call("PUT", path, body.text()), {"id"});
}

ExitCode act_on_record(Api& api, const std::string& path, const std::string& action) {
    RequestBody body(api.line());
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return show_changed_record(api, api.call("POST", path + ":" + action, body.text()), {"id"});
}

ExitCode update_key(Api& api) {
    if (!names_one_key(api.line())) return update_many_keys(api, std::nullopt);
    return update_settings(api, path_of(api), {"id"});
}

ExitCode set_key_scopes(Api& api) {
    RequestBody body(api.line());
    body.words("scopes", "scopes");
    body.truth("all", "all");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return api.show(api.call("PUT", path_of(api, "/scopes"), body.text()), {"id"});
}

ExitCode rotate_key(Api& api) {
    RequestBody body(api.line());
    body.text("grace", "grace");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", path_of(api, ":rotate"), body.text());
    return show_new_secret(api, call, SecretOf::key, SecretChange::rotated, key_and_token);
}

ExitCode retire_secrets(Api& api) {
    return act(api, "retire");
}

ExitCode suspend_key(Api& api) {
    return names_one_key(api.line()) ? act(api, "suspend") : update_many_keys(api, true);
}

ExitCode resume_key(Api& api) {
    return names_one_key(api.line()) ? act(api, "resume") : update_many_keys(api, false);
}

ExitCode list_history(Api& api, const std::string& path) {
    Parameters parameters = parameters_of(api.line(), {{"order", "order"}});
    if (api.line().has("uses")) parameters.emplace_back("uses", "true");
    return api.list(path + "/events", parameters, history_columns);
}

ExitCode list_key_events(Api& api) {
    return list_history(api, path_of(api));
}

ExitCode show_key_usage(Api& api) {
    const Parameters parameters =
        parameters_of(api.line(), {{"since", "since"}, {"until", "until"}, {"bucket", "bucket"}});
    const HttpCall call = api.call("GET", path_of(api, "/usage") + query_text(parameters));
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue usage = TRY(api.understand(api.ask(call), {"items", "total"}));
    if (!api.items_of(usage)) return ExitCode::error;
    const bool is_csv = api.list_format() == OutputFormat::csv;
    const ExitCode shown = is_csv ? print_usage_csv(usage) : api.show(usage, usage_text);
    if (const std::string from = text_at(usage, "detailsFrom"); !from.empty())
        api.fail("counts before " + from +
                     " were removed by the retention rule; --bucket 1d shows them by day",
                 shown);
    const JsonValue* const next = usage.find("nextCursor");
    if (next && next->kind == JsonKind::string) {
        api.fail("some lines are not shown; use a later --since or a longer --bucket", shown);
    }
    return shown;
}

}}  // namespace keyledger::tools
