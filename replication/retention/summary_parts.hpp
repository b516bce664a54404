#pragma once
// Finds out what the next part of a summary has to say.

#include "ledger/rules/command.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <chrono>
#include <cstdint>

namespace keyledger { inline namespace replication {

// On a thread of its own, beside the ledger's. All outlive it.
class SummaryParts {
public:
    // `usage` is up to date whenever next() is called. Without it, summaries don't set an account's
    // own charges apart, and leave out checks that were reported over a week late.
    SummaryParts(const EventLog& log, const Tables& tables, UsageIndex* usage = nullptr)
        : log_(log), tables_(tables), usage_(usage), history_(log, tables.use_tail()) {}

    // The part that comes next, without the numbers that `decide` fills in: of days that are over.
    SummarizeUsage next(const RetentionState& state, Timestamp now) const;

private:
    std::uint64_t unstated_from(const RetentionState& state) const;
    // Uses that have no rows yet: those in `blocks` from the event `begin` on.
    struct NewestUses {
        UseTail::Blocks blocks;
        std::uint64_t begin = 0;
    };
    NewestUses newest_uses() const;
    StatedUse unstated_days(const KeyId& key, Timestamp until, std::chrono::days lateness,
                            std::size_t most, NewestUses& newest) const;
    bool has_changed(const KeyEntry& entry, std::uint64_t since) const;
    bool mark_moves(const KeyId& key, std::vector<DayOfUse>& days) const;
    bool set_own_charges_apart(const KeyEntry& entry, std::vector<DayOfUse>& days) const;

    const EventLog& log_;
    const Tables& tables_;
    UsageIndex* const usage_;
    const History history_;
};

}}  // namespace keyledger::replication
