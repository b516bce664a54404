#include "http/request_recorder.hpp"

#include "http/api/edges/edge_access.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/base/text.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/sign_in.hpp"

#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// The route as openapi.yaml spells it.
std::string documented_route(const Route& row) {
    constexpr std::pair<std::string_view, std::string_view> names[] = {
        {"plans/{}", "plans/{slug}"},
        {"erasures/{}", "erasures/{seq}"},
        {"entries/{}", "entries/{seq}"},
        {"receipts/{}", "receipts/{seq}"},
        {"reports/{}", "reports/{report}"},
        {"{*}", "{path}"},
        {"{key}", "{id}"},
        {"{}", "{id}"}};
    std::string text(row.pattern);
    for (const auto& [ours, documented] : names)
        if (const std::size_t at = text.find(ours); at != std::string::npos)
            return text.replace(at, ours.size(), documented);
    return text;
}

std::string documented_route(const Routed& routed) {
    if (routed.row) return documented_route(*routed.row);
    if (routed.kind != Routed::Kind::data) return {};
    switch (routed.data) {
        case DataRoute::verify:
            return "/v1/verify";
        case DataRoute::verify_batch:
            return "/v1/verify:batch";
        case DataRoute::authorize:
            return "/v1/authorize/{workspace}";
        case DataRoute::ext_authz:
            return "/v1/ext-authz/{workspace}/{scopes}/_/{path}";
        case DataRoute::errors:
            return "/v1/errors/{workspace}/{code}";
        case DataRoute::introspect:
            return "/v1/introspect";
        case DataRoute::me:
            return "/v1/me";
    }
    return {};
}

// The route that a request was aimed at, if it had the wrong method or came through a portal.
Routed intended_route(const Routed& routed, const Request& request) {
    std::string_view path = request.path;
    if (!routed.portal.empty()) path.remove_prefix(("/portal/" + routed.portal).size());
    for (const Method method :
         {request.method, Method::get, Method::post, Method::put, Method::delete_}) {
        Routed found = route(method, path);
        if (found.kind != Routed::Kind::wrong_method) return found;
    }
    return {};
}

// A denied check has these statuses too, but no cause.
bool refuses_its_caller(const Exchange& exchange) {
    const int status = exchange.response.status;
    return !exchange.trail.cause.empty() && (status == 401 || status == 403);
}

bool is_admin_request(const Routed& routed, const Exchange& exchange) {
    const Request& request = exchange.request;
    if (routed.kind == Routed::Kind::data) {
        const std::string& cause = exchange.trail.cause;
        return !cause.empty() && (refuses_its_caller(exchange) || parse_outcome(cause).has_value());
    }
    if (!routed.row) return request.path.starts_with("/v1/") || !routed.portal.empty();
    const Route& row = *routed.row;
    // A job's own request stands for the pages that it reads.
    if (row.access.who == AccessRule::Who::edge || (request.is_of_job && !row.changes()))
        return refuses_its_caller(exchange);
    return row.method != Method::get || row.access.needs_caller(request);
}

// Customers call /v1/me too. Their denials are checks, and must not use up the anonymous budget.
bool identify_admin_holder(const AdminDoor& door, Exchange& exchange) {
    door.authenticator().identify(exchange);
    const ReadGuard reading = door.tables().read();
    const KeyEntry* key = door.tables().find_key(exchange.trail.caller);
    return key != nullptr && key->workspace.slug == system_slug;
}

// Only what exists is named: any other segment could be a token or a name.
std::string existing_target(const Tables& tables, const Route& row, const std::string& name) {
    if (const auto id = parse_webhook_id(name); id && tables.webhooks()->contains(*id))
        return ledger::to_text(*id);
    if (const auto id = parse_edge_group_id(name); id && tables.edges()->find_group(*id))
        return ledger::to_text(*id);
    if (const auto id = parse_review_id(name); id && tables.reviews()->find(*id))
        return ledger::to_text(*id);
    const auto number = parse_whole_number(name);
    if (!number || row.method != Method::delete_) return {};
    const bool exists = tables.nodes()->contains(*number) || tables.edges()->newest_run(*number);
    return exists ? std::to_string(*number) : std::string();
}

void name_request_target(const Tables& tables, const Routed& routed, RequestAnswered& record) {
    if (routed.captures.empty()) return;
    const std::string &first = routed.captures.front(), &last = routed.captures.back();
    const KeyEntry* key = nullptr;
    if (routed.row->names_workspace()) {
        const WorkspaceEntry* workspace = tables.find_workspace(first);
        if (!workspace) return;
        record.of_workspace = first;
        if (routed.row->names_customer())
            key = tables.find_customer(*workspace, tidied(last));
        else if (routed.captures.size() > 1 && workspace->state.load()->plans.find(last))
            record.target = last;
    } else if (const auto id = parse_key_id(first)) {
        key = tables.find_key(*id);
    } else {
        record.target = existing_target(tables, *routed.row, first);
    }
    if (!key) return;
    record.of_key = key->id;
    record.of_workspace = key->workspace.slug;
}

Outcome outcome_of_use(const Tables& tables, const Routed& routed, const Exchange& exchange) {
    if (!refuses_its_caller(exchange)) return Outcome::valid;
    if (exchange.response.status == 401) return Outcome::revoked;  // while the request waited
    const std::optional<std::string>& bound = exchange.trail.held->bound_workspace;
    RequestAnswered named;
    name_request_target(tables, routed, named);
    return bound && *bound != named.of_workspace ? Outcome::wrong_workspace
                                                 : Outcome::insufficient_scope;
}

// For a request that ended before its credential was looked at, or that has an edge's.
void identify_late(const AdminDoor& door, const Routed& routed, Exchange& exchange,
                   RequestAnswered& record) {
    const bool is_for_edges = routed.row && routed.row->access.who == AccessRule::Who::edge;
    const bool ignores_headers = routed.row ? !routed.row->access.has_caller() && !is_for_edges
                                            : routed.kind == Routed::Kind::data;
    exchange.trail.credential = "none";
    if (ignores_headers) return;
    door.authenticator().identify(exchange);
    if (!is_for_edges) return;
    if (const auto member = find_edge_group(door.tables(), exchange.request, door.now())) {
        exchange.trail.credential = "edge";
        record.target = ledger::to_text(member->group->id);
    }
}

// Returns the key, person or workload behind the caller; all zeros if there is none.
KeyId name_request_caller(const Tables& tables, const KeyId& caller, Actor& actor,
                          RequestAnswered& record) {
    const KeyEntry* entry = tables.find_key(caller);
    if (!entry) return {};
    actor.kind = ActorKind::admin_key;
    actor.id = caller;
    KeyState key = entry->state();
    if (const std::optional<SignIn> opened = sign_in_of(key)) {
        if (record.credential == "key") record.credential = opened->is_link ? "link" : "session";
        if (const KeyEntry* admin = tables.find_key(opened->by)) key = admin->state();
    }
    if (key.is_identity()) actor.identity = ActingIdentity{key.id, key.origin};
    return key.id;
}

std::optional<Address> recorded_address(const AdminDoor& door, const Routed& routed,
                                        const Exchange& exchange) {
    // No erasure would find the address of a portal's customer, or of whoever revokes a token.
    if (exchange.trail.credential == "portal") return {};
    if (exchange.trail.caller == KeyId{} && exchange.response.status < 400) return {};
    // A gateway forwards its client's address, not its own.
    if (routed.kind == Routed::Kind::data && is_gateway_route(routed.data))
        return exchange.request.peer.address;
    return door.authenticator().address_of(exchange.request);
}

}  // namespace

void record_request(const AdminDoor& door, const Routed& routed, Exchange& exchange) {
    const Tables& tables = door.tables();
    const Request& request = exchange.request;
    RequestTrail& trail = exchange.trail;
    if (trail.held) {
        const ReadGuard reading = tables.read();
        door.checker().count(*trail.held, outcome_of_use(tables, routed, exchange),
                             exchange.thread);
    }
    if (trail.is_recorded_elsewhere || !is_admin_request(routed, exchange)) return;
    const bool is_me = routed.kind == Routed::Kind::data && routed.data == DataRoute::me;
    if (is_me && !identify_admin_holder(door, exchange)) return;

    RequestAnswered record{.of_key = trail.of_key,
                           .status = static_cast<std::uint16_t>(exchange.response.status)};
    if (trail.credential.empty()) identify_late(door, routed, exchange, record);
    const Routed intended = routed.row ? routed : intended_route(routed, request);
    if (request.method != Method::other) record.method = request.method_text;
    record.route = documented_route(intended);
    if (record.is_refused()) record.cause = trail.cause;
    record.credential = trail.credential;
    record.secret_version = trail.secret_version;

    const ReadGuard reading = tables.read();
    name_request_target(tables, intended, record);
    // The change has an event of its own, which names its target.
    if (!record.is_refused() && routed.row && routed.row->changes()) {
        record.of_key = {};
        record.target.clear();
    }
    Actor actor;
    const KeyId payer = name_request_caller(tables, trail.caller, actor, record);
    if (const auto address = recorded_address(door, routed, exchange))
        actor.address = ledger::to_text(*address);
    door.sequencer().reads().note(std::move(actor), payer, std::move(record), door.now());
}

void record_export(const AdminDoor& door, const Route& row, const Exchange& exchange,
                   const Caller& caller) {
    const RequestTrail& trail = exchange.trail;
    // In the portal, customers list only their own keys.
    if (exchange.response.status != 200 || caller.portal || trail.is_in_access_log) return;
    const QueryReader query(
        trail.header_query.empty() ? exchange.request.query : trail.header_query,
        {"account", "environment", "format", "owner", "plan", "q", "scope", "status"},
        QueryReader::Unknown::ignored);
    const std::string name = documented_route(row);
    HistoryView view{.route = name, .until = exchange.seq};
    view.of_key = exchange.customer.value_or(KeyId{});
    if (row.names_workspace()) view.of_workspace = exchange.captures.front();
    door.note_read(caller, query, view);
}

}}  // namespace keyledger::http
