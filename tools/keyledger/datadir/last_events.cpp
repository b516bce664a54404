#include "tools/keyledger/datadir/last_events.hpp"

#include "ledger/stored/event_codec.hpp"
#include "projections/indexes/index_rows.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <variant>

namespace keyledger { inline namespace tools {

std::optional<std::string> told_of_last_events(const EventLog& log) {
    const std::size_t behind = events_behind(log).size();
    if (behind == 0) return {};
    return grouped(behind) + " more " + (behind == 1 ? "event is" : "events are") +
           " still in the Raft log, until the next start";
}

std::optional<std::string> wants_a_start(const std::string& data, const EventLog& log,
                                         const TreeHead& checkpoint) {
    if (checkpoint.size <= log.next_seq() || contradiction_with_tail(log, checkpoint)) return {};
    return data + " was not shut down cleanly; start the server once to restore its last events";
}

std::optional<std::string> other_key_than_stated(const EventLog& log,
                                                 std::span<const VerifierKey> keys) {
    std::optional<std::string> named = log.row(Family::meta, log_key_row);
    for (const StoredEvent& stored : events_behind(log)) {
        const auto event = decode(stored.leaf, stored.personal);
        const auto* rotated = event ? get_if<LogKeyRotated>(&event->body) : nullptr;
        if (rotated) named = rotated->after;
    }
    const auto is_it = [&](const VerifierKey& key) { return to_text(key) == *named; };
    if (!named || std::ranges::any_of(keys, is_it)) return {};
    return "this signing key was replaced (event LogKeyRotated): copy the current log.key there, "
           "from another voter or from your saved copy. Only if it is lost, `keyledger recover "
           "--force-new-cluster` continues as a separate ledger";
}

}}  // namespace keyledger::tools
