#include "projections/integrity/review_lists.hpp"

#include "ledger/decide/decide_reviews.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/removed_event.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace projections {

bool FoundReviews::add(std::string_view leaf) {
    const std::optional<Event> event = decode(leaf, {});
    if (!event || !review_of(event->body)) return false;
    if (const auto* terms = get_if<ReviewOpened>(&event->body))
        opened.emplace(terms->as_of, *event);
    return true;
}

bool ReviewListCheck::ByFilter::operator()(const KeyState& one, const KeyState& other) const {
    if (is_sign_in(one) != is_sign_in(other)) return is_sign_in(other);
    return std::tie(one.workspace, one.origin, one.environment, one.scopes) <
           std::tie(other.workspace, other.origin, other.environment, other.scopes);
}

ReviewListCheck::ReviewListCheck(FoundReviews found) : found_(std::move(found)) {
    for (const auto& [as_of, event] : found_.opened) workspaces_[event.envelope.workspace];
}

void ReviewListCheck::add(std::string_view leaf) {
    const std::uint64_t seq = next_seq();
    tree_.append(stored_leaf_hash(leaf));
    const StreamKind kind = stream_kind_of(leaf).value_or(StreamKind::uses);
    if (status_ && kind != StreamKind::uses && kind != StreamKind::audit) {
        const std::optional<Event> event = decode(leaf, {});
        if (const auto what = event ? follow(*event) : "is damaged") status_ = Flaw{seq, *what};
    }
    for (auto [due, end] = found_.opened.equal_range(seq); due != end && status_; ++due)
        compare_list(due->second);
}

std::optional<std::string> ReviewListCheck::follow(const Event& event) {
    if (const ReviewId* id = review_of(event.body)) return follow_review(*id, event);
    rules_.add(event);
    const WorkspaceDocument* document = nullptr;
    if (const auto* made = get_if<WorkspaceCreated>(&event.body)) document = &made->document;
    if (const auto* set = get_if<WorkspaceChanged>(&event.body)) document = &set->after;
    const auto workspace = workspaces_.find(document ? document->slug : event.envelope.workspace);
    if (workspace == workspaces_.end()) return {};
    if (document) workspace->second.empty_scopes = document->empty_scopes;
    if (event.envelope.stream.kind == StreamKind::key) follow_key(workspace->second, event);
    return {};
}

void ReviewListCheck::follow_key(Workspace& workspace, const Event& event) {
    const KeyId& id = event.envelope.stream.key;
    const auto* created = get_if<KeyCreated>(&event.body);
    if (holds_alternative<KeyRevoked>(event.body)) workspace.keys.erase(id);
    if (!created && !workspace.keys.contains(id)) return;
    LiveKey& live = workspace.keys[id];
    KeyState key = created ? born(event.envelope, *created, {}) : *live.like;
    if (const auto* scoped = get_if<KeyScoped>(&event.body)) key.scopes = scoped->after;
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (changed && changed->has(Setting::resource)) key.settings.resource = changed->after.resource;
    live = {&*likenesses_.insert(std::move(key)).first, event.envelope.stream_revision};
}

void ReviewListCheck::compare_list(const Event& opened) {
    const auto& terms = get<ReviewOpened>(opened.body);
    const Workspace& workspace = workspaces_.at(opened.envelope.workspace);
    std::vector<KeyRevision> list;
    for (const auto& [id, key] : workspace.keys) {
        if (is_under_review(*key.like, terms, workspace.empty_scopes))
            list.push_back({id, key.revision});
    }
    if (list.size() == terms.count && review_root(list) == terms.root) return;
    status_ = Flaw{std::nullopt, "review " + ledger::to_text(terms.review) +
                                     " does not list the keys that matched at event " +
                                     std::to_string(terms.as_of)};
}

std::optional<std::string> ReviewListCheck::follow_review(const ReviewId& id, const Event& event) {
    const auto [entry, is_new] = open_.try_emplace(id);
    Review& review = entry->second;
    if (auto wrong = review_misfit(is_new ? nullptr : &review, event)) return wrong;
    evolve(review, event);
    if (const auto* terms = get_if<ReviewOpened>(&event.body)) roots_[id] = terms->root;
    if (holds_alternative<ReviewListed>(event.body) && review.has_whole_list() &&
        review_root(review) != roots_[id])
        return "ends a list that does not match its root";
    const auto* closed = get_if<ReviewClosed>(&event.body);
    if (!closed) return {};
    const auto& live = workspaces_[review.workspace].keys;
    const bool is_settled = std::ranges::all_of(review.items, [&](const ReviewItem& item) {
        return (item.decided_seq != 0 && !item.revokes) || !live.contains(item.id);
    });
    open_.erase(entry);
    if (closed->is_signed && !is_settled)
        return "signs a review with a key that was neither kept nor revoked";
    if (!closed->rules.empty() && closed->rules != rules_.events())
        return "does not name the rules that were in force";
    return {};
}

Result<void, Flaw> ReviewListCheck::finish() const {
    if (tree_.head() == found_.end) return status_;
    return Flaw{std::nullopt, "the first " + std::to_string(found_.end.size) +
                                  " events were different when they were read again"};
}

}}  // namespace keyledger::projections
