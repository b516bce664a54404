#include "replication/cluster/peer_events.hpp"

#include "ledger/base/fields.hpp"
#include "replication/raft/entry_codec.hpp"

namespace keyledger { inline namespace replication {

void fields(auto& io, MaybeConst<EventsWanted> auto& wanted) {
    io(wanted.from, wanted.until);
}

std::string encode_wanted(const EventsWanted& wanted) {
    return encode_fields(wanted, fixed_integers);
}

std::optional<EventsWanted> decode_wanted(std::string_view bytes) {
    return decode_fields<EventsWanted>(bytes, fixed_integers);
}

std::string read_piece(const EventLog& log, const EventsWanted& wanted) {
    std::vector<StoredEvent> events;
    std::size_t bytes = 0;
    const auto cursor = log.scan(wanted.from);
    for (std::uint64_t seq = wanted.from; seq < wanted.until && bytes < events_piece_bytes; ++seq) {
        const auto item = cursor->next();
        if (!item || item->seq != seq) break;
        events.push_back({std::string(item->leaf), std::string(item->personal)});
        bytes += item->leaf.size() + item->personal.size();
    }
    return events.empty()
               ? std::string()
               : encode_entry({.term = 0, .first_seq = wanted.from, .proposer = {}}, events);
}

std::optional<std::vector<StoredEvent>> decode_piece(std::string_view bytes) {
    auto events = decode_entry_events(bytes);
    if (!events || events->empty()) return {};
    return events;
}

}}  // namespace keyledger::replication
