#pragma once
// Finds the recorded checks, charges and refunds of a key, or of all keys of an account.

#include "projections/history/history.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/tables/tables.hpp"
#include "projections/usage/usage_index.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <queue>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

// A search begins with the event `seq`, without the first `skipped` of its matching rows.
struct CheckPosition {
    std::uint64_t seq = 0;
    std::size_t skipped = 0;
};

struct CheckQuestion {
    CheckPosition start{};  // the tables have applied this event
    std::size_t limit = 0;
    std::optional<Timestamp> since{};
    bool only_denied = false;
};

struct FoundCheck {
    UseRow row;
    std::uint64_t seq = 0, node = 0;
    Timestamp recorded_at{};
};

// Merges the histories of the keys, newest event first. A key's history is opened only when the
// search reaches its last use, so idle keys cost no read. Works in short turns, on one thread.
class CheckSearch {
public:
    // These bound the work for one page. A search that needs more ends with a position to go on
    // from. Rows count too, because an event holds those of all keys that were recorded together.
    static constexpr std::size_t events_max = 4096, rows_max = 65536;
    // A check counts for the account that its key had at the time, unless it was recorded later
    // than this. Otherwise a key that has left would have to be read to the end of its history.
    static constexpr std::chrono::minutes lateness_max{10};

    // The arguments outlive it. For an account, the usage index has had a complete reading.
    CheckSearch(const History& history, const Tables& tables, const KeyEntry& subject,
                const CheckQuestion& question);

    // False once the page is ready, or the search has failed.
    bool go_on();

    bool has_failed() const { return has_failed_; }
    // Sorted by the time of their last check, newest first.
    const std::vector<FoundCheck>& checks() const { return checks_; }
    // The gaps that were recorded among the events of this page.
    const std::vector<UsageGap>& gaps() const { return gaps_; }
    // Nothing on the last page.
    const std::optional<CheckPosition>& next() const { return next_; }
    // If a bound has ended the page: when the oldest event that was read was recorded.
    const std::optional<Timestamp>& stopped_at() const { return stopped_at_; }
    // Set if the page reaches back to checks that retention has removed.
    std::optional<Timestamp> details_from() const;

private:
    // The events of one key that are left to read.
    struct Source {
        KeyId key;
        SeqRange rest;
        std::optional<std::uint32_t> unopened_place{};  // its memberships aren't known yet
        std::vector<std::uint64_t> read_ahead{};        // ascending; the last is `rest.until` - 1

        // Keys share events, so all that may have rows in one are opened before it is read.
        bool operator<(const Source& other) const {
            return std::pair(rest.until, read_ahead.empty()) <
                   std::pair(other.rest.until, other.read_ahead.empty());
        }
    };

    bool prepare();
    void queue_members();
    bool step();
    void open(const Source& source);
    void advance(Source source);
    bool read(std::uint64_t seq);
    bool matches(const UseRow& row, const Event& event) const;

    const History& history_;
    const Tables& tables_;
    const KeyEntry& subject_;
    const CheckQuestion question_;
    bool is_prepared_ = false, has_failed_ = false;
    Timestamp since_{};
    std::uint64_t begin_ = 0;  // the first event that could match, if none had been removed
    SeqRange rest_{};
    std::vector<std::uint32_t> unqueued_;  // the places of possible members
    std::priority_queue<Source> sources_;
    IndexCursor indexed_;  // gaps, and the charges to an account itself
    std::map<KeyId, std::vector<Membership>> memberships_;  // of the opened keys
    std::size_t events_read_ = 0, rows_read_ = 0;
    Timestamp reached_{};
    std::optional<Timestamp> stopped_at_;
    std::vector<FoundCheck> checks_;
    std::vector<UsageGap> gaps_;
    std::optional<CheckPosition> next_;
};

}}  // namespace keyledger::projections
