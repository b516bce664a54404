#include "http/api/edges/feed_handler.hpp"

#include "http/api/edges/feed_stream.hpp"
#include "http/wire/response_writer.hpp"
#include "replication/cluster/cluster.hpp"

#include <chrono>
#include <limits>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> FeedHandler::feed(Exchange& exchange) {
    if (!quarantine_.empty()) co_return answer_unavailable(exchange, ApiError::quarantined);
    // A voter that lags would refuse a new token, and take an edge that is ahead for a restore.
    bool is_current = true;
    if (exchange.cluster) is_current = co_await exchange.cluster->catch_up(std::chrono::seconds(2));
    if (!is_current) co_return answer_unavailable(exchange, ApiError::stale);

    const Tables& tables = door_.tables();
    std::optional<GroupCaller> caller = require_edge_group(tables, exchange, door_.now());
    if (!caller) co_return;
    QueryReader query(exchange.request.query, {"after", "nonce", "version"});
    constexpr std::uint64_t greatest = std::numeric_limits<std::int64_t>::max();
    const std::optional<std::uint64_t> after = query.whole_number("after", 0, greatest);
    query.whole_number("version", feed_version, greatest);  // the newest that the edge reads
    FeedRequest request{.caller = std::move(*caller)};
    request.nonce = query.text("nonce", query_word_bytes_max).value_or("");
    if (answer_faults(exchange, query)) co_return;

    const std::optional<GroupFeed> feed = tables.feed(request.caller.group->id);
    if (!feed || !source_.signing_keys())
        co_return answer_unavailable(exchange, ApiError::unavailable);
    if (!after) request.snapshot = std::make_unique<FeedSnapshot>(tables, *feed, request.nonce);
    if (!after || *after <= tables.applied()) {
        const std::uint64_t seq = after.value_or(feed->head.seq);
        request.position = co_await source_.position_of(seq);
        if (request.position.seq != seq) co_return answer_problem(exchange, ApiError::internal);
    }
    Response& response = exchange.response;
    response.content_type = "application/octet-stream";
    append_header(response.headers, "Cache-Control", "no-store");
    append_header(response.headers, "X-Accel-Buffering", "no");  // or nginx would hold batches back
    response.stream = std::make_shared<FeedStream>(door_, signal_, source_, std::move(request));
}

}}  // namespace keyledger::http
