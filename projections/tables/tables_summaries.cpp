// What the events of retention_facts.hpp change in the tables (declared in tables.hpp).

#include "ledger/rules/erasure.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <memory>
#include <vector>

namespace keyledger { inline namespace projections {

// Where nothing was removed before, it changes nothing.
void Tables::apply_summary(const Event& event, const UsageSummarized& summarized) {
    const std::uint64_t seq = event.envelope.seq;
    if (summarized.first == 0 && missing_ == MissingDetails::not_stated)
        missing_ = MissingDetails::being_stated;
    for (const StatedUse& row : summarized.rows) {
        KeyEntry& entry = key_entry(row.key);
        const bool is_told = quota_leases(row.key) == row.leases;
        set_quota_leases(row.key, row.leases);
        for (const StatedSecret& secret : row.secrets) secret_uses_.state(row.key, secret);
        if (holds(entry, seq)) continue;
        if (is_told && entry.use() == row.use) continue;
        set_use(entry, row.use);
        if (missing_ == MissingDetails::none) summary_mismatches_ += 1;
    }
    for (const StatedRun& stated : summarized.runs) {
        const auto found = runs_.find(stated.node);
        if (found == runs_.end() || found->second.boot != stated.boot) continue;
        NodeRun& run = found->second;
        run.last_flush = std::max(run.last_flush, stated.last_flush);
        run.last_counted = std::max(run.last_counted, stated.last_counted);
    }
    if (summarized.next == 0 && missing_ == MissingDetails::being_stated)
        missing_ = MissingDetails::none;
}

// The key's revision stays: none of its events says so.
void Tables::apply_erasure(std::uint64_t seq, const ValuesErased& erased) {
    for (const ErasedKey& one : erased.keys) {
        KeyEntry& entry = key_entry(one.key);
        if (one.lost == 0 || holds(entry, seq)) continue;
        KeyState state = entry.state();
        evolve(state.settings, one);
        set_state(entry, state);
    }
}

// A wrong clock shows as a jump: nothing is removed for some time after one.
void Tables::note_time(Timestamp time) {
    if (next_seq_ > 1 && time - ledger_time() >= time_jump_min) {
        auto retention = std::make_shared<RetentionState>(*retention_.load());
        retention->jumped_at = time;
        retention_.store(std::move(retention));
    }
    ledger_time_.store(time.time_since_epoch().count(), std::memory_order_release);
}

}}  // namespace keyledger::projections
