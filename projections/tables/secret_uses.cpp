#include "projections/tables/secret_uses.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {

std::optional<SecretUses::OfKey> SecretUses::of(const KeyId& key) const {
    const std::scoped_lock lock(mutex_);
    const auto found = keys_.find(key);
    return found == keys_.end() ? std::nullopt : std::optional(found->second);
}

SecretTimes SecretUses::times(const KeyState& key, const KeyUse& use) const {
    SecretTimes times(key.secrets.size());
    const std::optional<OfKey> uses = key.secrets.size() > 1 ? of(key.id) : std::nullopt;
    if (!uses) {
        if (!times.empty()) times.back() = use.last_used_at;
        return times;
    }
    for (std::size_t i = 0; i < times.size(); ++i) {
        const auto found = std::ranges::find(*uses, key.secrets[i].version, &SecretUse::version);
        if (found != uses->end()) times[i] = found->time;
    }
    return times;
}

void SecretUses::begin(const KeyState& key, const KeyUse& use) {
    if (keys_.contains(key.id)) return;
    OfKey first;
    if (use.last_used_at)
        first.push_back({key.secrets.back().version, *use.last_used_at, use.last_seq});
    load(key.id, std::move(first));
}

void SecretUses::note(OfKey& uses, const SecretUse& use) {
    const auto place = std::ranges::lower_bound(uses, use.version, {}, &SecretUse::version);
    if (place == uses.end() || place->version != use.version) {
        uses.insert(place, use);
        if (uses.size() > secrets_kept_max) uses.erase(uses.begin());
    } else if (place->time < use.time) {
        *place = use;
    }
}

// Most keys have had one secret, and need no lock.
void SecretUses::add(std::uint64_t seq, const UseRow& row) {
    if (!row.is_use()) return;
    const auto found = keys_.find(row.key);
    if (found == keys_.end()) return;
    const std::scoped_lock lock(mutex_);
    note(found->second, {row.secret_version, row.last, seq});
}

// Of two uses at the same time, it names the event that tells of the first.
void SecretUses::state(const KeyId& key, const SecretUse& use) {
    const std::scoped_lock lock(mutex_);
    OfKey& uses = keys_[key];
    note(uses, use);
    const auto known = std::ranges::find(uses, use.version, &SecretUse::version);
    if (known != uses.end() && known->time == use.time) known->seq = use.seq;
}

void SecretUses::load(const KeyId& key, OfKey uses) {
    const std::scoped_lock lock(mutex_);
    keys_.insert_or_assign(key, std::move(uses));
}

}}  // namespace keyledger::projections
