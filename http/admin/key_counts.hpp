#pragma once
// How many keys a workspace has of each kind, for an overview.

#include "http/door/admin_door.hpp"
#include "http/responses/documents.hpp"

#include <string>

namespace keyledger { inline namespace http {

// Reads all keys of the workspace, which must exist, on the history thread. Leaves out sessions of
// the web console.
boost::asio::awaitable<KeyCounts> count_keys(const AdminDoor& door, std::string workspace);

}}  // namespace keyledger::http
