#include "ledger/decide/decide_workspaces.hpp"

#include "ledger/policy/named_terms.hpp"

#include <numeric>

namespace keyledger { inline namespace ledger {
namespace {

// What a document takes in a leaf (ledger/stored/event.capnp): a word for each reference to a text
// or list, and whole words for each text and its end. An empty one takes only the reference.
constexpr std::size_t word_bytes = 8;

std::size_t stored_bytes(const std::string& text) {
    return text.empty() ? word_bytes : word_bytes + (text.size() / word_bytes + 1) * word_bytes;
}

std::size_t stored_bytes(const std::vector<std::pair<std::string, std::string>>& texts) {
    std::size_t bytes = 2 * word_bytes;
    for (const auto& [name, text] : texts) bytes += stored_bytes(name) + stored_bytes(text);
    return bytes;
}

std::size_t stored_bytes(const ScopeEntry& scope) {
    return stored_bytes(scope.name) + stored_bytes(scope.description);
}

std::size_t stored_bytes(const WorkspaceDocument& document) {
    constexpr std::size_t numbers_and_lists = 6 * word_bytes, rate_limit = 3 * word_bytes;
    std::size_t bytes = numbers_and_lists + stored_bytes(document.slug) +
                        stored_bytes(document.name) + stored_bytes(document.prefix);
    for (const Environment& environment : document.environments)
        bytes += stored_bytes(environment.name) + stored_bytes(environment.tag) + rate_limit;
    // The items of a list all have the same size.
    if (has_free_environment(document)) bytes += document.environments.size() * word_bytes;
    for (const ScopeEntry& scope : document.scopes) bytes += stored_bytes(scope);
    for (const ResourceScopes& limit : document.resource_scopes) {
        bytes += 4 * word_bytes + stored_bytes(limit.kind);
        for (const std::string& scope : limit.scopes) bytes += stored_bytes(scope);
    }
    // The list's reference and tag, and the references before it that may all be null.
    if (!document.token_from.empty()) bytes += 6 * word_bytes;
    for (const auto& [header, scheme, query] : document.token_from)
        bytes += stored_bytes(header) + stored_bytes(scheme) + stored_bytes(query);
    if (!document.meters.empty()) bytes += 7 * word_bytes;
    for (const Meter& meter : document.meters) {
        bytes += word_bytes + stored_bytes(meter.name);
        for (const std::string& scope : meter.scopes) bytes += stored_bytes(scope);
    }
    if (const auto& errors = document.errors) {
        bytes += stored_bytes(errors->content_type) + stored_bytes(errors->body) +
                 stored_bytes(errors->messages) + stored_bytes(errors->names);
    }
    if (!document.default_plan.empty()) bytes += word_bytes + stored_bytes(document.default_plan);
    if (document.require_customer != false)
        bytes += 5 * word_bytes;
    else if (document.stale_for)
        bytes += 4 * word_bytes;
    else if (document.suspend_unused_after)
        bytes += 3 * word_bytes;
    else if (document.max_token_lifetime)
        bytes += 2 * word_bytes;
    if (const auto& portal = document.portal) {
        bytes += 2 * word_bytes + stored_bytes(portal->texts);
        if (portal->has_options()) bytes += word_bytes + stored_bytes(portal->brand);
        for (const std::string& origin : portal->origins) bytes += stored_bytes(origin);
    }
    return bytes;
}

Result<void> require_room(const WorkspaceDocument& document) {
    std::size_t bytes = stored_bytes(document);
    if (bytes <= workspace_bytes_max) return {};
    Rejection rejection{Refusal::document_too_large,
                        "",
                        {std::to_string(bytes) + " > " + std::to_string(workspace_bytes_max)}};
    std::size_t fitting = document.scopes.size();
    while (fitting > 0 && bytes > workspace_bytes_max)
        bytes -= stored_bytes(document.scopes[--fitting]);
    if (fitting > 0) rejection.arguments.push_back(std::to_string(fitting));
    return rejection;
}

Draft on_ledger(const WorkspaceDocument& document, EventBody body) {
    return {.workspace = document.slug,
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = std::move(body)};
}

// Only its name and language: anything else could lock its own administrators out.
bool keeps_system_usable(const WorkspaceDocument& before, WorkspaceDocument after) {
    after.name = before.name;
    after.locale = before.locale;
    return after == before;
}

// An environment that keys stand in keeps its name; its tag and limit may change.
Result<void> require_environments_of_keys(const Circumstances& given,
                                          const WorkspaceDocument& after) {
    std::string missing;
    given.state.each_key(after.slug, [&](const KeyState& key) {
        // An account can't be revoked, so it would block the removal permanently.
        if (key.revoked_at || key.is_account()) return;
        if (missing.empty() && !find_environment(after, key.environment)) missing = key.environment;
    });
    if (!missing.empty()) {
        return Rejection{Refusal::environment_in_use, "/environments", {missing}};
    }
    return {};
}

Result<void> require_default_plan(const WorkspaceDocument& document, const Plans& plans) {
    if (document.default_plan.empty() || plans.find_live(document.default_plan)) return {};
    return Rejection{Refusal::unknown_plan, "/defaultPlan", {document.default_plan}};
}

Result<void> require_in_catalogue(const WorkspaceDocument& document,
                                  const std::vector<std::string>& scopes,
                                  const std::string& pointer) {
    for (const std::string& scope : scopes)
        if (!in_catalogue(document, scope))
            return Rejection{Refusal::scope_not_in_catalogue, pointer, {scope}};
    return {};
}

// Older formats can't leave `requireCustomer` unstated, and an upgrade must not block workspaces.
WorkspaceDocument as_stored(const Circumstances& given, WorkspaceDocument document) {
    if (!document.require_customer && !require_format(given, default_owners_format))
        document.require_customer = false;
    return document;
}

}  // namespace

Result<void> require_valid_workspace(const WorkspaceDocument* before,
                                     const WorkspaceDocument& after) {
    if (before && after.slug == system_slug && !keeps_system_usable(*before, after))
        return Rejection{Refusal::workspace_reserved};
    for (const auto& [kind, scopes] : after.resource_scopes)
        TRY(require_in_catalogue(after, scopes, "/resourceScopes/" + kind));
    if (after.meters.size() > meters_max) return Rejection{Refusal::too_many_limits, "/meters"};
    for (const auto& [name, scopes] : after.meters) {
        if (is_built_in_meter(name))
            return Rejection{Refusal::name_reserved, "/meters/" + name, {name}};
        TRY(require_in_catalogue(after, scopes, "/meters/" + name + "/scopes"));
    }
    return require_room(after);
}

Result<Decision> decision_on(const Circumstances& given, const CreateWorkspace& command) {
    const WorkspaceDocument document = as_stored(given, command.document);
    if (given.state.workspace(document.slug)) {
        return Rejection{Refusal::slug_taken, "/slug", {document.slug}};
    }
    TRY(require_valid_workspace(nullptr, document));
    TRY(require_default_plan(document, Plans()));
    Decision decision;
    decision.events.push_back(on_ledger(document, WorkspaceCreated{document}));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ChangeWorkspace& command) {
    const WorkspaceDocument after = as_stored(given, command.document);
    const WorkspaceState* current = given.state.workspace(after.slug);
    if (!current) return Rejection{Refusal::workspace_not_found, "", {after.slug}};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != current->revision) return Rejection{Refusal::stale_revision};
    if (command.based_on != current->revision) return Rejection{Refusal::stale_revision};
    const WorkspaceDocument& before = current->document;
    if (after == before) return Decision{};
    TRY(require_valid_workspace(&before, after));
    TRY(require_default_plan(after, current->plans));
    TRY(require_used_meters(given, *current, after));
    const auto is_removed = [&](const Environment& environment) {
        return !find_environment(after, environment.name);
    };
    if (std::ranges::any_of(before.environments, is_removed)) {
        TRY(require_environments_of_keys(given, after));
    }
    Decision decision;
    decision.events.push_back(on_ledger(after, WorkspaceChanged{before, after}));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const AcceptHistory&) {
    const WorkspaceDocument& system = given.state.workspace(system_slug)->document;
    Decision decision;
    decision.events.push_back(on_ledger(system, WorkspaceChanged{system, system}));
    return decision;
}

}}  // namespace keyledger::ledger
