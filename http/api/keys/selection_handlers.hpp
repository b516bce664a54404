#pragma once
// POST /v1/workspaces/{ws}/keys:find and keys:update, for keys that a person has pasted or
// selected.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// Counts no check, and repeats none of the texts.
boost::asio::awaitable<Handled> find_pasted_keys(AdminDoor& door, Exchange& exchange,
                                                 const Caller& caller);
boost::asio::awaitable<Handled> update_selected_keys(AdminDoor& door, Exchange& exchange,
                                                     const Caller& caller);

}}  // namespace keyledger::http
