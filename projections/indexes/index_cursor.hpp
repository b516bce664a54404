#pragma once
// Walks the events that have any of several terms.

#include "projections/indexes/event_index.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace projections {

// It also yields every event that isn't indexed yet, so callers must check each one. One thread at
// a time; the index outlives it.
class IndexCursor {
public:
    explicit IndexCursor(const EventIndex& index) : index_(&index) {}

    // The term's events before `from` are left out.
    void add(const IndexTerm& term, std::uint64_t from = 0) { lists_.push_back({term, from, {}}); }

    std::optional<std::uint64_t> first_in(SeqRange range);
    std::optional<std::uint64_t> last_in(SeqRange range);
    // Moves `seq` on to the first event that isn't earlier, or else to `until`. True at an event.
    bool seek(std::uint64_t& seq, std::uint64_t until) {
        if (seq < until) seq = first_in({seq, until}).value_or(until);
        return seq < until;
    }

private:
    struct List {
        IndexTerm term;
        std::uint64_t from;
        ListedEvents read;
    };

    const EventIndex* index_;
    std::vector<List> lists_;
};

}}  // namespace keyledger::projections
