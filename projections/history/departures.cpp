#include "projections/history/departures.hpp"

#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <optional>

namespace keyledger { inline namespace projections {

Departures::Departures(const EventLog& log, const EventIndex& index, std::uint32_t workspace,
                       std::uint64_t end)
    : log_(log), changes_(index), unread_end_(end) {
    changes_.add({.events = class_of(KeyChanged{}), .workspace = workspace});
}

std::vector<Departure> Departures::from(const KeyState& account, Timestamp since) {
    read_back_to(std::max(since, account.created_at));
    std::vector<Departure> found = by_account_[account.id];
    std::erase_if(found, [since](const Departure& one) { return one.time < since; });
    found.resize(std::min(found.size(), departures_max));
    return found;
}

void Departures::read_back_to(Timestamp since) {
    for (; oldest_read_ >= since && reads_left_ > 0; --reads_left_) {
        const std::optional<std::uint64_t> seq = changes_.last_in({0, unread_end_});
        unread_end_ = seq.value_or(0);
        if (!seq) return;
        const std::optional<StoredEvent> stored = log_.read(*seq);
        const std::optional<Event> event = stored ? decode(stored->leaf, {}) : std::nullopt;
        const auto* changed = event ? std::get_if<KeyChanged>(&event->body) : nullptr;
        if (!changed) continue;
        oldest_read_ = event->envelope.time;
        if (changed->has(Setting::account) && changed->before.account)
            by_account_[*changed->before.account].push_back({changed->key, *seq, oldest_read_});
    }
}

}}  // namespace keyledger::projections
