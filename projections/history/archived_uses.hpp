#pragma once
// A partial export that extends an archive has all checks up to its first hash, although the
// ledger has removed them. Only the replay of such an export writes this row.

#include "ledger/base/bytes.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/indexes/index_rows.hpp"

namespace keyledger { inline namespace projections {

inline Row archived_uses_row(std::uint64_t until) {
    Row row{Family::meta, "details.archived", {}};
    append_u64(row.value, until);
    return row;
}

// From which event on the log has all checks before the event `end`.
inline std::uint64_t first_kept_use(const EventLog& log, std::uint64_t end) {
    const std::uint64_t removed = removed_uses(log).until;
    if (end > removed) return removed;
    const std::optional<std::string> archived = log.row(Family::meta, archived_uses_row(0).key);
    return archived && end <= load_u64(*archived) ? 0 : removed;
}

}}  // namespace keyledger::projections
