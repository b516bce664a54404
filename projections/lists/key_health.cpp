#include "projections/lists/key_health.hpp"

#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/typed_row.hpp"
#include "ledger/values/scope.hpp"
#include "projections/lists/key_filter.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

std::uint64_t QuotaShare::fullness(std::uint64_t whole) const {
    if (used >= total) return whole;
    __extension__ using Product = unsigned __int128;
    const Product share = Product{used} * whole / (included > 0 ? included : total);
    return static_cast<std::uint64_t>(std::min<Product>(share, whole - 1));
}

QuotaShare quota_share_of(const NamedLimit& quota, const KeyUse& use, Timestamp now) {
    const QuotaStanding standing = standing_of(quota, use, now);
    const std::int64_t sum = static_cast<std::int64_t>(standing.used) + standing.room(quota);
    std::uint64_t total = sum > 0 ? static_cast<std::uint64_t>(sum) : 0;
    if (quota.overage_in_force > 0) {
        const std::int64_t included = static_cast<std::int64_t>(standing.used) + standing.balance;
        return {standing.used, total, quota.name,
                static_cast<std::uint64_t>(std::max<std::int64_t>(included, 0))};
    }
    // A `quota` without credits shows its limit, even if that was lowered below what is spent.
    if (!quota.is_named() && standing.credits == 0 && standing.used > 0)
        total -= less_or_zero(use.quota_spent, quota.allowance.limit);
    return {standing.used, total, quota.name};
}

std::optional<QuotaShare> fullest_share_of(const KeyState& key, const KeyUse& use, Timestamp now) {
    std::optional<QuotaShare> fullest;
    // A quota that is about to deny comes before one that has only gone into overage.
    const auto urgency = [](const QuotaShare& share) {
        return share.percent() >= quota_near_percent ? 100 + share.percent() : share.fullness();
    };
    each_quota(key, [&](const NamedLimit& quota) {
        if (key.is_closed()) return;
        QuotaShare share = quota_share_of(quota, use, now);
        if (quota.is_unlimited() && share.included == 0) return;
        // A product that the customer hasn't bought needs no attention.
        const bool is_product = quota.is_named() && !is_built_in_meter(quota.meter);
        if (is_product && share.used + share.total == 0) return;
        if (!fullest || urgency(share) > urgency(*fullest)) fullest = std::move(share);
    });
    return fullest;
}

bool HealthReader::read_refusals(const History& history, UsageIndex& index, bool of_accounts) {
    using Reading = UsageIndex::Reading;
    constexpr std::size_t keys_per_step = 2048;
    history_ = &history;
    if (!is_index_current_) {
        const Reading reading = index.read_on();
        is_index_current_ = reading == Reading::complete;
        if (!is_index_current_)
            return reading == Reading::unfinished && ++index_steps_ < UsageIndex::request_steps_max;
    }
    if (!refusals_) {
        const Reading reading = index.recall_refusals(workspace_, now_);
        if (reading != Reading::complete) return reading == Reading::unfinished;
        refusals_ = index.recent_refusals(workspace_, now_);
    }
    if (!of_accounts) return false;
    const ReadGuard guard = tables_.read();
    const std::size_t end = std::min(refusals_->size(), passed_to_accounts_ + keys_per_step);
    for (KeyState key; passed_to_accounts_ < end; ++passed_to_accounts_) {
        const LastRefusal& refusal = (*refusals_)[passed_to_accounts_];
        const KeyEntry& entry = *workspace_.keys[refusal.place];
        entry.read(key);
        if (!key.settings.account || key.revoked_at) continue;
        if (!refusal_of({key, entry.use(), refusal.place})) continue;
        LastRefusal& newest = account_refusals_[*key.settings.account];
        if (newest.at < refusal.at) newest = refusal;
    }
    return end < refusals_->size();
}

std::vector<std::size_t> HealthReader::refused_places() const {
    std::vector<std::size_t> places;
    if (!refusals_) return places;
    for (const LastRefusal& refusal : *refusals_) places.push_back(refusal.place);
    return places;
}

const KeyEntry* HealthReader::account_of(const KeyState& key) const {
    return key.settings.account ? tables_.find_key(*key.settings.account) : nullptr;
}

bool HealthReader::has_full_access(const KeyState& key, const WorkspaceDocument& workspace) const {
    if (!grants_everything(key, workspace)) return false;
    const KeyEntry* account = account_of(key);
    const auto limit = account ? account->state().plan.scopes : SharedList<std::string>();
    return !limit || covers(limit.all(), "*");
}

bool HealthReader::has_changed_since_check(const ListedKey& key) const {
    const auto is_newer = [&](const KeyState& state) {
        return std::max(state.seq, state.plan.seq) >= key.use.last_seq;
    };
    const KeyEntry* account = account_of(key.state);
    return is_newer(key.state) || (account && is_newer(account->state()));
}

namespace {

// `newest` is the last event that may be read.
bool was_refunded(const History& history, const KeyId& payer, Timestamp since, Timestamp now,
                  std::uint64_t newest) {
    constexpr std::chrono::minutes minute(1);
    const auto has_refunds_from = [&](Timestamp start) {
        return history.usage_of({&payer, 1}, start, now + minute).at(payer).refunded > 0;
    };
    const Timestamp start = bucket_start(since, BucketWidth::minute);
    if (!has_refunds_from(start)) return false;
    if (has_refunds_from(start + minute)) return true;
    // Within the minute of `since`, only the events say what came first.
    constexpr std::size_t events_max = 64;
    const std::uint64_t first = history.seq_at(since - Duration(1), newest).value_or(0) + 1;
    const std::vector<std::uint64_t> seqs =
        history.key_events(payer, first, events_max, KeyEvents::with_uses);
    for (const std::uint64_t seq : seqs) {
        const std::optional<PastEvent> past = history.event(seq);
        if (!past || past->event.envelope.time >= start + minute) return false;
        for (const UseRow& row : rows_of(past->event))
            if (row.key == payer && row.refunded > 0) return true;
    }
    // The rest of a busy minute may hold the refund. If it doesn't, the next check is denied again.
    return seqs.size() == events_max;
}

}  // namespace

// Whether a quota of the payer has begun a new window since then, or may have got units. A denial
// is recorded a moment after it was given, so a top-up can come later and still have the lower seq.
bool HealthReader::was_refilled(const KeyState& payer, Timestamp since) const {
    bool has_quota = false, has_new_window = false;
    each_quota(payer, [&](const NamedLimit& quota) {
        has_quota = true;
        has_new_window = has_new_window || start_of_quota(quota.allowance, now_) > since;
    });
    if (has_new_window) return true;
    const std::optional<PastEvent> change = history_->event(std::max(payer.seq, payer.plan.seq));
    if (change && change->event.envelope.time >= since) return true;
    return has_quota && was_refunded(*history_, payer.id, since, now_, tables_.applied());
}

// Units that are left prove nothing by themselves, because the check may have cost more. Nearly
// every key that is denied has none, and then this reads no history.
bool HealthReader::has_units_again(const ListedKey& key, Timestamp refused_at) const {
    const auto is_spent = [](const std::optional<QuotaShare>& share) {
        return share && share->percent() == 100;
    };
    if (is_spent(quota_of(key))) return false;
    if (const KeyEntry* entry = account_of(key.state)) {
        const KeyState account = entry->state();
        if (is_spent(fullest_share_of(account, entry->use(), now_))) return false;
        if (was_refilled(account, refused_at)) return true;
    }
    return was_refilled(key.state, refused_at);
}

std::optional<LastRefusal> HealthReader::refusal_of(const ListedKey& key) const {
    if (key.state.is_account()) {
        const auto found = account_refusals_.find(key.state.id);
        return found == account_refusals_.end() ? std::nullopt : std::optional(found->second);
    }
    if (!refusals_ || key.use.total == 0) return {};
    const auto last = std::ranges::lower_bound(*refusals_, key.place, {}, &LastRefusal::place);
    if (last == refusals_->end() || last->place != key.place) return {};
    if (key.state.revoked_at)
        return last->outcome == Outcome::revoked ? std::optional(*last) : std::nullopt;
    const bool is_throttled =
        last->outcome == Outcome::rate_limited && last->at > now_ - rate_refusal_lasts;
    if (!is_throttled && key.use.last_used_at > last->at) return {};
    // The change may have removed the cause. If not, the next check says so.
    if (has_changed_since_check(key)) return {};
    if (last->outcome == Outcome::quota_exceeded && has_units_again(key, last->at)) return {};
    return *last;
}

bool HealthReader::has_old_secret_in_use(const ListedKey& key) const {
    const std::vector<Secret>& secrets = key.state.secrets;
    const Timestamp recently = now_ - health_period;
    if (secrets.size() < 2 || key.use.last_used_at < recently || has_ended(key.state, now_))
        return false;
    const Timestamp since = std::max(recently, token_rotated_at(key.state).value_or(recently));
    const SecretTimes times = tables_.secret_uses().times(key.state, key.use);
    for (std::size_t i = 0; i < secrets.size(); ++i) {
        // A token can have several versions. The newest says until when it works.
        if (times[i] > since && find_secret(key.state, secrets[i].digest)->valid_until > now_)
            return true;
    }
    return false;
}

std::string_view HealthReader::state_of(const ListedKey& key, const KeyHealth& health) const {
    const KeyStatus status = status_of(key.state, now_);
    if (status == KeyStatus::revoked && health.refusal) return "revoked_tried";
    if (status != KeyStatus::active) return to_text(status);
    const auto standing = AccountStanding::of(health.account ? &*health.account : nullptr);
    if (standing.closed_at) return "account_closed";
    if (standing.suspended_at) return "account_suspended";
    if (standing.has_expired(now_)) return "account_expired";
    const std::uint64_t own = health.quota ? health.quota->fullness() : 0;
    const std::uint64_t shared = health.account_quota ? health.account_quota->fullness() : 0;
    if (own == 100) return "quota_used_up";
    if (shared == 100) return "account_quota_used_up";
    if (health.refusal) return "refused";
    if (own >= quota_near_percent) return "quota_near";
    if (shared >= quota_near_percent) return "account_quota_near";
    if (has_old_secret_in_use(key)) return "old_secret_in_use";
    const std::optional<Timestamp>& expiry = key.state.settings.expires_at;
    return expiry && *expiry < now_ + expiry_near ? "expiring" : "ok";
}

std::optional<QuotaShare> HealthReader::quota_of(const ListedKey& key) const {
    if (KeyTerms(key.state, workspace_.state.load()->document).is_free) return {};
    return fullest_share_of(key.state, key.use, now_);
}

KeyHealth HealthReader::health_of(const ListedKey& key) const {
    KeyHealth health{.quota = quota_of(key), .refusal = refusal_of(key)};
    if (const KeyEntry* account = account_of(key.state)) {
        health.account = account->state();
        if (!KeyTerms(key.state, workspace_.state.load()->document, &*health.account).is_free)
            health.account_quota = fullest_share_of(*health.account, account->use(), now_);
    }
    health.state = state_of(key, health);
    return health;
}

}}  // namespace keyledger::projections
