#include "ledger/rules/evolve.hpp"

#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <cassert>

namespace keyledger { inline namespace ledger {
namespace {

void rotate(KeyState& key, const KeyRotated& rotated, Timestamp time) {
    for (Secret& older : key.secrets) {
        const Timestamp until = rotated.older_valid_until;
        older.valid_until = older.valid_until ? std::min(*older.valid_until, until) : until;
    }
    key.secrets.push_back({.version = rotated.version,
                           .digest = rotated.digest,
                           .hint = rotated.hint,
                           .created_at = time,
                           .valid_until = {}});
    if (key.secrets.size() > secrets_kept_max) key.secrets.erase(key.secrets.begin());
    key.rotated_at = time;
}

void rehash(KeyState& key, const KeyRehashed& rehashed) {
    if (!key.imported_hash) return;
    key.imported_hash->recipe.clear();
    for (Secret& secret : key.secrets)
        if (secret.digest == key.imported_hash->stand_in) secret.digest = rehashed.digest;
}

// Credits on `cost` stay in one place, so that they outlast a change to or from `quota`.
void restate_meters(KeyUse& use, std::span<const MeterBalance> balances) {
    use.meters.restate(balances);
    for (const MeterBalance& balance : balances)
        if (balance.meter == cost_meter &&
            std::ranges::any_of(balance.counts, &MeterCount::is_main))
            use.credits = static_cast<std::int64_t>(std::min(balance.credits, quota_limit_max));
}

}  // namespace

KeySettings changed_settings(KeySettings now, const KeyChanged& changed) {
    assign_settings(now, changed.after, changed.changed);
    return now;
}

KeyState born(const Envelope& envelope, const KeyCreated& created, const Digest& leaf) {
    KeyState key;
    assign_born(key, envelope, created, leaf);
    return key;
}

void assign_born(KeyState& key, const Envelope& envelope, const KeyCreated& created,
                 const Digest& leaf) {
    key.id = created.key;
    key.workspace = envelope.workspace;
    key.environment = created.environment;
    assign_settings(key.settings, created.settings);
    key.scopes = created.scopes;
    key.created_at = envelope.time;
    key.rotated_at = key.suspended_at = key.revoked_at = std::nullopt;
    key.is_suspended_as_unused = false;
    key.origin = created.origin;
    key.imported_hash.reset();
    if (!created.old_hash.empty()) key.imported_hash = {created.old_hash, created.digest};
    key.past = created.past;
    key.secrets.clear();
    key.secrets.push_back({.version = 1,
                           .digest = created.digest,
                           .hint = created.hint,
                           .created_at = envelope.time,
                           .valid_until = {}});
    key.revision = envelope.stream_revision;
    key.created_seq = key.seq = envelope.seq;
    key.head = leaf;
}

void evolve(KeyState& key, const Event& event, const Digest& leaf) {
    const Timestamp time = event.envelope.time;
    visit(Overloaded{
              [&](const KeyScoped& scoped) { key.scopes = scoped.after; },
              [&](const KeyChanged& changed) {
                  assign_settings(key.settings, changed.after, changed.changed);
              },
              [&](const KeyRotated& rotated) { rotate(key, rotated, time); },
              [&](const KeyRehashed& rehashed) { rehash(key, rehashed); },
              [&](const KeySuspended& suspended) {
                  key.suspended_at = time;
                  key.is_suspended_as_unused = suspended.unused;
              },
              [&](const KeyResumed&) {
                  key.suspended_at.reset();
                  key.is_suspended_as_unused = false;
              },
              [&](const KeyRevoked&) { key.revoked_at = time; },
              [](const KeyCredited&) {},
              [](const KeyCreated&) { assert(false && "a key is created once"); },
              []<class Fact>(const Fact&) {
                  static_assert(!OfOneKey<Fact>, "say what the event does to its key");
                  assert(false && "an event of a key's stream");
              },
          },
          event.body);
    key.revision = event.envelope.stream_revision;
    key.seq = event.envelope.seq;
    key.head = leaf;
}

void evolve(KeyUse& use, const KeyState& before, const Event& event) {
    use.last_seq = event.envelope.seq;
    const Timestamp time = event.envelope.time;
    const auto& old_quota = before.quota();
    const bool is_over = !old_quota || is_window_over(*old_quota, use.quota_window, time);
    if (const auto* credited = get_if<KeyCredited>(&event.body)) {
        if (!credited->meter.empty()) return;
        // A debt that has ended with its window must not eat into the credit.
        const std::uint64_t spent = use.quota_spent;
        if (is_over) reset_quota(use);
        // Overdrawn checks may still arrive for that window.
        if (old_quota && old_quota->is_reported_late()) use.quota_spent = spent;
        // Nor must one that the window's own units can cover, as after the limit was raised.
        if (const std::int64_t debt = std::min<std::int64_t>(use.credits, 0); debt < 0) {
            const auto owed = static_cast<std::uint64_t>(-debt);
            refund_units(use, owed, owed);
            take_units(use, *old_quota, owed);
        }
        use.credits += credited->net_units();
        return;
    }
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (changed && changed->changes_quota())
        carry_counts(use, old_quota, changed->quota_after(), time, changed->window);
}

const QuotaLimit* quota_spent_by(const KeysUsed& used, const KeyState& key) {
    const auto& quota = key.quota();
    return quota && used.flush.number == 0 ? &*quota : nullptr;
}

void evolve(KeyUse& use, const UseRow& row, const QuotaLimit* quota, std::uint64_t seq) {
    use.total = row.total;
    use.last_seq = seq;
    if (row.is_use()) {
        use.last_used_at = use.last_used_at ? std::max(*use.last_used_at, row.last) : row.last;
    }
    if (row.meters) restate_meters(use, row.meters->balances);
    if (row.charged) return take_overdrawn_units(use, row.window, row.cost, row.beyond_limit);
    if (!quota) return;
    if (row.cost == 0) return refund_units(use, row.refunded - row.unrestored, row.recredited);
    enter_window(use, window_number(*quota, row.last, row.window), quota->is_reported_late());
    take_units(use, *quota, row.cost);
}

void evolve(KeyUse& use, const QuotaRecounted& recounted) {
    use.quota_window = recounted.window;
    use.quota_spent = recounted.spent;
    use.credits = static_cast<std::int64_t>(recounted.credits - recounted.debt);
    use.beyond_limit = std::min(recounted.credits_spent + recounted.debt, quota_limit_max);
}

void evolve(WorkspaceState& workspace, const Event& event) {
    if (const auto* set = get_if<TokenKeySet>(&event.body)) {
        workspace.token_key = set->public_key;  // the document and its revision stay
        return;
    }
    const Envelope& envelope = event.envelope;
    if (const auto* set = get_if<PlanSet>(&event.body))
        return evolve(workspace.plans, *set, envelope.seq, envelope.time);
    if (const auto* created = get_if<WorkspaceCreated>(&event.body)) {
        workspace.document = created->document;
        workspace.created_at = envelope.time;
    } else {
        const auto* changed = get_if<WorkspaceChanged>(&event.body);
        assert(changed);
        workspace.document = changed->after;
    }
    workspace.changed_at = envelope.time;
    workspace.revision += 1;
    workspace.seq = envelope.seq;
}

}}  // namespace keyledger::ledger
