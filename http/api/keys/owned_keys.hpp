#pragma once
// Prepares for questions about one owner's keys.

#include "http/door/admin_door.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

// Indexes the owners in an existing workspace. Call it before a command that looks at one owner's
// keys: else the ledger thread reads all keys of the workspace at once, and writes wait meanwhile.
boost::asio::awaitable<void> index_owners(const AdminDoor& door, std::string_view workspace);

}}  // namespace keyledger::http
