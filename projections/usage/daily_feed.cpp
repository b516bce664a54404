#include "projections/usage/daily_feed.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/history/history.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// In rows. Reading an event costs about as much as 32 of them.
constexpr std::size_t daily_step_work = 16'384, daily_event_work = 32;

// The rows of an event, if the tail still has them. That saves reading and unpacking it.
std::span<const RecordedUse> uses_in_tail(const UseTail::Blocks& blocks, std::uint64_t seq) {
    const auto block =
        std::ranges::lower_bound(blocks, seq, {}, [](auto& one) { return one->uses.back().seq; });
    if (block == blocks.end()) return {};
    const std::vector<RecordedUse>& uses = (*block)->uses;
    return {std::ranges::lower_bound(uses, seq, {}, &RecordedUse::seq),
            std::ranges::upper_bound(uses, seq, {}, &RecordedUse::seq)};
}

void expect_keys_of(std::span<const RecordedUse> uses, const Tables& tables) {
    std::vector<KeyId> keys(uses.size());
    std::ranges::transform(uses, keys.begin(), &RecordedUse::key);
    tables.expect_keys(keys);
}

DailyUse daily_use_of(const KeyPlaces::Found& found, const DayOfUse& day, bool is_stated) {
    const std::uint64_t allowed = day.outcome == Outcome::valid ? day.count : 0;
    return {.is_stated = is_stated,
            .workspace = static_cast<std::uint32_t>(found.key->workspace.number),
            .place = found.place,
            .day = day_number_of(day.day),
            .sums = {allowed, day.count - allowed, day.cost - day.refunded},
            .last = day.day,
            .outcome = day.outcome};
}

DailyUse daily_excess_of(const KeyPlaces::Found& found, Timestamp day, std::uint64_t units,
                         bool is_stated) {
    DailyUse use = daily_use_of(found, {.day = day, .cost = units}, is_stated);
    use.workspace |= excess_pages;
    return use;
}

}  // namespace

DailyFeed::DailyFeed(const Sources& sources, std::uint64_t begin, Take take)
    : from_(sources), take_(std::move(take)), events_(sources.tables.event_index()), end_(begin) {
    events_.add({.events = class_of(KeysUsed{})});
    events_.add({.events = class_of(UsageSummarized{})});
}

bool DailyFeed::read_on(std::uint64_t until) {
    if (from_.labels.end() <= end_ && !from_.labels.read_on(until)) return false;
    until = std::min(until, from_.labels.end());
    if (end_ >= until) return true;
    const UseTail::Blocks blocks = from_.tables.use_tail().blocks();
    for (std::size_t work = 0; work < daily_step_work && events_.seek(end_, until); ++end_) {
        give_way();
        const std::span<const RecordedUse> uses = uses_in_tail(blocks, end_);
        // A charge needs its envelope.
        if (!uses.empty() && std::ranges::all_of(uses, &RecordedUse::knows_first) &&
            (uses.front().count > 0 || uses.front().units == RecordedUse::Units::overdrawn)) {
            const ReadGuard reading = from_.tables.read();
            expect_keys_of(uses, from_.tables);
            for (const RecordedUse& use : uses) take_use(use, use.first(), false);
            work += uses.size();
            continue;
        }
        const std::optional<Event> event = read_impersonal_event(from_.log, end_);
        if (!event) return false;
        work += daily_event_work + take_event(*event);
    }
    return true;
}

// Returns the number of its rows.
std::size_t DailyFeed::take_event(const Event& event) {
    const ReadGuard reading = from_.tables.read();
    const UseRow* const charged = charged_row(event);
    for (const UseRow& row : rows_of(event))
        each_recorded_use(row, end_, [&](auto use) { take_use(use, row.first, &row == charged); });
    const auto* summary = get_if<UsageSummarized>(&event.body);
    if (!summary) return rows_of(event).size();
    for (const StatedUse& row : summary->rows) take_stated(row);
    return summary->rows.size();
}

void DailyFeed::pass_on(DailyUse use, std::uint32_t move) {
    use.seq = end_;
    take_(use);
    if (move == 0) return;
    use.workspace |= move_pages;
    use.place = move - 1;
    take_(use);
}

void DailyFeed::take_use(const RecordedUse& use, Timestamp first, bool is_charged) {
    using Units = RecordedUse::Units;
    if (use.is_split()) return;
    if (use.count == 0 && use.units == Units::overdrawn) return;  // an account's part
    const auto found = from_.places.find(use.key);
    if (!found || (use.count == 0 && !is_charged && found->key->record().is_account())) return;
    DayOfUse day{.day = use.last, .outcome = use.outcome, .count = use.count};
    (use.units == Units::refunded ? day.refunded : day.cost) = use.cost;
    DailyUse daily = use.units == Units::excess ? daily_excess_of(*found, use.last, use.cost, false)
                                                : daily_use_of(*found, day, false);
    const Timestamp time = std::max(time_of_use(first, use.last), Timestamp{});
    daily.time_of_day = time - start_of_day(daily.day);
    if (!from_.labels.has_moves(found->key->workspace)) return pass_on(daily, 0);
    const KeyLabels::OfWorkspace& labels = from_.labels.of(found->key->workspace);
    pass_on(daily, labels.at(labels.keys[found->place], moment_of_use(time, end_)).newest_move);
}

void DailyFeed::take_stated(const StatedUse& row) {
    const auto found = from_.places.find(row.key);
    if (!found) return;
    const bool is_account = found->key->record().is_account();
    const KeyLabels::OfWorkspace& labels = from_.labels.of(found->key->workspace);
    std::optional<Timestamp> current;
    KeyLabel label;
    for (const DayOfUse& day : row.days) {
        if (std::exchange(current, day.day) != day.day)
            label = labels.at(labels.keys[found->place], {day.day + std::chrono::days(1), end_});
        if (is_move_mark(day)) {
            if (const KeyMove* move = labels.move_since(label, {day.day})) move->undo(label);
            continue;
        }
        if (!is_account || day.outcome == own_charges_outcome)
            pass_on(daily_use_of(*found, day, true), label.newest_move);
        if (!is_account && day.excess > 0)
            pass_on(daily_excess_of(*found, day.day, day.excess, true), label.newest_move);
    }
}

}}  // namespace keyledger::projections
