#pragma once
// Fetches JSON from an identity provider, under the same address rules as webhooks.

#include "http/api/sso/provider_problem.hpp"
#include "http/client/guarded_client.hpp"
#include "http/json/json_document.hpp"

#include <chrono>
#include <cstddef>
#include <string>

namespace keyledger { inline namespace http {

inline constexpr std::size_t provider_reply_bytes_max = 1024 * 1024;

inline std::chrono::steady_clock::time_point provider_deadline() {
    return std::chrono::steady_clock::now() + std::chrono::seconds(5);
}

// Succeeds if the response was a 2xx with a JSON object.
using ProviderReply = Result<JsonValue, ProviderProblem>;

// The URL replaces the target of `call`. The arguments must last until it returns.
boost::asio::awaitable<ProviderReply> call_provider(GuardedClient& client, const std::string& url,
                                                    const HttpCall& call,
                                                    std::chrono::steady_clock::time_point deadline);

}}  // namespace keyledger::http
