#pragma once
// POST /v1/edge/rehash: replaces the old hashes of tokens that a light edge has seen. Each line of
// the body is a workspace, a space, and a token in base64. The answer doesn't say which matched.

#include "http/responses/exchange.hpp"

#include <boost/asio/awaitable.hpp>

namespace keyledger { inline namespace http {

class AdminDoor;

inline constexpr std::size_t rehashed_tokens_max = 100;

boost::asio::awaitable<void> rehash_for_edge(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
