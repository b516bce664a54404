#include "projections/tables/balance_watch.hpp"

#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// A check takes a report interval to reach the ledger, and the news takes another to come back. So
// a quota runs out once it has fewer than four such reports left, or ten seconds of steady traffic.
constexpr double reports_of_warning = 4;
constexpr std::chrono::duration<double> pace_memory{2};
constexpr Duration running_out_for = std::chrono::seconds(10);
// The pace of quotas that have more left than either of these isn't worth a look-up for each row.
constexpr std::int64_t paced_rows_max = 10'000, paced_overdrafts_max = 32;

}  // namespace

bool is_watched(const KeyState& key) {
    return (key.quota() && key.quota()->overdraft > 0) ||
           key.overage_in_force() == unlimited_overage ||
           std::ranges::any_of(key.named_limits(), is_paid_locally);
}

void BalanceWatch::note_limit(const NamedLimit& limit) {
    if (limit.allowance.overdraft > 0 || limit.overage == unlimited_overage) is_in_use_ = true;
}

void BalanceWatch::note_plan(const PlanTerms& terms) {
    if (terms.quota && terms.quota->is_reported_late()) is_in_use_ = true;
    for (const NamedLimit& limit : terms.named_limits) note_limit(limit);
}

void BalanceWatch::note_settings(const KeySettings& settings) {
    const auto& part = settings.quota_override;
    if ((settings.quota && settings.quota->overdraft > 0) ||
        (part && part->values.is_reported_late()))
        is_in_use_ = true;
    for (const OwnLimit& own : settings.named_limits) note_limit(own.values);
}

void BalanceWatch::note_spending(const KeyEntry& key, const KeyState& state,
                                 std::span<const MeterBalance> meters, const KeyUse& before,
                                 const KeyUse& after, std::uint64_t seq, Timestamp time) {
    if (!is_watched(state)) return;
    bool has_changed = !meters.empty(), matters = false;
    // Unlimited overage can't run out, so then only the size of a step matters.
    const auto note_quota = [&](std::uint64_t counter, const QuotaLimit& quota,
                                std::uint64_t overage, std::uint64_t size, std::int64_t had,
                                std::int64_t left) {
        if (overage == unlimited_overage)
            return note_left({&key, counter}, size, 0, had, left, time);
        const auto more = static_cast<std::int64_t>(overage);
        return note_left({&key, counter}, size, quota.overdraft, had + more, left + more, time);
    };
    if (const auto& quota = state.quota()) {
        const bool is_new_window = before.quota_window != after.quota_window;
        const std::int64_t had =
            (is_new_window ? next_window_balance(*quota, before) : counted_balance(*quota, before))
                .remaining;
        if (const std::int64_t left = counted_balance(*quota, after).remaining; had != left) {
            has_changed = true;
            const std::uint64_t overage = state.overage_in_force();
            const std::uint64_t size = quota->limit + std::min(debt_of(after), overage);
            matters = note_quota(0, *quota, overage, size, had, left) || is_new_window;
        }
    }
    for (const MeterBalance& balance : meters) {
        for (const NamedLimit& limit : limits_on(state.named_limits(), balance.meter)) {
            if (!limit.is_quota()) continue;
            const QuotaStanding had = standing_of(limit, before, time);
            const QuotaStanding left = standing_of(limit, after, time);
            const std::uint64_t size = std::max(limit.allowance.limit, left.used);
            matters |= had.is_known != left.is_known || had.window != left.window;
            matters |= note_quota(limit.counter, limit.allowance, limit.overage_in_force, size,
                                  had.balance, left.balance);
        }
    }
    if (matters || (has_changed && has_room_for_small_change(time))) list(key, seq);
}

bool BalanceWatch::note_left(WatchedQuota quota, std::uint64_t size, std::uint64_t overdraft,
                             std::int64_t had, std::int64_t left, Timestamp time) {
    if (left >= had) return left > had;
    if (overdraft > 0) {
        const bool is_paced = left / paced_rows_max < had - left ||
                              std::cmp_less(left / paced_overdrafts_max, overdraft);
        const bool runs_out = is_paced && is_spent_too_fast(quota, had - left, left, time);
        if (runs_out) mark_running_out(quota, left, time);
        // The bound on overdrafts needs every change below one overdraft.
        if (runs_out || std::cmp_less(left, overdraft)) return true;
    }
    const auto step = static_cast<std::int64_t>(std::max(size, overdraft) / 100 + 1);
    return had / step != left / step;
}

void BalanceWatch::note_change(const KeyEntry& key, const KeyState& state, std::uint64_t seq) {
    // A plan's edit can bring an own limit into force.
    for (const OwnLimit& own : state.settings.named_limits) note_limit(own.values);
    if (!is_watched(state)) return;
    is_in_use_ = true;
    const KeyUse use = key.use();
    // An edge takes a quota that it hasn't heard of for unused.
    if (use.total != 0 || use.quota_spent != 0 || use.credits != 0 || use.beyond_limit != 0 ||
        !use.meters.empty())
        list(key, seq);
}

bool BalanceWatch::is_spent_too_fast(WatchedQuota quota, std::int64_t taken, std::int64_t remaining,
                                     Timestamp time) {
    const std::scoped_lock lock(mutex_);
    Watched& watched = watched_[quota];
    const Duration age = std::max(time - std::exchange(watched.spent_at, time), Duration::zero());
    watched.recent_units *= std::exp(-(age / pace_memory));
    watched.recent_units += static_cast<double>(taken);
    return static_cast<double>(remaining) < reports_of_warning * watched.recent_units;
}

bool BalanceWatch::has_room_for_small_change(Timestamp time) {
    const Timestamp second = std::chrono::floor<std::chrono::seconds>(time);
    if (std::exchange(second_, second) != second) small_changes_ = 0;
    return ++small_changes_ <= small_changes_max;
}

void BalanceWatch::list(const KeyEntry& key, std::uint64_t seq) {
    const std::scoped_lock lock(mutex_);
    WatchPosition& position = watched_[{&key, 0}].position;
    changes_.erase(position);
    position = {.seq = seq, .number = ++listed_};
    changes_.emplace_hint(changes_.end(), position, &key);
}

WatchedChanges BalanceWatch::changes_after(WatchPosition position, std::size_t count_max) const {
    WatchedChanges found{.last = position};
    const std::scoped_lock lock(mutex_);
    auto change = changes_.upper_bound(position);
    for (; change != changes_.end() && found.keys.size() < count_max; ++change) {
        found.last = change->first;
        found.keys.push_back(change->second);
    }
    found.has_more = change != changes_.end();
    return found;
}

bool BalanceWatch::is_running_out(WatchedQuota quota, std::int64_t remaining, Timestamp now) const {
    if (hints_[hint_of(quota)] <= now.time_since_epoch().count()) return false;
    const std::scoped_lock lock(mutex_);
    const auto found = watched_.find(quota);
    return found != watched_.end() && now < found->second.marked_until &&
           remaining <= found->second.marked_remaining;
}

void BalanceWatch::mark_running_out(WatchedQuota quota, std::int64_t remaining, Timestamp now) {
    const std::scoped_lock lock(mutex_);
    Watched& watched = watched_[quota];
    watched.marked_remaining = remaining;
    watched.marked_until = now + running_out_for;
    hints_[hint_of(quota)] = watched.marked_until.time_since_epoch().count();
}

}}  // namespace keyledger::projections
