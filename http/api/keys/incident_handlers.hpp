#pragma once
// The routes that revoke many keys at once: by id, by owner or by token.

#include "http/door/admin_door.hpp"

#include <vector>

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> revoke_keys(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller);
boost::asio::awaitable<Handled> revoke_tokens(AdminDoor& door, Exchange& exchange,
                                              const Caller& caller);

// What became of each digest; again, where the request is a repeat.
std::vector<DigestResult> revocation_results(const AdminDoor& door,
                                             const std::vector<Digest>& digests,
                                             const Caller& caller, const Receipt& receipt);

}}  // namespace keyledger::http
