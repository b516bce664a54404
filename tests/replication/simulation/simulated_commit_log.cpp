#include "tests/replication/simulation/simulated_commit_log.hpp"

#include "replication/async/reply.hpp"

#include <utility>

namespace keyledger {

namespace asio = boost::asio;

asio::awaitable<CommitLog::Committed> SimulatedCommitLog::commit(GrowingBatch& batch) {
    auto propose = [this, &batch](std::function<void(CommitOutcome)> ended) {
        replica_.propose(batch, std::move(ended));
    };
    CommitOutcome outcome = co_await await_reply<CommitOutcome>(std::move(propose));
    if (outcome == CommitOutcome::unknown && mutation_ == LedgerMutation::unknown_is_committed)
        outcome = CommitOutcome::committed;
    co_return outcome;
}

asio::awaitable<Result<void, LogFault>> SimulatedCommitLog::write(Work work) {
    using Written = Result<void, LogFault>;
    auto wait = [this, work = std::move(work)](const Reply<Written>& written) mutable {
        replica_.write_aside(std::move(work), [written] { written(); });
    };
    return await_reply<Written>(std::move(wait));
}

void SimulatedCommitLog::tell() {
    if (may_decide()) changed_();
}

}  // namespace keyledger
