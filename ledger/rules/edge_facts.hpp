#pragma once
// The events about light edges: clients of the cluster that answer checks for a few workspaces.

#include "ledger/base/bytes.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/event_kind.hpp"
#include "ledger/values/identifiers.hpp"

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

struct EdgeGroupId {
    Uuid uuid{};
    friend auto operator<=>(const EdgeGroupId&, const EdgeGroupId&) = default;
};

// Both are Ed25519.
using EdgePublicKey = std::array<std::uint8_t, 32>;
using EdgeSignature = std::array<std::uint8_t, 64>;

// A group's replaced token, which works until its grace period ends.
struct OlderEdgeToken {
    Digest digest{};
    Timestamp valid_until{};
    friend bool operator==(const OlderEdgeToken&, const OlderEdgeToken&) = default;
};

// All settings of a group from here on. An event without workspaces removes the group.
struct EdgeGroupSet {
    static constexpr EventKind event_kind{.name = "EdgeGroupSet", .format = 4};
    EdgeGroupId group{};
    std::string name{};                     // is_name()
    std::vector<std::string> workspaces{};  // sorted; never `system`
    std::uint32_t disclose = 0;             // bit_of(Setting), within disclosable_settings
    Digest token{};                         // its SHA-256
    std::optional<OlderEdgeToken> older_token{};
    bool removes() const { return workspaces.empty(); }
    friend bool operator==(const EdgeGroupSet&, const EdgeGroupSet&) = default;
};

struct EdgeStarted {
    static constexpr EventKind event_kind{.name = "EdgeStarted", .format = 4, .confined = true};
    std::uint64_t edge = 0;  // edge_number(public_key)
    std::uint64_t boot = 0;  // from 1, and larger for each run
    EdgeGroupId group{};
    EdgePublicKey public_key{};
    std::string name{};     // is_name(), or empty: the host's name, for example
    std::string version{};  // version_with_format()
    friend bool operator==(const EdgeStarted&, const EdgeStarted&) = default;
};

// A run has ended. Unless the edge stopped it cleanly, a UsageGap precedes this event.
struct EdgeStopped {
    static constexpr EventKind event_kind{.name = "EdgeStopped", .format = 4, .confined = true};
    std::uint64_t edge = 0, boot = 0;
    bool clean = false;
    friend bool operator==(const EdgeStopped&, const EdgeStopped&) = default;
};

// What an edge signed about one report of its uses.
struct ReportHeader {
    std::uint64_t edge = 0, boot = 0;
    std::uint64_t number = 0;  // from 1 in each run
    Timestamp from{}, until{};
    std::uint64_t checks = 0;
    Digest rows{};  // SHA-256 of the rows as they were sent
    EdgeSignature signature{};
    friend bool operator==(const ReportHeader&, const ReportHeader&) = default;
};

// Follows the KeysUsed events that hold these reports' rows, on the stream `uses`.
struct UsageReported {
    static constexpr EventKind event_kind{.name = "UsageReported", .format = 4};
    std::vector<ReportHeader> reports{};
    friend bool operator==(const UsageReported&, const UsageReported&) = default;
};

// The end of a group's feed: its newest event, and the hash chain up to that event.
struct FeedHead {
    std::uint64_t seq = 0;
    Digest hash{};
    friend bool operator==(const FeedHead&, const FeedHead&) = default;
};

struct SealedFeed {
    EdgeGroupId group{};
    FeedHead head{};
    friend bool operator==(const SealedFeed&, const SealedFeed&) = default;
};

// The heads of these groups' feeds after the event `at_seq`.
struct FeedSealed {
    static constexpr EventKind event_kind{.name = "FeedSealed", .format = 4, .confined = true};
    std::uint64_t at_seq = 0;
    std::vector<SealedFeed> heads{};
    friend bool operator==(const FeedSealed&, const FeedSealed&) = default;
};

}}  // namespace keyledger::ledger
