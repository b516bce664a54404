#pragma once
// A ledger that no server has open, for what is written to it all the same.

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/commit/applier.hpp"
#include "replication/commit/batch_builder.hpp"
#include "replication/raft/replica.hpp"

#include <functional>
#include <memory>
#include <vector>

namespace keyledger { inline namespace replication {

// Founds a cluster where the ledger belongs to none yet: this node is its only one, and any other
// that the ledger names, since it was another cluster's, is removed from it. `tables` are restored
// from the log.
Result<void, LogFault> found_if_none(EventLog& log, Tables& tables, const Clock& clock,
                                     Random& random);

// The ledger belongs to no cluster any more. For a copy, and where the others are lost for ever.
Result<void, LogFault> forget_cluster(EventLog& log);

// Takes over what the Raft log holds behind the events, whether it was committed or not: some of it
// may have been answered by nodes that are lost. Before the cluster is forgotten.
Result<void, LogFault> take_whole_raft_log(EventLog& log, Tables& tables);

// Only a node that decides alone can be written to: any other one would make another history than
// the rest of its cluster. All outlive it; nobody else writes to `log`.
class StoppedNode {
public:
    // Of a ledger with a cluster. `tables` are restored from the log; they show what was committed
    // and not applied before the last stop, too.
    static Result<std::unique_ptr<StoppedNode>, LogFault> open(EventLog& log, Tables& tables,
                                                               const Clock& clock, Random& random);
    // Gives null instead of a fault if the node can't decide alone.
    static Result<std::unique_ptr<StoppedNode>, LogFault> open_if_alone(EventLog& log,
                                                                        Tables& tables,
                                                                        const Clock& clock,
                                                                        Random& random);

    // One batch, on the disk when it returns. With a refusal nothing is written.
    Result<void, NotWritten> commit(const std::vector<Submission>& all);
    Result<Receipt, NotWritten> commit_one(const Submission& submission);
    Result<void, NotWritten> commit_loss(const LostHistory& lost);

    // For a long history: `next` gets the state that all before has led to, and returns what comes
    // then, or null at the end. As many batches as that takes; those before a refusal stay.
    using Next = std::function<const Submission*(const LedgerView& state)>;
    Result<void, NotWritten> commit_each(const Next& next);

private:
    StoppedNode(EventLog& log, Tables& tables, const Clock& clock, Random& random);

    Result<void, NotWritten> write_batch();

    AppliedSignal signal_;
    Applier applier_;
    BatchBuilder builder_;
    std::unique_ptr<Replica> replica_;
};

}}  // namespace keyledger::replication
