#include "ledger/rules/retention.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

// A summary that began under another rule may be removed after too early: the next one begins anew.
void evolve(RetentionState& state, const Envelope& envelope, const RetentionSet& set) {
    state.rule = set;
    state.revision += 1;
    state.set_seq = envelope.seq;
    state.set_at = envelope.time;
    state.open_summary.reset();
    state.next_part = 0;
}

void evolve(RetentionState& state, const Envelope& envelope, const UsageSummarized& summarized) {
    if (summarized.first == 0)
        state.open_summary = {.first_seq = envelope.seq,
                              .last_seq = envelope.seq,
                              .begun = envelope.time,
                              .ended = envelope.time};
    if (!state.open_summary) return;
    state.open_summary->last_seq = envelope.seq;
    state.open_summary->ended = envelope.time;
    state.next_part = summarized.next;
    if (summarized.next != 0) return;
    state.newest_summary = state.open_summary;
    state.open_summary.reset();
}

void evolve(RetentionState& state, const Envelope& envelope, const DetailsRemoved& removed) {
    state.removed[static_cast<std::size_t>(removed.details)] = {
        .until = removed.until, .before = removed.before, .seq = envelope.seq};
}

void evolve(RetentionState& state, const Envelope&, const EventsArchived& archived) {
    state.archived_until = std::max(state.archived_until, archived.until);
}

void evolve(RetentionState& state, const Envelope& envelope, const ValuesErased& erased) {
    evolve(state.recent_erasures, envelope, erased);
    state.erased_until = envelope.seq + 1;
}

void evolve(RetentionState& state, const Envelope&, const ErasureFinished& finished) {
    std::uint64_t& until = state.erasure_finished[finished.node];
    until = std::max(until, finished.until);
}

}}  // namespace keyledger::ledger
