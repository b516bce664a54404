#include "http/api/edges/feed_handler.hpp"

#include "http/api/edges/edge_access.hpp"
#include "http/api/edges/feed_source.hpp"
#include "http/wire/body_stream.hpp"
#include "http/wire/response_writer.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/edges/feed_snapshot.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

struct FeedRequest {
    GroupCaller caller{};
    std::string nonce{};
    std::uint64_t format = 0;                  // the newest that the edge reads
    FeedPosition position{};                   // its seq is 0 if the edge must reload
    std::unique_ptr<FeedSnapshot> snapshot{};  // null if none is left to send
};

// One response of GET /v1/edge/feed: an opening, perhaps a snapshot, and then batches and proofs.
// Lives on the session's thread. The references outlive it.
class FeedStream final : public BodyStream {
public:
    FeedStream(const AdminDoor& door, AppliedSignal& signal, FeedSource& source,
               FeedRequest request);

    boost::asio::awaitable<std::string> next() override;
    // The token no longer works, or the log can't be read.
    bool is_cut() const override { return is_cut_; }

private:
    boost::asio::awaitable<std::string> next_frame();
    boost::asio::awaitable<std::string> snapshot_part();
    boost::asio::awaitable<std::string> batch(const GroupFeed& feed);
    std::string opening(const FeedPosition& position) const;

    const AdminDoor& door_;
    AppliedSignal& signal_;
    FeedSource& source_;
    FeedRequest request_;
    const std::uint64_t first_seq_;
    FeedSigner signer_;
    // The seal to prove next, and the one proved last.
    std::uint64_t seal_seq_ = 0, sealed_head_ = 0, proved_seal_ = 0;
    std::uint32_t stated_format_ = 0;
    bool has_ended_ = false, is_cut_ = false;
};

FeedStream::FeedStream(const AdminDoor& door, AppliedSignal& signal, FeedSource& source,
                       FeedRequest request)
    : door_(door),
      signal_(signal),
      source_(source),
      request_(std::move(request)),
      first_seq_(request_.position.seq),
      signer_{.group = request_.caller.group->id} {}

// Access is checked after a frame is made, so an edge gets nothing newer than its loss of access.
asio::awaitable<std::string> FeedStream::next() {
    if (has_ended_) co_return std::string();
    std::string frame = co_await next_frame();
    const std::optional<GroupFeed> feed = door_.tables().feed(signer_.group);
    if (!feed || !signer_.keys ||
        !is_still_admitted(door_.tables(), request_.caller, door_.now())) {
        frame.clear();
    } else if (feed->since > first_seq_) {
        has_ended_ = true;
        frame = opening({});
    }
    is_cut_ = frame.empty() && !signal_.stopped();
    co_return frame;
}

// Empty if the stream can't go on.
asio::awaitable<std::string> FeedStream::next_frame() {
    using std::chrono::milliseconds;
    constexpr milliseconds checkpoint_poll{500};
    const auto quiet_until = std::chrono::steady_clock::now() + feed_heartbeat_interval;
    while (!signal_.stopped()) {
        const std::shared_ptr<const SigningKeys> keys = source_.signing_keys();
        if (!keys) break;
        std::uint32_t format = door_.tables().known_format();
        if (format > request_.format) format = 0;
        const bool has_moved = std::exchange(stated_format_, format) != format;
        if (std::exchange(signer_.keys, keys) != keys || has_moved)
            co_return opening(request_.position);
        if (request_.snapshot) co_return co_await snapshot_part();

        const std::uint64_t seen = door_.tables().feeds_changed_at();
        const std::optional<GroupFeed> feed = door_.tables().feed(signer_.group);
        if (!feed || feed->since > first_seq_) break;
        // It waits for one seal at a time, since the newest may never be under a checkpoint yet.
        if (seal_seq_ == proved_seal_) {
            seal_seq_ = feed->seal_seq;
            sealed_head_ = feed->sealed_head;
        }
        const bool owes_proof = seal_seq_ != proved_seal_;
        if (owes_proof && sealed_head_ <= request_.position.seq && source_.is_provable(seal_seq_)) {
            proved_seal_ = seal_seq_;
            FeedPiece proof = co_await source_.proof(signer_, seal_seq_);
            co_return std::move(proof.frame);
        }
        if (feed->head.seq > request_.position.seq) co_return co_await batch(*feed);

        auto wait = std::chrono::ceil<milliseconds>(quiet_until - std::chrono::steady_clock::now());
        if (wait.count() <= 0) co_return std::string(feed_heartbeat);
        if (owes_proof) wait = std::min(wait, checkpoint_poll);
        co_await signal_.wait_for_feeds(seen + 1, wait);
    }
    co_return std::string();
}

asio::awaitable<std::string> FeedStream::snapshot_part() {
    std::string frame;
    const auto make = [&] {
        SnapshotPart part = request_.snapshot->next_part();
        if (part.is_last) request_.snapshot.reset();
        frame = signer_.frame(std::move(part), door_.now());
    };
    co_await source_.snapshot_thread().once(make);
    if (request_.format < door_.tables().formats()->agreed) frame.clear();  // it has just moved
    co_return frame;
}

asio::awaitable<std::string> FeedStream::batch(const GroupFeed& feed) {
    FeedPiece piece = co_await source_.batch(signer_, feed, request_.position);
    const bool is_settled = co_await signal_.wait(piece.newest_read, feed_heartbeat_interval);
    if (!is_settled) co_return std::string();
    request_.position = piece.end;
    co_return std::move(piece.frame);
}

std::string FeedStream::opening(const FeedPosition& position) const {
    const SigningKeys& keys = *signer_.keys;
    FeedOpening opening{.nonce = request_.nonce,
                        .key = to_text(keys.current.verifier()),
                        .previous_key_until = keys.previous ? keys.previous->until : Timestamp{},
                        .position = position,
                        .format = stated_format_};
    return signer_.frame(std::move(opening), door_.now());
}

}  // namespace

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
    FeedRequest request{.caller = std::move(*caller)};
    request.format =
        query.whole_number("version", feed_version, greatest).value_or(ledger_format_newest);
    request.nonce = query.text("nonce", query_word_bytes_max).value_or("");
    if (query.has_faults()) co_return answer_problem(exchange, query.faults());
    // An older edge could misread a record, but it stops by itself at an event that is too new. So
    // it may resume, and gets revocations for as long as it can.
    if (!after && request.format < tables.formats()->agreed)
        co_return answer_problem(exchange, Rejection{Refusal::node_too_old});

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
    response.stream = std::make_shared<FeedStream>(door_, signal_, source_, std::move(request));
}

}}  // namespace keyledger::http
