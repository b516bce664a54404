#pragma once
// An account's usage by minute, hour or day: what keys used while they belonged to it, and the
// charges to the account itself. Its own rows would show only what its quota paid for directly.
//
// A *member* is a key while it belongs to the account. Its buckets count whole, except a *shared*
// bucket, in which it joined or left. That one is divided by its finer buckets, or by its events.
// A day without finer buckets is divided by the shares that the usage index has for it. In the
// end, each row counts for the account that its key had at the row's first check.
//
// For example, a key used 10 units at 9:15, joined at 9:30, and used 4 at 9:50 and 7 at 11:00. Its
// day is shared, and so is the hour from 9:00. The minute of 9:50 and the hour from 11:00 count
// whole. With a charge of 20 to the account itself, the day has 31 units.

#include "projections/history/history.hpp"
#include "projections/usage/old_formats.hpp"
#include "projections/usage/usage_index.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace projections {

// One thread at a time. The arguments outlive it, and the index has had a complete reading.
class AccountUsage {
public:
    using Buckets = std::map<Timestamp, UsageCounts>;

    // Counts the buckets that begin in `period`.
    AccountUsage(const History& history, const Tables& tables, const KeyEntry& account,
                 BucketWidth width, UsagePeriod period);

    // Does a bounded amount of work. Unavailable if the ledger is damaged.
    UsageIndex::Reading go_on();
    const Buckets& buckets() const { return buckets_; }

private:
    struct SharedBucket {
        Timestamp start;
        BucketWidth width;
        UsageCounts counts;
        UsageCounts read{};  // from its events, which end before `next_seq`
        std::uint64_t next_seq = 0;
    };

    bool step();
    void add(Timestamp time, const UsageCounts& counts);
    bool add_members();
    void sort_out(const Buckets& buckets, BucketWidth width);
    bool split(const SharedBucket& bucket);
    bool add_day_shares(const SharedBucket& bucket);
    bool add_events(SharedBucket bucket);
    bool list_removed_days();
    bool add_removed_day();
    bool add_charges();

    const History& history_;
    const Tables& tables_;
    UsageIndex& index_;
    const KeyEntry& account_;
    const BucketWidth width_;
    const UsagePeriod period_;
    const Timestamp details_since_;
    std::optional<std::vector<std::uint32_t>> members_;  // the places that are left
    KeyId key_{};                                        // whose buckets are in `shared_`
    std::vector<Membership> memberships_;                // of that key
    std::vector<SharedBucket> shared_;
    SeqRange charges_{};                   // the events that are left
    std::optional<Buckets> removed_days_;  // those that are left, with the account's own rows
    OldSummaries old_;
    Buckets buckets_;
};

}}  // namespace keyledger::projections
