#include "tests/replication/simulation/simulated_disk.hpp"

#include <cassert>

namespace keyledger {

Result<void, LogFault> SimulatedDisk::change(const RowChanges& changes, Durability durability) {
    unsynced_.push_back(changes);
    if (durability == Durability::synced) sync_first(writes());
    return seen.change(changes, durability);
}

std::optional<std::string> SimulatedDisk::durable_row(Family family, const std::string& key) const {
    const auto found = durable_.find({family, key});
    if (found == durable_.end()) return std::nullopt;
    return found->second;
}

void SimulatedDisk::sync_first(std::size_t count) {
    for (; synced_ < count; ++synced_, unsynced_.pop_front()) make(unsynced_.front(), durable_);
}

void SimulatedDisk::crash(std::size_t kept) {
    assert(kept <= unsynced_.size());
    unsynced_.resize(kept);
    sync_first(writes());
    RowChanges anew;
    for (const Family family : {Family::raft, Family::meta})
        anew.erased.push_back({family, "", "\xff"});
    for (const auto& [place, value] : durable_)
        anew.written.push_back({place.first, place.second, value});
    (void)seen.change(anew, Durability::synced);
}

void SimulatedDisk::make(const RowChanges& changes, Rows& rows) {
    for (const auto& [family, from, until] : changes.erased) {
        if (from >= until) continue;
        rows.erase(rows.lower_bound({family, from}), rows.lower_bound({family, until}));
    }
    for (const Row& row : changes.written) rows.insert_or_assign({row.family, row.key}, row.value);
}

}  // namespace keyledger
