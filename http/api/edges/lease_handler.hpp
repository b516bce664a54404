#pragma once
// POST /v1/edge/lease: a light edge starts or ends its run, renews its lease, or confirms a change.

#include "http/door/admin_door.hpp"
#include "replication/commit/log_keys.hpp"

#include <boost/asio/awaitable.hpp>

namespace keyledger { inline namespace http {

// One instance serves all HTTP threads. Its arguments outlive it.
class LeaseHandler {
public:
    LeaseHandler(AdminDoor& door, const LogKeys& keys) : door_(door), keys_(keys) {}

    boost::asio::awaitable<void> lease(Exchange& exchange);

private:
    AdminDoor& door_;
    const LogKeys& keys_;
};

}}  // namespace keyledger::http
