#pragma once
// The imported keys whose tokens can't be found by their SHA-256 yet.

#include "ledger/rules/key_state.hpp"
#include "ledger/values/old_hash.hpp"

#include <atomic>
#include <bitset>
#include <cstddef>
#include <map>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// One way to hash a token that may lead to a key.
struct HashCandidate {
    HashRecipe recipe;
    Digest stand_in{};     // of the key, if the recipe has a prefix
    Timestamp last_end{};  // from then on, no token with this recipe works
};

// Written by the ledger thread, read by any. Keys that were revoked before their first use stay in
// it, so that their tokens are denied as revoked. An omitted workspace means all of them.
class OldHashIndex {
public:
    // `before` is null for a new key.
    void update(const KeyState* before, const KeyState& after);

    // Once true, it stays true: a reader that just missed a key's SHA-256 must look again.
    bool was_ever_filled() const { return was_ever_filled_.load(); }
    // Those with longer prefixes come first, and among those the older keys.
    std::vector<HashCandidate> candidates(std::string_view token,
                                          std::optional<std::string_view> workspace) const;
    std::size_t keys_with_prefix(std::string_view prefix, std::string_view workspace) const;
    // Counts the keys for which has_old_hash() is true.
    std::size_t keys(std::optional<std::string_view> workspace, Timestamp now) const;

private:
    struct PrefixedKey {
        std::string workspace;
        HashCandidate candidate;
    };
    struct Group {
        HashRecipe recipe;
        std::map<Timestamp, std::size_t> keys_by_end;
    };
    void count(const KeyState& key, const HashRecipe& recipe, bool adds);

    mutable std::shared_mutex mutex_;
    std::multimap<std::string, PrefixedKey, std::less<>> by_prefix_;
    std::bitset<token_prefix_bytes_max + 1> prefix_sizes_;
    // By workspace, then by the stored recipe. Keys with a prefix share the group "".
    std::map<std::string, std::map<std::string, Group>, std::less<>> groups_;
    std::atomic<bool> was_ever_filled_{false};
};

}}  // namespace keyledger::projections
