#include "ledger/rules/units.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace ledger {

bool LotFilter::matches(const Lot& lot) const {
    return lot.units > 0 && lot.first <= until && (!paid || lot.paid == paid) &&
           (!environment || lot.paid == Paid::unstated || lot.environment == environment);
}

std::size_t LotList::end_at(Timestamp time) const {
    return static_cast<std::size_t>(std::ranges::upper_bound(lots_, time, {}, &Lot::first) -
                                    lots_.begin());
}

void LotList::add(Lot lot) {
    if (lot.units == 0) return;
    const auto order = [](const Lot& one) {
        return std::tuple(one.first, one.last, one.paid != Paid::unstated, one.paid,
                          std::string_view(one.environment), !one.is_opening);
    };
    const auto place = std::ranges::lower_bound(lots_, order(lot), {}, order);
    if (place != lots_.end() && order(*place) == order(lot))
        place->units += lot.units;
    else
        lots_.insert(place, std::move(lot));
}

std::uint64_t LotList::take(const LotFilter& filter, std::uint64_t units,
                            std::optional<Paid> becomes) {
    std::uint64_t opening = 0;
    std::vector<Lot> changed;
    for (std::size_t i = end_at(filter.until); units > 0 && i-- > 0;) {
        if (!filter.matches(lots_[i])) continue;
        Lot taken = lots_[i];
        taken.units = std::min(units, taken.units);
        units -= taken.units;
        lots_[i].units -= taken.units;
        if (becomes)
            changed.emplace_back(std::move(taken)).paid = *becomes;
        else if (taken.is_opening)
            opening += taken.units;
    }
    for (Lot& lot : changed) add(std::move(lot));
    // The quota has counted the units of an opening bill in other rows.
    if (opening > 0) remove({.paid = Paid::unstated, .until = filter.until}, opening);
    while (!lots_.empty() && lots_.back().units == 0) lots_.pop_back();
    return units;
}

std::uint64_t LotList::remove(const LotFilter& filter, std::uint64_t units) {
    return take(filter, units, std::nullopt);
}

void LotList::change(const PaidUnits& change) {
    PaidUnits left = change;
    for (const Paid from : {Paid::overage, Paid::credits, Paid::plan}) {
        std::int64_t& less = paid_part(left, from);
        if (less >= 0) continue;
        const LotFilter filter{change.environment, from, change.used_at};
        for (const Paid to : {Paid::overage, Paid::credits, Paid::plan}) {
            const std::int64_t moved = std::min(-less, paid_part(left, to));
            if (moved <= 0) continue;
            take(filter, static_cast<std::uint64_t>(moved), to);
            less += moved;
            paid_part(left, to) -= moved;
        }
        const std::uint64_t missing = remove(filter, static_cast<std::uint64_t>(-less));
        // What a customer had used before they became one is refunded as the plan's.
        if (from == Paid::plan) remove({.paid = Paid::unstated, .until = filter.until}, missing);
    }
}

const Lot* LotList::newest(const LotFilter& filter) const {
    for (std::size_t i = end_at(filter.until); i-- > 0;)
        if (filter.matches(lots_[i])) return &lots_[i];
    return nullptr;
}

std::uint64_t LotList::sum(const LotFilter& filter, std::uint64_t enough, Timestamp since) const {
    std::uint64_t units = 0;
    for (std::size_t i = end_at(filter.until); units < enough && i-- > 0 && lots_[i].last >= since;)
        if (filter.matches(lots_[i])) units += lots_[i].units;
    return std::min(units, enough);
}

std::int64_t& paid_part(PaidUnits& units, Paid paid) {
    if (paid == Paid::credits) return units.from_credits;
    return paid == Paid::overage ? units.overage : units.from_plan;
}

PaidUnits paid_units_of(const UseRow& row) {
    const BilledUse& bill = *row.billed;
    const auto total = static_cast<std::int64_t>(bill.units - bill.refunded - bill.refunded_late);
    return {.environment = bill.environment,
            .used_at = row.used_at,
            .is_opening = bill.units > row.cost,
            .from_plan = total - bill.from_credits - bill.overage,
            .from_credits = bill.from_credits,
            .overage = bill.overage};
}

}}  // namespace keyledger::ledger
