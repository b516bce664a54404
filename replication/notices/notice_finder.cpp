#include "replication/notices/notice_finder.hpp"

#include "ledger/rules/meter_quota.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "projections/notices/notice.hpp"
#include "replication/notices/due_notices.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

constexpr NoticeTypes raised_types =
    bit_of(NoticeType::expiring) | bit_of(NoticeType::quota_reached) |
    bit_of(NoticeType::review_overdue) | bit_of(NoticeType::used_after_end);
constexpr std::size_t notices_per_step = 1000;
constexpr std::uint64_t events_per_step = 256;
constexpr std::size_t keys_per_step = 4096;
constexpr std::size_t cached_refills_max = 100'000;
constexpr Duration walk_every = std::chrono::hours(1);
// A new leader looks back by both: the second reaches across a time in which nobody led.
constexpr Duration look_back = std::chrono::minutes(10);
constexpr std::uint64_t look_back_events = 10'000;

// Whether the limit or credits have paid for any units that a customer's row adds to the meter.
bool spends_balance(const UseRow& row, std::string_view meter) {
    if (meter == cost_meter)
        return row.billed && row.billed->units > 0 &&
               std::cmp_less(row.billed->overage, row.billed->units);
    return std::ranges::any_of(row.meters->uses, [&](const MeterUse& use) {
        return use.meter == meter && use.units > 0 && use.overage < use.units;
    });
}

}  // namespace

bool NoticeFinder::step(Timestamp now) {
    // First, so that no event is judged without a webhook that was created before it.
    const std::uint64_t newest = tables_.applied();
    if (!status_ || !follow_webhooks(now)) return false;
    const std::uint64_t first_seq = *next_seq_;
    const std::size_t first_key = next_key_;
    now_ = now;
    read_events(newest, now);
    if (now >= next_walk_) walk_keys(now);
    look_at_reviews(now);
    newest_found_.clear();
    if (!found_.empty() && !raise_(std::exchange(found_, {}))) {
        next_seq_ = first_seq;
        next_of_plan_ = 0;
        next_key_ = first_key;
        return false;
    }
    if (next_key_ >= tables_.keys().size()) {
        next_key_ = 0;
        next_walk_ = now + walk_every;
    }
    return *next_seq_ <= tables_.applied() || now >= next_walk_;
}

// False if no webhook wants anything from here.
bool NoticeFinder::follow_webhooks(Timestamp now) {
    const auto before = std::exchange(webhooks_, tables_.webhooks());
    if (before == webhooks_) return next_seq_.has_value();
    std::optional<std::uint64_t> oldest;
    bool wants_expiry = false;
    for (const auto& [id, webhook] : *webhooks_) {
        if ((webhook.types & raised_types) == 0) continue;
        oldest = std::min(oldest.value_or(webhook.created_seq), webhook.created_seq);
        wants_expiry |= (webhook.types & bit_of(NoticeType::expiring)) != 0;
    }
    // Keys that only a new webhook cares about are looked at now, not within the hour.
    next_key_ = 0;
    next_walk_ = wants_expiry ? now : Timestamp::max();
    if (oldest && !next_seq_) {
        const std::uint64_t newest = tables_.applied();
        const std::uint64_t by_time = history_.seq_at(now - look_back, newest).value_or(0);
        const std::uint64_t by_count = newest - std::min(newest, look_back_events);
        next_seq_ = std::max(*oldest, std::min(by_time, by_count));
    }
    if (!oldest) next_seq_.reset();
    next_of_plan_ = 0;
    return oldest.has_value();
}

void NoticeFinder::read_events(std::uint64_t newest, Timestamp now) {
    std::uint64_t& seq = *next_seq_;
    const std::uint64_t end = std::min(newest + 1, seq + events_per_step);
    if (seq >= end) return;
    const std::unique_ptr<EventCursor> cursor = history_.log().scan(seq);
    for (; seq < end && found_.size() < notices_per_step; ++seq) {
        const auto item = cursor->next();
        const auto event = item ? decode(item->leaf, {}) : std::nullopt;
        if (!event) {
            status_ = cursor->status();
            if (status_)
                status_ = LogFault{"event seq=" + std::to_string(seq) + " can't be read back"};
            return;
        }
        if (!look_at_plan(*event, now)) return;
        look_at(*event, now);
    }
}

void NoticeFinder::look_at(const Event& event, Timestamp now) {
    const ReadGuard reading = tables_.read();
    const std::uint64_t seq = event.envelope.seq;
    if (const auto* used = get_if<KeysUsed>(&event.body)) {
        for (const UseRow& row : used->rows) {
            if (!row.meters->balances.empty()) look_at_named_quotas(row.key, event.envelope, &row);
            const bool is_overage =
                row.billed && row.billed->overage > 0 && !spends_balance(row, cost_meter);
            if (row.charged) look_at_quota(row.key, row.excess < row.cost && !is_overage ? seq : 0);
            // The other rows of a flush take nothing from a quota.
            if (row.cost > 0 && used->flush.number == 0) {
                const bool had_units =
                    !used->is_charge() || std::cmp_greater(row.cost, -row.balance.remaining);
                look_at_quota(row.key, had_units && !is_overage ? seq : 0);
            }
            if (row.outcome != Outcome::revoked && row.outcome != Outcome::expired) continue;
            if (!read_wanted(tables_.find_key(row.key), NoticeType::used_after_end)) continue;
            if (const auto notice = due_use_after_end(key_, row)) offer(*notice);
        }
    } else if (const auto* leased = get_if<QuotaLeased>(&event.body)) {
        look_at_quota(leased->of_key, seq);
    } else if (const auto* recounted = get_if<QuotaRecounted>(&event.body)) {
        // A payment spends nothing, and an unused quota of 0 only makes the key prepaid.
        if (recounted->new_windows && recounted->spent > 0) look_at_quota(recounted->of_key, seq);
    } else if (const KeyId* id = key_of(event.body)) {
        const KeyEntry* const entry = tables_.find_key(*id);
        if (entry) look_at_expiry(*entry, now);
        // A lower limit may be reached without any further use. A first quota of 0 only makes the
        // key prepaid.
        const auto* changed = get_if<KeyChanged>(&event.body);
        if (changed && changed->changes_quota() && changed->quota_before()) look_at_quota(*id, 0);
        // So may a lower cap on its overage.
        if (changed && changed->has(Setting::overage_caps) && entry &&
            entry->state().quota().value_or(QuotaLimit{}).overage > 0)
            look_at_quota(*id, 0);
        if (changed) look_at_named_quotas(*id, event.envelope);
    }
}

// Another quota for a plan may be reached by any of its keys. False until all have been looked at.
bool NoticeFinder::look_at_plan(const Event& event, Timestamp now) {
    const auto* set = get_if<PlanSet>(&event.body);
    if (!set || set->action != PlanAction::changed) return true;
    const bool changes_quota = set->before.quota && set->before.quota != set->after.quota;
    if (!changes_quota && set->before.named_limits == set->after.named_limits) return true;
    const auto& keys = tables_.workspace(event.envelope.workspace).keys;
    const ReadGuard reading = tables_.read();
    const std::size_t end = std::min(keys.size(), next_of_plan_ + keys_per_step);
    for (; next_of_plan_ < end && found_.size() < notices_per_step; ++next_of_plan_) {
        const KeyEntry* entry = keys[next_of_plan_];
        if (!entry->record().has_plan() || !read_wanted(entry, NoticeType::quota_reached)) continue;
        if (key_.settings.plan != set->slug || key_.revoked_at) continue;
        look_at_named_quotas(entry->id, event.envelope);
        if (!changes_quota || key_.settings.quota) continue;
        if (key_.quota() && !is_window_over(*key_.quota(), entry->use().quota_window, now))
            look_at_quota(entry->id, 0);
    }
    if (next_of_plan_ < keys.size()) return false;
    next_of_plan_ = 0;
    return true;
}

void NoticeFinder::look_at_quota(const KeyId& id, std::uint64_t spent_seq) {
    const KeyEntry* const entry = tables_.find_key(id);
    KeyUse use;
    // If the key changes in between, the use may be counted in another window.
    do {
        const std::uint64_t applied = tables_.applied();
        if (!read_wanted(entry, NoticeType::quota_reached) || !key_.quota()) return;
        if (key_.plan.recounted_seq > applied) return;  // look_at_plan() comes back to the key
        use = entry->use();
    } while (entry->record().head().seq != key_.seq ||
             (key_.plan.seq != 0 && entry->state().plan.seq != key_.plan.seq));
    // It is judged in the window that was counted last, even if that is over.
    const std::optional<Duration> length = key_.quota()->window;
    const Timestamp counted(length ? *length * use.quota_window : Duration(use.quota_window - 1));
    offer_reached(*find_quota(key_, {}), use, counted, spent_seq);
}

void NoticeFinder::look_at_named_quotas(const KeyId& id, const Envelope& event, const UseRow* row) {
    const KeyEntry* const entry = tables_.find_key(id);
    if (!entry || !entry->record().is_customer()) return;
    if (!read_wanted(entry, NoticeType::quota_reached) || key_.is_closed()) return;
    const KeyUse use = entry->use();
    for (const NamedLimit& limit : key_.named_limits()) {
        if (!limit.is_quota()) continue;
        if (row && !std::ranges::count(row->meters->balances, limit.meter, &MeterBalance::meter))
            continue;
        const bool spends = row && spends_balance(*row, limit.meter);
        offer_reached(limit, use, event.time, spends ? event.seq : 0);
    }
}

void NoticeFinder::offer_reached(const NamedLimit& quota, const KeyUse& use, Timestamp time,
                                 std::uint64_t spent_seq) {
    const Refill refill = quota.is_main ? newest_refill(key_, quota.meter) : Refill{};
    // A credit that only lessens a debt starts nothing over.
    const std::uint64_t since = spent_seq > refill.seq ? refill.seq : 0;
    // A window that is over may have had another limit than the present one, unless nothing has
    // changed since the event that is being read.
    const bool has_newer_terms = std::max(key_.seq, key_.plan.seq) > *next_seq_;
    for (const auto& due : due_quota(key_.id, quota, use, refill.top_up, time)) {
        const Timestamp end = due.subject.moment;
        if (!has_newer_terms || end == Timestamp{} || end > now_) offer(due, since);
    }
}

NoticeFinder::Refill NoticeFinder::newest_refill(const KeyState& key, const std::string& meter) {
    if (key.seq == key.created_seq) return {};
    if (refills_.size() >= cached_refills_max) refills_.clear();
    Refill& refill = refills_[{key.id, meter}];
    if (key.seq < refill.unread_from) return refill;
    const std::vector<std::uint64_t> seqs = history_.key_events(
        key.id, refill.unread_from, std::numeric_limits<std::size_t>::max(), KeyEvents::life_cycle);
    for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
        const std::optional<PastEvent> past = *seq <= key.seq ? history_.event(*seq) : std::nullopt;
        if (!past) continue;
        refill.unread_from = std::max(refill.unread_from, *seq + 1);
        const auto* credited = get_if<KeyCredited>(&past->event.body);
        const auto* changed = get_if<KeyChanged>(&past->event.body);
        if (credited && credited->withdrawn != 0) continue;
        if (credited && credited->meter != (meter == cost_meter ? "" : meter)) continue;
        if (changed && !meter.empty()) continue;  // a named quota never starts unused
        if (credited || (changed && changed->changes_quota() && !changed->quota_before()))
            refill.seq = std::max(refill.seq, *seq);
        if (!credited) continue;
        refill.top_up = credited->units;
        break;
    }
    return refill;
}

void NoticeFinder::look_at_expiry(const KeyEntry& entry, Timestamp now) {
    if (!read_wanted(&entry, NoticeType::expiring)) return;
    if (const auto notice = due_expiry(key_, now)) offer(*notice);
}

void NoticeFinder::walk_keys(Timestamp now) {
    const ReadGuard reading = tables_.read();
    const std::size_t end = std::min(tables_.keys().size(), next_key_ + keys_per_step);
    for (; next_key_ < end && found_.size() < notices_per_step; ++next_key_)
        look_at_expiry(tables_.keys()[next_key_], now);
}

void NoticeFinder::look_at_reviews(Timestamp now) {
    const std::shared_ptr<const OpenReviews> open = tables_.reviews();
    for (const auto& entry : open->by_id) {
        const Review& review = *entry.second;
        const auto wants = [&](const auto& one) {
            return one.second.wants(NoticeType::review_overdue, review.workspace);
        };
        if (now >= review.due_at && std::ranges::any_of(*webhooks_, wants))
            offer({NoticeType::review_overdue, {review.id.uuid}, {.moment = review.due_at}});
    }
}

bool NoticeFinder::read_wanted(const KeyEntry* entry, NoticeType type) {
    const auto wants = [&](const auto& one) {
        return one.second.wants(type, entry->workspace.slug);
    };
    if (!entry || std::ranges::none_of(*webhooks_, wants)) return false;
    if (tables_.is_spilled(*entry)) return false;  // sessions cause no notices
    entry->read(key_);
    return causes_notices(key_);
}

void NoticeFinder::offer(const NoticeRaised& notice, std::uint64_t since) {
    const std::tuple about{notice.of_key, notice.type, notice.limit_name};
    const auto found = newest_found_.find(about);
    const std::optional<NoticeSubject> last =
        found != newest_found_.end() ? found->second : announced(history_.log(), notice, since);
    if (last && !is_news(notice, *last)) return;
    newest_found_[about] = notice.subject;
    found_.push_back(notice);
}

}}  // namespace keyledger::replication
