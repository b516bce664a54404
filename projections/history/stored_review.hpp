#pragma once
// Reads an access review: an open one from the tables, and a closed one from the log.

#include "ledger/rules/review.hpp"
#include "projections/history/history.hpp"
#include "projections/history/review_subjects.hpp"
#include "projections/tables/tables.hpp"

#include <memory>
#include <optional>
#include <set>
#include <vector>

namespace keyledger { inline namespace projections {

// It reads the disk. The tables and the history outlive it.
class StoredReview {
public:
    // Reads two events at most. Returns null if the tables haven't seen such a review.
    static std::unique_ptr<StoredReview> find(const Tables& tables, const History& history,
                                              const ReviewId& id);
    StoredReview(const Tables& tables, const History& history)
        : tables_(tables), history_(history), subjects_(tables, history) {}

    const Envelope& opening() const { return opened_.envelope; }
    const ReviewOpened& terms() const { return get<ReviewOpened>(opened_.body); }
    // Null while it is open.
    const Envelope* closing() const { return closed_ ? &closed_->envelope : nullptr; }
    bool is_signed() const { return closed_ && get<ReviewClosed>(closed_->body).is_signed; }
    std::string_view status() const;
    // The rules that its signature covers.
    std::vector<RuleEvent> signed_rules() const;
    ReviewSubjects& subjects() { return subjects_; }
    // The event that it shows the review as of.
    std::uint64_t as_of() const { return as_of_; }

    // In an open review, a kept key is pending again while it can do more than was approved. No
    // event says so, because one change of a plan or rule can concern all keys.
    ReviewOutcome outcome_of(const ReviewItem& item);
    // Looks for such keys among some more, and returns whether to call it again. It skips those
    // that haven't changed after the event `since`.
    bool count_more(std::uint64_t since = 0);
    // These two need a finished count.
    std::uint64_t reopened() const { return reopened_; }
    ReviewCounts counts() const;

    // Reads some events of a closed review, and returns whether to call it again.
    bool load_more();
    // Once it is loaded, this is null only if an event is damaged.
    const Review* list() const { return list_.get(); }
    // The events of a closed review that is loaded.
    const std::vector<std::uint64_t>& seqs() const { return seqs_; }
    // For each person or workload that caused one of those, the event that had last named them.
    std::vector<std::uint64_t> naming_seqs() const;

private:
    bool is_revoked(const KeyId& id) const;
    bool is_reopened(const ReviewItem& item, std::uint64_t since);

    const Tables& tables_;
    const History& history_;
    ReviewSubjects subjects_;
    std::uint64_t as_of_ = 0, reopened_ = 0;
    std::size_t counted_ = 0;  // of the items
    Event opened_;
    std::optional<Event> closed_;
    std::shared_ptr<const Review> list_;
    std::vector<std::uint64_t> seqs_;
    std::set<KeyId> parties_;
    Review loading_;
    std::size_t loaded_ = 0;  // of `seqs_`
};

}}  // namespace keyledger::projections
