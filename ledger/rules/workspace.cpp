#include "ledger/rules/workspace.hpp"

#include "ledger/rules/admin_grants.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

// Returns whether the value was set.
template <class Value>
bool unset_value(Value& value) {
    return std::exchange(value, Value{}) != Value{};
}

bool unset_free_marks(WorkspaceDocument& document) {
    const bool was_set = has_free_environment(document);
    for (Environment& environment : document.environments) environment.is_free = false;
    return was_set;
}

bool unset_portal_statements(WorkspaceDocument& document) {
    return document.portal && unset_value(document.portal->statements);
}

// Texts for scopes count too: older programs would store them, but then refuse every patch.
bool unset_portal_options(WorkspaceDocument& document) {
    if (!document.portal) return false;
    const PortalSettings before = *document.portal;
    document.portal->brand.clear();
    document.portal->max_grace.reset();
    std::erase_if(document.portal->texts,
                  [](const auto& text) { return text.first.find(':') != std::string::npos; });
    return document.portal != before;
}

// The parts that came in a later format than their field.
constexpr std::pair<LaterField, bool (*)(WorkspaceDocument&)> later_parts[] = {
    {{"free environments", free_environments_format, "environments"}, unset_free_marks},
    {{"portal statements", meters_format, "portal"}, unset_portal_statements},
    {{"portal options", portal_options_format, "portal"}, unset_portal_options},
};

}  // namespace

std::vector<WorkspaceField> workspace_table_from(std::initializer_list<std::string_view> first) {
    std::vector<WorkspaceField> rows(workspace_table.begin(), workspace_table.end());
    std::ranges::stable_sort(rows, {}, [first](const WorkspaceField& row) {
        return std::ranges::find(first, row.name);
    });
    return rows;
}

std::uint32_t format_of_document(const WorkspaceDocument& document) {
    const auto is_set = [&]<class Value>(Value WorkspaceDocument::* member) {
        return document.*member != Value{};
    };
    std::uint32_t format = ledger_format_oldest;
    for (const WorkspaceField& row : workspace_table)
        if (row.format > format && std::visit(is_set, row.member)) format = row.format;
    // These parts came in a later format than their field.
    if (has_free_environment(document)) format = std::max(format, free_environments_format);
    if (const auto& portal = document.portal) {
        const auto is_for_scope = [](const auto& text) { return text.first.contains(':'); };
        if (portal->has_options() || std::ranges::any_of(portal->texts, is_for_scope))
            format = std::max(format, portal_options_format);
        if (portal->statements) format = std::max(format, meters_format);
    }
    return format;
}

std::vector<LaterField> remove_fields(WorkspaceDocument& document,
                                      const std::function<bool(const LaterField&)>& is_unwanted) {
    // Of several fields that need the same format, a refusal blames the first.
    static const auto rows = workspace_table_from(
        {"meters", "environments", "tokenFrom", "resourceScopes", "requireCustomer", "defaultPlan",
         "staleFor", "suspendUnusedAfter", "derivedTokens", "maxKeyLifetime"});
    const auto unset = [&](auto member) { return unset_value(document.*member); };
    std::vector<LaterField> removed;
    for (const WorkspaceField& row : rows) {
        for (const auto& [part, unset_part] : later_parts)
            if (part.blamed == row.name && is_unwanted(part) && unset_part(document))
                removed.push_back(part);
        const LaterField whole{row.name, row.format};
        if (row.format > ledger_format_oldest && is_unwanted(whole) &&
            std::visit(unset, row.member))
            removed.push_back(whole);
    }
    return removed;
}

Duration stale_allowance(const WorkspaceDocument& document) {
    if (document.on_stale == OnStale::deny) return Duration::zero();
    return document.stale_for.value_or(Duration::max());
}

bool serves_stale(const WorkspaceDocument& document, std::optional<Duration> age) {
    return document.on_stale == OnStale::serve &&
           (!document.stale_for || (age && *age < *document.stale_for));
}

const Environment* find_environment(const WorkspaceDocument& document, std::string_view name) {
    const auto found =
        std::find_if(document.environments.begin(), document.environments.end(),
                     [&](const Environment& environment) { return environment.name == name; });
    return found == document.environments.end() ? nullptr : &*found;
}

const Meter* find_meter(const WorkspaceDocument& document, std::string_view name) {
    const auto found = std::ranges::partition_point(
        document.meters, [name](const Meter& meter) { return meter.name < name; });
    return found != document.meters.end() && found->name == name ? &*found : nullptr;
}

bool has_free_environment(const WorkspaceDocument& document) {
    return std::ranges::any_of(document.environments, &Environment::is_free);
}

bool in_catalogue(const WorkspaceDocument& document, std::string_view scope) {
    if (!is_scope(scope)) return false;
    if (document.scopes.empty()) return true;
    if (document.slug == system_slug && covers(scope, portal_scope)) return true;
    if (document.slug == system_slug && covers(scope, reviews_scope)) return true;
    if (document.slug == system_slug && scope == check_scope) return true;
    // A wildcard covers every scope of its resource, and the wildcard itself; another scope only
    // itself.
    return std::any_of(document.scopes.begin(), document.scopes.end(),
                       [&](const ScopeEntry& entry) { return covers(scope, entry.name); });
}

}}  // namespace keyledger::ledger
