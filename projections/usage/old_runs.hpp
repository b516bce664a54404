#pragma once
// Finds the parts of the ledger during which a version before 0.4.0 was running. A summary doesn't
// name the program that wrote it, and those versions summarized accounts differently.

#include "projections/history/history.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace keyledger { inline namespace projections {

// One thread at a time. The arguments outlive it.
class OldRuns {
public:
    OldRuns(const History& history, const Tables& tables);

    // Reads some more starts and stops. False if one can't be read.
    bool read_on();
    bool is_complete() const { return unread_.from >= unread_.until; }

    bool contains(std::uint64_t seq) const;

private:
    void take(const Event& event);
    void end_run(std::uint64_t node, std::uint64_t seq);

    const History& history_;
    IndexCursor events_;
    SeqRange unread_;
    std::vector<SeqRange> ended_;
    // By node. One that was lost or restored never records its end, so its run counts only until
    // the next start of a newer version.
    std::map<std::uint64_t, SeqRange> open_;
};

}}  // namespace keyledger::projections
