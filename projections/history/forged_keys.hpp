#pragma once
// Finds the keys of `system` that came about through forged sessions. Older versions let an
// administrator create and change sessions and links, and so act as a stronger key.

#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

namespace keyledger { inline namespace projections {

// A key counts as forged from the event on in which
//
//   - it was created as a session or link, but not by signing in,
//   - it became a session or link, or was changed or rotated while it was one, or
//   - a forged key created, changed, rotated or resumed it.
//
// Reads the life-cycle events of all keys of `system`. Used by one thread at a time.
class ForgerySearch {
public:
    // Both outlive it.
    ForgerySearch(const Tables& tables, const History& history)
        : tables_(tables), history_(history) {}

    // Does a slice of the work. False when the search is complete.
    bool go_on();
    const std::set<KeyId>& found() const { return found_; }

private:
    bool list_events();
    bool forges(const Event& event) const;

    const Tables& tables_;
    const History& history_;
    std::size_t keys_listed_ = 0, events_read_ = 0;
    bool is_listed_ = false;
    std::vector<std::uint64_t> seqs_;
    std::set<KeyId> found_;
};

}}  // namespace keyledger::projections
