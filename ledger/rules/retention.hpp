#pragma once
// What the events say of the details that a ledger keeps: the rule, the summaries and what was
// removed.

#include "ledger/rules/erasure.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/overloaded.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t details_count = 2;
inline constexpr Duration details_kept_min = std::chrono::days(1);
inline constexpr std::size_t archive_label_characters_max = 200;

// A summary that was written, whole or in part.
struct WrittenSummary {
    std::uint64_t first_seq = 0, last_seq = 0;  // of its parts
    Timestamp begun{}, ended{};
    friend bool operator==(const WrittenSummary&, const WrittenSummary&) = default;
};

// How far details of one kind were removed.
struct RemovedRange {
    std::uint64_t until = 0;
    Timestamp before{};
    std::uint64_t seq = 0;  // of the event that says so
    friend bool operator==(const RemovedRange&, const RemovedRange&) = default;
};

struct RetentionState {
    RetentionSet rule;  // everything is kept for ever until one is set
    std::uint64_t revision = 0;
    std::uint64_t set_seq = 0;
    Timestamp set_at{};

    std::optional<WrittenSummary> newest_summary;  // that is complete
    std::optional<WrittenSummary> open_summary;
    std::uint64_t next_part = 0;  // where the open one goes on, as UsageSummarized::next

    std::array<RemovedRange, details_count> removed;  // by Details
    std::uint64_t archived_until = 0;
    // Behind the newest ValuesErased; and up to where each node has deleted such values everywhere.
    std::uint64_t erased_until = 0;
    std::map<std::uint64_t, std::uint64_t> erasure_finished;  // by node
    std::vector<RecentErasure> recent_erasures{};
    // When the ledger's time last jumped ahead: the clock may have been wrong.
    Timestamp jumped_at{};

    // Whether the node has none of the values any more that events before this one erased.
    bool has_erased(std::uint64_t node, std::uint64_t until) const {
        const auto found = erasure_finished.find(node);
        return found != erasure_finished.end() && found->second >= until;
    }
    Duration kept(Details details) const {
        return details == Details::uses ? rule.uses : rule.reads;
    }
    const RemovedRange& removal(Details details) const {
        return removed[static_cast<std::size_t>(details)];
    }
    // From this event on, all details are there.
    std::uint64_t whole_from() const {
        return std::max(removal(Details::uses).until, removal(Details::reads).until);
    }
    friend bool operator==(const RetentionState&, const RetentionState&) = default;
};

// An event that is so much later than the one before it is a jump.
inline constexpr Duration time_jump_min = std::chrono::days(2);

void evolve(RetentionState& state, const Envelope& envelope, const RetentionSet& set);
void evolve(RetentionState& state, const Envelope& envelope, const UsageSummarized& summarized);
void evolve(RetentionState& state, const Envelope& envelope, const DetailsRemoved& removed);
void evolve(RetentionState& state, const Envelope& envelope, const EventsArchived& archived);

void evolve(RetentionState& state, const Envelope& envelope, const ValuesErased& erased);
void evolve(RetentionState& state, const Envelope& envelope, const ErasureFinished& finished);

template <class Fact>
concept OfRetention = OneOf<Fact, RetentionSet, UsageSummarized, DetailsRemoved, EventsArchived,
                            ValuesErased, ErasureFinished>;

}}  // namespace keyledger::ledger
