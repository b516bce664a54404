#include "http/router.hpp"

#include "http/requests/query.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>

namespace keyledger { inline namespace http {
namespace {

struct ActionRoute {
    Method method;
    std::string_view pattern;  // "{}" is a variable segment without ':', "{*}" all that follows
    Action action;
    BodyRead body = BodyRead::nothing;
    bool for_customers = false;  // in the portal, too: about their own keys alone
    // Of its paths; -1: of "{*}" any number.
    std::ptrdiff_t slashes = pattern.ends_with("{*}") ? -1 : std::ranges::count(pattern, '/');
};

constexpr ActionRoute actions[] = {
    {Method::post, "/v1/workspaces", Action::create_workspace, BodyRead::usual},
    {Method::get, "/v1/workspaces", Action::list_workspaces},
    {Method::get, "/v1/workspaces/{}", Action::get_workspace},
    {Method::patch, "/v1/workspaces/{}", Action::change_workspace, BodyRead::usual},
    {Method::get, "/v1/profiles", Action::list_profiles},
    {Method::post, "/v1/workspaces/{}/keys", Action::create_key, BodyRead::usual, true},
    {Method::get, "/v1/workspaces/{}/keys", Action::list_keys, BodyRead::nothing, true},
    {Method::post, "/v1/workspaces/{}/keys:import", Action::import_keys, BodyRead::import},
    {Method::post, "/v1/workspaces/{}/keys:revoke", Action::revoke_keys, BodyRead::usual},
    {Method::post, "/v1/tokens:revoke", Action::revoke_tokens, BodyRead::import},
    {Method::post, "/v1/tokens:find", Action::find_tokens, BodyRead::import},
    {Method::get, "/v1/keys/{}", Action::get_key, BodyRead::nothing, true},
    {Method::patch, "/v1/keys/{}", Action::change_key, BodyRead::usual},
    {Method::put, "/v1/keys/{}/scopes", Action::set_scopes, BodyRead::usual},
    {Method::post, "/v1/keys/{}:rotate", Action::rotate_key, BodyRead::usual, true},
    {Method::post, "/v1/keys/{}:revoke", Action::revoke_key, BodyRead::usual, true},
    {Method::post, "/v1/keys/{}:retire", Action::retire_secrets, BodyRead::usual},
    {Method::post, "/v1/keys/{}:suspend", Action::suspend_key, BodyRead::usual},
    {Method::post, "/v1/keys/{}:resume", Action::resume_key, BodyRead::usual},
    {Method::post, "/v1/workspaces/{}/accounts", Action::create_account, BodyRead::usual},
    {Method::get, "/v1/workspaces/{}/accounts", Action::list_accounts},
    {Method::post, "/v1/keys/{}:charge", Action::charge_key, BodyRead::usual},
    {Method::post, "/v1/keys/{}:credit", Action::credit_key, BodyRead::usual},
    {Method::get, "/v1/keys/{}/events", Action::key_events},
    {Method::get, "/v1/keys/{}/usage", Action::key_usage, BodyRead::nothing, true},
    {Method::get, "/v1/workspaces/{}/usage", Action::workspace_usage},
    {Method::get, "/v1/keys/{}/explanation", Action::explain_key},
    {Method::get, "/v1/events", Action::events},
    {Method::post, "/v1/backups", Action::make_backup},
    {Method::post, "/v1/sessions", Action::sign_in, BodyRead::usual},
    {Method::get, "/v1/session", Action::show_session},
    {Method::delete_, "/v1/session", Action::sign_out},
    {Method::post, "/v1/workspaces/{}/portal-sessions", Action::open_portal, BodyRead::usual},
    {Method::get, "/v1/cluster", Action::show_cluster},
    {Method::post, "/v1/cluster/nodes", Action::add_node, BodyRead::usual},
    {Method::delete_, "/v1/cluster/nodes/{}", Action::remove_node, BodyRead::usual},
    {Method::post, "/v1/cluster:transfer", Action::transfer_leadership, BodyRead::usual},
    {Method::get, "/v1/ledger/retention", Action::show_retention},
    {Method::put, "/v1/ledger/retention", Action::change_retention, BodyRead::usual},
    {Method::post, "/v1/ledger/archive:confirm", Action::record_archive, BodyRead::usual},
    {Method::post, "/v1/erasures", Action::erase, BodyRead::usual},
    {Method::get, "/v1/erasures", Action::list_erasures},
    {Method::get, "/v1/erasures/{}", Action::get_erasure},
    {Method::post, "/v1/webhooks", Action::create_webhook, BodyRead::usual},
    {Method::get, "/v1/webhooks", Action::list_webhooks},
    {Method::get, "/v1/webhooks/{}", Action::get_webhook},
    {Method::patch, "/v1/webhooks/{}", Action::change_webhook, BodyRead::usual},
    {Method::delete_, "/v1/webhooks/{}", Action::remove_webhook, BodyRead::usual},
    {Method::post, "/v1/webhooks/{}:test", Action::test_webhook},
    {Method::post, "/v1/leaks", Action::report_leaks, BodyRead::import},
    {Method::post, "/v1/leaks/github", Action::report_github_leaks, BodyRead::signed_report},
    {Method::post, "/v1/revoke", Action::revoke_own_token, BodyRead::token_form},
    {Method::get, "/v1/ledger/checkpoint", Action::ledger_checkpoint},
    {Method::get, "/v1/ledger/key", Action::ledger_key},
    {Method::get, "/v1/ledger/policy", Action::ledger_policy},
    {Method::get, "/v1/ledger/entries/{}", Action::ledger_entry},
    {Method::get, "/v1/ledger/proofs/inclusion", Action::inclusion_proof},
    {Method::get, "/v1/ledger/proofs/consistency", Action::consistency_proof},
    {Method::get, "/v1/ledger/receipts/{}", Action::receipt},
    {Method::get, "/checkpoint", Action::witnessed_checkpoint},
    {Method::get, "/tile/{*}", Action::tile},
    {Method::get, "/v1/access", Action::access},
    {Method::get, "/livez", Action::livez},
    {Method::get, "/readyz", Action::readyz},
    {Method::get, "/metrics", Action::metrics},
    {Method::get, "/version", Action::version},
    {Method::get, "/openapi.json", Action::openapi},
    {Method::get, "/console/", Action::console},
    {Method::get, "/portal/{}/", Action::portal},
};

struct DataPath {
    std::string_view path;
    bool has_rest;  // more of the path follows
    DataRoute route;
    std::optional<Method> method;  // nothing: any
    BodyRead body = BodyRead::nothing;
};

constexpr DataPath data_paths[] = {
    {"/v1/verify", false, DataRoute::verify, Method::post, BodyRead::usual},
    {"/v1/authorize", true, DataRoute::authorize, {}},
    {"/v1/ext-authz", true, DataRoute::ext_authz, {}},
    {"/v1/errors", true, DataRoute::errors, {}},
    {"/v1/introspect", false, DataRoute::introspect, Method::post, BodyRead::usual},
    {"/v1/me", false, DataRoute::me, Method::get},
};

std::string_view name_of(Method method) {
    switch (method) {
        case Method::get:
            return "GET, HEAD";
        case Method::head:
            return "HEAD";
        case Method::post:
            return "POST";
        case Method::put:
            return "PUT";
        case Method::patch:
            return "PATCH";
        case Method::delete_:
            return "DELETE";
        case Method::options:
            return "OPTIONS";
        case Method::other:
            return "";
    }
    return "";
}

// False if the path is none of a data route.
bool route_data(Method method, std::string_view path, Routed& routed) {
    for (const DataPath& data : data_paths) {
        if (!path.starts_with(data.path)) continue;
        const std::string_view rest = path.substr(data.path.size());
        if (data.has_rest ? !rest.starts_with('/') : !rest.empty()) continue;
        if (data.method && *data.method != method) {
            routed.kind = Routed::Kind::wrong_method;
            routed.allow = name_of(*data.method);
            return true;
        }
        routed.kind = Routed::Kind::data;
        routed.data = data.route;
        routed.rest = rest;
        routed.body = data.body;
        return true;
    }
    return false;
}

// The rest of what is no GET only looks.
bool changes(const ActionRoute& route) {
    return route.method != Method::get && route.action != Action::find_tokens &&
           route.action != Action::make_backup;
}

// Clients that encode a segment as a whole write the ':' before a verb as "%3A".
std::string with_plain_colons(std::string_view path) {
    constexpr std::string_view colon = "%3A";
    std::string plain;
    plain.reserve(path.size());
    while (!path.empty()) {
        const bool escaped = equal_ignoring_case(path.substr(0, colon.size()), colon);
        plain.push_back(escaped ? ':' : path.front());
        path.remove_prefix(escaped ? colon.size() : 1);
    }
    return plain;
}

std::string_view next_segment(std::string_view& path) {
    path.remove_prefix(1);
    const std::size_t slash = path.find('/');
    const std::string_view segment = path.substr(0, slash);
    path = slash == std::string_view::npos ? std::string_view{} : path.substr(slash);
    return segment;
}

bool matches_segment(std::string_view pattern, std::string_view segment,
                     std::vector<std::string>& captures) {
    if (!pattern.starts_with("{}")) return pattern == segment;
    const std::string_view suffix = pattern.substr(2);
    if (!segment.ends_with(suffix)) return false;
    segment.remove_suffix(suffix.size());
    if (segment.empty() || segment.find(':') != std::string_view::npos) return false;
    std::optional<std::string> decoded = decoded_segment(segment);
    if (!decoded) return false;
    captures.push_back(std::move(*decoded));
    return true;
}

bool matches(std::string_view pattern, std::string_view path, std::vector<std::string>& captures) {
    while (pattern.starts_with('/') && path.starts_with('/')) {
        if (pattern == "/{*}") return path.size() > 1;
        if (!matches_segment(next_segment(pattern), next_segment(path), captures)) return false;
    }
    return pattern.empty() && path.empty();
}

// The API's own path below that of a portal: "/v1/..." of "/portal/acme/v1/...", which leaves
// `slug` the workspace. Empty if it is none.
std::string_view path_in_portal(std::string_view path, std::string_view& slug) {
    constexpr std::string_view portals = "/portal/", api = "/v1/";
    if (!path.starts_with(portals)) return {};
    const std::size_t end = path.find('/', portals.size());
    if (end == path.npos || end == portals.size() || !path.substr(end).starts_with(api)) return {};
    slug = path.substr(portals.size(), end - portals.size());
    return path.substr(end);
}

Routed route_in_portal(Method method, std::string_view path, std::string_view slug) {
    constexpr std::string_view own_session = "/v1/session";
    Routed routed = route(method, path);
    routed.portal = slug;
    const bool is_action = routed.kind == Routed::Kind::action;
    if (is_action && path == own_session && routed.action == Action::show_session) {
        routed.action = Action::show_portal_session;
        return routed;
    }
    const bool is_open = is_action && std::ranges::any_of(actions, [&](const ActionRoute& action) {
                             return action.action == routed.action && action.for_customers;
                         });
    const bool is_nowhere = routed.kind == Routed::Kind::unknown;
    if (is_open || is_nowhere) return routed;
    Routed refused;
    refused.kind = Routed::Kind::not_for_customers;
    refused.portal = slug;
    return refused;
}

}  // namespace

Routed route(Method method, std::string_view path) {
    const Method asked = method == Method::head ? Method::get : method;
    Routed routed;
    if (route_data(asked, path, routed)) return routed;
    std::string_view slug;
    const std::string_view inner = path_in_portal(path, slug);
    if (!inner.empty()) return route_in_portal(method, inner, slug);
    std::string plain;
    if (path.find("%3") != path.npos) path = plain = with_plain_colons(path);
    const std::ptrdiff_t slashes = std::ranges::count(path, '/');
    for (const ActionRoute& action : actions) {
        if (action.slashes >= 0 && action.slashes != slashes) continue;  // most
        std::vector<std::string> captures;
        if (!matches(action.pattern, path, captures)) continue;
        if (action.method == asked) {
            routed.kind = Routed::Kind::action;
            routed.action = action.action;
            routed.captures = std::move(captures);
            routed.body = action.body;
            routed.changes = changes(action);
            return routed;
        }
        routed.kind = Routed::Kind::wrong_method;
        if (!routed.allow.empty()) routed.allow += ", ";
        routed.allow += name_of(action.method);
    }
    return routed;
}

}}  // namespace keyledger::http
