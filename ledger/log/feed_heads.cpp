#include "ledger/log/feed_heads.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/sign_in.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view every_workspace = "*";
// Marks a person or workload in place of a workspace. They have no token for an edge to check.
constexpr std::string_view identity_mark = "(identity)";

std::string reached_workspace(const std::optional<Resource>& resource) {
    if (!resource) return std::string(every_workspace);
    const bool is_mark = resource->id == every_workspace || resource->id == identity_mark;
    return resource->kind == "workspace" && !is_mark ? resource->id : "";
}

SystemKeyReach reach_after(SystemKeyReach reach, const Event& event) {
    const EventBody& body = event.body;
    if (const auto* created = get_if<KeyCreated>(&body)) {
        const std::optional<Resource>& resource = created->settings.resource;
        if (is_identity(created->origin)) return {false, std::string(identity_mark)};
        // Their sessions need no entry. In old ledgers, other sessions could be unbound later.
        if (event.envelope.actor.identity && is_sign_in(system_slug, resource)) return {};
        return {is_only_for_checks(created->scopes), reached_workspace(resource)};
    }
    if (reach.workspace == identity_mark) return reach;
    if (const auto* scoped = get_if<KeyScoped>(&body))
        reach.only_verifies = is_only_for_checks(scoped->after);
    const auto* changed = get_if<KeyChanged>(&body);
    if (changed && changed->has(Setting::resource))
        reach.workspace = reached_workspace(changed->after.resource);
    return reach;
}

void restart_feed(GroupFeed& feed, std::uint64_t seq, const Digest& leaf) {
    feed.since = seq;
    feed.head = next_head({}, seq, leaf, FeedForm::whole);
}

bool set_feed_scope(GroupFeeds& groups, const EdgeGroupSet& set, std::uint64_t seq,
                    const Digest& leaf) {
    if (set.removes()) return groups.erase(set.group) > 0;
    FeedScope scope{set.workspaces, set.disclose};
    GroupFeed& feed = groups[set.group];
    if (feed.scope && *feed.scope == scope) return false;
    feed.scope = std::make_shared<const FeedScope>(std::move(scope));
    restart_feed(feed, seq, leaf);
    return true;
}

void note_feed_seal(GroupFeeds& groups, const FeedSealed& sealed, std::uint64_t seq) {
    for (const SealedFeed& stated : sealed.heads) {
        const auto found = groups.find(stated.group);
        if (found == groups.end()) continue;
        found->second.seal_seq = seq;
        found->second.sealed_head = stated.head.seq;
    }
}

// An edge can't build a key from its later events, and must not keep one that has become an
// administrator's. So a key that enters or leaves a group's scope restarts that feed.
bool apply_system_key(FeedHeads& feeds, const Event& event, const Digest& leaf) {
    const KeyId& key = event.envelope.stream.key;
    const auto known = feeds.system_keys.extract(key);
    const SystemKeyReach before = known ? known.mapped() : SystemKeyReach{};
    const SystemKeyReach after = reach_after(before, event);
    if (after != SystemKeyReach{}) feeds.system_keys.emplace(key, after);

    const bool is_new = holds_alternative<KeyCreated>(event.body);
    bool has_moved = false;
    for (auto& [id, feed] : feeds.groups) {
        const bool had = feed.scope->has_system_key(before);
        const bool has = feed.scope->has_system_key(after);
        if (had != has && !is_new)
            restart_feed(feed, event.envelope.seq, leaf);
        else if (has)
            feed.head = next_head(feed.head, event.envelope.seq, leaf, FeedForm::whole);
        has_moved = has_moved || had || has;
    }
    return has_moved;
}

bool extend_feeds(GroupFeeds& groups, std::uint64_t seq, const Digest& leaf, FeedForm form,
                  const auto& is_concerned) {
    bool has_moved = false;
    for (auto& [id, feed] : groups) {
        if (!is_concerned(*feed.scope)) continue;
        feed.head = next_head(feed.head, seq, leaf, form);
        has_moved = true;
    }
    return has_moved;
}

}  // namespace

SystemKeyReach reach_of(const KeyState& key) {
    if (key.is_identity()) return {false, std::string(identity_mark)};
    return {is_only_for_checks(key.scopes), reached_workspace(key.settings.resource)};
}

bool FeedScope::has_workspace(std::string_view slug) const {
    return std::ranges::binary_search(workspaces, slug, std::less<>());
}

bool FeedScope::has_system_key(const SystemKeyReach& reach) const {
    return reach.only_verifies &&
           (reach.workspace == every_workspace || has_workspace(reach.workspace));
}

bool FeedScope::has_event(const Event& event) const {
    if (event.envelope.stream.kind == StreamKind::key || holds_alternative<PlanSet>(event.body))
        return has_workspace(event.envelope.workspace);
    if (const auto* changed = get_if<WorkspaceChanged>(&event.body))
        return changed->after.slug == system_slug || has_workspace(changed->after.slug);
    if (holds_alternative<TokenKeySet>(event.body)) return true;
    // An erasure doesn't name the workspaces of its keys, so an excerpt may be empty.
    const auto* erased = get_if<ValuesErased>(&event.body);
    return erased != nullptr && std::ranges::any_of(erased->keys, [this](const ErasedKey& key) {
               return (key.lost & disclose) != 0;
           });
}

std::uint32_t FeedScope::disclosed_in(std::string_view slug) const {
    return has_workspace(slug) ? disclose : 0;
}

FeedHead next_head(const FeedHead& head, std::uint64_t seq, const Digest& leaf, FeedForm form) {
    std::array<char, (2 * sizeof(Digest)) + 1> input{};
    view_of(head.hash).copy(input.data(), sizeof(Digest));
    view_of(leaf).copy(&input[sizeof(Digest)], sizeof(Digest));
    input.back() = 1;
    const std::size_t size = form == FeedForm::excerpt ? input.size() : input.size() - 1;
    return {seq, sha256(std::string_view(input.data(), size))};
}

bool operator==(const GroupFeed& left, const GroupFeed& right) {
    return *left.scope == *right.scope && left.since == right.since && left.head == right.head &&
           left.seal_seq == right.seal_seq && left.sealed_head == right.sealed_head;
}

bool FeedHeads::apply(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    if (envelope.stream.kind == StreamKind::key) {
        if (envelope.workspace == system_slug) return apply_system_key(*this, event, leaf);
        return apply_key_event(envelope.workspace, envelope.seq, leaf);
    }
    if (envelope.stream.kind != StreamKind::ledger) return false;
    if (const auto* set = get_if<EdgeGroupSet>(&event.body))
        return set_feed_scope(groups, *set, envelope.seq, leaf);
    if (const auto* sealed = get_if<FeedSealed>(&event.body)) {
        note_feed_seal(groups, *sealed, envelope.seq);
        return true;
    }
    const bool is_erasure = holds_alternative<ValuesErased>(event.body);
    return extend_feeds(groups, envelope.seq, leaf,
                        is_erasure ? FeedForm::excerpt : FeedForm::whole,
                        [&](const FeedScope& scope) { return scope.has_event(event); });
}

bool FeedHeads::apply_key_event(std::string_view workspace, std::uint64_t seq, const Digest& leaf) {
    return extend_feeds(groups, seq, leaf, FeedForm::whole,
                        [&](const FeedScope& scope) { return scope.has_workspace(workspace); });
}

void RecentHeads::add(const FeedHead& head, std::size_t kept_max) {
    heads.push_back(head);
    if (heads.size() > kept_max) heads.pop_front();
}

std::optional<FeedHead> RecentHeads::at(std::uint64_t seq) const {
    const auto later = std::ranges::upper_bound(heads, seq, {}, &FeedHead::seq);
    if (later == heads.begin()) return {};
    return *std::prev(later);
}

void RecentHeads::forget_before(std::uint64_t seq) {
    heads.erase(heads.begin(), std::ranges::lower_bound(heads, seq, {}, &FeedHead::seq));
}

}}  // namespace keyledger::ledger
