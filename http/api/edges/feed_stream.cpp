#include "http/api/edges/feed_stream.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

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
        if (std::exchange(signer_.keys, keys) != keys) co_return opening(request_.position);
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
    co_await door_.history_thread().once(make);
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
                        .position = position};
    return signer_.frame(std::move(opening), door_.now());
}

}}  // namespace keyledger::http
