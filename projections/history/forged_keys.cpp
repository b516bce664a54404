#include "projections/history/forged_keys.hpp"

#include "ledger/rules/evolve.hpp"
#include "ledger/rules/sign_in.hpp"
#include "projections/history/stored_keys.hpp"

#include <algorithm>
#include <limits>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t forgery_reads_per_slice = 256;

}  // namespace

// True while there are keys left.
bool ForgerySearch::list_events() {
    const ReadGuard reading = tables_.read();
    const auto& keys = tables_.find_workspace(system_slug)->keys;
    const std::size_t end = std::min(keys.size(), keys_listed_ + forgery_reads_per_slice);
    for (; keys_listed_ < end; ++keys_listed_) {
        const KeyState key = keys[keys_listed_]->state();
        // Most are sessions, which have no events but their creation and revocation.
        if (key.revision == (key.revoked_at ? 2U : 1U)) {
            seqs_.push_back(key.created_seq);
            continue;
        }
        const std::vector<std::uint64_t> life = history_.key_events(
            key.id, 0, std::numeric_limits<std::size_t>::max(), KeyEvents::life_cycle);
        seqs_.insert(seqs_.end(), life.begin(), life.end());
    }
    return keys_listed_ < keys.size();
}

bool ForgerySearch::forges(const Event& event) const {
    const EventBody& body = event.body;
    if (holds_alternative<KeyRevoked>(body) || holds_alternative<KeySuspended>(body)) return false;
    const Actor& actor = event.envelope.actor;
    const bool is_by_admin = actor.kind == ActorKind::admin_key;
    if (is_by_admin && found_.contains(actor.id)) return true;
    const StoredKeys records(tables_, &history_);
    if (const auto* created = get_if<KeyCreated>(&body)) {
        const KeyState key = born(event.envelope, *created, {});
        if (!is_sign_in(key)) return false;
        const KeyState* opener = is_by_admin ? records.key(actor.id) : nullptr;
        return !opener || !is_opened_by(key, *opener);
    }
    if (const auto* changed = get_if<KeyChanged>(&body); changed && changed->has(Setting::resource))
        return is_sign_in(system_slug, changed->before.resource) ||
               is_sign_in(system_slug, changed->after.resource);
    // A key that is no session now but was one then is found at the change of its resource.
    return !holds_alternative<KeyResumed>(body) && is_sign_in(*records.key(*key_of(body)));
}

bool ForgerySearch::go_on() {
    if (!is_listed_) {
        is_listed_ = !list_events();
        if (is_listed_) std::ranges::sort(seqs_);
        return true;
    }
    const std::size_t end = std::min(seqs_.size(), events_read_ + forgery_reads_per_slice);
    for (; events_read_ < end; ++events_read_) {
        const std::optional<PastEvent> past = history_.event(seqs_[events_read_]);
        const KeyId* key = past ? key_of(past->event.body) : nullptr;
        if (key && forges(past->event)) found_.insert(*key);
    }
    return events_read_ < seqs_.size();
}

}}  // namespace keyledger::projections
