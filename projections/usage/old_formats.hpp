#pragma once
// What only the events of formats up to 5 need. Ledgers keep such events after an upgrade.
//
//   They lack                                      So readers take
//   the credits that a row has spent               a replayed balance (ReplayedCredits)
//   a customer's count of checks                   the buckets of the keys (old_checks_of)
//   before 0.4.0, moves and charges in summaries   the account's own rows (OldSummaries)

#include "projections/indexes/index_cursor.hpp"
#include "projections/usage/unit_tally.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace projections {

// Finds how many credits a payer has had since some time. Those that are gone by now have paid for
// units: with 50 at that time, 20 bought since and 30 left, credits have paid for 40.
class ReplayedCredits {
public:
    void add(std::uint64_t seq, std::int64_t units) { credited_[seq] = units; }
    // Reads nothing if all rows since then state their credits.
    void read(const LogBefore& past, const KeyState& payer, const UnitTally& own, Timestamp since);
    // Sets `credits_had` and `knows_credits`. True if they replace the credits that rows state.
    bool fill_in(UnitsAnswer& answer) const;

private:
    std::uint64_t with_purchases(std::uint64_t held, SeqRange events) const;

    std::map<std::uint64_t, std::int64_t> credited_;  // by seq
    std::optional<std::uint64_t> first_seq_;          // set if there are old rows
    std::uint64_t held_ = 0;                          // before `first_seq_`
    bool is_known_ = true;
};

// The checks that a customer's keys made up to `raise`, the event that moved the ledger to format
// 6. `stays` has an unread tally for each time that a key belonged to the customer.
std::uint64_t old_checks_of(const LogBefore& past, std::multimap<KeyId, UnitTally> stays,
                            const Envelope& raise);

// A summary doesn't name the program that wrote it, so this first finds the parts of the ledger
// during which a version before 0.4.0 was running. One thread at a time. The arguments outlive it.
class OldSummaries {
public:
    OldSummaries(const History& history, const Tables& tables);

    // Reads some more starts and stops. False if one can't be read.
    bool read_on();
    bool is_complete() const { return unread_.from >= unread_.until; }

    // The rest needs a complete reading.

    bool contains(std::uint64_t seq) const;
    bool has_stated(Timestamp day) const;
    // Corrects an account's `counts` of a day that an old summary has stated. `own` is the sum of
    // its own rows, and `charges` the part of it that is in `counts`. False if the ledger is
    // damaged.
    bool correct(const KeyId& account, Timestamp day, const UsageCounts& own,
                 const UsageCounts& charges, UsageCounts& counts) const;

private:
    const History& history_;
    const Tables& tables_;
    IndexCursor events_;
    SeqRange unread_;
    std::vector<SeqRange> runs_;
    std::map<std::uint64_t, std::size_t> open_;  // by node: its place in `runs_`
};

// Whether the account's first summary since that time is an old one, or may be.
bool has_old_summary_since(const LogBefore& past, const KeyId& account, Timestamp since);

}}  // namespace keyledger::projections
