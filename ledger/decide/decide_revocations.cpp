// The rules of an incident: many keys revoked at once, or whatever some tokens open.

#include "ledger/base/unicode.hpp"
#include "ledger/decide/authorize.hpp"
#include "ledger/decide/decide_edges.hpp"
#include "ledger/decide/decide_keys.hpp"
#include "ledger/policy/owner_limits.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

bool is_current(const KeyState& key, const Digest& digest) {
    return key.secrets.back().digest == digest;
}

// Replaced, and still good for a while.
bool is_in_grace(const Secret& secret, Timestamp now) {
    return secret.valid_until && *secret.valid_until > now;
}

// No event ends a single secret. A rotation ends all older ones, and so the secrets that go on are
// stated again: the ones that are still in grace with their own ends, and the current one at last.
// The current one comes first, too, so that it is good after each of these events.
void end_secrets(const KeyState& key, const std::set<Digest>& ended, Timestamp now,
                 std::vector<Draft>& events) {
    std::vector<Secret> kept;
    for (const Secret& secret : key.secrets) {
        const bool is_newest = find_secret(key, secret.digest) == &secret;
        if (is_newest && is_in_grace(secret, now) && !ended.contains(secret.digest))
            kept.push_back(secret);
    }
    std::ranges::stable_sort(kept, {}, [](const Secret& secret) { return *secret.valid_until; });
    std::uint32_t version = key.secrets.back().version;
    Timestamp older_valid_until = now;
    const auto state_again = [&](const Secret& secret) {
        events.push_back(on_key_stream(key, KeyRotated{.key = key.id,
                                                       .version = ++version,
                                                       .digest = secret.digest,
                                                       .hint = secret.hint,
                                                       .older_valid_until = older_valid_until}));
    };
    state_again(key.secrets.back());
    if (kept.empty()) return;
    older_valid_until = *kept.front().valid_until;
    for (const Secret& secret : kept) {
        state_again(secret);
        older_valid_until = *secret.valid_until;
    }
    state_again(key.secrets.back());
}

class TokenRevocation {
public:
    TokenRevocation(const Circumstances& given, const RevokeDigests& command) : given_(given) {
        // A token may be named by the stand-in that its digest has replaced.
        for (const Digest& digest : command.digests) {
            const KeyState* key = key_of_token(given, digest);
            digests_.insert(key ? find_secret(*key, digest)->digest : digest);
        }
    }

    // A key that was imported with the digest of a group's token must not shield that token.
    DigestResult take(const Digest& digest) {
        const DigestResult of_key = take_from_key(digest);
        const DigestResult of_group = take_from_group(digest);
        return of_key.key ? of_key : of_group;
    }

    std::vector<Draft> events;

private:
    DigestResult take_from_group(const Digest& digest) {
        using Kind = DigestResult::Kind;
        const EdgeGroup* group = group_of_token(given_.state.edges(), given_.authority, digest);
        if (!group) return {Kind::unknown, {}};
        if (!group->accepts(digest, given_.now) || !groups_.insert(group->id).second)
            return {Kind::already_revoked, {}};
        const bool ends_current = digests_.contains(group->token);
        events.push_back(on_ledger_stream(end_group_tokens(*group, ends_current, given_.now)));
        return {Kind::revoked, {}};
    }

    DigestResult take_from_key(const Digest& digest) {
        using Kind = DigestResult::Kind;
        const KeyState* key = key_of_token(given_, digest);
        const bool hidden = key && given_.authority && !given_.authority->reaches(key->workspace);
        if (!key || hidden) return {Kind::unknown, {}};
        if (key->revoked_at || revoked_.contains(key->id)) return {Kind::already_revoked, key->id};
        if (digests_.contains(key->secrets.back().digest) && may_revoke(*key)) {
            revoked_.insert(key->id);
            events.push_back(revocation_for_leak(given_, *key));
            return {Kind::revoked, key->id};
        }
        if (is_current(*key, digest)) return {Kind::refused, key->id};
        const bool is_good = is_in_grace(*find_secret(*key, digest), given_.now);
        if (!is_good || !narrowed_.insert(key->id).second) return {Kind::already_revoked, key->id};
        end_secrets(*key, digests_, given_.now, events);
        return {Kind::revoked, key->id};
    }

    bool may_revoke(const KeyState& key) const {
        return key.workspace != system_slug ||
               require_administrator_without(given_, [&](const KeyState& other) {
                   return other.id == key.id || revoked_.contains(other.id);
               });
    }

    const Circumstances& given_;
    std::set<Digest> digests_;
    std::set<EdgeGroupId> groups_;
    std::set<KeyId> revoked_;
    std::set<KeyId> narrowed_;  // those that lost older secrets alone
};

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const RevokeKeys& command) {
    TRY(workspace_of(given, command.workspace));
    std::set<KeyId> named;
    for (std::size_t i = 0; i < command.keys.size(); ++i) {
        const KeyState* key = given.state.key(command.keys[i]);
        if (!key || key->workspace != command.workspace) {
            return Rejection{
                Refusal::key_not_found, "/ids/" + std::to_string(i), {to_text(command.keys[i])}};
        }
        if (key->is_account()) return Rejection{Refusal::is_account, "/ids/" + std::to_string(i)};
        named.insert(key->id);
    }
    if (const std::string owner = tidied(command.owner.value_or("")); !owner.empty()) {
        given.state.each_key_of_owner(command.workspace, owner, [&](const KeyState& key) {
            if (!key.revoked_at && !key.is_account()) named.insert(key.id);
        });
    }
    const bool is_too_much = named.size() > items_per_command_max;
    if (is_too_much && !command.partial) return Rejection{Refusal::too_many_items};
    TRY(require_administrator_without(given,
                                      [&](const KeyState& key) { return named.contains(key.id); }));
    Decision decision;
    for (const KeyId& id : named) {
        const KeyState* key = given.state.key(id);
        if (!key->revoked_at) decision.events.push_back(on_key_stream(*key, KeyRevoked{id}));
        if (decision.events.size() == items_per_command_max) break;
    }
    return decision;
}

// The last administrator is kept, and said to be. A token that was replaced takes no newer one with
// it, unless that leaked too.
Result<Decision> decision_on(const Circumstances& given, const RevokeDigests& command) {
    if (command.digests.size() > items_per_command_max) return Rejection{Refusal::too_many_items};
    TokenRevocation revocation(given, command);
    Decision decision;
    for (std::size_t i = 0; i < command.digests.size(); ++i) {
        const std::size_t first = revocation.events.size();
        const DigestResult result = revocation.take(command.digests[i]);
        // A refusal for being the last administrator causes no event that could be authorized.
        if (result.kind == DigestResult::Kind::refused && command.shown == Shown::digests)
            TRY(require_reach(given, *given.state.key(*result.key)));
        decision.digests.push_back(result);
        if (i >= command.reasons.size()) continue;
        for (Draft& event : std::span(revocation.events).subspan(first))
            event.reason = command.reasons[i];
    }
    decision.events = std::move(revocation.events);
    return decision;
}

}}  // namespace keyledger::ledger
