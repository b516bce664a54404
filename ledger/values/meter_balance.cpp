#include "ledger/values/meter_balance.hpp"

#include "ledger/values/meters.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// Only a workspace that keeps replacing its meters gets there. Replays depend on this number.
constexpr std::size_t balances_kept = 256;

bool only_marks_use(const MeterBalance& balance) {
    return balance.credits == 0 && balance.counts.empty() && !is_built_in_meter(balance.meter);
}

}  // namespace

MeterBalances::MeterBalances(std::vector<MeterBalance> balances) {
    if (balances.empty()) return;
    if (!std::ranges::is_sorted(balances, {}, &MeterBalance::meter))
        std::ranges::sort(balances, {}, &MeterBalance::meter);
    assign(balances);
}

void MeterBalances::assign(std::span<const MeterBalance> balances) {
    all_ = std::make_shared<const List>(balances.begin(), balances.end());
}

bool MeterBalances::is_full() const {
    return all().size() >= balances_kept;
}

const MeterBalance* MeterBalances::find(std::string_view meter) const {
    const std::span<const MeterBalance> balances = all();
    if (balances.size() == 1) return balances[0].meter == meter ? balances.data() : nullptr;
    const auto found = std::ranges::lower_bound(balances, meter, {}, &MeterBalance::meter);
    return found != balances.end() && found->meter == meter ? &*found : nullptr;
}

void MeterBalances::restate(std::span<const MeterBalance> balances) {
    if (balances.empty()) return;
    if (empty() && balances.size() == 1) return assign(balances);
    if (balances.size() <= balances_kept &&
        std::ranges::equal(all(), balances, {}, &MeterBalance::meter, &MeterBalance::meter)) {
        assign(balances);
        return;
    }
    List next(all().begin(), all().end());
    for (const MeterBalance& balance : balances) {
        const auto place = std::ranges::lower_bound(next, balance.meter, {}, &MeterBalance::meter);
        if (place != next.end() && place->meter == balance.meter)
            *place = balance;
        else if (next.size() < balances_kept || !only_marks_use(balance))
            next.insert(place, balance);
        if (next.size() <= balances_kept) continue;
        if (const auto spare = std::ranges::find_if(next, only_marks_use); spare != next.end())
            next.erase(spare);
    }
    all_ = std::make_shared<const List>(std::move(next));
}

std::size_t RowMeters::stored_bytes() const {
    constexpr std::size_t own_bytes = 24, use_bytes = 48, balance_bytes = 12, count_bytes = 64;
    std::size_t bytes = own_bytes + exceeded.size();
    for (const MeterUse& use : uses) bytes += use_bytes + use.meter.size();
    for (const MeterBalance& balance : balances)
        bytes += balance_bytes + balance.meter.size() + balance.counts.size() * count_bytes;
    return bytes;
}

}}  // namespace keyledger::ledger
