#pragma once
// Commits to a majority of a cluster: the clock and the threads on which a server runs its replica.

#include "ledger/base/result.hpp"
#include "replication/commit/commit_log.hpp"
#include "replication/raft/replica.hpp"
#include "replication/raft/sync_times.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// What the replica of this node has to say to another one. It may be lost. On the ledger thread.
using SendMessage = std::function<void(RaftMessage message)>;

// Lives on the ledger thread, whose io_context is `context`; has two disk threads, one for the
// write and one for the sync. A fault is handed to `on_fault`, which must not return. All outlive
// it.
class RaftCommitLog final : public CommitLog, private ReplicaHost {
public:
    static constexpr Duration tick = replica_tick;

    RaftCommitLog(boost::asio::io_context& context, EventLog& log, Replica& replica,
                  SendMessage send, std::function<void(const LogFault&)> on_fault);
    ~RaftCommitLog() override;

    // Begins to tick. Before the context runs. `stepped` is called after each tick, and as
    // ReplicaHost says.
    void start(std::function<void()> stepped = [] {});

    // A message for this node's engine.
    void receive(std::string_view message);
    // As Replica has them.
    void take_events(std::uint64_t first_seq, std::vector<StoredEvent> events,
                     std::function<void(bool)> taken);
    void forget_events(std::uint64_t seq, std::function<void(bool)> told);
    // Decides nothing from now on, or does again.
    void hold(bool is_held);
    // Something else was put into the replica, which must run soon.
    void put_in();

    bool may_decide() const override;
    void when_it_may_decide(std::function<void()> changed) override;
    const TreeWriter* tree() const override { return replica_.tree(); }
    boost::asio::awaitable<Committed> commit(GrowingBatch& batch) override;
    boost::asio::awaitable<Result<void, LogFault>> write(Work work) override;
    bool is_stalled() const override { return replica_.is_stalled(); }
    void set_overdue(bool is_overdue) override { replica_.set_overdue(is_overdue); }
    // After the last commit.
    void stop() override;

    // Returns when this disk has the entries of all that the tables show now. Any thread but the
    // ledger's.
    void wait_until_durable() const { replica_.disk_progress().wait_until_durable(); }
    // The age of the oldest unfinished write or sync; zero if there is none. Any thread.
    Duration oldest_write() const;
    // How long the latest sync took. Any thread.
    Duration last_sync() const { return last_sync_; }
    // Whether stopping all writes for a few syncs could cost the node its lease. Any thread.
    bool is_disk_slow() const;
    // Any thread.
    const SyncTimes& sync_times() const { return sync_times_; }

private:
    using Steady = std::chrono::steady_clock;

    void send(RaftMessage message) override { send_(std::move(message)); }
    void begin(DiskJob job) override;
    void stepped() override { stepped_(); }

    void run();
    void do_job(const DiskJob& job);
    void note_sync(Steady::time_point began);
    void report(Result<void, LogFault> status, void (Replica::*ended)());
    boost::asio::awaitable<void> tick_regularly();

    boost::asio::io_context& context_;
    EventLog& log_;
    Replica& replica_;
    const SendMessage send_;
    const std::function<void(const LogFault&)> on_fault_;
    std::function<void()> changed_ = [] {};
    std::function<void()> stepped_;
    mutable bool wants_to_know_ = false;  // who asked, and heard no
    boost::asio::steady_timer ticks_;
    bool is_run_posted_ = false, stopping_ = false, is_held_ = false;

    SyncTimes sync_times_;
    std::atomic<Duration> last_sync_{};
    // Of those under way, and otherwise in the far future.
    std::atomic<Steady::time_point> write_began_ = Steady::time_point::max();
    std::atomic<Steady::time_point> sync_began_ = Steady::time_point::max();
    boost::asio::thread_pool disk_threads_{2};
};

}}  // namespace keyledger::replication
