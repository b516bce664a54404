#pragma once
// Watches the balances of quotas that have an overdraft: which have changed, for light edges that
// receive no uses, and which are about to run out.

#include "ledger/rules/key_state.hpp"
#include "ledger/rules/plan.hpp"

#include <array>
#include <atomic>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

class KeyEntry;

// Whether it is a quota from which a node may allow checks without the leader.
inline bool is_paid_locally(const NamedLimit& limit) {
    return limit.allowance.overdraft > 0 || limit.overage_in_force == unlimited_overage;
}
// Whether the key or account has such a quota, named or not.
bool is_watched(const KeyState& key);

// A key or account, and the NamedLimit::counter of one of its quotas, or 0 for its `quota`.
using WatchedQuota = std::pair<const KeyEntry*, std::uint64_t>;

// Orders the changes. `seq` means the same on every node, but `number` doesn't.
struct WatchPosition {
    std::uint64_t seq = 0, number = 0;
    friend auto operator<=>(const WatchPosition&, const WatchPosition&) = default;
};

struct WatchedChanges {
    std::vector<const KeyEntry*> keys{};
    WatchPosition last{};
    bool has_more = false;
};

// The thread that writes the tables calls the non-const functions, after it has stored the counts.
// Any thread may call the others.
class BalanceWatch {
public:
    // Beyond so many changes in a second, a quota that is far from its end is listed only once for
    // each hundredth of its limit. Every edge reads the list, so it must not grow with the traffic.
    static constexpr std::size_t small_changes_max = 2000;

    // Whether any key, account or plan has had an overdraft or unlimited overage.
    bool is_in_use() const { return is_in_use_; }
    void note_plan(const PlanTerms& terms);
    void note_settings(const KeySettings& settings);

    // `meters` are those that the row has changed.
    void note_spending(const KeyEntry& key, const KeyState& state,
                       std::span<const MeterBalance> meters, const KeyUse& before,
                       const KeyUse& after, std::uint64_t seq, Timestamp time);
    // For any other change of a key's quota or counts.
    void note_change(const KeyEntry& key, const KeyState& state, std::uint64_t seq);
    // Each key is listed once, at its latest change.
    WatchedChanges changes_after(WatchPosition position, std::size_t count_max) const;

    // Whether the quota would be used up before all nodes had heard of it. A refill ends that.
    bool is_running_out(WatchedQuota quota, std::int64_t remaining, Timestamp now) const;
    void mark_running_out(WatchedQuota quota, std::int64_t remaining, Timestamp now);

    // At a light edge: counts from before this event must not replace those in the tables.
    std::uint64_t heard_seq() const { return heard_seq_; }
    void set_heard_seq(std::uint64_t seq) { heard_seq_ = seq; }

private:
    struct Watched {
        WatchPosition position{};  // of the key, under the counter 0
        double recent_units = 0;   // they fade with their age
        Timestamp spent_at{};
        std::int64_t marked_remaining = 0;
        Timestamp marked_until{};
    };
    struct QuotaHash {
        std::size_t operator()(WatchedQuota quota) const {
            return reinterpret_cast<std::uintptr_t>(quota.first) ^ quota.second;
        }
    };
    static constexpr std::size_t hints_count = 1021;

    void note_limit(const NamedLimit& limit);
    // Returns whether edges must hear that a quota of this `size` went from `had` to `left`.
    bool note_left(WatchedQuota quota, std::uint64_t size, std::uint64_t overdraft,
                   std::int64_t had, std::int64_t left, Timestamp time);
    bool is_spent_too_fast(WatchedQuota quota, std::int64_t taken, std::int64_t remaining,
                           Timestamp time);
    bool has_room_for_small_change(Timestamp time);
    void list(const KeyEntry& key, std::uint64_t seq);
    static std::size_t hint_of(WatchedQuota quota) { return QuotaHash{}(quota) % hints_count; }

    std::atomic<bool> is_in_use_{false};
    std::atomic<std::uint64_t> heard_seq_{0};
    Timestamp second_{};
    std::size_t small_changes_ = 0;  // in that second
    // The latest `marked_until` of the quotas that share a hint. It spares most checks the lock.
    std::array<std::atomic<std::int64_t>, hints_count> hints_{};

    mutable std::mutex mutex_;  // guards the rest
    std::unordered_map<WatchedQuota, Watched, QuotaHash> watched_;
    std::map<WatchPosition, const KeyEntry*> changes_;
    std::uint64_t listed_ = 0;
};

}}  // namespace keyledger::projections
