#pragma once
// Where a batch becomes durable and agreed upon. What stands behind it is this machine's disk, or a
// majority of a cluster.

#include "ledger/base/result.hpp"
#include "replication/commit/growing_batch.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <functional>

namespace keyledger { inline namespace replication {

// What became of a batch.
enum class CommitOutcome : std::uint8_t {
    committed,
    dropped,  // it never happens: this node does not lead
    unknown,  // leadership was lost meanwhile: it may have happened, or happen yet
};

// Lives on the ledger thread. One batch in flight: `commit` is not called again before it has
// resumed.
class CommitLog {
public:
    virtual ~CommitLog() = default;

    // Whether what is decided now can be committed: the tables show all that was.
    virtual bool may_decide() const = 0;
    // `changed` is called on the ledger thread when that has become true.
    virtual void when_it_may_decide(std::function<void()> changed) = 0;

    // The tree of all that was committed, if it is at hand. Lasts until anything is.
    virtual const TreeWriter* tree() const { return nullptr; }

    // Resumes on the ledger thread when the batch is durable and committed, and the tables show it;
    // or when it came to something else. After a fault nobody may be told anything, and the process
    // ends. A batch without events changes nothing: it is committed if nobody else has decided
    // meanwhile. `batch` was decided after may_decide(), without a wait between; it outlives the
    // call, and may get rows besides.
    using Committed = Result<CommitOutcome, LogFault>;
    virtual boost::asio::awaitable<Committed> commit(GrowingBatch& batch) = 0;

    // Runs `work`, which writes to the log without events, while nothing else writes.
    using Work = std::function<Result<void, LogFault>()>;
    virtual boost::asio::awaitable<Result<void, LogFault>> write(Work work) = 0;

    // The batch in flight waits, and no write has ended for `disk_stalled_after`.
    virtual bool is_stalled() const { return false; }
    // Whether a change that restricts access has waited so long that checks must not go on without
    // it. An only voter then gives up its read lease, and grants none.
    virtual void set_overdue(bool /*is_overdue*/) {}

    // Nothing more comes: lets the context run out.
    virtual void stop() = 0;
};

}}  // namespace keyledger::replication
