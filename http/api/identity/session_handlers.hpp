#pragma once
// Signing in to the web console, and out: POST /v1/sessions, GET and DELETE /v1/session.

#include "http/door/admin_door.hpp"
#include "ledger/values/secret.hpp"

namespace keyledger { inline namespace http {

// An administrator's key gives a session, whose cookie has its token, or with {"link": true} a
// link for signing in once. A link's token gives a session too, and ends with it.
boost::asio::awaitable<Handled> sign_in(AdminDoor& door, Exchange& exchange, const Caller& caller);
Handled show_session(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<Handled> sign_out(AdminDoor& door, Exchange& exchange, const Caller& caller);

struct MintedSession {
    MintedSecret secret;
    OpenSession command;
};
MintedSession mint_session(const AdminDoor& door);

// Answers with the session's document, and with `token` unless that is empty.
Handled answer_session(const AdminDoor& door, Exchange& exchange, int status, const KeyId& id,
                       std::string_view token = {});

}}  // namespace keyledger::http
