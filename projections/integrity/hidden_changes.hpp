#pragma once
// Checks that no hash in a partial export stands for a change of a key.
//
// The tree covers a removed event's hash, but not the stream that it claims. The ledger's own
// stream is safe, because the later DetailsRemoved continues its chain. A key's last event has no
// successor, so one of two things must rule it out:
//
// - Each stream with removed events goes on. Its next revision then says how many there were.
// - The newest seal could be compared. A server seals each change before a rule can reach its day.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/integrity/flaw.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace projections {

// An idle ledger can end up like this too, so it is no proof of tampering.
inline constexpr const char* removal_is_unsealed =
    "was removed, and no later seal shows that it wasn't a change of a key: restart the server, "
    "and export again";

// Takes all entries of an export, which must also pass a LedgerCheck.
class HiddenChangeCheck {
public:
    void add(std::string_view entry);
    Result<void, Flaw> finish(const EventLog& log) const;

private:
    bool is_newest_seal_compared(const EventLog& log) const;

    // The last event of each stream, if it was removed.
    std::optional<std::uint64_t> open_use_, open_read_;
    std::uint64_t removed_uses_end_ = 0, sealed_end_ = 0;
};

}}  // namespace keyledger::projections
