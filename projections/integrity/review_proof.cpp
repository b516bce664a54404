#include "projections/integrity/review_proof.hpp"

#include "ledger/decide/decide_reviews.hpp"
#include "ledger/rules/evolve.hpp"

#include <map>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Each step returns false once it has found a problem.
class ReviewProver {
public:
    ReviewProver(std::span<const ProvedEntry> receipts, const TreeHead& tree)
        : receipts_(receipts), tree_(tree) {}

    Result<ProvedReview, std::string> run() {
        if (!read_names() || !read_review() || !read_rules() || !check_root()) return problem_;
        for (const ReviewItem& item : review_.items)
            if (!read_key(item)) return problem_;
        if (read_ < receipts_.size()) return "it has receipts that do not belong to the review";
        return std::move(proved_);
    }

private:
    bool fail(std::string problem) {
        problem_ = std::move(problem);
        return false;
    }

    bool blame_event(const std::string& what) {
        return fail("event seq=" + std::to_string(event_.envelope.seq) + " " + what);
    }

    bool read_event() {
        if (read_ == receipts_.size()) return fail("it is incomplete: receipts are missing");
        auto opened = proved_event(receipts_[read_++], tree_);
        if (!opened) return fail(opened.error());
        event_ = *std::move(opened);
        auto& party = event_.envelope.actor.identity;
        if (party && names_.contains(party->id)) party->name = names_.at(party->id);
        return true;
    }

    bool read_names() {
        while (read_event()) {
            const Erasable* name = stated_name(event_.body);
            if (!name) {
                --read_;
                return true;
            }
            if (!names_.emplace(event_.envelope.stream.key, name->value).second)
                return blame_event("names a person a second time");
        }
        return false;
    }

    bool read_review() {
        do {
            const bool is_first = envelopes_.empty();
            const std::uint64_t previous = is_first ? 0 : event_.envelope.seq;
            if (!read_event()) return false;
            const ReviewId* id = review_of(event_.body);
            if (!id || (!is_first && *id != review_.id) || event_.envelope.seq <= previous)
                return blame_event("is not the review's next event");
            if (const auto what = review_misfit(is_first ? nullptr : &review_, event_))
                return blame_event(*what);
            evolve(review_, event_);
            envelopes_[event_.envelope.seq] = event_.envelope;
            if (const auto* decided = get_if<ReviewDecided>(&event_.body))
                effective_[event_.envelope.seq] = decided->effective;
            if (is_first) proved_.opened = event_;
        } while (!holds_alternative<ReviewClosed>(event_.body));
        proved_.closed = event_;
        return get<ReviewClosed>(event_.body).is_signed || fail("the review was cancelled");
    }

    bool read_rules() {
        for (const RuleEvent& rule : get<ReviewClosed>(proved_.closed.body).rules) {
            if (!read_event()) return false;
            if (event_.envelope.seq != rule.seq || !proved_.rules.add(event_))
                return blame_event("is not the review's next rule");
        }
        proved_.receipts = read_;
        return true;
    }

    bool check_root() {
        return review_root(review_) == get<ReviewOpened>(proved_.opened.body).root ||
               fail("the list does not match its root");
    }

    bool read_key_event(const KeyId& id, KeyState& key) {
        if (!read_event()) return false;
        const Envelope& envelope = event_.envelope;
        const auto* created = get_if<KeyCreated>(&event_.body);
        if (envelope.stream.key != id || envelope.workspace != review_.workspace ||
            envelope.stream_revision != key.revision + 1 || envelope.previous != key.head ||
            (created != nullptr) != (key.revision == 0))
            return blame_event("is not the next event of " + ledger::to_text(id));
        const Digest leaf = leaf_hash(receipts_[read_ - 1].leaf);
        if (created)
            key = born(envelope, *created, leaf);
        else
            evolve(key, event_, leaf);
        return true;
    }

    bool read_key(const ReviewItem& listed) {
        // A key without a decision must turn out to be revoked.
        ProvedReview::Item item{.listed = listed,
                                .outcome = listed.outcome([](const KeyId&) { return true; })};
        const bool is_kept = item.outcome == ReviewOutcome::keep;
        const std::size_t first = read_;
        do {
            if (!read_key_event(listed.id, item.key)) return false;
        } while (is_kept ? item.key.revision != listed.decided_revision : !item.key.revoked_at);
        if (item.key.seq > (is_kept ? listed.decided_seq : proved_.closed.envelope.seq))
            return blame_event("is too late to count for the review");
        item.decided = listed.decided_seq ? envelopes_.at(listed.decided_seq) : event_.envelope;
        item.effective = effective_[listed.decided_seq];
        item.receipts = read_ - first;
        proved_.items.push_back(std::move(item));
        return true;
    }

    std::span<const ProvedEntry> receipts_;
    TreeHead tree_;
    std::size_t read_ = 0;
    Event event_{};  // of the last receipt that was read
    std::map<KeyId, std::string> names_;
    Review review_;
    std::map<std::uint64_t, Envelope> envelopes_;  // of the review's events
    std::map<std::uint64_t, std::optional<EffectiveAccess>> effective_;
    ProvedReview proved_;
    std::string problem_;
};

}  // namespace

Result<ProvedReview, std::string> prove_review(std::span<const ProvedEntry> receipts,
                                               const TreeHead& tree) {
    return ReviewProver(receipts, tree).run();
}

}}  // namespace keyledger::projections
