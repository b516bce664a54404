#include "http/api/keys/shown_tokens.hpp"

#include "http/hashes/hash_search.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/decide/decide_edges.hpp"

#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

asio::awaitable<Result<void, ApiError>> read_tokens(const AdminDoor& door, const Exchange& exchange,
                                                    const Caller* caller, TokenReader read) {
    const Tables& tables = door.tables();
    HashSearch search(door.old_hashes(), HashSearch::Purpose::look_up);
    std::optional<std::string_view> workspace;
    if (caller) workspace = caller->authority.bound_workspace;
    const auto edges = tables.edges();
    const TokenLookup lookup = [&](std::string_view token) {
        const ReadGuard reading = tables.read();
        std::optional<Digest> digest = digest_of_token(token);
        if (group_of_token(*edges, caller ? &caller->authority : nullptr, *digest)) return digest;
        if (tables.old_hashes().was_ever_filled() && !tables.find_digest(*digest))
            digest = search.find(token, workspace, door.now());
        const KeyEntry* key = digest ? tables.find_digest(*digest) : nullptr;
        if (!key || (caller && is_bound_elsewhere(*caller, key->workspace.slug))) digest.reset();
        return digest;
    };
    const auto work = [&] { read(lookup); };
    co_await door.work_on_body(exchange, work);
    while (search.must_wait()) {
        co_await search.wait();
        co_await door.work_on_body(exchange, work);
    }
    co_return search.status();
}

asio::awaitable<Handled> revoke_in_doubt(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                         RevokeDigests found, Remarks remarks, ApiError doubt) {
    // A retry may find more tokens, so it must not count as a repeat of this command.
    exchange.idempotency = door.idempotency_of(exchange, caller);
    if (exchange.idempotency) {
        Digest& slot = exchange.idempotency->slot;
        for (const Digest& digest : found.digests)
            slot = sha256({ledger::view_of(slot), ledger::view_of(digest)});
    }
    Command command = std::move(found);
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(remarks));
    if (!receipt) co_return receipt.error();
    co_return RetryLater{doubt};
}

std::optional<GroupToken> find_group_token(const AdminDoor& door, const Caller& caller,
                                           const Digest& digest) {
    const auto edges = door.tables().edges();
    const EdgeGroup* group = group_of_token(*edges, &caller.authority, digest);
    if (!group) return {};
    return GroupToken{.group = group->id,
                      .works = group->accepts(digest, door.now()),
                      .is_replaced = group->token != digest && group->token != no_group_token};
}

void write_group_id(JsonWriter& writer, const std::optional<GroupToken>& token) {
    if (token) writer.field("edgeGroupId", ledger::to_text(token->group));
}

bool needs_tokens(const AdminDoor& door, const Caller& caller) {
    return door.tables().old_hashes().keys(caller.authority.bound_workspace, door.now()) > 0;
}

}}  // namespace keyledger::http
