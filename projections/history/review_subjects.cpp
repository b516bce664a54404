#include "projections/history/review_subjects.hpp"

#include "ledger/policy/rule_authors.hpp"
#include "ledger/rules/evolve.hpp"
#include "projections/history/stored_keys.hpp"
#include "projections/indexes/index_rows.hpp"

#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

template <class Rules>
std::optional<Rules> replay_rules(AdminHistory& admins, const History& history, std::uint64_t seq) {
    Rules rules;
    for (const std::uint64_t at : admins.document_changes(seq)) {
        const std::optional<PastEvent> past = history.event(at);
        if (!past) return {};
        rules.add(past->event);
    }
    if (admins.has_failed()) return {};
    return rules;
}

}  // namespace

std::uint64_t ReviewSubjects::changed_at(const KeyId& id) const {
    const StoredKeys keys(tables_, nullptr);
    const KeyState& key = *keys.key(id);
    const KeyState* account = key.settings.account ? keys.key(*key.settings.account) : nullptr;
    const ReadGuard reading = tables_.read();
    return access_changed_at(key, account, *tables_.find_key(id)->workspace.state.load(),
                             keys.identity());
}

// Unlike History::key_at(), this reads no uses.
std::optional<KeyState> ReviewSubjects::state_at(const KeyId& id, std::uint64_t seq) const {
    KeyState key = *StoredKeys(tables_, nullptr).key(id);
    if (key.seq <= seq && key.plan.seq <= seq) return key;
    for (const std::uint64_t at : history_.key_events(id, 0, no_end, KeyEvents::life_cycle)) {
        if (at > seq) break;
        const std::optional<PastEvent> past = history_.event(at);
        if (!past) return {};
        if (const auto* created = std::get_if<KeyCreated>(&past->event.body))
            key = born(past->event.envelope, *created, past->leaf);
        else
            evolve(key, past->event, past->leaf);
    }
    const std::optional<Plan> plan = history_.plan_at(key.workspace, key.settings.plan, seq);
    if (!plan && !key.settings.plan.empty()) return {};
    apply_plan(key, plan ? &*plan : nullptr);
    return key;
}

std::optional<ReviewedAccess> ReviewSubjects::access_at(const KeyId& id, std::uint64_t seq) {
    std::optional<KeyState> key = state_at(id, seq), account;
    if (!key) return {};
    if (key->settings.account) {
        account = state_at(*key->settings.account, seq);
        if (!account) return {};
    }
    if (seq > documents_until_) {
        documents_until_ = tables_.applied();
        history_.workspace_at(key->workspace, documents_until_, [&](const WorkspaceState& state) {
            documents_.try_emplace(state.seq, state.document);
        });
    }
    const auto later = documents_.upper_bound(seq);
    if (later == documents_.begin()) return {};
    std::vector<AdminGrant> grants;
    if (key->workspace == system_slug) grants = admins_.grants(*key, seq);
    if (admins_.has_failed()) return {};
    return ReviewedAccess(*std::move(key), account ? &*account : nullptr, std::prev(later)->second,
                          std::move(grants));
}

std::optional<ReviewedRules> ReviewSubjects::rules_at(std::uint64_t seq) {
    return replay_rules<ReviewedRules>(admins_, history_, seq);
}

std::optional<std::vector<std::uint64_t>> ReviewSubjects::rule_edits_at(std::uint64_t seq) {
    const auto authors = replay_rules<RuleAuthors>(admins_, history_, seq);
    return authors ? std::optional(authors->edits()) : std::nullopt;
}

}}  // namespace keyledger::projections
