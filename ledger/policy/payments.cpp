#include "ledger/policy/payments.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <tuple>

namespace keyledger { inline namespace ledger {

Cover cover_of(std::uint64_t units, std::uint64_t room, std::uint64_t credits) {
    const std::uint64_t by_limit = std::min(units, room);
    return {by_limit, std::min(units - by_limit, credits)};
}

UnitChange change_of(const Lot& lot, std::optional<Paid> becomes) {
    UnitChange change{.units = {lot.environment, lot.last}, .first = lot.first};
    paid_part(change.units, lot.paid) -= static_cast<std::int64_t>(lot.units);
    if (becomes) paid_part(change.units, *becomes) += static_cast<std::int64_t>(lot.units);
    return change;
}

LotList newest_lots(const LotList& lots, const LotFilter& filter, std::uint64_t units) {
    std::uint64_t older = lots.sum(filter, UINT64_MAX) - lots.sum(filter, units);
    LotList newest;
    for (Lot lot : lots.all()) {
        if (!filter.matches(lot)) continue;
        const std::uint64_t skipped = std::min(older, lot.units);
        older -= skipped;
        lot.units -= skipped;
        newest.add(std::move(lot));
    }
    return newest;
}

std::vector<UnitChange> change_newest(const LotList& lots, const LotFilter& filter,
                                      std::uint64_t units, std::optional<Paid> becomes) {
    const LotList newest = newest_lots(lots, filter, units);
    std::vector<UnitChange> changes;
    for (auto lot = newest.all().rbegin(); lot != newest.all().rend(); ++lot)
        changes.push_back(change_of(*lot, becomes));
    return changes;
}

std::vector<UnitChange> pay_oldest(const LotList& owed, std::uint64_t debt, Cover cover) {
    std::vector<UnitChange> payments;
    std::uint64_t paid = debt - owed.sum({}, debt);
    for (Lot lot : owed.all()) {
        for (std::uint64_t left = lot.units; left > 0 && paid < cover.total(); left -= lot.units) {
            const bool has_room = paid < cover.by_limit;
            lot.units = std::min(left, (has_room ? cover.by_limit : cover.total()) - paid);
            payments.push_back(change_of(lot, has_room ? Paid::plan : Paid::credits));
            payments.back().is_part = lot.units < left;
            paid += lot.units;
        }
    }
    return payments;
}

bool cut_partly_paid_sums(std::span<const UnitChange> payments, std::vector<Timestamp>& cuts) {
    const std::size_t known = cuts.size();
    for (const UnitChange& payment : payments) {
        const Timestamp cut = payment.first + Duration(1);
        if (payment.is_part && cut <= payment.units.used_at && std::ranges::count(cuts, cut) == 0)
            cuts.push_back(cut);
    }
    return cuts.size() > known;
}

std::vector<UnitChange> merge_changes(std::span<const UnitChange> changes,
                                      std::span<const Timestamp> cuts,
                                      std::span<const QuotaChange> terms, Timestamp now) {
    using std::chrono::floor;
    // A few keep their own times, so that a late report can't come between their units.
    constexpr std::size_t single_changes_max = 32;
    std::set<Timestamp> starts(cuts.begin(), cuts.end());
    starts.insert({Timestamp{}, floor<std::chrono::hours>(now), floor<std::chrono::minutes>(now)});
    for (const QuotaChange& change : terms) starts.insert(change.time);
    // Refunds come first, because they made the room for the payments. They go from the newest on,
    // so that a statement doesn't take a removed day's units for later ones.
    std::map<std::tuple<bool, Duration, std::string, bool>, UnitChange> merged;
    for (std::size_t i = 0; i < changes.size(); ++i) {
        const auto& [units, first, is_part, has_split] = changes[i];
        Timestamp start = units.used_at;
        // A change concerns the newest units up to its time. If a payment of 3 of a lot's 10 units
        // were merged with that of 20 older ones, it would pay all 10, and only 13 of the older.
        if (i >= single_changes_max && !is_part)
            start = std::max<Timestamp>(floor<std::chrono::days>(start),
                                        *std::prev(starts.upper_bound(start)));
        const bool is_payment = units.total() == 0;
        const Duration order = is_payment ? start.time_since_epoch() : -start.time_since_epoch();
        UnitChange& sum = merged[{is_payment, order, units.environment, has_split}];
        sum.has_split = has_split;
        sum.units.environment = units.environment;
        sum.units.used_at = std::max(sum.units.used_at, units.used_at);
        sum.units.add(units);
    }
    std::vector<UnitChange> ordered;
    ordered.reserve(merged.size());
    for (auto& [group, sum] : merged) ordered.push_back(std::move(sum));
    return ordered;
}

}}  // namespace keyledger::ledger
