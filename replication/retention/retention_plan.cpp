#include "replication/retention/retention_plan.hpp"

#include "ledger/proof/tiles.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace replication {
namespace {

// Uses may come in this much later.
Timestamp end_of_stated(Timestamp begun) {
    return midnight_of(begun - summary_hour);
}

std::uint64_t whole_bundles(std::uint64_t until) {
    return until / tile_width_max * tile_width_max;
}

}  // namespace

Timestamp midnight_of(Timestamp time) {
    return std::chrono::floor<std::chrono::days>(time);
}

bool is_summary_due(const RetentionState& state, Timestamp now) {
    if (state.rule.uses == Duration{}) return false;
    const auto& newest = state.newest_summary;
    if (state.open_summary || !newest || newest->first_seq < state.set_seq) return true;
    return newest->begun < midnight_of(now - summary_hour) + summary_hour;
}

bool states_until(Timestamp before, Timestamp begun) {
    return before <= end_of_stated(begun);
}

std::optional<DetailsRemoved> due_removal(const RetentionState& state, Details details,
                                          Timestamp now, const EventTimes& events) {
    const Duration kept = state.kept(details);
    if (kept == Duration{} || now < state.set_at + second_thoughts) return {};
    if (state.jumped_at != Timestamp{} && now < state.jumped_at + pause_after_jump) return {};
    // No event has recorded this jump yet.
    if (now - events.newest >= time_jump_min) return {};
    Timestamp before = midnight_of(now - kept);
    if (details == Details::uses) {
        // Only what a summary under this rule has stated, with the uses that came in late.
        const auto& summary = state.newest_summary;
        if (!summary || summary->first_seq < state.set_seq) return {};
        if (now < summary->ended + second_thoughts) return {};
        before = std::min(before, end_of_stated(summary->begun));
    }
    return removal_before(state, details, before, events);
}

EventTimes event_times(const History& history, std::uint64_t newest) {
    EventTimes events;
    events.first_from = [&history, newest](Timestamp time) {
        return history.seq_from(time, newest);
    };
    events.time_of = [&history, newest](std::uint64_t seq) {
        const auto event = history.event(std::min(seq, newest));
        return event ? event->event.envelope.time : Timestamp{};
    };
    return events;
}

std::optional<DetailsRemoved> removal_before(const RetentionState& state, Details details,
                                             Timestamp before, const EventTimes& events) {
    const RemovedRange& last = state.removal(details);
    if (before <= last.before) return {};
    std::uint64_t until = events.first_from(before);
    if (state.rule.needs_archive && until > state.archived_until) {
        // Whole days only: a day's numbers come from its details or from summaries, never both.
        before = std::min(before, midnight_of(events.time_of(state.archived_until)));
        until = std::min(state.archived_until, events.first_from(before));
    }
    until = whole_bundles(until);
    if (until <= last.until || before <= last.before) return {};
    return DetailsRemoved{.details = details, .until = until, .before = before};
}

}}  // namespace keyledger::replication
