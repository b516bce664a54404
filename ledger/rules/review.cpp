#include "ledger/rules/review.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view review_id_prefix = "rev_";

using Misfit = std::optional<std::string>;

const KeyId* acting_person(const Envelope& envelope) {
    const auto& identity = envelope.actor.identity;
    return identity && identity->kind == Origin::person ? &identity->id : nullptr;
}

Misfit list_misfit(const Review& review, const ReviewListed& listed) {
    if (listed.first != review.items.size() || listed.first + listed.items.size() > review.count)
        return "does not continue the review's list";
    KeyId previous = review.items.empty() ? KeyId{} : review.items.back().id;
    for (const KeyRevision& item : listed.items)
        if (item.id <= std::exchange(previous, item.id)) return "lists keys out of order";
    return {};
}

Misfit decision_misfit(const Review& review, const ReviewDecided& decided, const KeyId* person) {
    if (decided.number != review.decisions + 1) return "does not follow the previous decision";
    if (!person) return "is a decision that no person made";
    for (const KeyDecision& decision : decided.items) {
        const ReviewItem* item = review.find(decision.id);
        if (!item || item->revokes || decision.revision < item->listed_revision)
            return "decides on a key that is not under review";
        if (decision.id == *person && !decision.revokes) return "lets a person keep themselves";
    }
    return {};
}

Misfit closing_misfit(const Review& review, const ReviewClosed& closed, const KeyId* person) {
    if (closed.decisions != review.decisions) return "does not follow the last decision";
    if (closed.is_signed && !person) return "is a sign-off that no person made";
    if (closed.is_signed && closed.counts.pending > 0) return "signs an incomplete review";
    const ReviewCounts& stated = closed.counts;
    const ReviewCounts counted = review.counts([](const KeyId&) { return false; });
    if (counted.kept != stated.kept || counted.revoked != stated.revoked ||
        counted.pending != stated.pending + stated.already_revoked)
        return "has counts that do not match the decisions";
    return {};
}

}  // namespace

std::string to_text(const ReviewId& id) {
    return std::string(review_id_prefix) + to_text(KeyId{id.uuid}).substr(review_id_prefix.size());
}

std::optional<ReviewId> parse_review_id(std::string_view text) {
    if (!text.starts_with(review_id_prefix)) return {};
    const auto id = parse_key_id(std::string("key_").append(text.substr(review_id_prefix.size())));
    return id ? std::optional(ReviewId{id->uuid}) : std::nullopt;
}

std::string_view to_text(ReviewOutcome outcome) {
    constexpr std::array names{"pending", "keep", "revoke", "already_revoked"};
    return names.at(static_cast<std::size_t>(outcome));
}

ReviewOutcome ReviewItem::outcome(const IsRevoked& is_revoked) const {
    if (decided_seq != 0) return revokes ? ReviewOutcome::revoke : ReviewOutcome::keep;
    return is_revoked(id) ? ReviewOutcome::already_revoked : ReviewOutcome::pending;
}

const ReviewItem* Review::find(const KeyId& key) const {
    const auto found = std::ranges::lower_bound(items, key, {}, &ReviewItem::id);
    return found != items.end() && found->id == key ? &*found : nullptr;
}

ReviewCounts Review::counts(const IsRevoked& is_revoked) const {
    std::array<std::uint64_t, 4> sums{};
    for (const ReviewItem& item : items)
        ++sums.at(static_cast<std::size_t>(item.outcome(is_revoked)));
    return {.pending = sums[0], .kept = sums[1], .revoked = sums[2], .already_revoked = sums[3]};
}

std::shared_ptr<const Review> OpenReviews::find(const ReviewId& id) const {
    const auto found = by_id.find(id);
    return found == by_id.end() ? nullptr : found->second;
}

bool operator==(const OpenReviews& left, const OpenReviews& right) {
    return std::ranges::equal(left.by_id, right.by_id, [](const auto& one, const auto& other) {
        return *one.second == *other.second;
    });
}

const ReviewId* review_of(const EventBody& body) {
    return visit(
        []<class Fact>([[maybe_unused]] const Fact& fact) -> const ReviewId* {
            if constexpr (OfReview<Fact>) return &fact.review;
            return nullptr;
        },
        body);
}

const Erasable* stated_name(const EventBody& body) {
    if (const auto* created = get_if<KeyCreated>(&body)) return &created->settings.name;
    const auto* changed = get_if<KeyChanged>(&body);
    return changed && changed->has(Setting::name) ? &changed->after.name : nullptr;
}

std::optional<std::string> review_misfit(const Review* open, const Event& event) {
    if (const auto* opened = get_if<ReviewOpened>(&event.body)) {
        if (open) return "opens a review that is open already";
        if (opened->as_of >= event.envelope.seq) return "lists keys as of a later event";
        return {};
    }
    if (!open || open->workspace != event.envelope.workspace)
        return "refers to a review that is not open";
    if (const auto* listed = get_if<ReviewListed>(&event.body)) return list_misfit(*open, *listed);
    if (!open->has_whole_list()) return "follows an incomplete list";
    const KeyId* person = acting_person(event.envelope);
    if (const auto* decided = get_if<ReviewDecided>(&event.body))
        return decision_misfit(*open, *decided, person);
    return closing_misfit(*open, get<ReviewClosed>(event.body), person);
}

void evolve(Review& review, const Event& event) {
    if (const auto* opened = get_if<ReviewOpened>(&event.body)) {
        review = {.id = opened->review,
                  .workspace = event.envelope.workspace,
                  .due_at = opened->due_at,
                  .count = opened->count};
    } else if (const auto* listed = get_if<ReviewListed>(&event.body)) {
        for (const KeyRevision& item : listed->items)
            review.items.push_back({.id = item.id, .listed_revision = item.revision});
    } else if (const auto* decided = get_if<ReviewDecided>(&event.body)) {
        review.decisions = decided->number;
        for (const KeyDecision& decision : decided->items) {
            ReviewItem& item =
                *std::ranges::lower_bound(review.items, decision.id, {}, &ReviewItem::id);
            item.decided_seq = event.envelope.seq;
            item.decided_revision = decision.revision;
            item.revokes = decision.revokes;
        }
    }
}

void evolve(OpenReviews& reviews, const Event& event) {
    const ReviewId& id = *review_of(event.body);
    if (holds_alternative<ReviewClosed>(event.body)) {
        reviews.by_id.erase(id);
        return;
    }
    std::shared_ptr<const Review>& slot = reviews.by_id[id];
    Review review = slot ? *slot : Review{};
    evolve(review, event);
    slot = std::make_shared<const Review>(std::move(review));
}

}}  // namespace keyledger::ledger
