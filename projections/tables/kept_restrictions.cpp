#include "projections/tables/kept_restrictions.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/policy/narrower_state.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "projections/tables/record_codec.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::string_view restrictions_title = "keyledger kept restrictions 1\n";

// Null if `now` lacks it. Most keys are at the same place, which saves a lookup.
const KeyEntry* counterpart_of(const Tables& now, const WorkspaceEntry& workspace,
                               const KeyEntry& key, std::size_t place) {
    const bool is_there = place < workspace.keys.size() && workspace.keys[place]->id == key.id;
    return is_there ? workspace.keys[place] : now.find_key(key.id);
}

bool lacks_key_changes(const Tables& now, const WorkspaceEntry& current, const WorkspaceEntry& old,
                       std::uint64_t seq, bool is_narrowed) {
    for (std::size_t place = 0; place < old.keys.size(); ++place) {
        const KeyRecord::Head had = old.keys[place]->record().head();
        if (had.seq > seq) continue;
        const KeyEntry* key = counterpart_of(now, current, *old.keys[place], place);
        if (!key && old.slug != system_slug) return true;  // only admin keys leave a feed
        if (!key) continue;
        const KeyRecord::Head has = key->record().head();
        if (has.leaf == had.leaf) continue;
        if (has.revision <= had.revision || has.seq <= had.seq) return true;
        if (!is_narrowed && old.keys[place]->state().revoked_at && !key->state().revoked_at)
            return true;
    }
    return false;
}

bool lacks_plan_scopes(const Plans& now, const Plans& before, std::uint64_t seq) {
    return std::ranges::any_of(before.all(), [&](const Plan& had) {
        if (!had.scopes || had.seq > seq) return false;
        const Plan* has = now.find(had.slug);
        return !has || (has->revision <= had.revision &&
                        (has->seq != had.seq || has->changed_at != had.changed_at));
    });
}

// `is_account_moved`: its account was on another plan, which had scopes.
void keep_stricter_key(KeptRestrictions& kept, const KeyEntry& current, const KeyEntry& old,
                       const Tables& before, bool is_account_moved) {
    const KeyState key = current.state();
    KeyState bound = bound_of(old);
    // The scopes of a plan that it is still on are kept with the workspace.
    if (bound.settings.plan == key.settings.plan) bound.plan.scopes = {};
    if (const auto& id = bound.settings.account;
        id && (id != key.settings.account || is_account_moved))
        if (const KeyEntry* entry = before.find_key(*id)) {
            const KeyState account = entry->state();
            AccountStanding::of(&account).impose_on(bound);
        }
    bound.scopes = within_scope_limits(bound, {}, bound.scopes);
    KeyState narrowed = key;
    narrow_to(narrowed, current.workspace.state.load()->document, bound);
    if (narrowed == key) return;
    const auto [earlier, is_new] = kept.keys.try_emplace(key.id, bound);
    if (is_new) return;
    narrow_to(bound, {}, earlier->second);
    // After a second restore, each of the two may know tokens that the other doesn't.
    for (const Secret& secret : earlier->second.secrets)
        if (secret.valid_until && !find_secret(bound, secret.digest) &&
            bound.secrets.size() < secrets_kept_max)
            bound.secrets.insert(bound.secrets.end() - 1, secret);
    earlier->second = std::move(bound);
}

}  // namespace

void KeptRestrictions::narrow(KeyState& key, const WorkspaceDocument& workspace) const {
    if (const auto bound = keys.find(key.id); bound != keys.end())
        narrow_to(key, workspace, bound->second);
}

void KeptRestrictions::narrow(WorkspaceState& workspace) const {
    if (const auto bound = workspaces.find(workspace.document.slug); bound != workspaces.end())
        narrow_to(workspace, bound->second);
}

KeyState bound_of(const KeyEntry& entry) {
    KeyState key = entry.state();
    assign_settings(key.settings, StatedSettings{}, personal_settings);
    key.scopes = granted_scopes(key, entry.workspace.state.load()->document);
    return key;
}

bool lacks_changes(const Tables& now, const Tables& before, std::uint64_t seq) {
    for (std::size_t i = 0; i < before.workspaces().size(); ++i) {
        const WorkspaceEntry& old = before.workspaces()[i];
        const WorkspaceEntry* current = now.find_workspace(old.slug);
        if (!current) continue;
        const WorkspaceState &had = *old.state.load(), &has = *current->state.load();
        if (had.seq <= seq && has.revision <= had.revision &&
            (has.seq != had.seq || has.changed_at != had.changed_at))
            return true;
        if (lacks_plan_scopes(has.plans, had.plans, seq)) return true;
        if (lacks_key_changes(now, *current, old, seq, before.is_restricted())) return true;
    }
    return false;
}

void keep_stricter(KeptRestrictions& kept, const Tables& now, const Tables& before) {
    for (std::size_t i = 0; i < before.workspaces().size(); ++i) {
        const WorkspaceEntry& old = before.workspaces()[i];
        const WorkspaceEntry* current = now.find_workspace(old.slug);
        if (!current) continue;
        WorkspaceState bound = *old.state.load();
        WorkspaceState narrowed = *current->state.load();
        narrow_to(narrowed, bound);
        if (narrowed != *current->state.load()) {
            kept.narrow(bound);
            kept.workspaces[old.slug] = std::move(bound);
        }
        std::set<std::optional<KeyId>> moved_accounts;
        for (std::size_t place = 0; place < old.keys.size(); ++place) {
            const KeyEntry& had = *old.keys[place];
            const KeyEntry* key = counterpart_of(now, *current, had, place);
            if (!key || key->record().head().leaf == had.record().head().leaf) continue;
            keep_stricter_key(kept, *key, had, before, false);
            const KeyState was = had.state();
            if (was.is_account() && was.plan.scopes &&
                was.settings.plan != key->state().settings.plan)
                moved_accounts.emplace(was.id);
        }
        if (moved_accounts.empty()) continue;
        for (const KeyEntry* had : old.keys) {
            if (!moved_accounts.contains(had->state().settings.account)) continue;
            if (const KeyEntry* key = now.find_key(had->id))
                keep_stricter_key(kept, *key, *had, before, true);
        }
    }
}

std::string encode_restrictions(const KeptRestrictions& kept) {
    Reclaimer reclaimer;
    Grants grants(reclaimer);
    std::string keys;
    for (const auto& [id, key] : kept.keys) {
        const std::unique_ptr<const KeyRecord> record(KeyRecord::make(key, grants));
        FieldWriter{keys}(id, key.workspace, record->bytes());
    }
    std::vector<std::string> named;
    while (named.size() < grants.size()) named.emplace_back(grants[named.size() + 1]);
    std::string bytes(restrictions_title);
    FieldWriter{bytes}(kept.workspaces, named);
    bytes += keys;
    const Digest checksum = sha256(bytes);
    bytes += view_of(checksum);
    return bytes;
}

std::optional<KeptRestrictions> decode_restrictions(std::string_view bytes) {
    if (bytes.size() < sizeof(Digest)) return {};
    const std::string_view body = bytes.substr(0, bytes.size() - sizeof(Digest));
    if (const Digest checksum = sha256(body); !bytes.ends_with(view_of(checksum))) return {};
    KeptRestrictions kept;
    std::vector<std::string> named;
    FieldReader in(body);
    in.literal(restrictions_title);
    in(kept.workspaces, named);
    Reclaimer reclaimer;
    Grants grants(reclaimer);
    for (const std::string& grant : named)
        if (!KeyRecord::is_grant(grant) || grants.keep(grant) == 0) return {};
    while (!in.failed() && !in.at_end()) {
        KeyState key;
        std::string_view stored;
        in(key.id, key.workspace, stored);
        KeyRecord::Contents contents;
        const std::unique_ptr<const KeyRecord> record(KeyRecord::from_bytes(stored, contents));
        if (!record || contents.grant > grants.size()) return {};
        record->read(key, grants);
        kept.keys.emplace(key.id, key);
    }
    if (in.failed() || grants.size() != named.size()) return {};
    return kept;
}

}}  // namespace keyledger::projections
