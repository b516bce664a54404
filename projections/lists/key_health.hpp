#pragma once
// Whether a key or account works now, and what needs attention. http/openapi.yaml defines the
// states.

#include "projections/history/history.hpp"
#include "projections/usage/usage_index.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

inline constexpr std::uint64_t quota_near_percent = 80;
inline constexpr Duration expiry_near = std::chrono::days(7);

// Of the current window. `total` includes credits and overage, and `used` includes a debt. A
// customer who has used 1,410 units of 1,000, with an overage of 5,000, is at 23% of the total and
// is still served. Lists must find them all the same, so these go by fullness().
struct QuotaShare {
    std::uint64_t used = 0, total = 0;
    std::string limit_name{};    // of a named quota
    std::uint64_t included = 0;  // the limit and credits, if there is overage beyond them

    // Rounds down, so 100 means that nothing is left.
    std::uint64_t percent() const { return used >= total ? 100 : used * 100 / total; }
    // The share of the included units, out of `whole`. It is less while any overage is left.
    std::uint64_t fullness(std::uint64_t whole = 100) const;
};
// Of one from each_quota().
QuotaShare quota_share_of(const NamedLimit& quota, const KeyUse& use, Timestamp now);
// Of all the quotas that a key or customer has.
std::optional<QuotaShare> fullest_share_of(const KeyState& key, const KeyUse& use, Timestamp now);

// A key or account as a list reads it.
struct ListedKey {
    const KeyState& state;
    const KeyUse& use;
    std::size_t place;
};

struct KeyHealth {
    std::string_view state{};
    std::optional<QuotaShare> quota{}, account_quota{};
    std::optional<LastRefusal> refusal{};
    std::optional<KeyState> account{};
};

// Serves one request, on one thread at a time. The arguments outlive it.
class HealthReader {
public:
    HealthReader(const Tables& tables, const WorkspaceEntry& workspace, Timestamp now)
        : tables_(tables), workspace_(workspace), now_(now) {}

    // Takes one step, and returns whether another is needed. Gives up if the index is far behind.
    // `history` outlives the reader.
    bool read_refusals(const History& history, UsageIndex& index, bool of_accounts);
    bool knows_refusals() const { return refusals_.has_value(); }
    // Sorted. No other key has a refusal, but accounts may.
    std::vector<std::size_t> refused_places() const;

    // The caller of these holds a ReadGuard.

    // The last refusal, while it still describes the key. An account has the newest of its keys.
    std::optional<LastRefusal> refusal_of(const ListedKey& key) const;
    bool has_old_secret_in_use(const ListedKey& key) const;
    // Nothing unless a quota of the key itself applies to its checks.
    std::optional<QuotaShare> quota_of(const ListedKey& key) const;
    bool has_full_access(const KeyState& key, const WorkspaceDocument& workspace) const;
    KeyHealth health_of(const ListedKey& key) const;

private:
    const KeyEntry* account_of(const KeyState& key) const;
    bool has_changed_since_check(const ListedKey& key) const;
    bool has_units_again(const ListedKey& key, Timestamp refused_at) const;
    bool was_refilled(const KeyState& payer, Timestamp since) const;
    std::string_view state_of(const ListedKey& key, const KeyHealth& health) const;

    const Tables& tables_;
    const WorkspaceEntry& workspace_;
    const Timestamp now_;
    const History* history_ = nullptr;  // set before `refusals_`
    std::size_t index_steps_ = 0;
    bool is_index_current_ = false;
    std::optional<std::vector<LastRefusal>> refusals_;
    std::size_t passed_to_accounts_ = 0;
    std::map<KeyId, LastRefusal> account_refusals_;
};

}}  // namespace keyledger::projections
