// How often keys were checked (declared in history.hpp).

#include "projections/history/history.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// A use may be told of so much later than it was.
constexpr Duration told_late_max = std::chrono::days(7);
// Of which the seconds can still be rounded.
constexpr Timestamp behind_all{Duration::max() / 2};

// Row keys count whole seconds from 1970 on, and so do the buckets.
std::string usage_rows_from(const KeyId& key, BucketWidth width, Timestamp time) {
    return usage_row_key(key, width,
                         std::chrono::ceil<std::chrono::seconds>(std::max(time, Timestamp{})));
}

// All buckets of that width which begin in [since, until).
std::map<Timestamp, UsageCounts> all_buckets(const EventLog& log, const KeyId& key,
                                             BucketWidth width, Timestamp since, Timestamp until) {
    std::map<Timestamp, UsageCounts> found;
    log.rows(Family::usage, usage_rows_from(key, width, since), usage_rows_from(key, width, until),
             [&](std::string_view row_key, std::string_view value) {
                 const auto parsed = parse_usage_row_key(row_key);
                 const auto counts = decode_usage_counts(value);
                 if (parsed && counts) found.emplace(parsed->start, *counts);
                 return true;
             });
    return found;
}

// The newest day that a summary has stated of the key.
std::optional<Timestamp> newest_stated_day(const EventLog& log, const KeyId& key) {
    std::optional<Timestamp> day;
    log.rows_backward(Family::usage, usage_rows_from(key, BucketWidth::stated_day, {}),
                      usage_rows_from(key, BucketWidth::stated_day, behind_all),
                      [&](std::string_view row_key, std::string_view) {
                          if (const auto parsed = parse_usage_row_key(row_key)) day = parsed->start;
                          return false;
                      });
    return day;
}

std::uint64_t what_is_left(std::uint64_t all, std::uint64_t stated) {
    return all - std::min(all, stated);
}

}  // namespace

std::vector<std::pair<Timestamp, UsageCounts>> History::usage(const KeyId& key, BucketWidth width,
                                                              Timestamp since, Timestamp until,
                                                              std::size_t limit) const {
    std::map<Timestamp, UsageCounts> found;
    add_usage(found, {&key, 1}, width, since, until);
    std::vector<std::pair<Timestamp, UsageCounts>> buckets(found.begin(), found.end());
    if (buckets.size() > limit) buckets.resize(limit);
    return buckets;
}

void History::add_usage(std::map<Timestamp, UsageCounts>& sums, std::span<const KeyId> keys,
                        BucketWidth width, Timestamp since, Timestamp until) const {
    // Where a rule has removed the details, summaries tell of whole days.
    const Timestamp details_from = removed_uses(log_).before;
    const bool asks_summaries = width == BucketWidth::day && since < details_from;
    const Timestamp stated_end = std::min(until, details_from);
    const Timestamp counted_from = std::max(since, details_from);
    std::map<Timestamp, UsageCounts> found;
    const auto add_all = [&found](const std::map<Timestamp, UsageCounts>& buckets) {
        for (const auto& [start, counts] : buckets) found[start].add(counts);
    };
    const std::vector<RecordedUse> newest = with_tail(keys, [&] {
        found.clear();
        for (const KeyId& key : keys) {
            if (asks_summaries)
                add_all(all_buckets(log_, key, BucketWidth::stated_day, since, stated_end));
            add_all(all_buckets(log_, key, width, counted_from, until));
        }
    });
    for (const RecordedUse& use : newest) {
        const Timestamp start = bucket_start(use.last, width);
        if (start >= counted_from && start < until) add(found[start], use);
    }
    for (const auto& [start, counts] : found) sums[start].add(counts);
}

std::map<KeyId, UsageCounts> History::usage_of(std::span<const KeyId> keys, Timestamp since,
                                               Timestamp until) const {
    constexpr BucketWidth width = BucketWidth::minute;
    since = std::max(since, removed_uses(log_).before);
    std::map<KeyId, UsageCounts> sums;
    for (const KeyId& key : keys) sums.try_emplace(key);
    const std::vector<RecordedUse> newest = with_tail(keys, [&] {
        for (auto& of_key : sums) {
            UsageCounts& sum = of_key.second;
            sum = {};
            log_.rows(Family::usage, usage_rows_from(of_key.first, width, since),
                      usage_rows_from(of_key.first, width, until),
                      [&](std::string_view, std::string_view value) {
                          if (const auto counts = decode_usage_counts(value)) sum.add(*counts);
                          return true;
                      });
        }
    });
    for (const RecordedUse& use : newest) {
        const Timestamp start = bucket_start(use.last, width);
        if (start >= since && start < until) add(sums.at(use.key), use);
    }
    return sums;
}

std::vector<DayOfUse> History::unstated_days(const KeyId& key, Timestamp until, std::size_t limit,
                                             std::span<const RecordedUse> newest) const {
    Timestamp since = removed_uses(log_).before;
    if (const auto stated = newest_stated_day(log_, key))
        since = std::max(since, *stated - told_late_max);
    auto days = all_buckets(log_, key, BucketWidth::day, since, until);
    for (const RecordedUse& use : newest) {
        const Timestamp day = bucket_start(use.last, BucketWidth::day);
        if (day >= since && day < until) add(days[day], use);
    }
    const auto stated = all_buckets(log_, key, BucketWidth::stated_day, since, until);
    std::vector<DayOfUse> unstated;
    for (const auto& [day, counts] : days) {
        const auto found = stated.find(day);
        const UsageCounts before = found == stated.end() ? UsageCounts() : found->second;
        std::uint64_t cost = what_is_left(counts.cost, before.cost);
        for (std::size_t i = 0; i < counts.by_outcome.size(); ++i) {
            const std::uint64_t count = what_is_left(counts.by_outcome[i], before.by_outcome[i]);
            if (count == 0) continue;
            if (unstated.size() == limit) return unstated;
            unstated.push_back({.day = day,
                                .outcome = static_cast<Outcome>(i),
                                .count = count,
                                .cost = std::exchange(cost, 0)});
        }
        // Charges, and the rows of an account, have a cost but no checks.
        if (cost == 0) continue;
        if (unstated.size() == limit) return unstated;
        unstated.push_back({.day = day, .outcome = Outcome::valid, .count = 0, .cost = cost});
    }
    return unstated;
}

}}  // namespace keyledger::projections
