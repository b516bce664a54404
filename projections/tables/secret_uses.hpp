#pragma once
// When each secret of a key was last used. Only keys that have had several secrets are kept here:
// for all others, KeyUse says it.

#include "ledger/rules/event.hpp"
#include "ledger/rules/key_state.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

namespace keyledger { inline namespace projections {

using SecretUse = StatedSecret;

// In the order of KeyState::secrets; nothing for a secret that was never used.
using SecretTimes = std::vector<std::optional<Timestamp>>;

// Written by the ledger thread, read by any. The lock is held for one key's look-up or change.
class SecretUses {
public:
    // By version, ascending, the newest secrets_kept_max; without those that were never used.
    using OfKey = std::vector<SecretUse>;

    // --- any thread ---
    // Nothing if the key has had only one secret.
    std::optional<OfKey> of(const KeyId& key) const;
    // `use` is the key's.
    SecretTimes times(const KeyState& key, const KeyUse& use) const;

    // --- the ledger thread ---
    // The key is about to get its second secret. `use` is what its first one was used for. Later
    // calls do nothing.
    void begin(const KeyState& key, const KeyUse& use);
    // The event `seq` tells of this use.
    void add(std::uint64_t seq, const UseRow& row);
    // What a summary says of one of several secrets.
    void state(const KeyId& key, const SecretUse& use);
    // From a snapshot.
    void load(const KeyId& key, OfKey uses);

private:
    static void note(OfKey& uses, const SecretUse& use);

    mutable std::mutex mutex_;  // the ledger thread needs it only to write
    boost::unordered_flat_map<KeyId, OfKey, KeyIdHash> keys_;
};

}}  // namespace keyledger::projections
