#include "projections/usage/old_runs.hpp"

#include <algorithm>
#include <optional>
#include <variant>

namespace keyledger { inline namespace projections {

OldRuns::OldRuns(const History& history, const Tables& tables)
    : history_(history), events_(tables.event_index()), unread_{0, tables.applied() + 1} {
    events_.add({.events = class_of(LedgerStarted{})});
    events_.add({.events = class_of(LedgerStopped{})});
}

bool OldRuns::read_on() {
    constexpr int reads_max = 256;
    for (int read = 0; read < reads_max && !is_complete(); ++read, ++unread_.from) {
        unread_.from = events_.first_in(unread_).value_or(unread_.until);
        if (is_complete()) break;
        const std::optional<PastEvent> past = history_.event(unread_.from);
        if (!past) return false;
        take(past->event);
    }
    return true;
}

void OldRuns::take(const Event& event) {
    const std::uint64_t seq = event.envelope.seq;
    if (const auto* stopped = std::get_if<LedgerStopped>(&event.body)) end_run(stopped->node, seq);
    const auto* started = std::get_if<LedgerStarted>(&event.body);
    if (!started) return;
    end_run(started->node, seq);
    // Release 0.3.0 calls itself 0.2.0, and 0.1.0 wrote no summaries.
    if (started->version.starts_with("0.2.")) {
        open_[started->node] = {seq, unread_.until};
        return;
    }
    for (auto& [node, run] : open_) run.until = std::min(run.until, seq);
}

void OldRuns::end_run(std::uint64_t node, std::uint64_t seq) {
    if (const auto run = open_.extract(node)) ended_.push_back({run.mapped().from, seq});
}

bool OldRuns::contains(std::uint64_t seq) const {
    const auto has_it = [seq](const SeqRange& run) { return run.from <= seq && seq < run.until; };
    return std::ranges::any_of(ended_, has_it) ||
           std::ranges::any_of(open_, [&](const auto& entry) { return has_it(entry.second); });
}

}}  // namespace keyledger::projections
