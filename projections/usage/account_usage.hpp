#pragma once
// An account's usage by minute, hour or day: what keys used while they belonged to it, and the
// charges to the account itself. Its own rows would show only what its quota paid for directly.
//
// Summaries from before 0.4.0 don't say when a key moved, and may not set the account's charges
// apart. For their days, the account's own rows are the better source of units.

#include "projections/history/history.hpp"
#include "projections/usage/old_runs.hpp"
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
    // A bucket in which a key joined or left.
    struct SharedBucket {
        Timestamp start;
        BucketWidth width;
        UsageCounts counts;
        UsageCounts read{};  // from its events, which end before `next_seq`
        std::uint64_t next_seq = 0;
    };

    // A day whose details are removed.
    struct StatedDay {
        UsageCounts paid;     // all of the account's own rows
        UsageCounts charges;  // the part that the summary sets apart as charged to the account
    };

    bool step();
    void add(Timestamp time, const UsageCounts& counts);
    bool add_members();
    void sort_out(const Buckets& buckets, BucketWidth width);
    bool split(const SharedBucket& bucket);
    bool add_day_shares(const SharedBucket& bucket);
    bool add_events(SharedBucket bucket);
    bool read_stated_days();
    bool settle_stated_day();
    bool has_old_summary(Timestamp day) const;
    bool correct_old_day(Timestamp day, const StatedDay& stated, UsageCounts& counts) const;
    bool add_charges();
    std::uint64_t seq_before(Timestamp time) const;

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
    SeqRange charges_{};                                    // the events that are left
    std::optional<std::map<Timestamp, StatedDay>> stated_;  // the days that are left
    OldRuns old_runs_;
    Buckets buckets_;
};

}}  // namespace keyledger::projections
