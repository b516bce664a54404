#include "http/client/connection_pool.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

auto is_open_on(const SendPath* path) {
    return [path](const SharedConnection& connection) {
        return connection->is_open() && (!path || connection->path() == *path);
    };
}

}  // namespace

void ConnectionPool::keep(SharedConnection connection, ClientConnection::Time until) {
    if (!connection->is_open() || until <= ClientConnection::Time::clock::now()) return;
    connection->close_at(until);
    idle_.insert(idle_.begin(), std::move(connection));
}

SharedConnection ConnectionPool::take(const SendPath* path) {
    std::erase_if(idle_, [](const SharedConnection& connection) { return !connection->is_open(); });
    for (;;) {
        const auto found = std::ranges::find_if(idle_, is_open_on(path));
        if (found == idle_.end()) return nullptr;
        SharedConnection connection = std::move(*found);
        idle_.erase(found);
        if (connection->is_quiet()) return connection;
    }
}

std::size_t ConnectionPool::count(const SendPath* path) const {
    return static_cast<std::size_t>(std::ranges::count_if(idle_, is_open_on(path)));
}

}}  // namespace keyledger::http
