#include "ledger/rules/workspace.hpp"

#include "ledger/rules/admin_grants.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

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
