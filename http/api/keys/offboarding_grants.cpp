#include "http/api/keys/offboarding_grants.hpp"

#include "ledger/policy/last_administrator.hpp"
#include "ledger/policy/rule_removal.hpp"
#include "projections/history/stored_keys.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

void each_system_key(const Tables& tables, const std::function<void(const KeyState&)>& visit) {
    const ReadGuard reading = tables.read();
    for (const KeyEntry* entry : tables.find_workspace(system_slug)->keys)
        if (!tables.is_spilled(*entry)) visit(entry->state());
}

}  // namespace

std::vector<Descendant> open_invitations_of(const Tables& tables, const History& history,
                                            const std::set<KeyId>& inviters, Timestamp now) {
    if (inviters.empty()) return {};
    const StoredKeys records(tables, &history);
    std::vector<Descendant> open;
    for (const KeyId& id : tables.identities().people_with(std::string(invitation_metadata))) {
        const KeyState& key = *records.key(id);
        if (has_ended(key, now) || key.suspended_at) continue;
        const std::optional<Envelope> created = records.envelope(key.created_seq);
        if (!created) continue;
        const KeyId by = principal_of(records, created->actor);
        if (!inviters.contains(by)) continue;
        open.push_back(key_descendant(key, {"invited", by, {created->seq, created->time}}, false));
        open.back().ends_by_suspension = true;
    }
    return open;
}

std::set<std::string> last_administrators_in(const Tables& tables, const Offboard& command,
                                             const Authority& caller, Timestamp now) {
    std::set<KeyId> ended{command.key};
    for (const auto& [id, ending] : command.keys)
        if (ending != KeyEnding::retire) ended.insert(id);
    AdministratorsLeft left;
    std::set<std::string> lost;
    each_system_key(tables, [&](const KeyState& key) {
        const bool ends = ended.contains(key.id);
        left.add(key, ends ? std::vector<std::string>() : key.scopes, now);
        if (ends && administers(key, now) != Administers::no) lost.insert(to_text(key.id));
    });
    if (left.require_one(&caller)) lost.clear();
    return lost;
}

std::vector<Descendant> rules_to_end(const Tables& tables, const DescendantSearch& search,
                                     const Offboard& before, const std::set<std::string>& kept,
                                     Timestamp now) {
    std::vector<Descendant> found = search.written_rules();
    const auto identity = tables.identity();
    if (found.empty() || !identity->document.sso) return {};
    std::vector<RoleRule> unwanted;
    for (const Descendant& one : found)
        if (!kept.contains(one.id)) unwanted.push_back(one.rule);
    std::map<KeyId, KeyEnding> ended(before.keys.begin(), before.keys.end());
    ended.try_emplace(before.key, KeyEnding::revoke);
    std::vector<KeyState> people;
    each_system_key(tables, [&](const KeyState& key) {
        if (key.origin != Origin::person) return;
        KeyState& person = people.emplace_back(key);
        const auto ending = ended.find(key.id);
        if (ending == ended.end() || has_ended(key, now)) return;
        (ending->second == KeyEnding::suspend ? person.suspended_at : person.revoked_at) = now;
    });
    const auto left = rules_without(identity->document.sso->roles, unwanted, people, now);
    for (Descendant& one : found)
        one.would_widen = !kept.contains(one.id) && std::ranges::count(left, one.rule) > 0;
    return found;
}

}}  // namespace keyledger::http
