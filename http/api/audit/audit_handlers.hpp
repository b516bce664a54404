#pragma once
// The history over HTTP.

#include "http/api/audit/event_query.hpp"
#include "http/door/admin_door.hpp"
#include "replication/commit/applied_signal.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

namespace keyledger { inline namespace http {

class AuditHandlers {
public:
    AuditHandlers(AdminDoor& door, AppliedSignal& signal) : door_(door), signal_(signal) {}

    // GET /v1/events: a JSON page, NDJSON or server-sent events, by Accept.
    boost::asio::awaitable<Handled> events(Exchange& exchange, const Caller& caller);
    // GET /v1/keys/{id}/events: its life, oldest first; its uses too with ?uses=true.
    boost::asio::awaitable<Handled> key_events(Exchange& exchange, const Caller& caller);

private:
    AdminDoor& door_;
    AppliedSignal& signal_;
};

}}  // namespace keyledger::http
