#pragma once
// Writes a node's snapshots when they are due, drops the old ones, and has them scrubbed.
//
// The ledger thread only makes a snapshot's chunks, one at a time, between its other work. Another
// thread writes them to files, which the log takes in all at once. Commits wait only for the sync
// of that last step.

#include "ledger/base/result.hpp"
#include "projections/replay/snapshot_scrubber.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/commit_log.hpp"
#include "replication/disk/disk_level.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>

namespace keyledger { inline namespace replication {

struct SnapshotKeeperSettings {
    std::uint64_t every_events = 0;
    std::size_t kept = 0;
    bool has_thread = false;  // without one, each chunk is a write of the commit log
};

// Called on the ledger thread.
struct SnapshotLinks {
    std::function<DiskLevel()> disk;  // this node's own
    std::function<void(std::uint64_t snapshot)> written;
    std::function<void(const LogFault&)> on_fault;  // must not return
};

// Lives on the ledger thread, whose io_context is `context`. All outlive it.
class SnapshotKeeper {
public:
    SnapshotKeeper(boost::asio::io_context& context, EventLog& log, CommitLog& commit_log,
                   const Tables& tables, SnapshotKeeperSettings settings, SnapshotLinks links);
    SnapshotKeeper(const SnapshotKeeper&) = delete;
    SnapshotKeeper& operator=(const SnapshotKeeper&) = delete;
    ~SnapshotKeeper();

    // Ends soon after `stop`. An unfinished snapshot leaves nothing behind.
    boost::asio::awaitable<void> run();
    void stop();
    // The tables have moved on, so a snapshot may be due.
    void look();
    // See Sequencer::scrub_snapshots. Any thread.
    void scrub(const std::set<KeyId>& keys, std::function<void()> scrubbed);

private:
    using Steady = std::chrono::steady_clock;

    std::uint64_t events_since_last() const { return tables_.next_seq() - last_; }
    Steady::time_point due_at() const;
    boost::asio::awaitable<void> write_snapshot();
    boost::asio::awaitable<void> scrub_chunk();
    boost::asio::awaitable<void> write_apart(CommitLog::Work work);
    boost::asio::awaitable<void> write_in_turn(CommitLog::Work work);

    boost::asio::io_context& context_;
    EventLog& log_;
    CommitLog& commit_log_;
    const Tables& tables_;
    const SnapshotKeeperSettings settings_;
    const SnapshotLinks links_;
    boost::asio::steady_timer pause_;
    bool is_stopped_ = false;
    std::uint64_t last_;  // the newest snapshot that was begun
    Steady::time_point last_at_ = Steady::now();
    std::unique_ptr<Ingestion> ingestion_;  // only `write_apart` touches it
    std::optional<SnapshotScrubber> scrubber_;
    std::function<void()> scrubbed_;
    std::optional<boost::asio::thread_pool> thread_;  // last, so that it ends first
};

}}  // namespace keyledger::replication
