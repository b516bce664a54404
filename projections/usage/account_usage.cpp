#include "projections/usage/account_usage.hpp"

#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t account_reads_per_step = 256;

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
      old_(history, tables) {}

UsageIndex::Reading AccountUsage::go_on() {
    using Reading = UsageIndex::Reading;
    if (!step()) return Reading::unavailable;
    return removed_days_ && removed_days_->empty() ? Reading::complete : Reading::unfinished;
}

// In order: the members with their shared buckets, the charges, and then the removed days.
bool AccountUsage::step() {
    if (!members_) {
        if (!index_terms(tables_, account_.workspace, {account_term(account_.id)})) return true;
        members_ = index_.possible_members(account_);
        const Timestamp since = std::max(period_.since, details_since_);
        charges_ = {history_.seq_from(since, tables_.applied()), tables_.applied() + 1};
        return true;
    }
    if (!shared_.empty()) {
        const SharedBucket bucket = shared_.back();
        shared_.pop_back();
        return split(bucket);
    }
    if (!members_->empty()) return add_members();
    if (charges_.from < charges_.until) return add_charges();
    if (!removed_days_) return list_removed_days();
    return old_.is_complete() ? add_removed_day() : old_.read_on();
}

void AccountUsage::add(Timestamp time, const UsageCounts& counts) {
    const Timestamp start = bucket_start(time, width_);
    if (period_.contains(start) && counts != UsageCounts()) buckets_[start].add(counts);
}

bool AccountUsage::add_members() {
    // Keys that haven't moved in the period are read together, with one look at the newest uses.
    std::vector<KeyId> constant;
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

// Adds the buckets that the key was a member throughout, and queues the shared ones.
void AccountUsage::sort_out(const Buckets& buckets, BucketWidth width) {
    for (const auto& [start, counts] : buckets) {
        // A row is in the bucket of its last check. Its first check decides who it counts for, and
        // can be as early as the start of that quarter of an hour.
        const Timestamp earliest = std::chrono::floor<QuarterHours>(start);
        const std::span during(membership_at(memberships_, {start + length_of(width)}),
                               membership_at(memberships_, {earliest}) + 1);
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
    // Both lists have the newest first. They are matched from the oldest on, because the key may
    // have moved again since `memberships_` was read.
    auto membership = membership_at(memberships_, {bucket.start});
    for (auto share = dealt.rbegin(); share != dealt.rend(); ++share, --membership) {
        if (membership->is_member)
            for (const DayOfUse& entry : *share) add(bucket.start, counts_of_entry(entry));
        if (membership == memberships_.begin()) break;
    }
    return true;
}

// Reports can be late, so only the sums tell when all events of the bucket have been read.
bool AccountUsage::add_events(SharedBucket bucket) {
    if (bucket.next_seq == 0) bucket.next_seq = history_.seq_from(bucket.start, tables_.applied());
    const std::vector<std::uint64_t> seqs =
        history_.key_events(key_, bucket.next_seq, account_reads_per_step, KeyEvents::with_uses);
    for (const std::uint64_t seq : seqs) {
        const std::optional<PastEvent> past = history_.event(seq);
        if (!past) return false;
        for (const UseRow& row : rows_of(past->event)) {
            if (row.key != key_ || bucket_start(row.last, bucket.width) != bucket.start) continue;
            bucket.read.add(counts_of_entry(row));
            const LabelMoment moment = moment_of_use(time_of_use(row.first, row.last), seq);
            if (membership_at(memberships_, moment)->is_member)
                add(bucket.start, counts_of_entry(row));
        }
        if (bucket.read == bucket.counts) return true;
    }
    if (seqs.size() < account_reads_per_step) return true;
    bucket.next_seq = seqs.back() + 1;
    shared_.push_back(bucket);
    return true;
}

bool AccountUsage::list_removed_days() {
    Buckets& days = removed_days_.emplace();
    if (width_ != BucketWidth::day || period_.since >= details_since_) return true;
    history_.add_usage(days, {&account_.id, 1}, width_, period_.since,
                       std::min(period_.until, details_since_));
    for (const auto& [start, counts] : buckets_)
        if (start < details_since_) days.try_emplace(start);
    return true;
}

// The events of its charges are gone, but the usage index has what a summary stated of them.
bool AccountUsage::add_removed_day() {
    const auto [day, own] = *removed_days_->begin();
    removed_days_->erase(day);
    if (!period_.contains(day)) return true;
    const auto shares = index_.day_shares(account_.id, day_number_of(day), true);
    if (!shares) return false;
    UsageCounts charges;
    for (const auto& [sums, excess] : *shares)
        charges.add(sums.signed_cost() < 0 ? UsageCounts{.refunded = sums.negated().cost}
                                           : UsageCounts{.cost = sums.cost});
    add(day, charges);
    if (!old_.has_stated(day)) return true;
    if (!old_.correct(account_.id, day, own, charges, buckets_[day])) return false;
    if (buckets_[day] == UsageCounts()) buckets_.erase(day);
    return true;
}

bool AccountUsage::add_charges() {
    IndexCursor events(tables_.event_index());
    events.add({.events = EventClass::account_charges, .account = account_.id});
    auto& [seq, end] = charges_;
    for (std::size_t i = 0; i < account_reads_per_step && events.seek(seq, end); ++i, ++seq) {
        const std::optional<PastEvent> past = history_.event(seq);
        if (!past) return false;
        const Timestamp time = past->event.envelope.time;
        if (bucket_start(time, width_) >= period_.until) end = seq;
        const UseRow* row = charged_row(past->event);
        if (row && row->key == account_.id && time >= details_since_)
            add(time, counts_of_entry(*row));
    }
    return true;
}

}}  // namespace keyledger::projections
