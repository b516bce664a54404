#pragma once
// Commits to a replica that the simulation runs: what RaftCommitLog does, without its time and its
// threads.

#include "ledger/base/result.hpp"
#include "replication/commit/commit_log.hpp"
#include "replication/raft/replica.hpp"

#include <functional>

namespace keyledger {

// What is broken on purpose, to see that it is noticed.
enum class LedgerMutation : std::uint8_t {
    none,
    early_vote_request,     // a candidate's sync is reported when it begins
    early_acknowledgement,  // so is a follower's
    leader_counts_early,    // so is a leader's
    early_checkpoint,       // a checkpoint doesn't wait for its sync
    logs_out_of_order,      // a power cut leaves writes behind one that it takes
    torn_batches,           // what is applied gets to the disk before its events
    unknown_is_committed,   // a batch of unknown outcome is said to be committed
    repeats_are_new,        // uses that are told of again count as others
    clocks_are_trusted,     // whoever leads decides, whatever its clock says
    nobody_is_asked,        // a stopped node goes on alone, whoever else runs
};

class SimulatedCommitLog final : public CommitLog {
public:
    SimulatedCommitLog(Replica& replica, LedgerMutation mutation)
        : replica_(replica), mutation_(mutation) {}

    bool may_decide() const override { return !is_held_ && replica_.may_decide(); }
    void when_it_may_decide(std::function<void()> changed) override {
        changed_ = std::move(changed);
    }
    const TreeWriter* tree() const override { return replica_.tree(); }
    boost::asio::awaitable<Committed> commit(GrowingBatch& batch) override;
    boost::asio::awaitable<Result<void, LogFault>> write(Work work) override;
    void stop() override {}

    // After the replica has run.
    void tell();
    void hold(bool is_held) { is_held_ = is_held; }

private:
    Replica& replica_;
    const LedgerMutation mutation_;
    std::function<void()> changed_ = [] {};
    bool is_held_ = false;
};

}  // namespace keyledger
