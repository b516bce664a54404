#include "http/api/workspaces/workspace_body.hpp"
#include "ledger/decide/decide_workspaces.hpp"
#include "ledger/policy/change_warnings.hpp"
#include "projections/export/value_json.hpp"
#include "tools/keyledger/apply/field_changes.hpp"
#include "tools/keyledger/apply/planner.hpp"

namespace keyledger { inline namespace tools {

namespace {

JsonValue workspace_fields(const WorkspaceDocument& document,
                           const WorkspaceDocument* except = nullptr) {
    std::string text;
    JsonWriter writer(text);
    write_workspace_members(writer.begin_object(), document, except);
    writer.end_object();
    return parse_answer(text).value();
}

// Leaves out defaults, which keeps files short.
JsonValue brief_workspace_fields(const WorkspaceDocument& document) {
    const WorkspaceDocument defaults{};
    JsonValue fields = workspace_fields(document, &defaults);
    const auto is_empty = [](const JsonValue& value) {
        return value.kind == JsonKind::null ||
               (value.kind == JsonKind::string && value.text.empty());
    };
    for (JsonValue& field : fields.items)
        if (field.kind == JsonKind::array)
            for (JsonValue& item : field.items) std::erase_if(item.items, is_empty);
    return fields;
}

Parsed<WorkspaceBody> read_shown_workspace(const JsonValue& shown) {
    return parse_workspace(
        to_json(without_fields(shown, {"revision", "seq", "createdAt", "changedAt"})));
}

// A caller who may not read keys leaves this check to the write.
bool has_living_keys(Api& api, const std::string& slug, const std::string& environment) {
    for (const char* status : {"active", "suspended", "pending", "expired"}) {
        const Parameters query{{"environment", environment}, {"status", status}, {"limit", "1"}};
        const HttpAnswer answer =
            api.ask(api.call("GET", "/v1/workspaces/" + slug + "/keys" + query_text(query)));
        const std::optional<JsonValue> page = parse_answer(answer.body);
        if (page && !items_at(*page, "items").empty()) return true;
    }
    return false;
}

// The server keeps a `free` that a request leaves out.
JsonValue with_free_switched_off(JsonValue fields, const WorkspaceDocument& before) {
    for (JsonValue& field : fields.items) {
        if (field.name != "environments") continue;
        for (JsonValue& item : field.items) {
            const Environment* old = find_environment(before, text_at(item, "name"));
            if (old && old->is_free && !item.find("free"))
                add_member(item, "free", json_truth(false));
        }
    }
    return fields;
}

void plan_workspace_update(ConfigPlanner& planner, ConfigChange& change,
                           const WorkspaceDocument& before, const WorkspaceDocument& after) {
    const JsonValue wanted = workspace_fields(after);
    const JsonValue sent = with_free_switched_off(wanted, before);
    change.compare(workspace_fields(before), sent);
    if (!change.is_needed()) return;
    if (const auto valid = require_valid_workspace(&before, after); !valid)
        return planner.refuse(valid.error());
    planner.warn(change, warnings_of_workspace(before, after));
    for (const Environment& old : before.environments)
        if (!find_environment(after, old.name) &&
            has_living_keys(planner.api(), after.slug, old.name))
            planner.refuse({Refusal::environment_in_use, "/environments", {old.name}});
    // A merge patch can't put a null into an error template.
    const Parsed<WorkspaceBody> patched = parse_workspace_patch(to_json(change.body), {before});
    if (patched && is_same_json(workspace_fields(patched->document), wanted)) return;
    change.method = "PUT";
    change.body = sent;
    // The server also keeps these if a replacement leaves them out.
    if (after.meters.empty() && !before.meters.empty()) add_member(change.body, "meters", {});
    if (!before.portal || !before.portal->statements.has_value()) return;
    for (JsonValue& field : change.body.items)
        if (field.name == "portal" && after.portal && !field.find("statements"))
            add_member(field, "statements", {});
}

void plan_workspace(ConfigPlanner& planner, ConfigChange& change) {
    change.workspace = change.name;
    JsonValue stated = change.stated();
    // These fields of `system` are fixed, and depend on the version that created the ledger.
    if (change.name == system_slug && change.shown)
        for (const char* field : {"prefix", "environments", "scopes", "emptyScopes", "onStale"})
            if (!stated.find(field)) copy_members(stated, *change.shown, {field});
    // As in a replacement, a workspace keeps `false` unless the file says otherwise.
    if (change.shown && !stated.find("requireCustomer") && change.shown->find("requireCustomer") &&
        !true_at(*change.shown, "requireCustomer"))
        copy_members(stated, *change.shown, {"requireCustomer"});
    const Parsed<WorkspaceBody> after = parse_workspace(to_json(stated));
    if (!after) return planner.refuse(after.faults());
    if (!change.shown) {
        if (const auto valid = require_valid_workspace(nullptr, after->document); !valid)
            return planner.refuse(valid.error());
        return change.compare({}, brief_workspace_fields(after->document));
    }
    const Parsed<WorkspaceBody> before = read_shown_workspace(*change.shown);
    if (!before)
        return planner.refuse(
            before.faults().front().pointer,
            "This version can't read the server's value. Use the server's version.",
            ExitCode::error);
    plan_workspace_update(planner, change, before->document, after->document);
}

std::optional<JsonValue> workspace_entry(const JsonValue& shown) {
    const Parsed<WorkspaceBody> read = read_shown_workspace(shown);
    if (!read) return {};
    if (read->document.slug != system_slug) return brief_workspace_fields(read->document);
    JsonValue entry = json_object();
    copy_members(entry, shown, {"slug", "name", "locale"});
    return entry;
}

}  // namespace

const ConfigKind workspace_kind{
    .section = "workspaces",
    .noun = "workspace",
    .path = "/v1/workspaces",
    .write_scope = "workspaces:write",
    .key = "slug",
    .id = "slug",
    .plan = plan_workspace,
    .entry_of = workspace_entry,
};

}}  // namespace keyledger::tools
