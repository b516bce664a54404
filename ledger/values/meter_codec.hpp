#pragma once
// Meters, named limits and balances as the records of ledger/base/fields.hpp. Events hold RowMeters
// and MeterBalances in this form, so theirs is as final as event.capnp.

#include "ledger/base/fields.hpp"
#include "ledger/values/meter_balance.hpp"
#include "ledger/values/named_limit.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

void fields(auto& io, MaybeConst<Meter> auto& meter) {
    auto& [name, scopes] = meter;
    io(name, scopes);
}

void fields(auto& io, MaybeConst<MeterAmount> auto& amount) {
    auto& [meter, units] = amount;
    io(meter, units);
}

void fields(auto& io, MaybeConst<NamedLimit> auto& limit) {
    auto& size = limit.allowance;
    io.up_to(limit.kind, LimitKind::quota);
    io.up_to(size.unit, CalendarUnit::year);
    io(limit.name, limit.meter, size.limit, size.window, size.time_zone, size.anchor,
       size.overdraft, limit.is_per_key, limit.except, limit.overage);
}

void fields(auto& io, MaybeConst<OwnLimit> auto& own) {
    io.up_to(own.parts, all_limit_parts);
    io(own.values);
}

void fields(auto& io, MaybeConst<MeterCount> auto& count) {
    auto& [counter, window, used, from_credits, overage, ended_window, ended_spent, awaits_recount,
           is_main] = count;
    io.numbers(counter, window, used, from_credits, overage, ended_window, ended_spent,
               awaits_recount, is_main);
}

void fields(auto& io, MaybeConst<MeterBalance> auto& balance) {
    auto& [meter, credits, counts] = balance;
    io(meter, credits, counts);
}

inline void fields(FieldWriter& out, const MeterBalances& balances) {
    out(balances.all());
}

inline void fields(FieldReader& in, MeterBalances& balances) {
    std::vector<MeterBalance> all;
    in(all);
    in.require(std::ranges::adjacent_find(all, std::greater_equal(), &MeterBalance::meter) ==
               all.end());
    if (!in.failed()) balances = MeterBalances(std::move(all));
}

void fields(auto& io, MaybeConst<MeterUse> auto& use) {
    auto& [meter, units, places, from_credits, overage, used_at] = use;
    io(meter);
    io.numbers(units, places, from_credits, overage);
    io(used_at);
}

void fields(auto& io, MaybeConst<RowMeters> auto& row) {
    auto& [uses, balances, exceeded, uncounted_checks] = row;
    io(uses, balances, exceeded, uncounted_checks);
}

}}  // namespace keyledger::ledger
