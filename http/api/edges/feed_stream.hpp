#pragma once
// One response of GET /v1/edge/feed: an opening, perhaps a snapshot, and then batches and proofs.

#include "http/api/edges/edge_access.hpp"
#include "http/api/edges/feed_source.hpp"
#include "http/wire/body_stream.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/edges/feed_snapshot.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

struct FeedRequest {
    GroupCaller caller{};
    std::string nonce{};
    FeedPosition position{};                   // its seq is 0 if the edge must reload
    std::unique_ptr<FeedSnapshot> snapshot{};  // null if none is left to send
};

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
    bool has_ended_ = false, is_cut_ = false;
};

}}  // namespace keyledger::http
