#pragma once
// A ledger that goes on without the cluster that it was in, as another log.

#include "ledger/base/result.hpp"
#include "ledger/base/time.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rules/lost_history.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace ledger {
class EventLog;
}}  // namespace keyledger::ledger

namespace keyledger { inline namespace tools {

inline constexpr LostHistory loss_by_recovery{.cause = LossCause::recovery};

struct RecoveredLedger {
    std::uint64_t events = 0;     // that it holds
    std::uint64_t from_raft = 0;  // of these, what only the Raft log held
    std::size_t nodes_removed = 0;
    Timestamp newest{};  // of what it held before
    TreeHead tree;       // to be signed by the new key
};

// No server has the log open; `before` (the key of the log that it was) and `reason` stand in the
// ledger, and so does `lost`, if events may be missing. Each step can be done again. Else what is
// wrong.
Result<RecoveredLedger, Failure> recover_ledger(EventLog& log, const std::string& before,
                                                const VerifierKey& after, const std::string& reason,
                                                const std::optional<LostHistory>& lost);

// The ledger in this directory is a copy: the nodes of its cluster go on without it. Gives how many
// events it holds, with those that only its Raft log held; or what is wrong.
Result<std::uint64_t, Failure> leave_cluster(const std::string& ledger_directory);

}}  // namespace keyledger::tools
