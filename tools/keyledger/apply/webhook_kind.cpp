// The API shows neither a URL's path nor the values of headers. An entry either states them, and
// the server compares them, or it has `origin` and `headerNames`, which keep the stored ones.

#include "http/api/webhooks/webhook_body.hpp"
#include "http/requests/read_only.hpp"
#include "ledger/values/token_text.hpp"
#include "tools/keyledger/apply/field_changes.hpp"
#include "tools/keyledger/apply/planner.hpp"
#include "tools/keyledger/commands/webhook_headers.hpp"
#include "tools/keyledger/input/placeholder.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <filesystem>

namespace keyledger { inline namespace tools {

namespace {

Result<JsonValue, std::string> read_url_file(const std::string& path) {
    const FileText file = read_token_file(path);
    if (!file.problem.empty()) return "can't be read: " + file.problem;
    if (has_placeholder(file.text)) return placeholder_refusal;
    return json_text(file.text);
}

// Replaces `urlFile` with `url`, and so on. Returns false after a mistake.
bool read_secret_fields(ConfigPlanner& planner, const ConfigEntry& entry, JsonValue& stated) {
    bool is_read = true;
    for (const auto& [field, read] : {std::pair("url", &read_url_file),
                                      {"headers", &read_headers_file},
                                      {"basicAuth", &read_basic_auth_file}}) {
        const std::string file_field = std::string(field) + "File";
        if (!stated.find(file_field)) continue;
        const std::string name = text_at(stated, file_field);
        const auto path = "." / std::filesystem::path(entry.file).parent_path() / name;
        Result<JsonValue, std::string> value = "must name a file";
        if (!name.empty()) value = read(path.string());
        if (stated.find(field)) value = std::string("excludes `") + field + "`";
        if (!value) {
            planner.refuse("/" + file_field, value.error());
            is_read = false;
            continue;
        }
        stated = without_fields(stated, {file_field, field});
        add_member(stated, field, *value);
    }
    return is_read;
}

// The names are null if the server can't decrypt the headers.
bool has_stored_headers(const JsonValue& shown) {
    const JsonValue* const names = shown.find("headerNames");
    return names && (names->kind == JsonKind::null || !names->items.empty());
}

// Returns the entry as the body of a new webhook, or nothing after a mistake.
std::optional<JsonValue> webhook_request(ConfigPlanner& planner, const ConfigChange& change) {
    JsonValue stated = change.stated();
    if (!read_secret_fields(planner, *change.entry, stated)) return {};
    const auto refuse = [&](const char* pointer, const std::string& what) {
        planner.refuse(pointer, what);
        return std::nullopt;
    };
    if (change.name.empty()) return refuse("/name", "A webhook in a file needs a name, as a text.");
    const JsonValue shown = change.shown.value_or(JsonValue{});
    const bool states_headers = stated.find("headers") || stated.find("basicAuth");
    if (stated.find("origin")) {
        if (stated.find("url")) return refuse("/origin", "Remove it, since the URL is given.");
        if (!change.shown || text_at(stated, "origin") != text_at(shown, "url"))
            return refuse(
                "/origin",
                "The ledger has no such URL to keep. Replace it with `url` or `urlFile`.");
        if (states_headers)
            return refuse("/origin",
                          "Headers belong to one URL. Replace it with `url` or `urlFile`.");
        copy_members(stated, shown, {"url"});
    }
    if (const JsonValue* names = stated.find("headerNames")) {
        if (states_headers) return refuse("/headerNames", "Remove it, since headers are given.");
        if (!has_stored_headers(shown) || !says_the_same(*names, *shown.find("headerNames")))
            return refuse("/headerNames",
                          "The ledger has no such headers to keep. Replace it with `headersFile` "
                          "or `basicAuthFile`.");
    }
    return without_fields(stated, {"origin", "headerNames"});
}

struct ReceiverMatch {
    bool url = true, everything = true;
};

// For a new webhook, this finds out whether the server would accept it.
std::optional<ReceiverMatch> match_receiver(ConfigPlanner& planner, const ConfigChange& change,
                                            const JsonValue& request) {
    if (change.stated().find("origin")) return ReceiverMatch{};
    Api& api = planner.api();
    const HttpAnswer answer =
        api.ask_patiently(api.call("POST", "/v1/webhooks:compare", to_json(request)));
    const std::optional<JsonValue> result = planner.understand(answer, {"sameUrl", "same"});
    if (!result) return {};
    return ReceiverMatch{result->find("sameUrl")->truth, result->find("same")->truth};
}

void plan_receiver(ConfigPlanner& planner, ConfigChange& change, const JsonValue& request,
                   const WebhookBody& read) {
    const std::optional<ReceiverMatch> same = match_receiver(planner, change, request);
    if (!same) return;
    const bool keeps_headers = change.stated().find("headerNames") != nullptr;
    const bool had_headers = change.shown && has_stored_headers(*change.shown);
    if (!same->url || !change.shown) {
        if (keeps_headers)
            return planner.refuse("/headerNames",
                                  "A new URL needs its headers again. Replace it with "
                                  "`headersFile` or `basicAuthFile`.");
        const std::string origin(origin_of_url(*read.url));
        const std::string start =
            change.shown ? "~ url: " + text_at(*change.shown, "url") + "/(hidden) -> " : "+ url: ";
        change.lines.push_back(start + origin + "/(hidden)");
        // In a patch, a bare origin would mean that the URL stays.
        add_member(change.body, "url", json_text(origin == *read.url ? origin + "/" : *read.url));
    }
    std::vector<std::string> names;
    for (const HttpHeader& header : read.headers.value_or(std::vector<HttpHeader>()))
        names.push_back(header.name);
    if (names.empty() ? !had_headers || keeps_headers : same->everything) return;
    if (had_headers)
        change.lines.push_back("- headers: " + to_json(*change.shown->find("headerNames")));
    if (!names.empty())
        change.lines.push_back("+ headers: " + to_json(json_array(names)) + " (values hidden)");
    copy_members(change.body, request, {"headers", "basicAuth"});
}

void plan_webhook(ConfigPlanner& planner, ConfigChange& change) {
    const std::optional<JsonValue> request = webhook_request(planner, change);
    if (!request) return;
    const Parsed<WebhookBody> read = parse_new_webhook(to_json(*request), PlainHttp::allowed);
    if (!read) return planner.refuse(read.faults());
    // An unset variable in a template must not send the notices of all workspaces.
    if (request->find("workspace") && !read->workspace)
        return planner.refuse("/workspace", "It is empty. Give the workspace's slug.");
    change.workspace = read->workspace.value_or("");
    if (read->workspace) planner.require_workspace(change.workspace, "/workspace");
    JsonValue before, after = json_object();
    if (change.shown) {
        if (text_at(*change.shown, "workspace") != change.workspace)
            return planner.refuse(
                "/workspace",
                "A webhook's workspace can't be changed. Give it a new name, and use --prune.");
        before = json_object();
        copy_members(before, *change.shown, {"name", "workspace", "types"});
    }
    copy_members(after, *request, {"name", "workspace"});
    add_member(after, "types",
               json_array(notice_type_names(read->types.value_or(key_notice_types))));
    change.compare(before, after);
    plan_receiver(planner, change, *request, *read);
}

std::optional<JsonValue> webhook_entry(const JsonValue& shown) {
    JsonValue entry = json_object();
    copy_members(entry, shown, {"name"});
    add_member(entry, "origin", json_text(text_at(shown, "url")));
    if (has_stored_headers(shown)) copy_members(entry, shown, {"headerNames"});
    if (!text_at(shown, "workspace").empty()) copy_members(entry, shown, {"workspace"});
    if (!std::ranges::equal(items_at(shown, "types"), notice_type_names(key_notice_types), {},
                            &JsonValue::text))
        copy_members(entry, shown, {"types"});
    return entry;
}

}  // namespace

const ConfigKind webhook_kind{
    .section = "webhooks",
    .noun = "webhook",
    .path = "/v1/webhooks",
    .write_scope = "workspaces:write",
    .key = "name",
    .id = "id",
    .secret = "secret",
    .can_be_pruned = true,
    .count_max = webhooks_max,
    .plan = plan_webhook,
    .entry_of = webhook_entry,
};

}}  // namespace keyledger::tools
