#pragma once
// Checks that no hash in a partial export stands for a change of a key.
//
// The tree covers a removed event's hash, but not the stream that it claims. The ledger's own
// stream is safe, because the later DetailsRemoved continues its chain. A key's last event has no
// successor, so one of two things must rule it out:
//
// - Each stream with removed events goes on. Its next revision then says how many there were.
// - The newest seal matches the events. Hashes after it are safe only if the server kept running,
//   since it would have sealed a change long before a rule could reach that day.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/integrity/flaw.hpp"
#include "projections/integrity/seal_check.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace projections {

// A ledger that was just started or restored can be like this, so it is no proof of tampering.
inline constexpr const char* removal_is_unsealed =
    "was removed, and no later seal shows that it wasn't a change of a key: restart the server, "
    "and export again";

// The keys' heads just before the event `end`, which follows the last removed check. Reads all
// events up to there.
std::optional<SealCheck::State> heads_after_removal(const EventLog& log, std::uint64_t end);

// Takes all entries of an export, which must also pass a LedgerCheck.
class HiddenChangeCheck {
public:
    void add(std::string_view entry);
    Result<void, Flaw> finish(const EventLog& log) const;

private:
    bool matches_newest_seal(const EventLog& log) const;

    // The last event of each stream, if it was removed.
    std::optional<std::uint64_t> open_use_, open_read_;
    std::uint64_t removed_uses_end_ = 0;
    std::optional<SealLink> seal_;  // of the newest state
};

}}  // namespace keyledger::projections
