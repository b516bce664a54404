#include "projections/usage/account_usage.hpp"

#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t account_reads_per_step = 256;

UsageCounts counts_of_entry(const auto& entry) {
    UsageCounts counts{.cost = entry.cost, .refunded = entry.refunded, .excess = entry.excess};
    counts.by_outcome[static_cast<std::size_t>(entry.outcome)] = entry.count;
    return counts;
}

// The oldest membership has no beginning, so there always is one.
auto membership_before(const std::vector<Membership>& all, const LabelMoment& moment) {
    return std::find_if(all.begin(), all.end() - 1,
                        [&](const Membership& one) { return one.since.is_before(moment); });
}

}  // namespace

AccountUsage::AccountUsage(const History& history, const Tables& tables, const KeyEntry& account,
                           BucketWidth width, UsagePeriod period)
    : history_(history),
      tables_(tables),
      index_(*history.usage_index()),
      account_(account),
      width_(width),
      period_(period),
      details_since_(tables.retention()->removal(Details::uses).before),
      old_runs_(history, tables) {}

UsageIndex::Reading AccountUsage::go_on() {
    using Reading = UsageIndex::Reading;
    if (!step()) return Reading::unavailable;
    const bool is_done = stated_ && stated_->empty();
    return is_done ? Reading::complete : Reading::unfinished;
}

bool AccountUsage::step() {
    if (!members_) {
        if (!index_terms(tables_, account_.workspace, {account_term(account_.id)})) return true;
        members_ = index_.possible_members(account_);
        charges_ = {seq_before(std::max(period_.since, details_since_)), tables_.applied() + 1};
        return true;
    }
    if (!shared_.empty()) {
        const SharedBucket bucket = shared_.back();
        shared_.pop_back();
        return split(bucket);
    }
    if (!members_->empty()) return add_members();
    if (charges_.from < charges_.until) return add_charges();
    if (!stated_) return read_stated_days();
    return old_runs_.is_complete() ? settle_stated_day() : old_runs_.read_on();
}

std::uint64_t AccountUsage::seq_before(Timestamp time) const {
    return history_.seq_at(time - Duration(1), tables_.applied()).value_or(0);
}

void AccountUsage::add(Timestamp time, const UsageCounts& counts) {
    const Timestamp start = bucket_start(time, width_);
    if (period_.contains(start) && counts != UsageCounts()) buckets_[start].add(counts);
}

bool AccountUsage::add_members() {
    std::vector<KeyId> constant;  // read together, with one look at the newest uses
    for (std::size_t i = 0; i < account_reads_per_step; ++i) {
        if (members_->empty() || !shared_.empty()) break;
        key_ = account_.workspace.keys[members_->back()]->id;
        memberships_ = index_.memberships(account_, members_->back());
        members_->pop_back();
        if (memberships_.empty()) return false;
        if (memberships_.size() == 1 || memberships_.front().since.time < period_.since) {
            if (memberships_.front().is_member) constant.push_back(key_);
            continue;
        }
        Buckets buckets;
        history_.add_usage(buckets, {&key_, 1}, width_, period_.since, period_.until);
        sort_out(buckets, width_);
    }
    history_.add_usage(buckets_, constant, width_, period_.since, period_.until);
    return true;
}

void AccountUsage::sort_out(const Buckets& buckets, BucketWidth width) {
    for (const auto& [start, counts] : buckets) {
        // A row is in the bucket of its last check, and belongs to whoever made its first.
        const Timestamp earliest = std::chrono::floor<QuarterHours>(start);
        const std::span during(membership_before(memberships_, {start + length_of(width)}),
                               membership_before(memberships_, {earliest}) + 1);
        if (std::ranges::all_of(during, &Membership::is_member))
            add(start, counts);
        else if (std::ranges::any_of(during, &Membership::is_member))
            shared_.push_back({start, width, counts});
    }
}

// Finer buckets leave fewer events to read, unless some of them have expired.
bool AccountUsage::split(const SharedBucket& bucket) {
    if (bucket.width == BucketWidth::minute || bucket.next_seq > 0) return add_events(bucket);
    const bool is_day = bucket.width == BucketWidth::day;
    const BucketWidth width = is_day ? BucketWidth::hour : BucketWidth::minute;
    Buckets finer;
    history_.add_usage(finer, {&key_, 1}, width, bucket.start,
                       bucket.start + length_of(bucket.width));
    UsageCounts sum;
    for (const auto& [start, counts] : finer) sum.add(counts);
    if (sum != bucket.counts) return is_day ? add_day_shares(bucket) : add_events(bucket);
    sort_out(finer, width);
    return true;
}

bool AccountUsage::add_day_shares(const SharedBucket& bucket) {
    const DayNumber number = day_number_of(bucket.start);
    const auto shares = index_.day_shares(key_, number, bucket.start < details_since_);
    if (!shares) return false;
    const auto& [by_outcome, cost, refunded, excess, paid] = bucket.counts;
    std::vector<DayOfUse> day{{.cost = cost, .refunded = refunded, .excess = excess}};
    for (std::size_t i = 0; i < by_outcome.size(); ++i)
        day.push_back({.outcome = static_cast<Outcome>(i), .count = by_outcome[i]});
    const auto dealt = deal_day(std::move(day), *shares);
    // From the first share on, because the key may have moved again meanwhile.
    auto membership = membership_before(memberships_, {bucket.start});
    for (auto share = dealt.rbegin(); share != dealt.rend(); ++share, --membership) {
        if (membership->is_member)
            for (const DayOfUse& entry : *share) add(bucket.start, counts_of_entry(entry));
        if (membership == memberships_.begin()) break;
    }
    return true;
}

// Reports can be late, so only the sums tell when all events of the bucket have been read.
bool AccountUsage::add_events(SharedBucket bucket) {
    if (bucket.next_seq == 0) bucket.next_seq = seq_before(bucket.start) + 1;
    const std::vector<std::uint64_t> seqs =
        history_.key_events(key_, bucket.next_seq, account_reads_per_step, KeyEvents::with_uses);
    for (const std::uint64_t seq : seqs) {
        const std::optional<PastEvent> past = history_.event(seq);
        if (!past) return false;
        const auto* used = std::get_if<KeysUsed>(&past->event.body);
        if (!used) continue;
        for (const UseRow& row : used->rows) {
            if (row.key != key_ || bucket_start(row.last, bucket.width) != bucket.start) continue;
            bucket.read.add(counts_of_entry(row));
            const LabelMoment moment = moment_of_use(time_of_use(row.first, row.last), seq);
            if (membership_before(memberships_, moment)->is_member)
                add(bucket.start, counts_of_entry(row));
        }
        if (bucket.read == bucket.counts) return true;
    }
    if (seqs.size() < account_reads_per_step) return true;
    bucket.next_seq = seqs.back() + 1;
    shared_.push_back(bucket);
    return true;
}

// Adds the charges to the account itself, and notes the days that may need a correction.
bool AccountUsage::read_stated_days() {
    stated_.emplace();
    if (width_ != BucketWidth::day || period_.since >= details_since_) return true;
    Buckets days;
    history_.add_usage(days, {&account_.id, 1}, width_, period_.since,
                       std::min(period_.until, details_since_));
    for (const auto& [start, counts] : buckets_)
        if (start < details_since_) days.try_emplace(start);
    for (const auto& [start, paid] : days) {
        if (!period_.contains(start)) continue;
        const auto shares = index_.day_shares(account_.id, day_number_of(start), true);
        if (!shares) return false;
        UsageCounts charges;
        for (const DayShare& share : *shares) {
            if (share.sums.signed_cost() < 0)
                charges.refunded += share.sums.negated().cost;
            else
                charges.cost += share.sums.cost;
        }
        add(start, charges);
        stated_->emplace(start, StatedDay{paid, charges});
    }
    return true;
}

bool AccountUsage::settle_stated_day() {
    const auto [day, stated] = *stated_->begin();
    stated_->erase(day);
    if (!has_old_summary(day)) return true;
    if (!correct_old_day(day, stated, buckets_[day])) return false;
    if (buckets_[day] == UsageCounts()) buckets_.erase(day);
    return true;
}

// The first summary after a day's end states it.
bool AccountUsage::has_old_summary(Timestamp day) const {
    IndexCursor summaries(tables_.event_index());
    summaries.add({.events = class_of(UsageSummarized{})});
    const auto seq =
        summaries.first_in({seq_before(day + length_of(width_)) + 1, tables_.applied() + 1});
    return seq && old_runs_.contains(*seq);
}

// What the account's own rows include depends on its quota: every unit if that was exact, only the
// charges to the account if it had none, and something in between if it was leased or changed.
bool AccountUsage::correct_old_day(Timestamp day, const StatedDay& stated,
                                   UsageCounts& counts) const {
    const std::uint64_t created = [&] {
        const ReadGuard reading = tables_.read();
        return account_.state().created_seq;
    }();
    bool was_exact = true, was_unlimited = true;
    for (const Timestamp time : {day, day + length_of(width_)}) {
        const auto past = history_.key_at(account_.id, std::max(created, seq_before(time)));
        if (!past) return false;
        const auto& quota = past->state.quota();
        was_exact = was_exact && quota && !quota->lease;
        was_unlimited = was_unlimited && !quota;
    }
    if (was_unlimited) {
        counts.cost += stated.paid.cost - stated.charges.cost;
        counts.refunded += stated.paid.refunded - stated.charges.refunded;
    } else if (was_exact || stated.paid.cost > counts.cost) {
        counts.cost = stated.paid.cost;
        counts.refunded = stated.paid.refunded;
    }
    return true;
}

bool AccountUsage::add_charges() {
    IndexCursor events(tables_.event_index());
    events.add({.events = EventClass::account_charges, .account = account_.id});
    for (std::size_t i = 0; i < account_reads_per_step; ++i, ++charges_.from) {
        if (charges_.from < charges_.until)
            charges_.from = events.first_in(charges_).value_or(charges_.until);
        if (charges_.from >= charges_.until) break;
        const std::optional<PastEvent> past = history_.event(charges_.from);
        if (!past) return false;
        const Timestamp time = past->event.envelope.time;
        if (bucket_start(time, width_) >= period_.until) charges_.until = charges_.from;
        const UseRow* row = charged_row(past->event);
        if (row && row->key == account_.id && time >= details_since_)
            add(time, counts_of_entry(*row));
    }
    return true;
}

}}  // namespace keyledger::projections
