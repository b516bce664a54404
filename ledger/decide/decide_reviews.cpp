#include "ledger/decide/decide_reviews.hpp"

#include "ledger/decide/authorize.hpp"
#include "ledger/policy/lineage.hpp"
#include "ledger/policy/reviewed_access.hpp"
#include "ledger/policy/reviewed_rules.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t listed_per_event = 2000;  // of 24 bytes each

Draft review_event(const std::string& workspace, EventBody body) {
    Draft draft = on_ledger_stream(std::move(body));
    draft.workspace = workspace;
    return draft;
}

// The caller has found the review in the log, so one that isn't open has been closed.
Result<const Review*> review_to_change(const Circumstances& given, const auto& command) {
    const Review* review = given.state.ledger_state().reviews->find(command.review).get();
    if (!review || review->workspace != command.workspace) return Rejection{Refusal::review_closed};
    return review;
}

Result<void> require_reviewer(const Circumstances& given) {
    if (given.authority && given.authority->is_person()) return {};
    return Rejection{Refusal::person_required};
}

std::uint64_t last_access_change(const LedgerView& state, const KeyState& key) {
    const KeyState* account = key.settings.account ? state.key(*key.settings.account) : nullptr;
    return access_changed_at(key, account, *state.workspace(key.workspace), state.identity());
}

// Returns what the event must state about a key that is kept.
Result<std::optional<EffectiveAccess>> check_keeping(const Circumstances& given,
                                                     const DecideReview& command,
                                                     const KeyState& key,
                                                     const std::string& place) {
    if (key.workspace == system_slug &&
        descends_from(given.state, key, given.authority->admin_key()))
        return Rejection{Refusal::own_request, place + "/keyId", {to_text(key.id)}};
    if (last_access_change(given.state, key) > command.checked_at)
        return Rejection{Refusal::stale_revision};
    const auto found = command.effective.find(key.id);
    if (found == command.effective.end()) return std::optional<EffectiveAccess>();
    return std::optional(found->second);
}

// Whether the signer caused the event, or a credential that came from them. True if unreadable.
bool is_signers_edit(const Circumstances& given, std::uint64_t seq) {
    const std::optional<Envelope> edit = given.state.envelope(seq);
    if (!edit) return true;
    const KeyState* author = given.state.key(principal_of(given.state, edit->actor));
    return author && descends_from(given.state, *author, given.authority->admin_key(),
                                   Invitations::ignored, LedgerMoment{seq, edit->time});
}

Result<void> check_signing(const Circumstances& given, const Review& review,
                           const CloseReview& command, ReviewClosed& closed) {
    if (const std::uint64_t pending = closed.counts.pending + command.reopened; pending > 0)
        return Rejection{Refusal::review_incomplete, "", {std::to_string(pending)}};
    for (const ReviewItem& item : review.items) {
        const KeyState& key = *given.state.key(item.id);
        const std::uint64_t checked_at = std::max(command.checked_at, item.decided_seq);
        if (!key.revoked_at && last_access_change(given.state, key) > checked_at)
            return Rejection{Refusal::stale_revision};
    }
    if (review.workspace != system_slug) return {};
    if (command.rule_revisions != rule_revisions(given.state.identity(), given.state.edges()))
        return Rejection{Refusal::stale_revision};
    if (command.are_rules_widened) return Rejection{Refusal::rules_widened, "/rulesAsOf"};
    for (const std::uint64_t seq : command.rule_edits) {
        if (is_signers_edit(given, seq))
            return Rejection{Refusal::own_request, "", {"rule", std::to_string(seq)}};
    }
    closed.rules = command.rules;
    return {};
}

// Returns whether the decision changes anything.
Result<bool> check_decision(const Circumstances& given, const Review& review,
                            const KeyDecision& decision, const std::string& place) {
    const ReviewItem* item = review.find(decision.id);
    if (!item) return Rejection{Refusal::not_in_review, place + "/keyId", {to_text(decision.id)}};
    if (decision.revokes && !covers(given.authority->scopes, "keys:write"))
        return Rejection{Refusal::beyond_authority, place + "/decision", {"keys:write"}};
    if (!decision.revokes && decision.id == given.authority->admin_key())
        return Rejection{Refusal::own_request, place + "/keyId", {to_text(decision.id)}};
    const KeyState& key = *given.state.key(decision.id);
    if (key.revoked_at) return false;
    if (key.revision != decision.revision)
        return Rejection{Refusal::stale_revision, place + "/revision", {to_text(key.id)}};
    if (decision.revokes) TRY(require_reach(given, key));
    return decision.revokes || item->decided_seq < last_access_change(given.state, key);
}

}  // namespace

bool is_under_review(const KeyState& key, const ReviewOpened& terms, EmptyScopes empty_scopes) {
    if (key.revoked_at || key.is_account() || is_sign_in(key)) return false;
    if (!terms.environment.empty() && key.environment != terms.environment) return false;
    const bool has_all_scopes = key.scopes.empty() && empty_scopes == EmptyScopes::all;
    return terms.scope.empty() || has_all_scopes || covers(key.scopes, terms.scope);
}

Digest review_root(std::span<const KeyRevision> list) {
    CompactRange tree;
    for (const KeyRevision& item : list) {
        std::string leaf(item.id.uuid.begin(), item.id.uuid.end());
        append_u64(leaf, item.revision);
        tree.append(leaf_hash(leaf));
    }
    return tree.root();
}

Digest review_root(const Review& review) {
    std::vector<KeyRevision> list;
    list.reserve(review.items.size());
    for (const ReviewItem& item : review.items) list.push_back({item.id, item.listed_revision});
    return review_root(list);
}

Result<Decision> decision_on(const Circumstances& given, const OpenReview& command) {
    const WorkspaceDocument* workspace = TRY(workspace_of(given, command.workspace));
    const ReviewOpened& opened = command.opened;
    // A misspelled filter would give an empty review that looks complete.
    if (!opened.environment.empty() && !find_environment(*workspace, opened.environment))
        return Rejection{Refusal::unknown_environment, "/environment", {opened.environment}};
    if (!opened.scope.empty() && !in_catalogue(*workspace, opened.scope))
        return Rejection{Refusal::scope_not_in_catalogue, "/scope", {opened.scope}};
    if (command.list.size() > review_items_max)
        return Rejection{Refusal::review_too_large, "", {std::to_string(review_items_max)}};
    const auto open = std::ranges::count_if(
        given.state.ledger_state().reviews->by_id,
        [&](const auto& one) { return one.second->workspace == command.workspace; });
    if (std::cmp_greater_equal(open, open_reviews_max))
        return Rejection{Refusal::too_many_reviews, "", {std::to_string(open_reviews_max)}};

    Decision decision;
    decision.events.push_back(review_event(command.workspace, opened));
    const std::span list(command.list);
    for (std::size_t first = 0; first < list.size(); first += listed_per_event) {
        const auto part = list.subspan(first, std::min(listed_per_event, list.size() - first));
        ReviewListed listed{opened.review, first, {part.begin(), part.end()}};
        decision.events.push_back(review_event(command.workspace, std::move(listed)));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const DecideReview& command) {
    TRY(require_reviewer(given));
    const Review* review = TRY(review_to_change(given, command));
    std::map<std::optional<EffectiveAccess>, std::vector<KeyDecision>> decided;
    std::set<KeyId> revoked;
    for (std::size_t i = 0; i < command.items.size(); ++i) {
        const KeyDecision& one = command.items[i];
        const std::string place = "/items/" + std::to_string(i);
        const bool is_new = TRY(check_decision(given, *review, one, place));
        if (!is_new) continue;
        std::optional<EffectiveAccess> effective;
        if (one.revokes)
            revoked.insert(one.id);
        else
            effective = TRY(check_keeping(given, command, *given.state.key(one.id), place));
        decided[effective].push_back(one);
    }
    Decision decision;
    if (!revoked.empty() && review->workspace == system_slug) {
        TRY(require_administrator_without(
            given, [&](const KeyState& key) { return revoked.contains(key.id); }));
    }
    std::uint64_t number = review->decisions;
    for (const auto& [effective, items] : decided) {
        decision.events.push_back(
            review_event(review->workspace, ReviewDecided{review->id, ++number, items, effective}));
    }
    for (const KeyId& id : revoked)
        decision.events.push_back(on_key_stream(*given.state.key(id), KeyRevoked{id}));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const CloseReview& command) {
    if (command.signs) TRY(require_reviewer(given));
    const Review* review = TRY(review_to_change(given, command));
    const ReviewCounts counts = review->counts(
        [&](const KeyId& id) { return given.state.key(id)->revoked_at.has_value(); });
    ReviewClosed closed{review->id, command.signs, review->decisions, counts};
    if (command.signs) TRY(check_signing(given, *review, command, closed));
    Decision decision;
    decision.events.push_back(review_event(review->workspace, std::move(closed)));
    return decision;
}

}}  // namespace keyledger::ledger
