#pragma once
// How many keys a workspace has of each kind, for an overview.

#include "http/door/admin_door.hpp"
#include "projections/tables/key_counts.hpp"

#include <string>

namespace keyledger { inline namespace http {

// The workspace must exist.
boost::asio::awaitable<KeyCounts> count_keys(const AdminDoor& door, std::string workspace);

}}  // namespace keyledger::http
