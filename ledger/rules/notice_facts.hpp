#pragma once
// The events about webhooks, and about what they announce.

#include "ledger/base/time.hpp"
#include "ledger/rules/event_kind.hpp"
#include "ledger/values/erasable.hpp"
#include "ledger/values/identifiers.hpp"

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

struct WebhookId {
    Uuid uuid{};
    friend auto operator<=>(const WebhookId&, const WebhookId&) = default;
};

// Bit 1 << NoticeType for each type.
using NoticeTypes = std::uint32_t;
inline constexpr NoticeTypes all_notice_types = (1U << notice_types_count) - 1;

constexpr NoticeTypes bit_of(NoticeType type) {
    return 1U << static_cast<unsigned>(type);
}

// The types `api_key.*` of format 3, which a webhook has by default.
inline constexpr NoticeTypes key_notice_types = bit_of(NoticeType::break_glass_used) - 1;

// A webhook's replaced secret, which still signs messages until its grace period ends.
struct OlderWebhookSecret {
    std::uint32_t log_key = 0;
    std::uint64_t secret_id = 0;
    Timestamp valid_until{};
    friend bool operator==(const OlderWebhookSecret&, const OlderWebhookSecret&) = default;
};

// All settings of a webhook from here on. One without types is removed.
struct WebhookSet {
    static constexpr EventKind event_kind{.name = "WebhookSet", .format = 3, .confined = true};
    WebhookId webhook;
    std::string of_workspace;  // empty: all workspaces
    // Often contains a secret of the receiver. The user's headers follow, encrypted, behind a '#':
    // they are only ever set, sent and erased together with their URL.
    Erasable url;
    NoticeTypes types = 0;
    std::uint32_t log_key = 0;  // id of the signing key that its secret is derived from
    // Delivery restarts behind this event, and what was set aside is forgotten.
    std::optional<std::uint64_t> after;
    // 0 for its first secret. Later ones are random, since a restored ledger would repeat a count.
    std::uint64_t secret_id = 0;
    std::optional<OlderWebhookSecret> older_secret{};
    bool has_headers = false;  // still known once `url` is erased
    std::string name{};        // unique in the ledger, or empty
    friend bool operator==(const WebhookSet&, const WebhookSet&) = default;
};

// Why a token no longer works. Stored as numbers: append only.
enum class KeyEnd : std::uint8_t { revoked, expired, secret_ended };

// What happens to an unused key, in this order. Stored as numbers.
enum class UnusedStep : std::uint8_t { first_warning, last_warning, suspension };

// How long a warning precedes the suspension at least. `period` is `suspendUnusedAfter`.
constexpr Duration lead_time(UnusedStep warning, Duration period) {
    return warning == UnusedStep::first_warning
               ? std::min<Duration>(std::chrono::days(7), period / 2)
               : std::min<Duration>(std::chrono::days(1), period / 4);
}

// What a raised notice is about. The same subject is never announced twice.
//
//   type            moment                               level         limit
//   expiring        the key's expiry                     days before   0
//   quota_reached   end of the window; epoch if none     percentage    of the quota
//   used_after_end  midnight (UTC) of the day of use     a KeyEnd      0
//   review_overdue  when the review was due              0             0
//   break_glass_used  time of the change                 its first seq its number of events
//   unused          the earliest suspension              an UnusedStep start of the period, in ms
//
// Once a named quota's overage is used up too, the level is 100 plus that overage.
struct NoticeSubject {
    Timestamp moment{};
    std::uint64_t level = 0;
    std::uint64_t limit = 0;
    // These two are for the type `unused`.
    Timestamp unused_since() const { return Timestamp(Duration(static_cast<std::int64_t>(limit))); }
    bool is_last_warning() const {
        return level == static_cast<std::uint64_t>(UnusedStep::last_warning);
    }
    friend bool operator==(const NoticeSubject&, const NoticeSubject&) = default;
};

struct NoticeRaised {
    static constexpr EventKind event_kind{.name = "NoticeRaised", .format = 3, .confined = true};
    NoticeType type = NoticeType::expiring;
    KeyId of_key;  // for review_overdue, the bytes of the review's ID
    NoticeSubject subject;
    std::string limit_name{}, meter{};  // of a named quota; since format 6
    friend bool operator==(const NoticeRaised&, const NoticeRaised&) = default;
};

// How far a webhook has come: the next leader continues from here.
struct DeliveriesStated {
    static constexpr EventKind event_kind{
        .name = "DeliveriesStated", .format = 3, .confined = true};
    WebhookId webhook;
    // The WebhookSet that last set `after`. A statement about an earlier one is outdated.
    std::uint64_t start_seq = 0;
    // Every notice up to this event was delivered, set aside or given up.
    std::uint64_t cursor = 0;
    std::vector<std::uint64_t> aside;     // failed, and still being retried
    std::vector<std::uint64_t> given_up;  // since the statement before
    bool is_gone = false;                 // the receiver has accepted nothing since a 410
    friend bool operator==(const DeliveriesStated&, const DeliveriesStated&) = default;
};

}}  // namespace keyledger::ledger
