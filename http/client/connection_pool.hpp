#pragma once
// Idle connections, kept for the next request.

#include "http/client/connection.hpp"

#include <cstddef>
#include <vector>

namespace keyledger { inline namespace http {

// Lives on the thread of its connections.
class ConnectionPool {
public:
    void keep(SharedConnection connection, ClientConnection::Time until);
    // Takes the newest quiet connection, so that those that are no longer needed run out. Null if
    // there is none. A pool that serves only one server may leave out the path.
    SharedConnection take(const SendPath* path = nullptr);
    // Counts the open ones.
    std::size_t count(const SendPath* path = nullptr) const;
    void clear() { idle_.clear(); }

private:
    std::vector<SharedConnection> idle_;  // the newest first
};

}}  // namespace keyledger::http
