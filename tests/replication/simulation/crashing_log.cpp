#include "tests/replication/simulation/crashing_log.hpp"

#include <cassert>

namespace keyledger {

Result<void, LogFault> CrashingLog::append(const LogBatch& batch) {
    if (torn_ && batch.durability == Durability::deferred) {
        RowChanges first;
        for (const Row& row : batch.rows)
            if (row.family == Family::raft) first.written.push_back(row);
        written_.emplace_back(first);
    }
    written_.emplace_back(batch);
    if (batch.durability == Durability::synced) synced_ = written_.size();
    return seen.append(batch);
}

Result<void, LogFault> CrashingLog::put(const std::vector<Row>& rows) {
    return change({.erased = {}, .written = rows}, Durability::deferred);
}

// It isn't synced here, or snapshots would hide what other writes lose.
Result<void, LogFault> CrashingLog::ingest(const std::function<void(const RowSink&)>& rows) {
    std::vector<Row> taken;
    rows([&](Family family, std::string_view key, std::string_view value) {
        taken.push_back({family, std::string(key), std::string(value)});
    });
    return put(taken);
}

Result<void, LogFault> CrashingLog::erase(Family family, std::string_view from,
                                          std::string_view until) {
    return change({.erased = {{family, std::string(from), std::string(until)}}, .written = {}},
                  Durability::deferred);
}

Result<void, LogFault> CrashingLog::change(const RowChanges& changes, Durability durability) {
    written_.emplace_back(changes);
    if (durability == Durability::synced) synced_ = written_.size();
    return seen.change(changes, durability);
}

std::unique_ptr<CrashingLog> CrashingLog::crashed(std::size_t kept, std::size_t skipped) const {
    assert(kept <= unsynced());
    auto found = std::make_unique<CrashingLog>();
    for (std::size_t i = 0; i < synced_ + kept; ++i) {
        if (i >= synced_ && i < synced_ + skipped) continue;
        const auto* batch = std::get_if<LogBatch>(&written_[i]);
        if (batch && batch->first_seq == found->next_seq())
            (void)found->append(*batch);
        else if (batch)
            (void)found->change({batch->erased, batch->rows}, Durability::deferred);
        else
            (void)found->change(std::get<RowChanges>(written_[i]), Durability::deferred);
    }
    found->torn_ = torn_;
    found->synced_ = found->written_.size();
    return found;
}

}  // namespace keyledger
