#pragma once
// Restores and recoveries that no event records yet.
//
// A restored ledger must have the count and root of its backup, so the loss waits in a row of the
// family `meta` until the ledger goes on. Rebuilds, backups and older programs keep such a row, and
// it is never sent to another node.
//
//   "loss." kept made size cause (u64 each)   u64: the seq that its record was to get, or 0

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rules/lost_history.hpp"
#include "projections/tables/tables.hpp"

#include <vector>

namespace keyledger { inline namespace replication {

// Durably notes the cause, the backup and `kept` of `lost`.
Result<void, LogFault> note_loss(EventLog& log, LostHistory lost);
// The same for a loss after all events that the log has, including those in its Raft log.
Result<void, LogFault> note_loss_at_end(EventLog& log, LostHistory lost);

// Oldest first, and without their times.
std::vector<LostHistory> pending_losses(const EventLog& log);

bool is_sole_voter(const EventLog& log, const Tables& tables);

// Appends one record for each pending loss, however often it is interrupted. A node that can't
// decide alone leaves them pending. `tables` are restored from the log, which nobody serves.
Result<void, LogFault> record_pending_losses(EventLog& log, Tables& tables, const Clock& clock,
                                             Random& random);

}}  // namespace keyledger::replication
