#pragma once
// The table of routes. Checks of keys have their own pipeline: see verify/data_plane.hpp.

#include "http/forward/leader.hpp"
#include "http/handlers.hpp"
#include "http/verify/access_rule.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace keyledger { inline namespace http {

// How much of a body a route reads. Callers need a key only for `usual` and `import`.
enum class BodyRead : std::uint8_t {
    nothing,
    usual,
    import,
    token_form,
    grant_form,
    signed_report,
    from_edge
};

// What a route accepts. Route::admits enforces it.
struct RouteInput {
    BodyRead body = BodyRead::nothing;
    BodyType type = BodyType::any;
    // By default a read parses its own query, and an administrator's change takes only `wait`.
    enum class Query : std::uint8_t { usual, none, own };
    Query query = Query::usual;
    std::optional<RouteGuard> guard{};  // for a refusal that comes before that of the media type

    constexpr RouteInput without_query() const { return {body, type, Query::none, guard}; }
    constexpr RouteInput with_query() const { return {body, type, Query::own, guard}; }
    template <auto function>
    constexpr RouteInput guarded_by() const {
        return {body, type, query, RouteGuard::of<function>()};
    }
};

// Which node of a cluster answers a route.
struct Dispatch {
    enum class To : std::uint8_t {
        this_node,
        this_node_at_once,  // for public pages that never wait
        leader_if_reached,  // otherwise this node answers with what it knows
        leader,             // for changes
    };
    To to;
    Duration deadline = leader_deadline;
    // Whether a stale node refuses the caller, whose key may have been revoked. A change needs no
    // lease, because a deposed leader can't commit it.
    bool needs_read_lease = to != To::leader;
    RequestTest only_if = nullptr;                // requests that fail the test stay on this node
    std::optional<Handler> if_outcome_unknown{};  // runs on the follower, in place of a 503

    bool forwards(const Request& request) const {
        return (to == To::leader || to == To::leader_if_reached) && (!only_if || only_if(request));
    }
};

// AccessRule and Handler have no defaults, so a row that lacks either doesn't compile.
// NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): in the order that rows are read
struct Route {
    Method method;
    // "{}" is a variable segment without ':', and "{*}" all that follows. The first variable may be
    // "{workspace}" or "{key}", which must then exist and be within the caller's reach.
    // "{owner}" may contain ':'. If the handler takes a KeyId, the owner must be a customer.
    std::string_view pattern;
    AccessRule access;
    Handler handler;
    RouteInput input{};
    Dispatch dispatch{method == Method::get ? Dispatch::To::this_node : Dispatch::To::leader};
    // The number of slashes in a matching path, or -1 for any number.
    std::ptrdiff_t slashes = pattern.ends_with("{*}") ? -1 : std::ranges::count(pattern, '/');

    bool changes() const { return dispatch.to == Dispatch::To::leader; }
    constexpr bool names_workspace() const {
        return pattern.starts_with("/v1/workspaces/{workspace}");
    }
    constexpr bool names_key() const { return pattern.starts_with("/v1/keys/{key}"); }
    constexpr bool names_customer() const {
        return pattern.starts_with("/v1/workspaces/{workspace}/customers/{owner}");
    }

    // Checks the query, the path, the guard and the media type, in this order.
    OrProblem<void> admits(const HandlerCall& call) const;
    // Whether check_asked_filters applies. A customer must not learn which names exist.
    bool has_filters(const HandlerCall& call) const {
        return method == Method::get && call.caller && !call.caller->portal &&
               !call.exchange.request.query.empty();
    }
};

std::span<const Route> all_routes();

}}  // namespace keyledger::http
