#pragma once
// Lists the units that one key or account has used and not got back, from its rows and buckets.
//
// A *lot* is a number of units with the same time, environment and payment. A *bucket* has the sums
// of the rows of a minute, hour or day, and a *summary* those of a day that retention has removed.
// A customer's rows have a *split*, which says how their units were paid. The units of other rows
// are *unstated*. A *line* (PaidUnits) is a split, or in a bucket the sum of some splits.
//
// A bucket is added whole only if its rows would give the same answer. Otherwise the tally reads
// its finer buckets, and in the end its rows.
//
// For example, a key used 40 units on Monday at 9:00 and 25 at 15:00, then 30 on Tuesday, and got 5
// back on Wednesday. Asked for the units since Monday at noon, the tally reads Monday by hours, and
// finds a lot of 25. Tuesday's bucket adds a lot of 30, Wednesday's takes 5 off it, and 50 remain.

#include "ledger/rules/typed_row.hpp"
#include "projections/history/history.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace keyledger { inline namespace projections {

// The log before the event `end`, however it grows meanwhile.
struct LogBefore {
    using Buckets = std::map<Timestamp, UsageCounts>;

    LogBefore(const EventLog& log, const Tables& of_log, std::uint64_t end_seq);

    std::uint64_t seq_from(Timestamp time) const { return history.seq_from(time, end - 1); }
    // Visits the key's events in the range, until `visit` returns false.
    void each_event(const KeyId& key, SeqRange range,
                    const std::function<bool(const Event&)>& visit) const;
    // `width` isn't BucketWidth::stated_day. Before `removed.before`, days come from summaries.
    Buckets buckets(const KeyId& key, BucketWidth width, Timestamp from, Timestamp until) const;
    // Later than the start of every bucket.
    Timestamp tomorrow() const { return tables.ledger_time() + std::chrono::days(1); }

    const Tables& tables;
    History history;
    std::uint64_t end;
    UseTail::Blocks tail;
    RemovedUses removed;
};

class UnitTally {
public:
    // A row of the same millisecond is before it if its event is before `seq`.
    struct Boundary {
        Timestamp time{};
        std::uint64_t seq = 0;
        bool follows(Timestamp at, std::uint64_t of) const { return at < time || of < seq; }
    };
    struct Scope {
        UnitsQuestion question{};  // its `since` and `after_seq` have taken moves into account
        Boundary until{Timestamp::max()};
        std::vector<Boundary> moves{};  // all changes of the key's owner or account
        bool only_charges = false;      // to the account itself
    };

    explicit UnitTally(Scope scope) : scope_(std::move(scope)), from_(scope_.question.since) {}

    Scope& scope() { return scope_; }
    void read(const LogBefore& past);
    // These keep it current afterward.
    void add(const Event& event);
    void add(const UseRow& row, std::uint64_t seq);

    // False if it has left out older units that are needed by now.
    bool suffices() const;
    UnitsAnswer answer() const;
    // By rows without a split, less those that came back. It wraps around below 0.
    std::uint64_t credits_spent() const { return credits_spent_; }
    bool has_unstated_units() const { return lots_.newest({.paid = Paid::unstated}) != nullptr; }

private:
    // A refund of unstated units, and the lots that it has taken.
    struct Refund {
        Timestamp time{}, until{};
        std::uint64_t units = 0;
        std::vector<Lot> taken{};
    };

    bool keeps_order() const { return scope_.question.asked == UnitsAsked::lots; }
    // Rows and buckets keep `cost` in their own members, and every other meter apart.
    bool asks_other_meter() const {
        return !scope_.question.meter.empty() && scope_.question.meter != cost_meter;
    }
    bool is_own(const UseRow& row, const Event& event) const;
    UsageCounts as_asked(const UsageCounts& counts) const;
    void restart(Timestamp from);
    std::vector<std::uint64_t> newest_events(const LogBefore& past, std::size_t limit) const;
    // These two start afresh, and return whether they have found enough.
    bool read_newest_rows(const LogBefore& past, std::size_t rows_max);
    bool read_whole_days(const LogBefore& past);
    void read_charges(const LogBefore& past);
    void add_buckets(const LogBefore& past, BucketWidth width, Timestamp from, Timestamp until);
    bool hides_boundary(Timestamp start, Duration length, const UsageCounts& counts) const;
    bool hides_order(Timestamp start, Duration length, const UsageCounts& counts) const;
    void add_rows(const LogBefore& past, BucketWidth width, Timestamp start,
                  const UsageCounts& counts);
    void add_removed_day(const LogBefore& past, Timestamp day, const UsageCounts& counts);
    void add_whole(Timestamp start, Duration length, const UsageCounts& counts);
    bool has_removed_moment(Timestamp time) const;
    void add_late_reports(const UsageCounts& counts);
    void add_meter(const UseRow& row, Timestamp time);
    void add_line(PaidUnits line, Timestamp first, Timestamp last);
    void add_unstated(Lot lot);
    void add_refund(Refund refund);

    Scope scope_;
    Timestamp from_;                       // later than `since` if the newest units are enough
    Timestamp newest_ = Timestamp::max();  // no unit in a bucket is later
    LotList lots_;
    std::vector<Refund> refunds_;  // oldest first
    std::uint64_t credits_spent_ = 0, checks_ = 0;
};

}}  // namespace keyledger::projections
