#include "projections/history/review_subjects.hpp"

#include "ledger/policy/rule_authors.hpp"
#include "projections/history/stored_keys.hpp"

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

std::optional<ReviewedAccess> ReviewSubjects::access_at(const KeyId& id, std::uint64_t seq) {
    std::optional<KeyState> key = standings_.key_at(id, seq);
    if (!key) return {};
    if (seq > documents_until_) {
        documents_until_ = tables_.applied();
        history_.workspace_at(key->workspace, documents_until_, [&](const WorkspaceState& state) {
            documents_.try_emplace(state.seq, state.document);
        });
    }
    const auto later = documents_.upper_bound(seq);
    if (later == documents_.begin()) return {};
    Standing standing = standings_.of(*std::move(key), seq, standings_.admins().envelope(seq).time);
    if (standings_.has_failed()) return {};
    return ReviewedAccess(std::move(standing.key), standing.account ? &*standing.account : nullptr,
                          std::prev(later)->second, std::move(standing.grants));
}

std::optional<ReviewedRules> ReviewSubjects::rules_at(std::uint64_t seq) {
    return replay_rules<ReviewedRules>(standings_.admins(), history_, seq);
}

std::optional<std::vector<std::uint64_t>> ReviewSubjects::rule_edits_at(std::uint64_t seq) {
    const auto authors = replay_rules<RuleAuthors>(standings_.admins(), history_, seq);
    return authors ? std::optional(authors->edits()) : std::nullopt;
}

}}  // namespace keyledger::projections
