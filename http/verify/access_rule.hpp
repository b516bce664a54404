#pragma once
// Who may call a route. Authenticator::require enforces the rule before the handler runs.

#include "http/wire/message.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

using RequestTest = bool (*)(const Request&);

// There is no default rule, so a route can't be left open by omission. Rules don't look at the key
// or workspace in the path: Route::admits does.
class AccessRule {
    template <class Value>
    constexpr AccessRule with(Value AccessRule::*member, Value value) const {
        AccessRule rule = *this;
        rule.*member = value;
        return rule;
    }

public:
    enum class Who : std::uint8_t {
        anyone,
        token_holder,   // the token in the body is the credential
        github,         // the body must be signed by GitHub
        edge,           // the token of an edge group, which the handler resolves
        admin,          // an admin key or a console session
        admin_or_link,  // a sign-in link counts too
        session,        // only a console session
        customer,       // only a portal session
    };

    // An empty scope means that any scope is enough.
    constexpr explicit AccessRule(Who callers, std::string_view needed = {})
        : who(callers), scope(needed), in_portal(callers == Who::customer) {}

    // Accepts `other` in place of the first scope. A refusal names the first.
    constexpr AccessRule or_scope(std::string_view other) const {
        return with(&AccessRule::alternative_scope, other);
    }
    constexpr AccessRule and_scope(std::string_view other) const {
        return with(&AccessRule::second_scope, other);
    }
    // Refuses callers that are bound to a workspace.
    constexpr AccessRule unbound() const { return with(&AccessRule::needs_unbound, true); }
    // Also offers the route below /portal/{workspace}, to portal sessions.
    constexpr AccessRule or_customer() const { return with(&AccessRule::in_portal, true); }
    // The route exports data in bulk, so the access log lists who called it.
    constexpr AccessRule logged() const { return with(&AccessRule::is_logged, true); }
    // Requests that fail the test are open to anyone.
    constexpr AccessRule only_if(RequestTest test) const {
        return with(&AccessRule::condition, std::optional<RequestTest>(test));
    }

    constexpr bool has_caller() const {
        return who != Who::anyone && who != Who::token_holder && who != Who::github &&
               who != Who::edge;
    }
    bool needs_caller(const Request& request) const {
        return has_caller() && (!condition || (*condition)(request));
    }

    Who who;
    std::string_view scope, alternative_scope, second_scope;
    bool in_portal;
    bool needs_unbound = false;
    bool is_logged = false;
    std::optional<RequestTest> condition;
};

}}  // namespace keyledger::http
