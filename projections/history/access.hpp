#pragma once
// Who could use what, at a moment or in a range of time. The rows of access_rows.hpp only find the
// keys that may have held a scope, and access_runs.hpp says what each of them could do.

#include "projections/history/access_runs.hpp"
#include "projections/indexes/access_rows.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

// Walks the rows of a question. Lives on one thread; reads the disk, or its cache.
class AccessSearch {
public:
    // Begins behind `cursor`, which an earlier search of the same question gave; empty: at the
    // start.
    AccessSearch(const History& history, const Tables& tables, AccessQuestion question,
                 std::string cursor);
    AccessSearch(const AccessSearch&) = delete;
    AccessSearch& operator=(const AccessSearch&) = delete;

    // How much to look at, at least one of each: rows, and events of the keys that they speak of,
    // where a key has changed since it was made.
    struct Budget {
        std::size_t rows;
        std::size_t events;
    };
    // Looks at about so much, and gives what it found there, at most `limit`; but all periods of
    // the last key.
    std::vector<AccessItem> step(Budget budget, std::size_t limit);
    bool at_end() const { return range_ == ranges_.size(); }
    // A key has more events than that step could read. Only this search goes on within its life:
    // one that begins at the cursor walks it anew.
    bool is_within_key() const { return walk_.has_value(); }
    // Where the next search goes on: the row that this one ended with.
    const std::string& cursor() const { return cursor_; }

    // Reads a part of what answers about `system` need, and returns true while more is left.
    bool prepare() { return asks_system() && standings_.admins().read_on(question_.as_of); }
    // The sign-on rules and edge groups, if the question covers `system`.
    std::vector<AccessItem> other_ways();
    // Of an event that an item names.
    const Envelope& envelope(std::uint64_t seq) { return standings_.admins().envelope(seq); }
    bool has_failed() const { return standings_.has_failed(); }

private:
    struct Candidate {
        std::string group;  // the row key without its seq
        bool granted = false;
    };

    bool asks_system() const;
    std::vector<AccessItem> step_through_people(Budget budget, std::size_t limit);
    void add_ranges(const std::string& slug);
    // Fills `candidates` from the range at hand; true if there is more of it.
    bool gather(std::size_t rows_max, std::vector<Candidate>& candidates) const;
    // Whether the key had the group's scope after the event `first`, or got it later in the range.
    bool is_granted(const std::string& group, std::uint64_t first) const;
    // Begins no walk for a key that can't have rows there.
    void begin_walk(const AccessRowKey& row);
    std::size_t events_read() const { return standings_.events_read() + commands_.events_read(); }

    const History& history_;
    const Tables& tables_;
    Standings standings_{history_, tables_};
    CommandBounds commands_{history_};
    AccessQuestion question_;
    std::vector<std::pair<std::string, std::string>> ranges_;  // ascending, apart
    std::size_t range_ = 0;
    // The first state that counts. Instants can lie between the events at the range's beginning.
    std::uint64_t first_seq_ = question_.begin ? question_.begin->as_of : question_.as_of;
    std::string cursor_;
    std::optional<KeyWalk> walk_;  // of the first key behind the cursor, where it is unfinished
};

}}  // namespace keyledger::projections
