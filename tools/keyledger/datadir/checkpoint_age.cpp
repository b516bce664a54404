#include "tools/keyledger/datadir/checkpoint_age.hpp"

#include "ledger/stored/event_codec.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <variant>

namespace keyledger { inline namespace tools {
namespace {

// A disk that stalls may hold up a signature, and with it the end of the process.
constexpr Duration signed_within = std::chrono::minutes(1);
// What lies between two events beyond this may be a clock that was set, or a machine that slept.
constexpr Duration clock_step = std::chrono::seconds(5);

// Whether there were other members since then: so this was one node of several.
bool tells_of_others(const EventLog& log, std::uint64_t from) {
    const auto is_other = [self = node_id(log)](const auto* of) { return of && of->node != self; };
    const std::unique_ptr<EventCursor> cursor = log.scan(from);
    while (const auto item = cursor->next()) {
        const auto event = decode(item->leaf, item->personal);
        if (!event) return false;
        if (holds_alternative<NodeRemoved>(event->body)) return true;
        if (is_other(get_if<NodeAdded>(&event->body))) return true;
        if (is_other(get_if<LedgerStarted>(&event->body))) return true;
    }
    return false;
}

}  // namespace

CheckpointAge age_of(const EventLog& log, const TreeHead& checkpoint, const std::string& file) {
    const std::uint64_t size = log.next_seq();
    const std::uint64_t from = std::max(checkpoint.size, copied_until(log));
    // One node of several is shown checkpoints by the one that leads, and may have missed some;
    // that one also tells it when its history is another.
    if (from >= size || is_one_of_several(log)) return {};
    const std::string covers = file + " is out of date: it covers " +
                               std::to_string(checkpoint.size) + " of " + std::to_string(size) +
                               " events, but ";
    const std::unique_ptr<EventCursor> cursor = log.scan(from);
    std::optional<Timestamp> before;
    Duration took{};
    bool stopped = false, started = false;
    while (const auto item = cursor->next()) {
        const auto event = decode(item->leaf, item->personal);
        if (!event) return {};  // whoever replays it says so
        const Timestamp time = event->envelope.time;
        took += before ? std::min(time - *before, clock_step) : Duration{};
        before = time;
        const bool had_time = !started && took > signed_within;
        const bool had_signed = started && event->envelope.stream.kind != StreamKind::ledger;
        if (had_time || had_signed) {
            if (tells_of_others(log, from)) return {};
            return {covers + (had_time ? "the server ran long enough after that to sign a newer one"
                                       : "a later start must have signed a newer one"),
                    {}};
        }
        started = started || holds_alternative<LedgerStarted>(event->body);
        const auto* stop = get_if<LedgerStopped>(&event->body);
        stopped = stop && stop->node == node_id(log);
    }
    return {
        {},
        stopped
            ? covers + "the server stopped cleanly afterwards, and should have signed a newer one"
            : std::string()};
}

}}  // namespace keyledger::tools
