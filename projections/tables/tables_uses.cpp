// How the tables take in the rows of KeysUsed events.

#include "ledger/base/thread_pace.hpp"
#include "ledger/base/workers.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/judge.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <cassert>

namespace keyledger { inline namespace projections {
namespace {

const KeysUsed& uses_in(const Event* event) {
    return std::get<KeysUsed>(event->body);
}

// The first event from `place` on that doesn't continue a key of the event before it.
std::size_t next_key_boundary(std::span<const Event* const> events, std::size_t place) {
    while (place > 0 && place < events.size() &&
           uses_in(events[place - 1]).rows.back().key == uses_in(events[place]).rows.front().key)
        ++place;
    return place;
}

}  // namespace

// Touches only the entries of the rows' keys, and what is atomic or has a lock.
void Tables::apply_rows(std::uint64_t seq, const KeysUsed& used, AppliedRows& applied) {
    const bool counted_here = used.flush.node == own_.node && used.flush.boot == own_.boot;
    KeyState state;
    for (const UseRow& row : used.rows) {
        const auto place = static_cast<std::size_t>(&row - used.rows.data());
        if (place % uses_expected_at_once == 0) expect_uses(std::span(used.rows).subspan(place));
        applied.last = std::max(applied.last, row.last);
        KeyEntry& entry = key_entry(row.key);
        if (holds(entry, seq)) continue;
        const bool counts_rate = !counted_here && row.spent > 0;
        const QuotaLimit* quota = nullptr;
        if (counts_rate || used.flush.number == 0) {
            entry.read(state);
            quota = quota_spent_by(used, state);
        }
        KeyUse use = entry.use();
        evolve(use, row, quota, seq);
        if (const PackedUse* old = exchange_use(entry, use)) applied.replaced.push_back(old);
        secret_uses_.add(seq, row);
        if (!counts_rate) continue;
        const WorkspaceState& workspace = *entry.workspace.state.load(std::memory_order_relaxed);
        const RateLimit* rate = effective_rate_limit(state, workspace.document);
        if (rate) entry.rate.add(row.spent, *rate, row.last);
        if (state.settings.account) count_account_rate(*state.settings.account, row);
    }
}

void Tables::count_account_rate(const KeyId& id, const UseRow& row) {
    const KeyEntry* account = find_key(id);
    if (!account) return;  // the key's record came from a snapshot, and is newer than the event
    const std::optional<RateLimit> rate = account->state().settings.rate_limit;
    if (rate) account->rate.add(row.spent, *rate, row.last);
}

void Tables::finish_rows(const FlushTag& flush, const AppliedRows& applied) {
    for (const PackedUse* old : applied.replaced) reclaimer_.retire(old);
    if (flush.number == 0) return;
    NodeRun& run = runs_[flush.node];
    run.last_flush = std::max(run.last_flush, flush.number);
    run.last_counted = std::max(run.last_counted, applied.last);
}

void Tables::apply_uses(std::uint64_t seq, const KeysUsed& used) {
    if (seq < rows_applied_until_) return;
    use_tail_.add(seq, used);
    AppliedRows applied;
    applied.replaced.reserve(used.rows.size());
    apply_rows(seq, used, applied);
    finish_rows(used.flush, applied);
}

void Tables::apply_rows_ahead(std::span<const Event* const> flush) {
    std::size_t rows = 0;
    for (const Event* event : flush) rows += uses_in(event).rows.size();
    const std::size_t parts = parts_for(rows, part_rows_min);
    if (parts == 1) return;
    assert(flush.front()->envelope.seq == next_seq_);
    show_changed();
    use_tail_.add_all(flush, parts);
    std::vector<AppliedRows> applied(parts);
    for_each_part(parts, [&](std::size_t part) {
        const std::size_t begin = next_key_boundary(flush, flush.size() * part / parts);
        const std::size_t end = next_key_boundary(flush, flush.size() * (part + 1) / parts);
        AppliedRows own;  // neighbours in `applied` share a cache line
        for (const Event* event : flush.subspan(begin, end - begin)) {
            give_way();
            apply_rows(event->envelope.seq, uses_in(event), own);
        }
        applied[part] = std::move(own);
    });
    for (const AppliedRows& part : applied) finish_rows(uses_in(flush.front()).flush, part);
    rows_applied_until_ = next_seq_ + flush.size();
}

}}  // namespace keyledger::projections
