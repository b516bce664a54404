#include "ledger/rules/workspace.hpp"

#include "ledger/rules/admin_grants.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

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
    if (document.require_customer != false)
        format =
            std::max(format, document.require_customer ? membership_format : default_owners_format);
    if (has_free_environment(document)) format = std::max(format, free_environments_format);
    if (const auto& portal = document.portal) {
        const auto is_for_scope = [](const auto& text) { return text.first.contains(':'); };
        if (portal->has_options() || std::ranges::any_of(portal->texts, is_for_scope))
            format = std::max(format, portal_options_format);
        if (portal->statements) format = std::max(format, meters_format);
    }
    return format;
}

void note_lifetime(std::vector<PastLifetime>& lifetimes, std::uint64_t seq,
                   const WorkspaceDocument& document) {
    const auto& maximum = document.max_key_lifetime;
    if (lifetimes.empty() ? maximum.has_value() : maximum != lifetimes.back().maximum)
        lifetimes.push_back({seq, maximum});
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
