#include "http/admin/owned_keys.hpp"

#include "http/admin/key_list_handler.hpp"

#include <boost/asio/use_awaitable.hpp>

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> index_owners(const AdminDoor& door, std::string_view workspace) {
    const auto read_more = [&] {
        const ReadGuard reading = door.tables().read();
        const WorkspaceEntry& entry = *door.tables().find_workspace(workspace);
        return !door.tables().owners().read_on(entry, keys_per_slice);
    };
    co_await door.history_thread().run(read_more);
}

}}  // namespace keyledger::http
