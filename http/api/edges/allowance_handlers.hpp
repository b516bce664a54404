#pragma once
// The leader's answers to light edges about limits.

#include "http/api/edges/edge_access.hpp"
#include "http/door/admin_door.hpp"
#include "replication/edges/rate_pools.hpp"

#include <boost/asio/awaitable.hpp>

#include <optional>
#include <set>

namespace keyledger { inline namespace http {

// One instance serves all HTTP threads. A key outside the caller's group is treated like one that
// doesn't exist.
class AllowanceHandlers {
public:
    explicit AllowanceHandlers(AdminDoor& door);

    // POST /v1/edge/allowance
    boost::asio::awaitable<void> allowance(Exchange& exchange);
    // POST /v1/edge/check
    boost::asio::awaitable<void> check(Exchange& exchange);

private:
    std::optional<EdgeCaller> require_running(Exchange& exchange) const;
    RateGrant draw(const EdgeCaller& caller, const RateDraw& asked);
    // Adds the balances of these keys and of their accounts.
    void add_balances(const EdgeCaller& caller, LimitsAnswer& answer, std::set<KeyId> keys) const;

    AdminDoor& door_;
    const Tables& tables_;
    RatePools pools_;
};

}}  // namespace keyledger::http
