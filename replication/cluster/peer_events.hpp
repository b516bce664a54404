#pragma once
// Events on their way to a node that lacks them.

#include "ledger/log/event_log.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

struct EventsWanted {
    std::uint64_t from = 0, until = 0;  // until: the first that is not wanted
};

std::string encode_wanted(const EventsWanted& wanted);
std::optional<EventsWanted> decode_wanted(std::string_view bytes);

// So many bytes at a time; one event may be more.
inline constexpr std::size_t events_piece_bytes = std::size_t{4} * 1024 * 1024;

// As many of them as one piece holds, from the first on; empty where that one can't be read.
// Waits for the disk.
std::string read_piece(const EventLog& log, const EventsWanted& wanted);
// Nothing if the bytes are no piece, or hold no event.
std::optional<std::vector<StoredEvent>> decode_piece(std::string_view bytes);

}}  // namespace keyledger::replication
