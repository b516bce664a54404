#pragma once
// Signing in to the web console, and out: POST /v1/sessions, GET and DELETE /v1/session.

#include "http/admin/admin_door.hpp"

#include <boost/asio/awaitable.hpp>

namespace keyledger { inline namespace http {

// One for all HTTP threads.
class SessionHandlers {
public:
    explicit SessionHandlers(AdminDoor& door) : door_(door) {}

    // An administrator's key gives a session, whose cookie has its token, or with {"link": true} a
    // link for signing in once. A link's token gives a session too, and ends with it.
    boost::asio::awaitable<void> create(Exchange& exchange);
    boost::asio::awaitable<void> show(Exchange& exchange);
    boost::asio::awaitable<void> end(Exchange& exchange);

private:
    boost::asio::awaitable<std::optional<Caller>> require_session(Exchange& exchange);

    AdminDoor& door_;
};

}}  // namespace keyledger::http
