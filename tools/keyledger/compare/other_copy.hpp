#pragma once
// Reads the events of another copy of the ledger, from its data directory or from an export.

#include "http/json/json_document.hpp"
#include "ledger/base/result.hpp"
#include "ledger/rules/event.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

struct OtherEvent {
    std::uint64_t seq = 0;
    std::string type;
    // Builds the event as the API shows it, or nothing if it is damaged. Most events are in both
    // copies, so nobody asks for theirs.
    std::function<std::optional<JsonValue>()> document;
};
OtherEvent other_event_of(Event event);

// Returns false to stop the reading.
using TakeOtherEvent = std::function<bool(OtherEvent)>;

// `from` is a data directory, a backup, or a file of `audit export` or `events -o ndjson`. It is
// only read.
Result<void, Failure> read_other_copy(const std::string& from, const TakeOtherEvent& take);

}}  // namespace keyledger::tools
