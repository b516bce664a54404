#include "tools/keyledger/apply/meter_order.hpp"

#include "tools/keyledger/apply/field_changes.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

bool changes_named_terms(const ConfigChange& change, const std::string& workspace) {
    if (change.kind != &plan_kind || change.workspace != workspace) return false;
    const JsonValue& terms = change.entry ? change.body : *change.shown;
    return terms.find("namedLimits") || terms.find("scopes");
}

// `settings` with all meters and scopes that the workspace has before or after the change.
JsonValue with_old_and_new(const JsonValue& settings, const ConfigChange& change) {
    JsonValue meters = json_object(), scopes = json_array({});
    bool allows_any_scope = false;
    for (const JsonValue* side : {&change.new_settings, &change.old_settings}) {
        if (const JsonValue* own = side->find("meters"))
            for (const JsonValue& meter : own->items)
                if (!meters.find(meter.name)) meters.items.push_back(meter);
        const auto name_of_scope = [](const JsonValue& scope) { return text_at(scope, "name"); };
        for (const JsonValue& scope : items_at(*side, "scopes"))
            if (std::ranges::count(scopes.items, name_of_scope(scope), name_of_scope) == 0)
                scopes.items.push_back(scope);
        allows_any_scope |= items_at(*side, "scopes").empty();
    }
    JsonValue both = without_fields(settings, {"meters", "scopes"});
    add_member(both, "scopes", allows_any_scope ? json_array({}) : scopes);
    if (!meters.items.empty()) add_member(both, "meters", std::move(meters));
    return both;
}

}  // namespace

void order_meter_changes(std::vector<ConfigChange>& changes) {
    std::vector<ConfigChange> early, late;
    for (ConfigChange& change : changes) {
        if (change.kind != &workspace_kind || !change.shown || !change.is_needed()) continue;
        if (!change.body.find("meters") && !change.body.find("scopes")) continue;
        const auto plan = std::ranges::find_if(changes, [&](const ConfigChange& other) {
            return changes_named_terms(other, change.name);
        });
        if (plan == changes.end()) continue;

        const ConfigChange whole = change;
        JsonValue reached = whole.old_settings;
        std::uint64_t revision = number_at(*whole.shown, "revision").value_or(0);
        const auto step_to = [&](const JsonValue& settings, const std::string& method) {
            ConfigChange step = whole;
            step.compare(std::exchange(reached, settings), settings);
            step.method = method;
            if (method == "PUT") step.body = with_old_and_new(whole.body, whole);
            step.shown = without_fields(*whole.shown, {"revision"});
            add_member(*step.shown, "revision", json_number(revision));
            if (step.is_needed()) ++revision;
            return step;
        };
        // A new default plan has put the workspace after its plans.
        if (&*plan < &change)
            early.push_back(step_to(with_old_and_new(whole.old_settings, whole), "PATCH"));
        change = step_to(with_old_and_new(whole.new_settings, whole), whole.method);
        late.push_back(step_to(whole.new_settings, "PATCH"));
    }
    changes.insert(changes.begin(), early.begin(), early.end());
    changes.insert(std::ranges::find(changes, &identity_kind, &ConfigChange::kind), late.begin(),
                   late.end());
}

}}  // namespace keyledger::tools
