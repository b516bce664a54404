#include "replication/commit/applier.hpp"

#include "ledger/base/thread_pace.hpp"

#include <vector>

namespace keyledger { inline namespace replication {
namespace {

const KeysUsed& flushed_in(const Event& event) {
    return std::get<KeysUsed>(event.body);
}

// Those at the start of `events` that are of one flush, and sorted by key throughout.
std::vector<const Event*> leading_flush(std::span<const SealedEvent> events) {
    std::vector<const Event*> flush;
    for (const SealedEvent& sealed : events) {
        if (!sealed.is_sorted_flush) break;
        if (!flush.empty()) {
            const KeysUsed& before = flushed_in(*flush.back());
            const KeysUsed& next = flushed_in(sealed.event);
            if (next.flush != before.flush || next.rows.front().key < before.rows.back().key) break;
        }
        flush.push_back(&sealed.event);
    }
    return flush;
}

}  // namespace

void Applier::show(std::span<const SealedEvent> events) {
    for (std::size_t i = 0, flush_end = 0; i < events.size(); ++i) {
        if (i >= flush_end && events[i].is_sorted_flush) {
            const std::vector<const Event*> flush = leading_flush(events.subspan(i));
            tables_.apply_rows_ahead(flush);
            flush_end = i + flush.size();
        }
        if (i < flush_end) give_way();
        tables_.apply(events[i].event, events[i].leaf);
    }
    tables_.publish();
    log_.set_ledger_time(tables_.ledger_time());
    for (const SealedEvent& sealed : events) {
        const auto* removed = std::get_if<DetailsRemoved>(&sealed.event.body);
        if (removed && removed->details == Details::uses)
            log_.set_details_from(removed->before, removed->until);
    }
    signal_.notify();
}

}}  // namespace keyledger::replication
