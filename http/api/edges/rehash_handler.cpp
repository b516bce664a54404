#include "http/api/edges/rehash_handler.hpp"

#include "http/api/edges/edge_access.hpp"
#include "http/door/admin_door.hpp"
#include "http/hashes/hash_search.hpp"

#include <sstream>

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> rehash_for_edge(AdminDoor& door, Exchange& exchange) {
    const std::optional<EdgeCaller> caller = require_edge(door.tables(), exchange, door.now());
    if (!caller) co_return;
    std::vector<std::pair<std::string, Token>> tokens;
    std::istringstream lines{std::string(exchange.request.body)};
    for (std::string workspace, encoded; lines >> workspace;) {
        std::optional<std::string> token = lines >> encoded ? from_base64(encoded) : std::nullopt;
        if (!token || tokens.size() == rehashed_tokens_max)
            co_return answer_problem(exchange, ApiError::invalid_request);
        if (caller->group->has_workspace(workspace))
            tokens.emplace_back(workspace, Token(*std::move(token)));
    }
    // A fast hash finds its key in any workspace, so the key is looked up before it is changed.
    HashSearch search(door.old_hashes(), HashSearch::Purpose::look_up);
    HashSearch rehashing(door.old_hashes(), HashSearch::Purpose::check);
    for (;;) {
        for (const auto& [workspace, token] : tokens) {
            const ReadGuard reading = door.tables().read();
            const std::optional<Digest> digest = search.find(token.text(), workspace, door.now());
            const KeyEntry* key = digest ? door.tables().find_digest(*digest) : nullptr;
            if (key && key->workspace.slug == workspace)
                rehashing.find(token.text(), workspace, door.now());
        }
        if (!search.must_wait()) break;
        co_await search.wait();
    }
    exchange.response.status = 204;
}

}}  // namespace keyledger::http
