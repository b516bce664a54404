#include "http/edge/passed_charge.hpp"

#include "http/client/server_url.hpp"
#include "http/requests/field_reader.hpp"
#include "http/verify/credential.hpp"
#include "http/wire/leader_deadline.hpp"
#include "ledger/values/secret.hpp"
#include "replication/async/run_on.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::array charge_request_headers{"Content-Type", "Idempotency-Key", "If-Match",
                                            "Accept-Language", "traceparent"};
constexpr std::array charge_response_headers{"Idempotent-Replayed", "Retry-After",
                                             "WWW-Authenticate",    "Content-Language",
                                             "Cache-Control",       "X-Keyledger-Refunded-Earlier"};

// The path at the voter. What is outside the edge's group doesn't exist here.
Result<std::string> charge_target(const Tables& tables, const Exchange& exchange) {
    const auto& names = exchange.captures;
    if (names.empty()) return std::string("/v1/verify:refund");
    const char* action = exchange.request.path.ends_with("refund") ? ":refund" : ":charge";
    if (names.size() == 1) {
        const std::optional<KeyId> key = parse_key_id(names.front());
        if (!key || !tables.find_key(*key)) return Rejection{Refusal::key_not_found};
        return "/v1/keys/" + ledger::to_text(*key) + action;
    }
    return "/v1/workspaces/" + names.front() + "/customers/" + url_encoded(names.back()) + action;
}

bool names_unknown_workspace(const Tables& tables, const Exchange& exchange) {
    const ReadGuard reading = tables.read();
    return exchange.captures.size() > 1 && !tables.find_workspace(exchange.captures.front());
}

// The voter judges and counts the caller's key. But it sees the edge's address unless it trusts the
// edge as a proxy, so the caller's address is tested here. Returns nothing if it has answered.
std::optional<HttpCall> charge_call(const Tables& tables, const std::optional<Address>& address,
                                    Exchange& exchange) {
    const Credential credential = credential_of(exchange.request);
    const ReadGuard reading = tables.read();
    const KeyEntry* const caller = credential.kind == CredentialKind::one
                                       ? tables.find_digest(digest_of_token(credential.token))
                                       : nullptr;
    if (!caller || caller->workspace.slug != system_slug) {
        answer_unauthenticated(exchange, credential.token.empty() ? "" : "invalid_token");
        return {};
    }
    const auto ranges = caller->state().settings.allowed_ranges;
    if (!ranges.empty() && !(address && contains(ranges, *address))) {
        answer_lacking_scope(exchange, "");
        return {};
    }
    Result<std::string> target = charge_target(tables, exchange);
    if (!target) {
        answer_problem(exchange, target.error());
        return {};
    }
    const bool has_receipt = exchange.captures.empty();
    HttpCall call{.method = "POST",
                  .target = std::move(*target),
                  .headers = {{"Authorization", "Bearer " + std::string(credential.token)},
                              {"X-Request-Id", exchange.request_id}},
                  .body = std::string(exchange.request.body),
                  .may_repeat = has_receipt || header(exchange.request, "Idempotency-Key")};
    if (address) call.headers.push_back({"X-Forwarded-For", ledger::to_text(*address)});
    for (const Header& field : exchange.request.headers) {
        for (const char* name : charge_request_headers) {
            if (!equal_ignoring_case(field.name, name)) continue;
            call.headers.push_back({name, std::string(field.value)});
            std::ranges::replace(call.headers.back().value, '\t', ' ');
        }
    }
    return call;
}

}  // namespace

asio::awaitable<void> pass_charge(Upstream& upstream, const Authenticator& authenticator,
                                  const Tables& tables, std::optional<Address> address,
                                  Exchange& exchange) {
    if (!exchange.read_leases->is_current())
        co_return answer_unavailable(exchange, ApiError::stale);
    // Anyone may learn this, as from /v1/errors.
    if (names_unknown_workspace(tables, exchange))
        co_return answer_problem(exchange, no_such_workspace(exchange.captures.front()));
    if (!authenticator.is_known_admin(exchange.request))
        co_return answer_unauthenticated(exchange, "invalid_token");
    std::optional<HttpCall> call = charge_call(tables, address, exchange);
    if (!call) co_return;
    auto passed = run_on(upstream.executor(), upstream.call(*std::move(call), leader_deadline));
    HttpAnswer answer = co_await std::move(passed);
    // A response without this header is a proxy's.
    const auto seq = parse_whole_number(answer.header("X-Ledger-Seq"));
    if (!seq) co_return answer_unavailable(exchange, Unavailable::outcome_unknown);
    exchange.seq = *seq;
    Response& response = exchange.response;
    response.status = answer.status;
    response.content_type = answer.status < 300 ? json_content_type : "application/problem+json";
    response.body = std::move(answer.body);
    for (const char* name : charge_response_headers) {
        const std::string_view value = answer.header(name);
        if (!value.empty()) append_header(response.headers, name, value);
    }
}

}}  // namespace keyledger::http
