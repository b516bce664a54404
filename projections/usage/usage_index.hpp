#pragma once
// Adds up the usage of any period by key, owner or account.
//
// The index follows the log on the threads that call read_on(). Neither checks nor the ledger's
// thread ever take its lock.

#include "projections/usage/daily_feed.hpp"
#include "projections/usage/day_shares.hpp"
#include "projections/usage/last_refusals.hpp"
#include "projections/usage/usage_pass.hpp"

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

// Whether a key belonged to an account from one of its moves to the next.
struct Membership {
    LabelMoment since;
    bool is_member = false;
};

// The one that holds at the moment. The last of UsageIndex::memberships() has no beginning.
inline auto membership_at(const std::vector<Membership>& all, const LabelMoment& moment) {
    return std::find_if(all.begin(), all.end() - 1,
                        [&](const Membership& one) { return one.since.is_before(moment); });
}

// Any thread but the ledger's. The arguments outlive it, and the tables have applied the log.
class UsageIndex {
public:
    UsageIndex(const EventLog& log, const Tables& tables);

    // Reads some more of the events that the tables have applied. Unavailable if one is damaged,
    // or while too many uses wait for store().
    enum class Reading : std::uint8_t { complete, unfinished, unavailable };
    Reading read_on();
    // Enough for what a start has to read again, but not for the first build of a large ledger.
    static constexpr std::size_t request_steps_max = 512;
    // The same for a background thread, which also reads labels ahead. True if there is more to do.
    bool work_ahead();
    // Stores the uses that are due, and returns whether it did. One thread at a time.
    bool store(const DailySums::Write& write);

    // The first event that the sums don't include.
    std::uint64_t end() const;
    DailySums::Extent extent() const;

    // The rest needs a complete reading, and returns false or nothing if the ledger is damaged.

    Reading read_margins(PeriodMargins& margins);
    // As sum_by_subject(). `take` must not call the index.
    bool sum(const UsageSelection& selection, const TakeSubjects& take);
    // The owner at a SubjectUsage::place: of a key, the one at the end of the period. Empty if
    // there was none, or they were erased.
    std::optional<std::string> owner_of(const UsageSelection& selection, std::uint32_t place);

    bool has_moved_on(const KeyId& key, DayNumber day);
    // One more than the key has moves on that day, the last first. For an account, they hold the
    // charges to the account itself.
    using Shares = std::optional<std::vector<DayShare>>;
    Shares day_shares(const KeyId& key, DayNumber day, bool is_stated);
    // The part of them that no summary has stated. The day is over.
    Shares unstated_shares(const KeyId& key, DayNumber day);

    // The places of all keys that have ever belonged to the account, and perhaps of others.
    std::vector<std::uint32_t> possible_members(const KeyEntry& account);
    // The newest first.
    std::vector<Membership> memberships(const KeyEntry& account, std::uint32_t place);

    // Looks up some more refusals from before the start. recent_refusals() needs all of them.
    Reading recall_refusals(const WorkspaceEntry& workspace, Timestamp now);
    std::vector<LastRefusal> recent_refusals(const WorkspaceEntry& workspace, Timestamp now);

private:
    void add(const DailyUse& use);
    std::optional<KeyPlaces::Found> find(const KeyId& key);

    const Tables& tables_;
    mutable std::mutex mutex_;  // guards what follows
    KeyPlaces places_;
    DailySums sums_;
    LastRefusals refusals_;
    KeyLabels labels_;
    const DailyFeed::Sources sources_;
    DailyFeed feed_;
    DayNumber frozen_until_;
};

}}  // namespace keyledger::projections
