#pragma once
// The open statements of all customers. They follow the log on the threads that call read_on(), so
// neither checks nor the ledger's thread wait for them. Without customers, no event is read.

#include "ledger/rules/command.hpp"
#include "projections/statements/book_feed.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

// Any thread but the ledger's. The arguments outlive it.
class OpenBooks {
public:
    OpenBooks(const EventLog& log, const Tables& tables) : log_(log), tables_(tables) {}

    // Reads some more of the events that the tables have applied.
    enum class Reading : std::uint8_t { complete, unfinished, damaged };
    Reading read_on();

    struct View {
        const BookShelf& shelf;
        const StatementGaps& gaps;
        std::uint64_t end = 0;  // the first event that it lacks
        // All statements that end by then are final, and there will be no others.
        Timestamp final_until{};
    };
    // Reads on, and calls `look` under the lock if that was complete.
    Reading view(std::string_view workspace, const std::function<void(const View&)>& look);

    // What the leader should submit next: the statements that end by `ended_by`, or else books to
    // save. Retention is waiting for the events before `removable_before`.
    std::optional<PostStatements> due_posting(Timestamp ended_by, Timestamp removable_before);

    // These never wait for the lock. They are as of the last read_on().
    bool has_caught_up() const { return has_caught_up_; }
    bool is_damaged() const { return is_damaged_; }
    // For how long the oldest open statement should have been final.
    Duration overdue(Timestamp now) const;

private:
    Reading catch_up();
    bool is_saving_due(Timestamp removable_before);
    std::optional<PostStatements> next_to_save();

    const EventLog& log_;
    const Tables& tables_;
    std::atomic<bool> is_damaged_{false}, has_caught_up_{false};
    std::atomic<Timestamp> first_end_{Timestamp::max()};
    std::mutex mutex_;  // guards what follows
    std::optional<BookFeed> feed_;
    std::uint64_t end_ = 0;    // of the last complete reading
    std::string posted_last_;  // a workspace
    std::uint64_t saving_until_ = 0;
    std::uint64_t oldest_needed_ = 0;
    Timestamp oldest_needed_at_{};
};

}}  // namespace keyledger::projections
