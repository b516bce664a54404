#include "replication/commit/pending_flushes.hpp"

#include "ledger/rules/evolve.hpp"

#include <algorithm>
#include <span>

namespace keyledger { inline namespace replication {
namespace {

// Each run adds a search to every look-up, so there are few, and only large events begin one.
constexpr std::size_t flush_runs_max = 4;
constexpr std::size_t run_rows_min = 64;

const std::vector<UseRow>& flushed_rows(const SealedEvent& sealed) {
    return get<KeysUsed>(sealed.event.body).rows;
}

}  // namespace

bool PendingFlushes::add_last(const std::vector<SealedEvent>& events) {
    const auto* used = get_if<KeysUsed>(&events.back().event.body);
    if (!used || used->flush.number == 0 || used->rows.empty()) return false;
    const std::vector<UseRow>& rows = used->rows;
    const std::size_t last = events.size() - 1;
    const bool continues = !runs_.empty() && runs_.back().end == last &&
                           flushed_rows(events[last - 1]).back().key <= rows.front().key;
    const bool may_begin = runs_.size() < flush_runs_max && rows.size() >= run_rows_min;
    if (!continues && !may_begin) return false;
    // A leader sorts each flush, but a follower doesn't take its word for it.
    if (!std::ranges::is_sorted(rows, {}, &UseRow::key)) return false;
    events_ = &events;
    if (!continues) runs_.push_back({last, last});
    runs_.back().end += 1;
    return true;
}

void PendingFlushes::catch_up(const KeyId& key, KeyUse& use) const {
    const auto last_key = [](const SealedEvent& sealed) { return flushed_rows(sealed).back().key; };
    for (const Run& run : runs_) {
        const auto events = std::span(*events_).subspan(run.begin, run.end - run.begin);
        for (auto at = std::ranges::lower_bound(events, key, {}, last_key);
             at != events.end() && flushed_rows(*at).front().key <= key; ++at) {
            const std::uint64_t seq = at->event.envelope.seq;
            if (seq <= use.last_seq) continue;
            const std::vector<UseRow>& rows = flushed_rows(*at);
            for (auto row = std::ranges::lower_bound(rows, key, {}, &UseRow::key);
                 row != rows.end() && row->key == key; ++row)
                evolve(use, *row, nullptr, seq);  // the row states what it takes
        }
    }
}

}}  // namespace keyledger::replication
