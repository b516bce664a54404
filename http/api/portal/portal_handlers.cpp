#include "http/api/portal/portal_handlers.hpp"

#include "http/api/keys/owned_keys.hpp"
#include "http/api/portal/portal_meters.hpp"
#include "http/door/admin_door.hpp"
#include "http/verify/session_cookie.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/web_origin.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

namespace {

// Empty unless the text is a path that is safe in a URL and in an attribute of the company's page.
std::string_view link_prefix(std::string_view path) {
    while (path.ends_with('/')) path.remove_suffix(1);
    const bool is_path = path.starts_with('/') && path.find_first_of("\"'<>`\\?#") == path.npos &&
                         std::ranges::all_of(path, [](char c) { return c > ' ' && c < '\x7f'; });
    return is_path ? path : std::string_view();
}

std::string link_base(std::string_view origin, std::string_view path) {
    std::string base = page_origin(origin);
    if (!base.starts_with("https://") && !base.starts_with("http://")) return {};
    return base.append(link_prefix(path));
}

// The libraries state their URL, and the console the path of its page. Empty for other clients.
std::string address_stated(const Request& request) {
    if (const auto url = header(request, "X-Keyledger-Url")) {
        const std::size_t path = std::min(url->find('/', url->find("://") + 3), url->size());
        return link_base(url->substr(0, path), url->substr(path));
    }
    const std::string_view base = header(request, "X-Keyledger-Base").value_or("");
    const std::size_t path = base.find('/');
    if (path == base.npos) return {};
    return link_base(header(request, "Origin").value_or(""), base.substr(path));
}

// The start of a portal session's link, if the setting `portal_url` doesn't give it.
// The URL of this server as the sender of the request knows it, without a final slash. A proxy
// strips its prefix, so only headers can tell. They needn't be trusted: only the sender gets the
// link.
std::string address_asked(const Request& request, bool has_tls) {
    std::string address = address_stated(request);
    if (!address.empty()) return address;
    const std::string_view host = header(request, "Host").value_or("localhost");
    const bool is_plain =
        !has_tls && is_loopback_host(host) && header(request, "X-Forwarded-Proto") != "https";
    address.append(is_plain ? "http://" : "https://").append(host);
    return address.append(link_prefix(header(request, "X-Forwarded-Prefix").value_or("")));
}

// Proxies take headers of 8 kB, with some room for others.
constexpr std::size_t link_bytes_max = 7 * 1024;

// Refuses what can't be given in that workspace at all.
Result<void, Rejection> check_portal_bounds(const WorkspaceDocument& workspace,
                                            const OwnerBounds& bounds) {
    for (std::size_t i = 0; i < bounds.environments.size(); ++i) {
        if (find_environment(workspace, bounds.environments[i])) continue;
        return Rejection{Refusal::unknown_environment,
                         "/environments/" + std::to_string(i),
                         {bounds.environments[i]}};
    }
    for (std::size_t i = 0; i < bounds.scopes.size(); ++i) {
        if (in_catalogue(workspace, bounds.scopes[i])) continue;
        return Rejection{
            Refusal::scope_not_in_catalogue, "/scopes/" + std::to_string(i), {bounds.scopes[i]}};
    }
    return {};
}

// The session's fields that name limits.
std::vector<std::string> limit_fields(const OwnerBounds& bounds) {
    std::vector<std::string> names;
    if (bounds.account) names.emplace_back("account");
    if (!bounds.plan.empty()) names.emplace_back("plan");
    if (!bounds.billing_anchor.empty()) names.emplace_back("billingAnchor");
    if (bounds.quota) names.emplace_back("quota");
    if (bounds.rate_limit) names.emplace_back("rateLimit");
    return names;
}

// Whether an owner who is not a customer can have this session.
Result<void, Rejection> check_portal_terms(const WorkspaceDocument& workspace,
                                           const OwnerBounds& bounds) {
    if (workspace.require_customer == true) return Rejection{Refusal::customer_required, "/owner"};
    if (bounds.names_limits())
        return Rejection{Refusal::adoption_required, "/" + limit_fields(bounds).front()};
    return {};
}

void write_environments(JsonWriter& writer, const WorkspaceDocument& workspace,
                        const OwnerBounds& bounds) {
    std::vector<std::string> free_names;
    writer.key("environments").begin_array();
    for (const Environment& environment : workspace.environments) {
        const auto& allowed = bounds.environments;
        if (!allowed.empty() && std::ranges::count(allowed, environment.name) == 0) continue;
        writer.value(environment.name);
        if (environment.is_free) free_names.push_back(environment.name);
    }
    writer.end_array();
    if (!free_names.empty()) write_texts(writer.key("freeEnvironments"), free_names);
}

// What the customer may give a key: of the workspace's scopes those that the session and the plan
// cover, or where the workspace lists none, what those two name.
void write_scopes(JsonWriter& writer, const WorkspaceDocument& workspace, const OwnerBounds& bounds,
                  const KeyState& planned) {
    const bool is_capped = !is_within_scope_limits(planned, workspace, "*");
    writer.key("scopes").begin_array();
    for (const ScopeEntry& scope : workspace.scopes) {
        if (!bounds.scopes.empty() && !covers(bounds.scopes, scope.name)) continue;
        if (!is_within_scope_limits(planned, workspace, scope.name)) continue;
        writer.begin_object().field("name", scope.name);
        writer.field("description", scope.description).end_object();
    }
    if (workspace.scopes.empty()) {
        std::vector<std::string> named = bounds.scopes;
        if (named.empty() && is_capped) named = {"*"};
        for (const std::string& scope : within_scope_limits(planned, workspace, named))
            writer.begin_object().field("name", scope).field("description", "").end_object();
    }
    writer.end_array();
    const bool grants_all = workspace.empty_scopes == EmptyScopes::all;
    writer.field("fullAccess", grants_all && bounds.scopes.empty() && !is_capped);
    if (grants_all) writer.field("emptyScopes", "all");
    if (!bounds.scopes.empty()) write_texts(writer.key("scopesMax"), bounds.scopes);
}

void write_resources(JsonWriter& writer, const WorkspaceDocument& workspace,
                     const PortalSession& session, const KeyState& planned) {
    const auto& resources = session.bounds.resources;
    writer.key("resources");
    if (resources.empty()) {
        writer.value(nullptr);
        return;
    }
    writer.begin_array();
    for (std::size_t i = 0; i < resources.size(); ++i) {
        if (!resources[i]) {
            writer.value(nullptr);
            continue;
        }
        writer.begin_object().field("kind", resources[i]->kind).field("id", resources[i]->id);
        if (const auto* limit = scope_limit(workspace, resources[i])) {
            const auto& offered = session.bounds.scopes;
            const auto both = offered.empty() ? *limit : common_scopes(*limit, offered);
            write_texts(writer.key("scopes"), within_scope_limits(planned, workspace, both));
        }
        writer.field("label", session.labels[i]).end_object();
    }
    writer.end_array();
}

std::optional<std::string_view> unless_empty(std::string_view text) {
    return text.empty() ? std::nullopt : std::optional(text);
}

// A session must not learn of other scopes from their translations, such as "es.leads:read".
PortalSettings portal_within(const WorkspaceDocument& workspace, const OwnerBounds& bounds) {
    PortalSettings portal = workspace.portal.value_or(PortalSettings{});
    std::erase_if(portal.texts, [&](const auto& text) {
        const auto name = std::string_view(text.first).substr(text.first.find('.') + 1);
        return is_scope(name) && !bounds.scopes.empty() && !covers(bounds.scopes, name);
    });
    return portal;
}

std::string document_of(const PortalSession& session, const WorkspaceDocument& workspace,
                        const PortalMeters& meters) {
    KeyState planned;  // stands for the session's next key
    planned.plan.scopes = meters.scope_cap();
    const OwnerBounds& bounds = session.bounds;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("workspace").begin_object();
    writer.field("slug", workspace.slug).field("name", workspace.name).end_object();
    writer.field("owner", bounds.owner).field("person", unless_empty(session.person));
    writer.key("rights").begin_array();
    if (bounds.may_create) writer.value("create");
    if (bounds.may_rotate) writer.value("rotate");
    if (bounds.may_revoke) writer.value("revoke");
    if (bounds.may_set_origins) writer.value("origins");
    writer.end_array();
    write_environments(writer, workspace, bounds);
    write_scopes(writer, workspace, bounds, planned);
    write_resources(writer, workspace, session, planned);
    writer.field("keysMax", bounds.keys_max).field("locale", unless_empty(session.locale));
    write_portal_page(writer, portal_within(workspace, bounds));
    meters.write(writer);
    writer.field("expiresAt", session.ends).end_object();
    return body;
}

}  // namespace

boost::asio::awaitable<Handled> PortalHandlers::open(Exchange& exchange,
                                                     const Caller& caller) const {
    const std::string& slug = exchange.captures.front();
    const std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
    if (workspace && !workspace->document.default_plan.empty()) co_await index_owners(door_, slug);
    co_return open_now(exchange, caller);
}

Handled PortalHandlers::open_now(Exchange& exchange, const Caller& caller) const {
    Parsed<PortalSession> session = parse_portal_session(exchange.request.body, door_.now());
    if (!session) return session.faults();
    const std::string& slug = exchange.captures.front();
    const std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
    if (!workspace) return ApiError::internal;
    Result<void, Rejection> allowed = check_portal_bounds(workspace->document, session->bounds);
    const std::optional<PastKey> customer = portal_customer(door_, *workspace, session->bounds);
    if (allowed && !customer) allowed = check_portal_terms(workspace->document, session->bounds);
    if (customer && customer->state.is_closed())
        allowed = Rejection{Refusal::account_closed, "/owner"};
    // Keys of administrators have no customers.
    if (slug == system_slug) allowed = Rejection{Refusal::beyond_authority};
    // Only a customer who can have overage has anything to cap.
    if (!customer || !is_sold_by_meter(workspace->document, customer->state))
        session->bounds.may_set_caps = false;
    session->workspace = slug;
    session->by = caller.authority.key;
    session->revision = caller.authority.revision;
    session->ends =
        std::min(session->ends, caller.authority.restrictions.until.value_or(session->ends));
    const std::optional<std::string> token = sessions_.token_for(*session);
    if (token && token->size() > link_bytes_max) {
        allowed =
            Rejection{Refusal::document_too_large,
                      "",
                      {std::to_string(token->size()) + " > " + std::to_string(link_bytes_max)}};
    }
    TRY(allowed);
    if (!token) return ApiError::unavailable;
    const std::string base = url_.empty() ? address_asked(exchange.request, has_tls_) : url_;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object();
    writer.field("url", base + "/portal/" + slug + "/#session=" + *token).field("token", *token);
    // An application sends the same fields before and after it has adopted an owner.
    if (session->bounds.names_limits())
        write_texts(writer.key("ignored"), limit_fields(session->bounds));
    writer.field("expiresAt", session->ends).end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    return answer_json(exchange, 201, std::move(body));
}

boost::asio::awaitable<Handled> PortalHandlers::show(Exchange& exchange,
                                                     const Caller& caller) const {
    const auto workspace = door_.workspace_now(caller.portal->workspace);
    if (!workspace) co_return ApiError::internal;
    co_await index_owners(door_, caller.portal->workspace);
    PortalMeters meters(door_, caller.authority, *workspace);
    const auto read_more = [&] { return meters.read_more(); };
    co_await door_.history_thread().run(read_more);
    // The billing period is read from the customer's history.
    const ReadWatch reads;
    std::string body = document_of(*caller.portal, workspace->document, meters);
    if (const auto status = reads.status(); !status) throw UnreadableLedger(status.error().what);
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
