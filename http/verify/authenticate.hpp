#pragma once
// Who asks: the admin key behind a request, and whether it may.

#include "http/responses/exchange.hpp"
#include "http/verify/access_rule.hpp"
#include "http/verify/caller_trust.hpp"
#include "http/verify/checker.hpp"
#include "http/verify/portal_sessions.hpp"
#include "http/verify/use_committer.hpp"
#include "ledger/rules/command.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <variant>

namespace keyledger { inline namespace http {

// What a check of a caller came to, while it still holds on: all of it copied out of the tables.
struct Caller {
    Outcome outcome = Outcome::missing;
    bool is_admin = false;  // an admin key or a session, but no link
    Authority authority;    // of these, of a link, or of a customer
    // Seconds, for a rate or quota that is used up; none where waiting doesn't help.
    std::optional<std::uint64_t> retry_after = 1;
    // Why nobody can say; then all above is as it was. But where this node is stale, and would let
    // the key in by what it shows, `authority` is there, and this is true.
    std::optional<ApiError> unavailable = {};
    bool is_good_by_stale_word = false;
    std::optional<Address> address = {};               // for the history
    std::shared_ptr<const PortalSession> portal = {};  // null: none of the customer portal

    Actor actor() const;
};

// A caller's own token, and where it comes from.
struct Presented {
    std::string_view token;
    std::optional<Address> address;
};

// Whether a caller's key counts where this node is stale, and may have been revoked.
enum class StaleCaller : std::uint8_t { refused, accepted };

// Checks callers of the API like any other key of `system`: their uses are counted, their limits
// hold. One for all HTTP threads.
class Authenticator {
public:
    Authenticator(const Checker& checker, const CallerTrust& trust, UseCommitter& committer,
                  const PortalSessions& portals)
        : checker_(checker), trust_(trust), committer_(committer), portals_(portals) {}

    UseCommitter& committer() const { return committer_; }

    // The presented key, asked for `scope`; for none in particular if that is empty. One that is
    // refused since this node is stale was judged all the same, and not counted.
    boost::asio::awaitable<Caller> caller(Presented presented, std::string_view scope,
                                          Exchange& exchange,
                                          StaleCaller stale = StaleCaller::refused) const;
    // The two steps of caller(). The first returns the caller, or a use that the second must
    // commit. If it leaves `limits` with a need, it has decided and counted nothing.
    std::variant<Caller, UseKey> judge_now(Presented presented, std::string_view scope,
                                           Exchange& exchange, StaleCaller stale,
                                           LimitWait& limits) const;
    boost::asio::awaitable<Caller> commit_use(Presented presented, std::string_view scope,
                                              const Exchange& exchange, UseKey& use) const;

    // Whether the request's credential is that of a key of `system` which could act now, for any
    // scope. Counts nothing: for what must be known before a body is taken in.
    bool is_known_admin(const Request& request) const;
    bool is_known_admin(std::string_view token) const { return known_authority(token).has_value(); }
    std::optional<Authority> known_authority(std::string_view token) const;
    // The same for a session of that workspace's portal.
    bool is_known_customer(const Request& request, std::string_view workspace) const;
    // For responses that last: whether the credential still has that scope, and is no more
    // restricted than when the response began.
    bool still_holds(const Authority& authority, std::string_view scope) const;

    // Returns the caller if the rule admits it; otherwise writes the refusal. Scopes don't apply in
    // the portal, where the router only finds the routes that are open to customers.
    boost::asio::awaitable<std::optional<Caller>> require(const AccessRule& rule,
                                                          Exchange& exchange) const;

    // Tells the exchange's trail whose credential the request has. Judges and counts nothing.
    void identify(Exchange& exchange) const;

    std::optional<Address> address_of(const Request& request) const {
        return trust_.client_address(request, CallerKey::none);
    }

private:
    std::string_view scope_to_check(const AccessRule& rule, std::string_view token) const;
    std::optional<Caller> customer(Exchange& exchange) const;

    const Checker& checker_;
    const CallerTrust& trust_;
    UseCommitter& committer_;
    const PortalSessions& portals_;
};

// Writes the refusal of a caller whose outcome is not valid, or whose key is none of `system`.
// `scope` is what was asked for.
void answer_refused_caller(Exchange& exchange, const Caller& caller, std::string_view scope,
                           std::string_view alternative_scope = {});

}}  // namespace keyledger::http
