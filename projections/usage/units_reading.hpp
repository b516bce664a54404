#pragma once
// Answers a UnitsQuestion (ledger/rules/units.hpp), however many events that takes.
//
// The *payer* is the key or account that the question names. A reading first follows the payer's
// own events, which say what it is and when its quota changed. Then UnitTallies list the units.
// One is enough for a key or a customer, whose rows have all their units. A plain account has rows
// only for what its quota counted. So its count takes a tally of the charges to the account itself,
// and one for each *stay*: the time from when a key joined it until that key left.
//
// A reading gives the same answer whether it has read an event from the log or got it by add().
//
// For example, a plain account is charged 20 units. A key with 100 units of its own joins it, uses
// 30, and leaves. The account's count is 20 + 30, of which a refund to it can reach only the 20.

#include "projections/usage/old_formats.hpp"
#include "projections/usage/unit_tally.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

// It is read once, and then kept current event by event. Any thread, but one at a time.
class UnitsReading {
public:
    // The log and the tables outlive it.
    UnitsReading(const EventLog& log, const Tables& tables, const UnitsQuestion& question)
        : log_(log), tables_(tables), question_(question), own_({.question = question}) {}

    // Takes in exactly the events before `end`, although the log and the tables grow meanwhile.
    void read(std::uint64_t end);
    // Takes in the next event, without reading a file. False if a new reading is needed.
    bool add(const Event& event);
    // If set, `add` needs no event that is only about other keys.
    std::optional<KeyId> only_key() const;
    // Takes on a question that differs at most in `enough` and `filter.until`. False if that needs
    // older units than it has read.
    bool turn_to(const UnitsQuestion& question);
    UnitsAnswer answer() const;

private:
    bool is_plain_account() const { return payer_.is_account() && !payer_.is_customer(); }
    void read_life(const LogBefore& past);
    void read_refunded_debt(const LogBefore& past);
    void find_stays(const LogBefore& past);
    void follow_payer(const Event& event);
    void follow_change(const Envelope& envelope, const KeyChanged& changed);
    void follow_plan(const Envelope& envelope, const PlanSet& set);
    void add_change(QuotaChange change, const std::string& anchor_before);
    void cut_at_named_limits(const Envelope& envelope);
    void follow_member(const Event& event);

    const EventLog& log_;
    const Tables& tables_;
    UnitsQuestion question_;
    KeyState payer_;  // without its plan's limits
    std::vector<QuotaChange> changes_;
    UnitTally own_;

    // The rest is for UnitsAsked::count.
    std::optional<UnitTally> charges_;       // to a plain account itself
    std::multimap<KeyId, UnitTally> stays_;  // by key
    Timestamp credits_since_{};              // `since`, or the start of its day if that is removed
    std::uint64_t paid_debts_ = 0;           // by credits, when they were bought
    // What an imported key had used before. Nothing if retention has removed that.
    std::optional<std::uint64_t> imported_ = 0;
    ReplayedCredits old_credits_;
    std::uint64_t old_checks_ = 0;
    bool has_old_summary_ = false;
};

// The units as of now, on the caller's thread.
std::uint64_t find_units(const EventLog& log, const Tables& tables, const UnitsQuestion& question);

// What a key's or customer's rows add to each of the workspace's meters, in the buckets that begin
// from `since` until before `until`.
using MeterSums = std::map<std::string, std::int64_t>;
std::map<Timestamp, MeterSums> find_meter_usage(const LogBefore& past, const KeyId& key,
                                                BucketWidth width, Timestamp since,
                                                Timestamp until);

}}  // namespace keyledger::projections
