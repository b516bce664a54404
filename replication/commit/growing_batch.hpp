#pragma once
// A batch in the making: events with their bytes, their leaves, and the rows that follow from them.

#include "ledger/log/event_log.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/pending_view.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. All outlive it.
class GrowingBatch {
public:
    GrowingBatch(const EventLog& log, const Tables& tables)
        : log_(log), tables_(tables), view_(log, tables) {}
    // The view points to the events.
    GrowingBatch(const GrowingBatch&) = delete;
    GrowingBatch& operator=(const GrowingBatch&) = delete;

    // Begins where the tables stand now. What was in it before is in the log by now. `tree` is that
    // of the log, from whoever has it at hand: to read it takes tens of milliseconds.
    void clear(const TreeWriter* tree = nullptr);
    // Forgets what is in it and came to nothing. Then it is to be cleared.
    void drop();

    // The next event, which `stored` holds; the view shows it.
    void append(Event&& event, StoredEvent&& stored);
    // Updates the tree's row in the batch. It must follow each series of calls to `append`.
    void finish_appending();
    // Does both for events that another node has decided, of which only the bytes are known. Stops
    // at the first that doesn't fit, and says what is wrong with it: "event seq=7 is damaged".
    [[nodiscard]] std::optional<std::string> append_received(std::vector<StoredEvent> stored);

    // The log holds `other` by now, and nothing after it.
    void follow(const GrowingBatch& other) { tree_ = other.tree_; }
    // That of the log where this batch, or one that it followed, was the last; else nothing.
    const TreeWriter* tree_of_log() const;

    // The tables plus the events so far.
    PendingView& view() { return view_; }
    const PendingView& view() const { return view_; }
    // For the log. Whoever appends it may add rows of its own.
    LogBatch& batch() { return batch_; }
    const LogBatch& batch() const { return batch_; }
    const std::vector<SealedEvent>& events() const { return events_; }
    std::size_t bytes() const { return bytes_; }  // of the events

private:
    std::optional<std::string_view> misfit_of(const Event& event) const;

    const EventLog& log_;
    const Tables& tables_;
    PendingView view_;
    std::optional<TreeWriter> tree_;
    LogBatch batch_;  // its first row is the tree's range
    std::vector<SealedEvent> events_;
    std::size_t bytes_ = 0;
};

}}  // namespace keyledger::replication
