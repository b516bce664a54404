#include "projections/history/open_leases.hpp"

#include "ledger/rules/evolve.hpp"
#include "ledger/rules/plan.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/values/calendar.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/former_values.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t lease_events_per_turn = 128;
constexpr Duration holder_clock_off_max = std::chrono::seconds(1);

}  // namespace

std::vector<std::uint64_t> lease_events(const EventLog& log, const KeyId& key, SeqRange range,
                                        std::size_t limit) {
    std::vector<std::uint64_t> seqs;
    if (range.from >= range.until) return seqs;
    log.rows(Family::history, history_row_key(key, range.from), history_row_key(key, range.until),
             [&](std::string_view row_key, std::string_view kind) {
                 if (kind == "Q") seqs.push_back(load_u64(row_key.substr(key.uuid.size())));
                 return seqs.size() < limit;
             });
    return seqs;
}

bool OpenLeaseSearch::go_on() {
    if (stage_ == Stage::begin) begin();
    if (stage_ == Stage::leases) read_leases();
    if (stage_ == Stage::members) find_members();
    if (stage_ == Stage::uses) read_uses();
    return stage_ != Stage::done && !has_failed_;
}

std::optional<PastEvent> OpenLeaseSearch::read(std::uint64_t seq) {
    std::optional<PastEvent> past = history_.event(seq);
    if (!past || holds_alternative<EventRemoved>(past->event.body)) has_failed_ = true;
    if (has_failed_) past.reset();
    return past;
}

void OpenLeaseSearch::begin() {
    const KeyState key = present_key(tables_, key_).state;
    quota_ = key.quota();
    stage_ = quota_ ? Stage::leases : Stage::done;
    if (!quota_) return;
    std::uint64_t recounted_at = key.plan.recounted_seq;
    for (const std::uint64_t seq : history_.key_events(key_, 0, SIZE_MAX, KeyEvents::life_cycle)) {
        const std::optional<PastEvent> past = seq <= read_at_ ? read(seq) : std::nullopt;
        if (!past) break;
        changes_.insert(seq);
        const auto* changed = get_if<KeyChanged>(&past->event.body);
        if (changed && changed->changes_quota()) recounted_at = std::max(recounted_at, seq);
        const auto of_plan =
            history_.plan_events(key.workspace, plan_given_by(past->event.body), read_at_);
        changes_.insert(of_plan.begin(), of_plan.end());
    }
    const Timestamp start = quota_window_start(*quota_, now_, [this](Timestamp time) {
        return calendar_end(quota_->unit, quota_->time_zone, time, quota_->anchor);
    });
    // Only a change can have carried older leases into this window.
    const std::uint64_t before = history_.seq_at(start - Duration(1), read_at_).value_or(0);
    next_ = std::max(recounted_at > before ? 0 : before, removed_uses(history_.log()).until);
}

void OpenLeaseSearch::read_leases() {
    const auto take_changes_before = [this](std::uint64_t end) {
        for (; !changes_.empty() && *changes_.begin() < end; changes_.erase(changes_.begin()))
            if (const auto past = read(*changes_.begin())) take_change(*past);
    };
    // Retention may have removed a return since the last turn.
    if (next_ < removed_uses(history_.log()).until) has_failed_ = true;
    const auto seqs =
        lease_events(history_.log(), key_, {next_, read_at_ + 1}, lease_events_per_turn);
    for (const std::uint64_t seq : seqs) {
        take_changes_before(seq);
        const std::optional<PastEvent> past = read(seq);
        if (!past) return;
        const Event& event = past->event;
        if (const auto* leased = get_if<QuotaLeased>(&event.body)) take(*leased, event.envelope);
        if (const auto* returned = get_if<QuotaReturned>(&event.body)) take(*returned);
        if (const auto* recounted = get_if<QuotaRecounted>(&event.body)) {
            // Counts that a plan's event has left without a window move into this one.
            if (counts_.quota_window != 0 && recounted->window != window()) leases_.clear();
            evolve(counts_, *recounted);
        }
        next_ = seq + 1;
    }
    if (!seqs.empty()) return;
    take_changes_before(no_end);
    if (is_window_over(*quota_, window(), now_)) leases_.clear();
    std::ranges::sort(leases_, {}, &OpenLease::first_seq);
    for (OpenLease& lease : leases_) {
        lease.is_lost = !tables_.is_running({lease.holder.node, lease.holder.boot}) ||
                        now_ - lease.ended_at.value_or(now_) > quota_lease_time;
    }
    stage_ = leases_.empty() ? Stage::done : Stage::members;
}

void OpenLeaseSearch::take_change(const PastEvent& past) {
    const Envelope& envelope = past.event.envelope;
    bool ends_leases = false;
    if (const auto* created = get_if<KeyCreated>(&past.event.body)) {
        state_ = born(envelope, *created, past.leaf);
    } else if (const auto* set = get_if<PlanSet>(&past.event.body)) {
        ends_leases = set->recounts() && is_recounted(state_, *set);
        if (ends_leases) evolve(counts_, state_, *set, envelope.time);
    } else {
        const auto* changed = get_if<KeyChanged>(&past.event.body);
        if (changed && changed->changes_quota()) {
            const auto &before = changed->quota_before(), &after = changed->quota_after();
            ends_leases = !before || !after || !has_same_windows(*before, *after);
            carry_counts(counts_, before, after, envelope.time, changed->window);
        }
        evolve(state_, past.event, past.leaf);
    }
    if (counts_.quota_spent == 0) leases_.clear();
    for (OpenLease& lease : leases_)
        if (ends_leases && !lease.ended_at) lease.ended_at = envelope.time;
}

void OpenLeaseSearch::take(const QuotaLeased& leased, const Envelope& envelope) {
    if (leased.window > window()) leases_.clear();
    evolve(counts_, leased);
    for (OpenLease& lease : leases_) {
        if (!lease.holder.is_same_run(leased.holder) || lease.followed_at) continue;
        if (!lease.ended_at) {
            lease.holder = leased.holder;
            lease.units += leased.units;
            return;
        }
        lease.followed_at = envelope.time;
    }
    OpenLease lease{.holder = leased.holder,
                    .units = leased.units,
                    .first_seq = envelope.seq,
                    .since = envelope.time};
    // ReclaimQuota returns a lease and grants it again. Its earlier checks still count.
    if (const auto last = returned_.extract(leased.holder.node);
        last && last.mapped().holder == leased.holder) {
        lease.first_seq = last.mapped().first_seq;
        lease.since = last.mapped().since;
    }
    leases_.push_back(lease);
}

void OpenLeaseSearch::take(const QuotaReturned& returned) {
    const auto newest = std::find_if(leases_.rbegin(), leases_.rend(), [&](const OpenLease& lease) {
        return lease.holder.is_same_run(returned.holder) &&
               lease.holder.number <= returned.holder.number;
    });
    if (newest == leases_.rend()) return;
    OpenLease& last = returned_[returned.holder.node];
    if (newest->first_seq > last.first_seq) last = *newest;
    leases_.erase(std::next(newest).base());
}

void OpenLeaseSearch::find_members() {
    if (state_.is_account()) {
        FormerValues& former = tables_.former_values();
        const FormerValues::Reading progress = former.read_on(history_.log(), tables_);
        if (progress == FormerValues::Reading::unfinished) return;
        const Term term = account_term(key_);
        const ReadGuard reading = tables_.read();
        const WorkspaceEntry& workspace = tables_.find_key(key_)->workspace;
        if (!index_terms(tables_, workspace, {term})) return;
        FormerValues::Places left;
        if (progress == FormerValues::Reading::complete)
            left = former.lost_after(workspace, term, leases_.front().first_seq);
        if (!left) {
            has_failed_ = true;
            return;
        }
        for (const auto& places : {*left, places_with(tables_, workspace, term)})
            for (const std::size_t place : places)
                if (place < workspace.keys.size()) members_.insert(workspace.keys[place]->id);
    } else {
        members_.insert(key_);
    }
    next_ = leases_.front().first_seq;
    stage_ = Stage::uses;
}

void OpenLeaseSearch::read_uses() {
    if (members_.empty()) {
        if (removed_uses(history_.log()).until > leases_.front().first_seq) has_failed_ = true;
        std::erase_if(leases_,
                      [](const OpenLease& one) { return one.is_lost && one.unused() == 0; });
        stage_ = Stage::done;
        return;
    }
    const KeyId member = *members_.begin();
    const auto seqs =
        history_.key_events(member, next_, lease_events_per_turn, KeyEvents::with_uses);
    for (const std::uint64_t seq : seqs) {
        const std::optional<PastEvent> past = read(seq);
        if (!past) return;
        if (const auto* used = get_if<KeysUsed>(&past->event.body)) count(*used, member, seq);
        next_ = seq + 1;
    }
    if (seqs.size() == lease_events_per_turn && next_ <= read_at_) return;
    members_.erase(member);
    next_ = leases_.front().first_seq;
}

void OpenLeaseSearch::count(const KeysUsed& used, const KeyId& member, std::uint64_t seq) {
    if (used.flush.number == 0) return;
    for (OpenLease& lease : leases_) {
        if (seq < lease.first_seq || !lease.holder.is_same_run({used.flush.node, used.flush.boot}))
            continue;
        for (const UseRow& row : used.rows) {
            if (row.key != member || row.overdrawn ||
                row.last + holder_clock_off_max < lease.since ||
                row.first - holder_clock_off_max > lease.followed_at.value_or(row.first))
                continue;
            lease.used += std::min(row.cost, lease.unused());
        }
    }
}

}}  // namespace keyledger::projections
