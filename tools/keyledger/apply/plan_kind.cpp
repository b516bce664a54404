#include "http/api/plans/plan_body.hpp"
#include "http/text/wording.hpp"
#include "ledger/policy/change_warnings.hpp"
#include "ledger/policy/named_terms.hpp"
#include "ledger/values/identifiers.hpp"
#include "projections/export/value_json.hpp"
#include "tools/keyledger/apply/field_changes.hpp"
#include "tools/keyledger/apply/planner.hpp"

namespace keyledger { inline namespace tools {

namespace {

JsonValue without_nulls(JsonValue object) {
    const auto is_null = [](const JsonValue& member) { return member.kind == JsonKind::null; };
    std::erase_if(object.items, is_null);
    for (JsonValue& member : object.items) std::erase_if(member.items, is_null);
    return object;
}

std::optional<JsonValue> limit_plan_entry(const JsonValue& shown) {
    JsonValue entry = json_object();
    copy_members(entry, shown,
                 {"workspace", "slug", "name", "rateLimit", "keyRateLimit", "quota", "scopes",
                  "namedLimits"});
    return without_nulls(entry);
}

// Spells the plan as the server would, so that `60s` equals `1m`.
JsonValue normalized_plan(const PlanBody& plan) {
    std::string text;
    JsonWriter writer(text);
    write_plan_terms(writer.begin_object().field("slug", plan.slug), plan.terms);
    writer.end_object();
    return without_nulls(parse_answer(text).value());
}

// Returns an empty text if the plan is not in use.
std::string plan_users_text(const JsonValue& shown) {
    const JsonValue* const users = shown.find("usedBy");
    if (!users) return {};
    const std::uint64_t keys = number_at(*users, "keys").value_or(0);
    const std::uint64_t accounts = number_at(*users, "accounts").value_or(0);
    if (keys + accounts == 0) return {};
    return "used by " + counted(keys, "key", "keys") + " and " +
           counted(accounts, "account", "accounts");
}

// Also for a plan that stays as it is, since the same run may remove one of its meters.
void check_named_terms(ConfigPlanner& planner, const ConfigChange& change, const PlanTerms& terms) {
    if (terms.named_limits.empty() && !terms.scopes) return;
    const std::optional<WorkspaceDocument> workspace = planner.planned_workspace(change.workspace);
    if (!workspace) return;
    std::vector<std::string> old_scopes;
    if (change.shown)
        for (const JsonValue& old : items_at(*change.shown, "scopes"))
            old_scopes.push_back(old.text);
    if (const auto valid = require_valid_plan(*workspace, terms, old_scopes); !valid)
        planner.refuse(valid.error());
}

void plan_limit_plan(ConfigPlanner& planner, ConfigChange& change) {
    change.workspace = text_at(change.stated(), "workspace");
    if (!is_slug(change.workspace))
        return planner.refuse("/workspace", "A plan needs the slug of its workspace, as a text.");
    if (change.workspace == system_slug)
        return planner.refuse("/workspace", "The workspace `system` can't have plans.");
    const Parsed<PlanBody> read =
        parse_plan(to_json(without_fields(change.stated(), {"workspace"})));
    if (!read) return planner.refuse(read.faults());
    check_named_terms(planner, change, read->terms);
    if (!change.shown) {
        planner.require_workspace(change.workspace, "/workspace");
        planner.warn(change, warnings_of_plan({}, read->terms, 0));
        return change.compare({}, normalized_plan(*read));
    }
    const JsonValue shown = without_fields(*limit_plan_entry(*change.shown), {"workspace"});
    change.compare(shown, normalized_plan(*read));
    // It fails only for a field of a newer server, which then warns by itself.
    if (const Parsed<PlanBody> old = parse_plan(to_json(shown))) {
        const JsonValue* const used_by = change.shown->find("usedBy");
        const std::uint64_t accounts = used_by ? number_at(*used_by, "accounts").value_or(0) : 0;
        planner.warn(change, warnings_of_plan(old->terms, read->terms, accounts));
    }
    const std::string users = plan_users_text(*change.shown);
    if (change.is_needed() && !users.empty()) change.lines.push_back("(" + users + ")");
}

}  // namespace

const ConfigKind plan_kind{
    .section = "plans",
    .noun = "plan",
    .path = "/plans",
    .write_scope = "workspaces:write",
    .key = "slug",
    .id = "slug",
    .can_be_pruned = true,
    .is_in_workspace = true,
    .count_max = plans_max,
    .plan = plan_limit_plan,
    .entry_of = limit_plan_entry,
    .obstacle_to_removal = plan_users_text,
};

}}  // namespace keyledger::tools
