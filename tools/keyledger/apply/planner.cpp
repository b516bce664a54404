#include "tools/keyledger/apply/planner.hpp"

#include "http/api/workspaces/workspace_body.hpp"
#include "http/responses/messages.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/scope.hpp"
#include "tools/keyledger/api/own_key.hpp"
#include "tools/keyledger/apply/blank_values.hpp"
#include "tools/keyledger/apply/field_changes.hpp"
#include "tools/keyledger/apply/meter_order.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace keyledger { inline namespace tools {

void ConfigChange::compare(const JsonValue& before, const JsonValue& after) {
    lines = field_changes(without_fields(before, {kind->key}), without_fields(after, {kind->key}));
    body = patch_between(before, after);
    old_settings = before;
    new_settings = after;
}

namespace {

ShownObjects fetch_collection(Api& api, const ConfigKind& kind, const std::string& workspace = {}) {
    const std::string path = kind.path_in(workspace);
    // A follower that is behind could otherwise report that nothing differs.
    HttpCall call = api.call("GET", path);
    call.headers.push_back({"X-Ledger-At-Least", "latest"});
    const HttpAnswer answer = api.ask(call);
    if (answer.status == 403)
        return Failure{failure_lines(answer).front(), ExitCode::not_authorised};
    // The same run may be about to create the workspace.
    if (answer.status == 404 &&
        text_at(parse_answer(answer.body).value_or(JsonValue{}), "rule") == "workspace_not_found")
        return {};
    const auto first = api.understand(answer, {kind.key.empty() ? "revision" : "items"});
    if (!first) return Failure{{}, first.error()};
    if (kind.key.empty()) return std::vector{*first};
    const std::vector<JsonValue>* const items = api.items_of(*first);
    if (!items) return Failure{};
    if (text_at(*first, "nextCursor").empty()) return *items;
    std::vector<JsonValue> all;
    const ExitCode listed = api.pages(path, {}, [&](const std::vector<JsonValue>& page) {
        all.insert(all.end(), page.begin(), page.end());
        return std::nullopt;
    });
    if (listed != ExitCode::success) return Failure{{}, listed};
    return all;
}

ShownObjects fetch_in_workspaces(Api& api, const ConfigKind& kind,
                                 const std::set<std::string>& slugs) {
    std::vector<JsonValue> all;
    for (const std::string& slug : slugs) {
        if (!is_slug(slug) || slug == system_slug) continue;
        const auto some = TRY(fetch_collection(api, kind, slug));
        all.insert(all.end(), some.begin(), some.end());
    }
    return all;
}

// Each workspace takes a request, so only --prune looks beyond those that the entries name.
ShownObjects fetch_for_entries(Api& api, const ConfigKind& kind,
                               const std::vector<ConfigEntry>& entries) {
    if (!kind.is_in_workspace || api.line().has("prune")) return fetch_objects(api, kind);
    std::set<std::string> slugs;
    for (const ConfigEntry& entry : entries) slugs.insert(text_at(entry.source.value, "workspace"));
    return fetch_in_workspaces(api, kind, slugs);
}

}  // namespace

ShownObjects fetch_objects(Api& api, const ConfigKind& kind) {
    if (!kind.is_in_workspace) return fetch_collection(api, kind);
    const auto workspaces = TRY(fetch_collection(api, workspace_kind));
    std::set<std::string> slugs;
    for (const JsonValue& workspace : workspaces) slugs.insert(text_at(workspace, "slug"));
    return fetch_in_workspaces(api, kind, slugs);
}

void ConfigPlanner::note_failure(ExitCode code) {
    if (exit_code_ == ExitCode::success) exit_code_ = code;
}

void ConfigPlanner::refuse(std::string_view pointer, const std::string& what, ExitCode code) {
    note_failure(api_.fail(entry_->place(pointer) + ": " + what, code));
}

void ConfigPlanner::refuse(const std::vector<FieldFault>& faults) {
    for (const FieldFault& fault : faults) {
        std::string what = text_of(Locale::en, fault.problem, fault.arguments);
        if (fault.problem == FieldProblem::not_a_string) what += " Write a value in quotes.";
        refuse(fault.pointer, what);
    }
}

void ConfigPlanner::refuse(const Rejection& rejection) {
    refuse(rejection.pointer, text_of(Locale::en, rejection.refusal, rejection.arguments));
}

void ConfigPlanner::warn(const ConfigChange& change, const ChangeWarnings& warnings) {
    for (const ChangeWarning& warning : warnings)
        warnings_.emplace_back(change.title(), text_of(Locale::en, warning));
}

void ConfigPlanner::print_warnings() {
    for (const auto& [title, text] : warnings_) {
        api_.fail("warning: " + title + ": " + text, ExitCode::success);
        api_.note_as_said(text);
    }
}

std::optional<JsonValue> ConfigPlanner::understand(const HttpAnswer& answer, Promised promised) {
    if (answer.status / 100 == 4 && answer.status != 400) {
        refuse("", failure_lines(answer).front(), exit_code_of(answer.status));
        return {};
    }
    auto read = api_.understand(answer, promised,
                                [&](std::string_view pointer) { return entry_->place(pointer); });
    if (read) return std::move(*read);
    note_failure(answer.status == 400 ? ExitCode::usage : read.error());
    return {};
}

void ConfigPlanner::require_workspace(const std::string& slug, std::string_view pointer) {
    if (known_workspaces_.contains(slug)) return;
    // A caller who may not read workspaces leaves this check to the write.
    if (api_.ask(api_.call("GET", "/v1/workspaces/" + slug)).status == 404)
        return refuse({Refusal::workspace_not_found, std::string(pointer), {slug}});
    known_workspaces_.insert(slug);
}

std::optional<WorkspaceDocument> ConfigPlanner::planned_workspace(const std::string& slug) {
    const auto read = parse_workspace(to_json(
        without_fields(workspace_after(slug), {"revision", "seq", "createdAt", "changedAt"})));
    return read ? std::optional(read->document) : std::nullopt;
}

JsonValue ConfigPlanner::workspace_after(const std::string& slug) {
    for (const ConfigChange& change : changes_)
        if (change.kind == &workspace_kind && change.name == slug) return change.stated();
    const HttpAnswer answer = api_.ask(api_.call("GET", "/v1/workspaces/" + slug));
    return parse_answer(answer.body).value_or(JsonValue{});
}

void ConfigPlanner::plan_entry(ConfigChange change) {
    if (change.stated().text.find("\u00a0") != std::string::npos)
        return refuse("", "Replace the no-break spaces with ordinary ones.");
    if (change.stated().kind != JsonKind::object)
        return refuse("", "Expected the fields of the " + change.title() + ".");
    // The server's readers accept these, but they belong to a request, not to an object.
    for (const std::string field : {"reason", "force", "refuseWarnings", "revision"})
        if (change.stated().find(field)) return refuse("/" + field, "This is not a setting.");
    if (change.kind == &workspace_kind) known_workspaces_.insert(change.name);
    change.method = change.shown ? "PATCH" : "POST";
    change.kind->plan(*this, change);
    for (const std::string& pointer : entry_->blanks) {
        if (blank_lifts_limit(change, pointer))
            refuse(pointer, blank_refusal);
        else
            api_.fail(entry_->place(pointer) + ": " + blank_warning, ExitCode::success);
    }
    for (const std::string& doubt : entry_->doubts)
        note_failure(api_.fail(doubt, change.is_needed() ? ExitCode::usage : ExitCode::success));
    changes_.push_back(std::move(change));
}

void ConfigPlanner::plan_section(const ConfigKind& kind, const std::vector<ConfigEntry>& entries) {
    const ShownObjects shown = fetch_for_entries(api_, kind, entries);
    const std::string section(kind.section);
    if (!shown) {
        const Failure failure = shown.error();
        if (!failure.what.empty()) api_.fail(section + ": " + failure.what, failure.exit_code);
        return note_failure(failure.exit_code);
    }
    std::map<std::string, const JsonValue*> existing;
    std::map<std::string, std::size_t> counts;
    const auto count = [&](const JsonValue& object) {
        return ++counts[kind.path_in(text_at(object, "workspace"))];
    };
    for (const JsonValue& object : *shown) {
        count(object);
        const std::string name = kind.name_of(object);
        if (kind.key.empty() || !name.empty())
            existing[name] = &object;
        else
            api_.fail(std::string(kind.noun) + " " + text_at(object, kind.id) +
                          " has no name, so it is left as it is",
                      ExitCode::success);
    }
    std::map<std::string, const ConfigEntry*> listed_at;
    for (const ConfigEntry& entry : entries) {
        entry_ = &entry;
        ConfigChange change{&kind, kind.name_of(entry.source.value), &entry};
        const auto [first, is_new] = listed_at.emplace(change.name, &entry);
        if (!is_new && (kind.key.empty() || !change.name.empty()))
            refuse("", "The " + change.title() + " is already defined at " +
                           first->second->place() + ".");
        if (existing.contains(change.name))
            change.shown = *existing[change.name];
        else if (count(change.stated()) > kind.count_max)
            refuse("", std::string(kind.is_in_workspace ? "A workspace" : "A ledger") +
                           " has at most " + std::to_string(kind.count_max) + " " + section +
                           ". Remove others first.");
        plan_entry(std::move(change));
    }
    if (!kind.can_be_pruned || !api_.line().has("prune")) return;
    for (const auto& [name, object] : existing) {
        if (listed_at.contains(name)) continue;
        removals_.push_back({.kind = &kind,
                             .name = name,
                             .shown = *object,
                             .method = "DELETE",
                             .body = json_object(),
                             .workspace = text_at(*object, "workspace")});
        if (!kind.obstacle_to_removal) continue;
        if (const std::string why = kind.obstacle_to_removal(*object); !why.empty())
            note_failure(api_.fail(removals_.back().title() + " can't be removed: it is " + why,
                                   ExitCode::conflict));
    }
}

// A workspace must exist before its plans, and a plan before it is the default.
void ConfigPlanner::order_default_plans() {
    std::vector<ConfigChange> later;
    for (ConfigChange& change : changes_) {
        const std::string slug = text_at(change.body, "defaultPlan");
        if (change.kind != &workspace_kind || slug.empty()) continue;
        const bool is_listed = std::ranges::any_of(changes_, [&](const ConfigChange& other) {
            return other.kind == &plan_kind && other.name == change.name + "/" + slug;
        });
        if (!is_listed) {
            entry_ = change.entry;
            const std::string path = plan_kind.path_in(change.name) + "/" + slug;
            if (api_.ask(api_.call("GET", path)).status == 404)
                refuse({Refusal::unknown_plan, "/defaultPlan", {slug}});
            continue;
        }
        ConfigChange& second = later.emplace_back(change);
        if (change.shown) {
            change.lines.clear();  // so it isn't needed
            continue;
        }
        const JsonValue whole = change.body, first = without_fields(whole, {"defaultPlan"});
        change.compare({}, first);
        second.compare(first, whole);
        second.method = "PATCH";
        second.shown = first;
        add_member(*second.shown, "revision", json_text("1"));
    }
    changes_.insert(std::ranges::find(changes_, &identity_kind, &ConfigChange::kind), later.begin(),
                    later.end());
}

void ConfigPlanner::keep_default_plans() {
    for (const ConfigChange& removal : removals_) {
        if (removal.kind != &plan_kind) continue;
        const JsonValue workspace = workspace_after(removal.workspace);
        if (text_at(workspace, "defaultPlan") == text_at(*removal.shown, "slug"))
            note_failure(api_.fail(removal.title() + " can't be removed: it is the default plan",
                                   ExitCode::conflict));
    }
}

std::vector<ConfigChange> ConfigPlanner::plan(const ConfigFiles& files) {
    for (const ConfigKind* kind : config_kinds) {
        if (exit_code_ == ExitCode::unavailable) break;
        if (files.sections.contains(kind))
            plan_section(*kind, files.sections.at(kind));
        else if (kind->can_be_pruned && api_.line().has("prune"))
            api_.fail(
                "no file has the section " + std::string(kind->section) + ", so it is not pruned",
                ExitCode::success);
    }
    if (exit_code_ != ExitCode::unavailable) keep_default_plans();
    if (exit_code_ == ExitCode::success) order_default_plans();
    // Removals come late, so that a failure never leaves an object without its replacement. Only
    // the identity document follows them, because changing it can end the caller's session.
    changes_.insert(std::ranges::find(changes_, &identity_kind, &ConfigChange::kind),
                    removals_.rbegin(), removals_.rend());
    if (exit_code_ == ExitCode::success) order_meter_changes(changes_);
    return std::move(changes_);
}

void ConfigPlanner::check_authority(const std::vector<ConfigChange>& changes) {
    const auto own = read_own_key(api_, api_.ask_patiently(api_.call("GET", "/v1/me")));
    if (!own) return note_failure(own.error());
    std::vector<std::string> scopes;
    for (const JsonValue& scope : items_at(own->key, "scopes")) scopes.push_back(scope.text);
    const std::optional<std::string>& bound = own->bound_to;
    for (const ConfigChange& change : changes) {
        const auto forbid = [&](const std::string& why) {
            const std::string place = change.entry ? change.entry->place() + ": " : "";
            note_failure(api_.fail(place + change.title() + ": " + why, ExitCode::not_authorised));
        };
        const std::string scope(change.kind->write_scope);
        if (!covers(scopes, scope))
            forbid("your key lacks the scope " + scope);
        else if (bound && (*bound != change.workspace || change.workspace == system_slug))
            forbid("your key is bound to the workspace " + *bound + ", and this reaches beyond it");
    }
}

}}  // namespace keyledger::tools
