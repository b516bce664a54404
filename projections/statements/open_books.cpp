#include "projections/statements/open_books.hpp"

#include "ledger/log/read_watch.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

OpenBooks::Reading OpenBooks::read_on() {
    const std::scoped_lock lock(mutex_);
    const Reading reading = catch_up();
    has_caught_up_ = reading == Reading::complete;
    if (!feed_) return reading;
    Timestamp first_end = Timestamp::max();
    for (const auto& [workspace, shelf] : feed_->shelves())
        first_end = std::min(first_end, shelf.first_end());
    first_end_ = first_end;
    return reading;
}

Duration OpenBooks::overdue(Timestamp now) const {
    const Timestamp ended_by = now - statement_delay;
    return ended_by - std::min(ended_by, first_end_.load());
}

OpenBooks::Reading OpenBooks::catch_up() {
    if (is_damaged_) return Reading::damaged;
    const std::uint64_t until = tables_.applied() + 1;
    if (until == end_) return Reading::complete;
    const ReadWatch reads;
    if (!feed_ && tables_.formats()->agreed >= StatementsPosted::event_kind.format) {
        if (const auto needed = stored_book_marks(log_, until).needed_from)
            feed_.emplace(log_, tables_, *needed);
        is_damaged_ = reads.has_failed();
        if (is_damaged_) return Reading::damaged;
    }
    if (feed_) {
        const std::uint64_t from = std::max(feed_->position().end, feed_->position().needed_from);
        const bool is_read = feed_->read_on(until);
        // Retention may overtake a node that is far behind. It then starts over from newer books.
        const RemovedRange removed = tables_.retention()->removal(Details::uses);
        if (from < removed.until &&
            stored_book_marks(log_, removed.seq).needed_from.value_or(0) > from) {
            feed_.reset();
            return Reading::unfinished;
        }
        is_damaged_ = !is_read || reads.has_failed();
        if (is_damaged_) return Reading::damaged;
        if (feed_->position().end < until) return Reading::unfinished;
    }
    end_ = until;
    return Reading::complete;
}

OpenBooks::Reading OpenBooks::view(std::string_view workspace,
                                   const std::function<void(const View&)>& look) {
    const std::scoped_lock lock(mutex_);
    const Reading reading = catch_up();
    if (reading != Reading::complete) return reading;
    if (feed_) {
        const BookShelf& shelf = feed_->shelves()[std::string(workspace)];
        const Timestamp open_from = std::min(shelf.first_end(), feed_->position().time);
        look({shelf, feed_->gaps(), end_, open_from - Duration(1)});
    } else {
        look({BookShelf(), StatementGaps(), end_, {}});
    }
    return reading;
}

std::optional<PostStatements> OpenBooks::due_posting(Timestamp ended_by,
                                                     Timestamp removable_before) {
    const std::scoped_lock lock(mutex_);
    if (catch_up() != Reading::complete || !feed_) return {};
    // Workspaces take turns, so that none can hold up the others.
    const BookFeed::Shelves& shelves = feed_->shelves();
    auto shelf = shelves.upper_bound(posted_last_);
    for (std::size_t count = 0; count < shelves.size(); ++count, ++shelf) {
        if (shelf == shelves.end()) shelf = shelves.begin();
        if (shelf->second.first_end() > ended_by) continue;
        posted_last_ = shelf->first;
        PostStatements command{shelf->first, {.as_of = end_}};
        shelf->second.add_ended(command.posted, ended_by);
        return command;
    }
    if (saving_until_ <= feed_->position().needed_from) {
        if (!is_saving_due(removable_before)) return {};
        saving_until_ = end_;
    }
    return next_to_save();
}

// Saved books stay in the ledger for good, so they must be small beside the rows that they replace.
bool OpenBooks::is_saving_due(Timestamp removable_before) {
    constexpr std::uint64_t work_min = 4'000'000, work_per_customer = 512;
    const BookFeed::Position& position = feed_->position();
    if (position.unsaved_work >= std::max(work_min, position.customers * work_per_customer))
        return true;
    if (oldest_needed_ != position.needed_from) {
        const auto oldest = History(log_, tables_.use_tail()).event(position.needed_from);
        if (!oldest) return false;
        oldest_needed_ = position.needed_from;
        oldest_needed_at_ = oldest->event.envelope.time;
    }
    return oldest_needed_at_ < removable_before;
}

std::optional<PostStatements> OpenBooks::next_to_save() {
    for (auto& [workspace, shelf] : feed_->shelves()) {
        PostStatements command{workspace, {.as_of = end_}};
        if (!shelf.add_unsaved(command.posted, saving_until_)) return command;
    }
    return PostStatements{std::string(system_slug), {.as_of = end_, .saved_until = saving_until_}};
}

}}  // namespace keyledger::projections
