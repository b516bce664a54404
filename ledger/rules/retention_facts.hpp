#pragma once
// The events about what a ledger no longer keeps: details of checks, and personal data.
//
// Details of checks are removed by a rule. What they had added up to is stated in summaries first,
// so that a node without the details comes to the same tables. A removed event leaves its hash and
// its place behind (ledger/stored/removed_event.hpp).

#include "ledger/base/time.hpp"
#include "ledger/rules/event_kind.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/values/held_units.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/outcome.hpp"
#include "ledger/values/paid_units.hpp"

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// What a rule can remove.
enum class Details : std::uint8_t {
    uses,   // KeysUsed, QuotaLeased, QuotaReturned: the stream `uses`
    reads,  // HistoryRead, RequestAnswered: the stream `audit`
};

// From here on details are kept for so long. 0: for ever.
struct RetentionSet {
    static constexpr EventKind event_kind{.name = "RetentionSet", .format = 3, .confined = true};
    Duration uses{}, reads{};
    bool needs_archive = false;  // only events that an archive holds are removed
    friend bool operator==(const RetentionSet&, const RetentionSet&) = default;
};

// The checks of a key on one day (UTC) that had the same outcome.
struct DayOfUse {
    Timestamp day{};
    Outcome outcome = Outcome::valid;
    std::uint64_t count = 0;
    std::uint64_t cost = 0;      // of all outcomes, in the day's first one
    std::uint64_t refunded = 0;  // likewise; the refund itself has raised the format
    std::uint64_t excess = 0;    // likewise; a part of `cost`
    friend bool operator==(const DayOfUse&, const DayOfUse&) = default;
};

// An empty entry stands for a move of the key on that day.
inline bool is_move_mark(const DayOfUse& entry) {
    return (entry.count | entry.cost | entry.refunded | entry.excess) == 0;
}

// What a customer's rows of one day (UTC) have stated about one environment.
struct PaidDay {
    Timestamp day{};
    PaidUnits units{};
    friend bool operator==(const PaidDay&, const PaidDay&) = default;
};

// The last successful check with one of several secrets.
struct StatedSecret {
    std::uint32_t version = 0;
    Timestamp time{};
    std::uint64_t seq = 0;  // an event from which on this is known
    friend bool operator==(const StatedSecret&, const StatedSecret&) = default;
};

// What all checks of a key had come to.
struct StatedUse {
    KeyId key;
    KeyUse use;
    QuotaLeases leases;
    std::vector<StatedSecret> secrets;  // of a key that has had several
    std::vector<DayOfUse> days;         // what no earlier summary has stated
    std::vector<PaidDay> paid{};        // likewise; since format 6
    friend bool operator==(const StatedUse&, const StatedUse&) = default;
};

// What was known of a node's newest start.
struct StatedRun {
    std::uint64_t node = 0, boot = 0;
    std::uint64_t last_flush = 0;
    Timestamp last_counted{};
    friend bool operator==(const StatedRun&, const StatedRun&) = default;
};

// A part of a summary. It names the keys whose numbers have changed since the summary before, in
// the order of their creation.
struct UsageSummarized {
    static constexpr EventKind event_kind{.name = "UsageSummarized", .format = 3};
    // With which key it begins, counted from 1; 0: a summary begins.
    std::uint64_t first = 0;
    // With which key the next part begins, perhaps with more days of the last one; 0: it is
    // complete.
    std::uint64_t next = 0;
    std::vector<StatedUse> rows;
    std::vector<StatedRun> runs;  // in the first part
    friend bool operator==(const UsageSummarized&, const UsageSummarized&) = default;
};

// Nodes delete these details among the events before `until` from here on.
struct DetailsRemoved {
    static constexpr EventKind event_kind{.name = "DetailsRemoved", .format = 3, .confined = true};
    Details details = Details::uses;
    std::uint64_t until = 0;  // a multiple of 256, so that no entry bundle has gaps
    Timestamp before{};       // midnight; all of them are older
    friend bool operator==(const DetailsRemoved&, const DetailsRemoved&) = default;
};

// Somebody has confirmed that an archive holds all events before `until`.
struct EventsArchived {
    static constexpr EventKind event_kind{.name = "EventsArchived", .format = 3, .confined = true};
    std::uint64_t until = 0;
    std::string label;
    friend bool operator==(const EventsArchived&, const EventsArchived&) = default;
};

// Which values of a key were erased: those of the time from its event `from` up to its event
// `until`, as takes() in erasure.hpp tells. A key may have several of these. `lost` has a bit
// 1 << Setting for each value that the key itself lost, because it still had it.
struct ErasedKey {
    KeyId key;
    std::uint64_t from = 0, until = 0;
    std::uint32_t lost = 0;
    friend bool operator==(const ErasedKey&, const ErasedKey&) = default;
};

// One erasable value of one event (ledger/stored/personal.hpp).
struct ErasedValue {
    std::uint64_t seq = 0;
    Timestamp time{};  // of that event: after a restore, another event may have its seq
    std::uint32_t ordinal = 0, row = 0;
    friend auto operator<=>(const ErasedValue&, const ErasedValue&) = default;
};

// Nodes delete these values from here on. An erasure may take several events. One that names no
// values ends it, and its reason holds the marks of portal sessions (erasure.hpp).
struct ValuesErased {
    static constexpr EventKind event_kind{.name = "ValuesErased", .format = 3};
    std::vector<ErasedKey> keys;
    std::vector<ErasedValue> values{};  // since format 4
    bool holds_marks() const { return keys.empty() && values.empty(); }
    friend bool operator==(const ValuesErased&, const ValuesErased&) = default;
};

// No file of the node holds a value any more that an event before `until` has erased.
struct ErasureFinished {
    static constexpr EventKind event_kind{.name = "ErasureFinished", .format = 3, .confined = true};
    std::uint64_t node = 0, until = 0;
    friend bool operator==(const ErasureFinished&, const ErasureFinished&) = default;
};

// A removed event, as it is read. Never written.
struct EventRemoved {
    static constexpr EventKind event_kind{.name = "EventRemoved", .format = 3, .confined = true};
    Digest leaf{};  // its leaf hash
    friend bool operator==(const EventRemoved&, const EventRemoved&) = default;
};

}}  // namespace keyledger::ledger
