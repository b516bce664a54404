#pragma once
// Finds the keys of the tokens in a request's body, including keys that still have an old hash.

#include "http/api/keys/key_bodies.hpp"
#include "http/door/admin_door.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/result.hpp"

#include <functional>
#include <optional>

namespace keyledger { inline namespace http {

using TokenReader = std::function<void(const TokenLookup&)>;

// Calls `read` like AdminDoor::work_on_body, and again whenever it had to wait for slow hashes. The
// look-up finds the keys that the caller may see, or all keys if there is no caller. Returns an
// error if a token that wasn't found may belong to a key all the same.
boost::asio::awaitable<Result<void, ApiError>> read_tokens(const AdminDoor& door,
                                                           const Exchange& exchange,
                                                           const Caller* caller, TokenReader read);

// Revokes the tokens that were found, and answers with `doubt` so that the caller tries again.
boost::asio::awaitable<Handled> revoke_in_doubt(AdminDoor& door, Exchange& exchange,
                                                const Caller& caller, RevokeDigests found,
                                                Remarks remarks, ApiError doubt);

struct GroupToken {
    EdgeGroupId group;
    bool works = false;
    bool is_replaced = false;  // the group has a newer token that works
};

// Returns nothing unless the digest is that of an edge group's token, and the caller may know it.
std::optional<GroupToken> find_group_token(const AdminDoor& door, const Caller& caller,
                                           const Digest& digest);
void write_group_id(JsonWriter& writer, const std::optional<GroupToken>& token);

// Whether the caller can see a key that its token's SHA-256 doesn't find. Ask before the look-up.
bool needs_tokens(const AdminDoor& door, const Caller& caller);

}}  // namespace keyledger::http
