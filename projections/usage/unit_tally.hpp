#pragma once
// Lists the units in the rows of one key or account. It adds up days, and looks at hours, minutes
// and events only where a boundary or the order matters.

#include "ledger/rules/units.hpp"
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
    LogBefore(const EventLog& log, const Tables& of_log, std::uint64_t end_seq);

    // The first event that isn't earlier than `time`.
    std::uint64_t seq_from(Timestamp time) const;
    // Visits the key's events in the range, until `visit` returns false.
    void each_event(const KeyId& key, SeqRange range,
                    const std::function<bool(const Event&)>& visit) const;
    std::map<Timestamp, UsageCounts> buckets(const KeyId& key, BucketWidth width, Timestamp from,
                                             Timestamp until) const;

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
    void add(const Event& event);
    void add(const UseRow& row, std::uint64_t seq);

    // False if it has left out older units that are needed by now.
    bool suffices() const;
    UnitsAnswer answer() const;
    std::int64_t credits_spent() const { return noted_.from_credits; }
    bool has_unstated_units() const { return lots_.newest({.paid = Paid::unstated}) != nullptr; }

private:
    // Of units without a split.
    struct Refund {
        Timestamp time{}, until{};
        std::uint64_t units = 0;
        std::vector<Lot> taken{};
    };

    bool keeps_order() const { return scope_.question.asked == UnitsAsked::lots; }
    // The meter `cost` is the rows' own.
    bool reads_notes() const {
        return !scope_.question.meter.empty() && scope_.question.meter != cost_meter;
    }
    UsageCounts as_asked(const UsageCounts& counts) const;
    void add_meter(const UseRow& row, Timestamp time);
    void restart(Timestamp from);
    std::vector<std::uint64_t> newest_events(const LogBefore& past, std::size_t limit) const;
    // These two start afresh, and return whether they have found enough.
    bool read_newest_rows(const LogBefore& past, std::size_t rows_max);
    bool read_whole_days(const LogBefore& past);
    void add_buckets(const LogBefore& past, BucketWidth width, Timestamp from, Timestamp until);
    bool hides_boundary(Timestamp start, Duration length, const UsageCounts& counts) const;
    bool hides_order(Timestamp start, Duration length, const UsageCounts& counts) const;
    void add_rows(const LogBefore& past, BucketWidth width, Timestamp start,
                  const UsageCounts& counts);
    void add_removed_day(const LogBefore& past, Timestamp day, const UsageCounts& counts);
    void add_removed_charges(const LogBefore& past);
    void add_whole(Timestamp start, Duration length, const UsageCounts& counts);
    bool has_removed_moment(Timestamp time) const;
    void add_reports(const UsageCounts& counts);
    void add_unstated(Lot lot);
    void add_refund(Refund refund);
    void add_change(PaidUnits line);
    void add_lots(Timestamp first, Timestamp last, std::span<const PaidUnits> lines);

    Scope scope_;
    Timestamp from_;                       // later than `since` if the newest units are enough
    Timestamp newest_ = Timestamp::max();  // no unit in a bucket is later
    LotList lots_;
    std::vector<Refund> refunds_;  // oldest first
    PaidUnits noted_;              // the credits that rows without a split have spent
    std::uint64_t checks_ = 0;
};

}}  // namespace keyledger::projections
