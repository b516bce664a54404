#include "http/api/keys/owned_keys.hpp"

#include "projections/tables/key_search.hpp"

#include <boost/asio/use_awaitable.hpp>

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> index_owners(const AdminDoor& door, std::string_view workspace) {
    const auto read_more = [&] {
        return !index_terms(door.tables(), door.tables().workspace(workspace), {owner_term("")});
    };
    co_await door.history_thread().run(read_more);
}

}}  // namespace keyledger::http
