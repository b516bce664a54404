#include "projections/integrity/summary_check.hpp"

#include "ledger/rules/statement_sums.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// The figures of a day begin with the checks of each outcome.
constexpr auto daily_allowed = static_cast<std::uint32_t>(Outcome::valid);
constexpr std::uint32_t daily_cost = outcomes_count, daily_refunded = daily_cost + 1,
                        daily_excess = daily_cost + 2;
// Added to a figure, this gives the part of it that a summary may lack.
constexpr std::uint32_t daily_excused = daily_cost + 3;

constexpr std::chrono::seconds uncommitted_time_max{2};
constexpr std::size_t uncommitted_rows_max = 1'000'000;

std::int64_t summed_day(Timestamp time) {
    return std::chrono::floor<std::chrono::days>(time).time_since_epoch().count();
}

std::pair<std::int64_t, std::uint32_t> daily_order(const PendingAmount& one) {
    return {one.when, one.figure};
}

// `rest` is what the events have beyond the summaries.
std::string wrong_daily_sum(const KeyId& key, const PendingAmount& rest) {
    std::string things = "units";
    if (rest.figure < daily_cost)
        things = std::string(to_text(static_cast<Outcome>(rest.figure))) + " checks";
    if (rest.figure == daily_refunded) things = "refunded units";
    if (rest.figure == daily_excess) things = "units of excess";
    constexpr std::int64_t last_day = 2'932'896;  // 9999-12-31
    const std::chrono::days day(std::clamp<std::int64_t>(rest.when, 0, last_day));
    const std::string time = to_rfc3339(Timestamp(day));
    const auto amount = static_cast<std::uint64_t>(rest.amount);
    return "has a daily sum for key " + to_text(key) + " on " + time.substr(0, time.find('T')) +
           " with " +
           (rest.amount < 0 ? std::to_string(0 - amount) + " more "
                            : std::to_string(amount) + " fewer ") +
           things + " than the events add up to";
}

}  // namespace

void SummaryCheck::Unstated::add(std::int64_t of_day, std::uint32_t figure, std::int64_t amount) {
    if (amount == 0) return;
    if (of_day > day) {
        pack_newest();
        day = of_day;
    }
    if (of_day == day && figure == daily_allowed) return add_booked(allowed, amount);
    if (of_day == day && figure == daily_cost) return add_booked(cost, amount);
    others.add({.when = of_day, .figure = figure, .amount = amount});
    constexpr std::size_t unmerged_bytes_min = 256;
    if (others.bytes() > 2 * merged_bytes + unmerged_bytes_min) merged();
}

void SummaryCheck::Unstated::pack_newest() {
    others.add({.when = day, .figure = daily_allowed, .amount = std::exchange(allowed, 0)});
    others.add({.when = day, .figure = daily_cost, .amount = std::exchange(cost, 0)});
}

std::vector<PendingAmount> SummaryCheck::Unstated::merged(std::int64_t first_day) {
    pack_newest();
    std::vector<PendingAmount> all = others.take_all(), sums;
    std::ranges::sort(all, {}, daily_order);
    for (const PendingAmount& one : all) {
        if (!sums.empty() && daily_order(sums.back()) == daily_order(one))
            add_booked(sums.back().amount, one.amount);
        else if (one.when >= first_day)
            sums.push_back(one);
    }
    for (const PendingAmount& one : sums) others.add(one);
    merged_bytes = others.bytes();
    return sums;
}

void SummaryCheck::add(const LeafLinks& links, std::span<const RowCounts> rows) {
    if (const std::int64_t day = summed_day(links.time); day != today_) {
        today_ = day;
        before_today_ = std::exchange(recent_, {});
    }
    // No row is later than its event.
    if (links.is_removed && links.stream.kind == StreamKind::uses) whole_from_ = today_ + 1;
    while (!recent_.empty() && (links.time - recent_.front().recorded > uncommitted_time_max ||
                                recent_.size() > uncommitted_rows_max))
        recent_.pop_front();
    for (const RowCounts& counts : rows) {
        const RecentRow row{counts.key,   links.time,      counts.outcome,
                            counts.count, counts.refunded, counts.refunded > 0 ? 0 : counts.cost};
        const std::int64_t day = summed_day(counts.last);
        add_row(row, day, 0);
        if (counts.excess > 0)
            keys_[row.key].add(day, daily_excess, static_cast<std::int64_t>(counts.excess));
        if (day == today_)
            recent_.push_back(row);
        else
            add_row(row, day, daily_excused);
    }
}

void SummaryCheck::add_row(const RecentRow& row, std::int64_t day, std::uint32_t first_figure) {
    Unstated& key = keys_[row.key];
    if (row.outcome < outcomes_count) key.add(day, first_figure + row.outcome, row.count);
    key.add(day, first_figure + daily_cost, static_cast<std::int64_t>(row.cost));
    key.add(day, first_figure + daily_refunded, row.refunded);
}

Result<void, std::string> SummaryCheck::add(const Event& event) {
    if (holds_alternative<LedgerStarted>(event.body)) {
        recent_.clear();
        before_today_.clear();
    }
    const auto* summary = get_if<UsageSummarized>(&event.body);
    if (!summary) return {};
    if (summary->first == 0) {
        begun_ = today_;
        if (summed_day(event.envelope.time - std::chrono::minutes(1)) < today_)
            skippable_days_.insert(today_ - 1);
        for (const RecentRow& row : std::exchange(before_today_, {}))
            add_row(row, summed_day(row.recorded), daily_excused);
    }
    for (const StatedUse& row : summary->rows) TRY(add_stated(row));
    if (summary->next != 0 || !begun_) return {};
    return end_summary(*std::exchange(begun_, std::nullopt));
}

Result<void, std::string> SummaryCheck::add_stated(const StatedUse& row) {
    if (row.days.empty()) return {};
    Unstated& key = keys_[row.key];
    std::optional<std::int64_t> previous;
    for (const DayOfUse& stated : row.days) {
        const std::int64_t day = summed_day(stated.day);
        if (std::exchange(previous, day) != day)
            ++(day < whole_from_ ? found_.unproved : found_.proved);
        for (const auto& [figure, amount] :
             {std::pair(static_cast<std::uint32_t>(stated.outcome), stated.count),
              std::pair(daily_cost, stated.cost), std::pair(daily_refunded, stated.refunded),
              std::pair(daily_excess, stated.excess)})
            key.add(day, figure, static_cast<std::int64_t>(0 - amount));
    }
    for (const PendingAmount& rest : key.merged(whole_from_))
        if (rest.amount < 0 && rest.figure < daily_excused) return wrong_daily_sum(row.key, rest);
    return {};
}

Result<void, std::string> SummaryCheck::end_summary(std::int64_t end_day) {
    found_.incomplete = 0;
    for (auto& [id, key] : keys_) {
        const std::vector<PendingAmount> sums = key.merged(whole_from_);
        key = {};
        std::optional<std::int64_t> lacking_day;
        for (const PendingAmount& rest : sums) {
            // Once a day is stated in full, its excuses are used up.
            if (rest.when >= end_day || rest.figure < daily_excused || rest.when == lacking_day)
                key.others.add(rest);
            // Summaries drop the excess of an account that has only its own charges.
            if (rest.when >= end_day || rest.figure >= daily_excess || rest.amount == 0) continue;
            const std::pair wanted(rest.when, rest.figure + daily_excused);
            const auto excuse = std::ranges::lower_bound(sums, wanted, {}, daily_order);
            const bool is_excused = excuse != sums.end() && daily_order(*excuse) == wanted &&
                                    excuse->amount >= rest.amount;
            if (!is_excused && !skippable_days_.contains(rest.when))
                return wrong_daily_sum(id, rest);
            if (std::exchange(lacking_day, rest.when) != rest.when) ++found_.incomplete;
        }
    }
    boost::unordered::erase_if(keys_, [](auto& key) { return key.second.others.bytes() == 0; });
    return {};
}

}}  // namespace keyledger::projections
