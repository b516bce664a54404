#pragma once
// The messages of an edge's feed, and their signed frames. docs/contributing/edge-protocol.md
// describes the bytes.

#include "ledger/base/fields.hpp"
#include "ledger/log/feed_heads.hpp"
#include "projections/tables/rate_cells.hpp"
#include "replication/edges/upstream_keys.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::uint64_t feed_version = 1;
// A voter ends a message once it has this size. An edge refuses a frame above the maximum.
inline constexpr std::size_t feed_message_bytes = std::size_t{256} * 1024;
inline constexpr std::size_t feed_frame_bytes_max = std::size_t{16} * 1024 * 1024;
inline constexpr std::size_t feed_length_bytes = 4;
// An empty frame, which shows that the connection is alive.
inline constexpr std::string_view feed_heartbeat{"\0\0\0\0", feed_length_bytes};
inline constexpr std::chrono::seconds feed_heartbeat_interval{5};

// An event of the feed. After a restore the same seq may belong to another event.
struct FeedPosition {
    std::uint64_t seq = 0;
    Digest leaf{};
    friend bool operator==(const FeedPosition&, const FeedPosition&) = default;
};

// Begins each response, and is repeated when the voter's signing key or `format` changes.
struct FeedOpening {
    std::string nonce{};
    std::string key{};  // the log's current verifier key
    Timestamp previous_key_until{};
    // Where the leaves will continue. Its seq is 0 if they can't, and the edge must reload.
    FeedPosition position{};
    std::uint32_t format = 0;  // the ledger's, if that is at least 5 and the edge reads it
};

// One part of a snapshot. Its records show at least the state at `head`, and may be newer.
struct SnapshotPart {
    std::string nonce{};
    std::uint64_t number = 0;  // from 0
    bool is_last = false;
    FeedHead head{};
    Timestamp ledger_time{};
    std::uint64_t keys_total = 0;  // without those of `system`; for reserving room
    std::vector<std::string> workspaces{}, grants{};
    std::string keys{};  // each a FeedKey
};

struct FeedKey {
    KeyId id{};
    std::uint64_t workspace = 0;  // its position in the snapshot
    std::string_view record{};
    std::uint64_t rate_bits = 0;
    RateCounts further_rates{};
};

void fields(auto& io, MaybeConst<FeedKey> auto& key) {
    constexpr std::uint64_t has_rates = std::uint64_t{1} << 32;
    std::uint64_t workspace = key.workspace | (key.further_rates.empty() ? 0 : has_rates);
    io(key.id, workspace, key.record, key.rate_bits);
    io.derive(key.workspace, workspace & ~has_rates);
    if ((workspace & has_rates) != 0) io(key.further_rates);
}

struct FeedLeaf {
    std::string leaf{}, personal{};
};

// What a ValuesErased takes from the group's keys. Of each key only `key` and `lost` are sent.
struct ErasureExcerpt {
    FeedPosition position{};
    std::vector<ErasedKey> keys{};
};

// The feed's next events. It is the same for all edges of a group, so it is signed only once.
struct FeedBatch {
    FeedPosition after{};
    std::vector<std::variant<FeedLeaf, ErasureExcerpt>> events{};
    FeedHead head{};  // the voter's newest; further batches follow if the events end before it
};

// The receipt (ledger/proof/receipt.hpp) of a FeedSealed event.
struct FeedProof {
    std::string receipt{};
};

struct FeedMessage {
    // A kind is sent as its position here, so only append.
    using Content = std::variant<FeedOpening, SnapshotPart, FeedBatch, FeedProof>;
    EdgeGroupId group{};
    Content content{};
};

std::string encode_feed_message(const FeedMessage& message);
// Nothing for another version, an unknown kind or malformed bytes.
std::optional<FeedMessage> decode_feed_message(std::string_view body);

// The frame for an encoded message, beginning with its length.
std::string signed_feed_frame(std::string_view body, const SigningKeys& keys, Timestamp now);

struct FeedFrame {
    std::string_view body;
    SignedNote note;  // covers the body; its signatures are still to be checked
};
// `frame` is without its length. Nothing if it is malformed, or its note covers another body.
std::optional<FeedFrame> open_feed_frame(std::string_view frame);

}}  // namespace keyledger::replication
