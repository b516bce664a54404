#pragma once
// This program reads ledgers of every format, but decides only by the rules of those that it
// writes. So whoever may decide first moves an older ledger, in a batch of its own: the leader, or
// a stopped node that is the only voter. It doesn't wait for the other nodes, since a dead one
// would block the move. A node that can't read the new format gets no link.

#include "ledger/rules/command.hpp"
#include "ledger/values/ledger_format.hpp"
#include "projections/integrity/loss_finder.hpp"
#include "projections/tables/tables.hpp"

#include <string_view>

namespace keyledger { inline namespace replication {

inline bool has_old_format(const Tables& tables) {
    return tables.known_format() < ledger_format_oldest_written;
}

// Its request ID tells it from the move that some releases made at a ledger's first start, before
// which no request can have gone unrecorded.
inline Submission leave_old_format() {
    Submission move;
    move.command = RaiseFormat{ledger_format_oldest_written};
    move.request_id = old_format_request_id;
    return move;
}

static_assert(ledger_format_oldest_written == 6, "the advice names it");
inline constexpr std::string_view old_format_advice =
    "the ledger moves to format 6 permanently when this version leads; see the changelog. If an "
    "older version leads, this node isn't ready: run `keyledger ledger upgrade --to 6` there, or "
    "stop all older nodes";

}}  // namespace keyledger::replication
