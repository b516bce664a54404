#include "projections/history/stored_review.hpp"

#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/review_rows.hpp"
#include "projections/tables/identity_index.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {

std::unique_ptr<StoredReview> StoredReview::find(const Tables& tables, const History& history,
                                                 const ReviewId& id) {
    const std::vector<std::uint64_t> first = review_seqs(history.log(), id, 1);
    // The log is written before the tables show a batch.
    if (first.empty() || first.front() > tables.applied()) return nullptr;
    std::optional<PastEvent> opened = history.event(first.front());
    if (!opened || !holds_alternative<ReviewOpened>(opened->event.body)) return nullptr;
    auto review = std::make_unique<StoredReview>(tables, history);
    name_actor(opened->event.envelope.actor, tables);
    review->opened_ = std::move(opened->event);
    review->as_of_ = tables.applied();
    review->list_ = tables.reviews()->find(id);
    if (review->list_) return review;
    std::optional<PastEvent> closed = history.event(last_review_seq(history.log(), id).value_or(0));
    if (!closed || !holds_alternative<ReviewClosed>(closed->event.body)) return nullptr;
    name_actor(closed->event.envelope.actor, tables);
    review->as_of_ = closed->event.envelope.seq;
    review->closed_ = std::move(closed->event);
    return review;
}

std::string_view StoredReview::status() const {
    if (!closed_) return "open";
    return is_signed() ? "signed" : "cancelled";
}

// A revocation is always a key's last event.
bool StoredReview::is_revoked(const KeyId& id) const {
    const ReadGuard reading = tables_.read();
    const KeyState key = tables_.find_key(id)->state();
    return key.revoked_at && (!closed_ || key.seq < closed_->envelope.seq);
}

ReviewCounts StoredReview::counts() const {
    if (closed_) return get<ReviewClosed>(closed_->body).counts;
    ReviewCounts sums = list_->counts([this](const KeyId& id) { return is_revoked(id); });
    sums.kept -= reopened_;
    sums.pending += reopened_;
    return sums;
}

std::vector<RuleEvent> StoredReview::signed_rules() const {
    return closed_ ? get<ReviewClosed>(closed_->body).rules : std::vector<RuleEvent>();
}

bool StoredReview::is_reopened(const ReviewItem& item, std::uint64_t since) {
    if (closed_ || item.decided_seq == 0 || item.decided_seq > as_of_) return false;
    if (subjects_.changed_at(item.id) <= std::max(since, item.decided_seq) || is_revoked(item.id))
        return false;
    const auto kept = subjects_.access_at(item.id, item.decided_seq);
    const auto current = subjects_.access_at(item.id, as_of_);
    return !kept || !current || current->exceeds(*kept);
}

bool StoredReview::count_more(std::uint64_t since) {
    constexpr std::size_t items_per_call = 128;
    const std::size_t total = closed_ ? 0 : list_->items.size();
    for (const auto end = std::min(total, counted_ + items_per_call); counted_ < end; ++counted_)
        if (is_reopened(list_->items[counted_], since)) ++reopened_;
    return counted_ < total;
}

ReviewOutcome StoredReview::outcome_of(const ReviewItem& item) {
    if (is_reopened(item, 0)) return ReviewOutcome::pending;
    return item.outcome([this](const KeyId& id) { return is_revoked(id); });
}

bool StoredReview::load_more() {
    constexpr std::size_t events_per_call = 256;
    if (list_) return false;
    if (seqs_.empty()) seqs_ = review_seqs(history_.log(), terms().review, no_end);
    for (const auto end = std::min(seqs_.size(), loaded_ + events_per_call); loaded_ < end;
         ++loaded_) {
        const std::optional<PastEvent> past = history_.event(seqs_[loaded_]);
        if (!past || !review_of(past->event.body) ||
            review_misfit(loaded_ > 0 ? &loading_ : nullptr, past->event))
            return false;
        evolve(loading_, past->event);
        if (const auto& party = past->event.envelope.actor.identity) parties_.insert(party->id);
    }
    if (loaded_ < seqs_.size()) return true;
    list_ = std::make_shared<const Review>(std::move(loading_));
    return false;
}

std::vector<std::uint64_t> StoredReview::naming_seqs() const {
    const auto states_name = [this](std::uint64_t seq) {
        const auto past = seq < closing()->seq ? history_.event(seq) : std::nullopt;
        return past && stated_name(past->event.body);
    };
    std::vector<std::uint64_t> seqs;
    for (const KeyId& party : parties_) {
        const auto changes = history_.key_events(party, 0, no_end, KeyEvents::life_cycle);
        const auto newest = std::find_if(changes.rbegin(), changes.rend(), states_name);
        if (newest != changes.rend()) seqs.push_back(*newest);
    }
    return seqs;
}

}}  // namespace keyledger::projections
