#pragma once
// Sessions of the customer portal: POST /v1/workspaces/{workspace}/portal-sessions, and
// GET /portal/{workspace}/v1/session.

#include "http/door/admin_door.hpp"
#include "http/verify/portal_sessions.hpp"

#include <string>
#include <utility>

namespace keyledger { inline namespace http {

// One for all HTTP threads. What it is made of outlives it.
class PortalHandlers {
public:
    PortalHandlers(AdminDoor& door, const PortalSessions& sessions)
        : door_(door), sessions_(sessions) {}

    // Before the server starts: what stands before "/portal/" where customers go. Without it, that
    // is the address by which the session was asked for.
    void set_url(std::string url) {
        if (url.ends_with('/')) url.pop_back();
        url_ = std::move(url);
    }
    void set_tls(bool has_tls) { has_tls_ = has_tls; }

    const PortalSessions& sessions() const { return sessions_; }

    boost::asio::awaitable<Handled> open(Exchange& exchange, const Caller& caller) const;
    // What the page needs to know before it shows anything.
    boost::asio::awaitable<Handled> show(Exchange& exchange, const Caller& caller) const;

private:
    Handled open_now(Exchange& exchange, const Caller& caller) const;

    AdminDoor& door_;
    const PortalSessions& sessions_;
    std::string url_;
    bool has_tls_ = false;
};

}}  // namespace keyledger::http
