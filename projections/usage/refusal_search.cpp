#include "projections/usage/refusal_search.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/quota.hpp"
#include "projections/tables/key_search.hpp"
#include "projections/usage/units_reading.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::chrono::days refusals_by_minute{6}, refusals_followed{90};
// A run of refusals ends at a short pause in which checks were allowed, and at any long one.
constexpr std::chrono::hours short_refusal_pause{1}, long_refusal_pause{72};

bool has_refusals(const std::pair<const Timestamp, UsageCounts>& bucket) {
    const auto& counts = bucket.second.by_outcome;
    return std::any_of(std::next(counts.begin()), counts.end(), [](auto n) { return n > 0; });
}

bool is_same_cause(const RefusalCause& one, const RefusalCause& other) {
    const auto kind = [](const RefusalCause& cause) {
        return std::tie(cause.code, cause.by, cause.is_resolved, cause.values, cause.exceeded,
                        cause.now.key.state.settings.account);
    };
    // A key's quota has numbers and a remedy of its own.
    const bool is_own_quota = one.code == Outcome::quota_exceeded && one.by != Refuser::account;
    return kind(one) == kind(other) && (one.is_resolved || !is_own_quota);
}

void merge_causes(RefusalCause& known, RefusalCause other) {
    other.heaviest = known.heaviest;
    if (other.last > known.last) std::swap(known, other);
    known.first = std::min(known.first, other.first);
    known.count += other.count;
    known.keys += other.keys;
    known.total += other.total;
}

// What a key has used of the account's quota that refused it.
UnitsQuestion weight_question(const RefusalCause& cause, const KeyId& key = {}) {
    const NamedLimit* named = cause.now.named_limit(cause.exceeded);
    const auto quota = named ? named->allowance : cause.now.account->state.quota();
    return {.key = key,
            .since = start_of_quota(quota, cause.now.at),
            .in_account = true,
            .meter = named ? named->meter : std::string()};
}

}  // namespace

RefusalSearch::RefusalSearch(const Tables& tables, const History& history,
                             const WorkspaceEntry& workspace, RefusedSubject subject, Period period)
    : tables_(tables),
      history_(history),
      workspace_(workspace),
      subject_(std::move(subject)),
      period_(period),
      minutes_from_(std::max(bucket_start(period.now - refusals_by_minute, BucketWidth::day),
                             tables.retention()->removal(Details::uses).before)) {}

bool RefusalSearch::go_on() {
    if (!std::exchange(has_begun_, true)) {
        to_count_ = keys_used(subject_, period_.since);
        is_complete_ = to_count_.size() <= keys_max;
        to_count_.resize(std::min(to_count_.size(), keys_max));
    } else if (!to_count_.empty()) {
        count(to_count_.back());
        to_count_.pop_back();
    } else if (!to_weigh_.empty()) {
        weigh(to_weigh_.back());
        to_weigh_.pop_back();
    } else if (!groups_.empty() && explained_++ < groups_max) {
        explain_next();
    } else {
        is_complete_ = is_complete_ && groups_.empty();
        sort();
        return false;
    }
    return true;
}

// The most recently used come first. Stops at one more than keys_max.
std::vector<KeyId> RefusalSearch::keys_used(const RefusedSubject& subject, Timestamp since) const {
    const std::uint64_t before = history_.seq_at(since, tables_.applied()).value_or(0);
    const ReadGuard reading = tables_.read();
    if (subject.key) {
        const KeyEntry* entry = tables_.find_key(*subject.key);
        if (!entry || &entry->workspace != &workspace_) return {};
        return {entry->id};
    }
    const Term term =
        subject.account ? account_term(*subject.account) : owner_term(subject.owner.value_or(""));
    std::vector<std::pair<std::uint64_t, std::size_t>> used;
    for (const std::size_t place : places_with(tables_, workspace_, term)) {
        const KeyUse use = workspace_.keys[place]->use();
        if (use.total > 0 && use.last_seq >= before) used.emplace_back(use.last_seq, place);
    }
    std::ranges::sort(used, std::greater());
    std::vector<KeyId> keys;
    for (const auto& [seq, place] : used) {
        const KeyState key = workspace_.keys[place]->state();
        const bool belongs = subject.account ? key.settings.account == subject.account
                                             : tidied(key.settings.owner) == subject.owner;
        if (belongs && !key.is_account()) keys.push_back(key.id);
        if (keys.size() > keys_max) break;
    }
    return keys;
}

KeyStanding RefusalSearch::standing_now(const KeyId& key) const {
    KeyStanding standing{.key = present_key(tables_, key), .at = period_.now};
    if (const auto& account = standing.key.state.settings.account)
        standing.account = present_key(tables_, *account);
    return standing;
}

Timestamp RefusalSearch::end_of(Timestamp bucket) const {
    return bucket + length_of(bucket < minutes_from_ ? BucketWidth::day : BucketWidth::minute);
}

void RefusalSearch::count(const KeyId& key) {
    const Timestamp until = period_.now + length_of(BucketWidth::day);
    const Timestamp first_day = bucket_start(period_.since, BucketWidth::day);
    std::map<Timestamp, UsageCounts> buckets;
    history_.add_usage(buckets, {&key, 1}, BucketWidth::day,
                       std::min<Timestamp>(first_day, period_.now - refusals_followed), until);
    if (std::none_of(buckets.lower_bound(first_day), buckets.end(), has_refusals)) return;
    buckets.erase(buckets.lower_bound(minutes_from_), buckets.end());
    history_.add_usage(buckets, {&key, 1}, BucketWidth::minute, minutes_from_, until);
    const KeyStanding now = standing_now(key);
    for (std::size_t outcome = 1; outcome < outcomes_count; ++outcome) {
        Member member{key};
        for (const auto& [start, counts] : buckets) {
            if (counts.by_outcome.at(outcome) == 0 || end_of(start) <= period_.since) continue;
            member.refused += counts.by_outcome.at(outcome);
            member.last = start;
        }
        if (member.refused == 0) continue;
        const auto code = static_cast<Outcome>(outcome);
        const Refuser by = refuser_of(code, now);
        const bool is_alone = by == Refuser::unknown;
        std::optional<KeyId> whose;
        if (by == Refuser::account) whose = now.key.state.settings.account;
        if (is_alone) whose = key;
        Group& group = groups_[{is_alone, code, whose}];
        group.members.push_back(member);
        for (const auto& [start, counts] : buckets) {
            if (const auto refused = counts.by_outcome.at(outcome)) group.refused[start] += refused;
            if (const auto allowed = counts.by_outcome.front()) group.allowed[start] += allowed;
        }
    }
}

RefusalCause RefusalSearch::newest_run(Outcome code, const Group& group) const {
    RefusalCause cause{.code = code, .first = group.refused.rbegin()->first};
    for (auto bucket = group.refused.rbegin(); bucket != group.refused.rend(); ++bucket) {
        const auto allowed = group.allowed.upper_bound(bucket->first);
        const bool has_worked = allowed != group.allowed.end() && allowed->first <= cause.first;
        const Duration pause = cause.first - end_of(bucket->first);
        if (pause > (has_worked ? short_refusal_pause : long_refusal_pause)) break;
        cause.first = bucket->first;
        cause.count += bucket->second;
    }
    for (const Member& member : group.members) {
        cause.total += member.refused;
        if (member.last >= cause.first) ++cause.keys;
    }
    const Member& newest = *std::ranges::max_element(
        group.members, {}, [](const Member& one) { return std::pair(one.last, one.refused); });
    cause.last = newest.last;
    cause.now = standing_now(newest.key);
    return cause;
}

void RefusalSearch::explain_next() {
    const auto group = groups_.extract(groups_.begin());
    RefusalCause found = newest_run(std::get<Outcome>(group.key()), group.mapped());
    explain_refusals(history_, tables_.applied(), end_of(found.last), found);
    const auto same = std::ranges::find_if(
        causes_, [&](const RefusalCause& known) { return is_same_cause(known, found); });
    if (same != causes_.end()) return merge_causes(*same, std::move(found));
    const RefusalCause& cause = causes_.emplace_back(std::move(found));
    const PastKey* payer = cause.now.of(cause.by);
    if (cause.code != Outcome::quota_exceeded || cause.by != Refuser::account || !payer) return;
    to_weigh_ = keys_used({.account = payer->state.id}, weight_question(cause).since);
    // The heaviest of only some keys would be misleading.
    if (to_weigh_.size() > weighed_keys_max) to_weigh_.clear();
}

void RefusalSearch::weigh(const KeyId& key) {
    RefusalCause& cause = causes_.back();
    const std::uint64_t units = find_units(history_.log(), tables_, weight_question(cause, key));
    if (units > (cause.heaviest ? cause.heaviest->units : 0))
        cause.heaviest = HeaviestKey{key, present_key(tables_, key).state.settings.name, units};
}

void RefusalSearch::sort() {
    std::ranges::sort(causes_, std::greater(), [&](const RefusalCause& cause) {
        const bool stops_all = refuser_of(cause.code, cause.now) == Refuser::account;
        const bool is_recent = period_.now - cause.last < short_refusal_pause;
        return std::tuple(!cause.is_resolved, stops_all && cause.code == Outcome::suspended,
                          stops_all, is_recent, cause.count, cause.last);
    });
}

}}  // namespace keyledger::projections
