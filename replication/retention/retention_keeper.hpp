#pragma once
// Keeps the ledger's rule for details: writes summaries and decides removals where this node leads,
// and deletes on every node what was removed or erased.

#include "ledger/base/clock.hpp"
#include "replication/retention/details_remover.hpp"
#include "replication/retention/summary_parts.hpp"
#include "replication/retention/values_eraser.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace keyledger { inline namespace replication {

// Has a thread of its own. A fault is handed to `on_fault`, which must not return. All outlive it.
class RetentionKeeper {
public:
    RetentionKeeper(EventLog& log, const Tables& tables, Sequencer& sequencer, const Clock& clock,
                    std::function<void(const LogFault&)> on_fault);
    ~RetentionKeeper();
    RetentionKeeper(const RetentionKeeper&) = delete;
    RetentionKeeper& operator=(const RetentionKeeper&) = delete;

    // Before `start`: whether this node leads, asked on the keeper's thread. Without it, it does.
    void set_leads(std::function<bool()> leads) { leads_ = std::move(leads); }

    // Before `start`, for what was erased: RaftCommitLog::forget_events, called on the keeper's
    // thread, and ErasureHelp::running_backup. Without them there is no Raft log, and no backup.
    using ForgetEvents = std::function<void(std::uint64_t seq, std::function<void(bool)> told)>;
    void set_raft_log(ForgetEvents forget) { forget_events_ = std::move(forget); }
    void set_backups(std::function<std::string()> running) { running_backup_ = std::move(running); }

    void start();
    // Before the sequencer stops.
    void stop();

private:
    void run();
    bool is_stopping() const;
    bool step();
    bool summarize(const RetentionState& state, Timestamp now);
    bool remove(const RetentionState& state, Timestamp now, Timestamp ledger_time);
    // Whether it made an event.
    bool submit(Command command);
    void write(std::function<std::optional<LogFault>()> work);
    ErasureHelp erasure_help();
    bool forget_entries(std::uint64_t seq);
    void tell_of_erasures(const RetentionState& state);

    const EventLog& log_;
    const Tables& tables_;
    Sequencer& sequencer_;
    const Clock& clock_;
    const std::function<void(const LogFault&)> on_fault_;
    std::function<bool()> leads_ = [] { return true; };
    const SummaryParts parts_;
    DetailsRemover remover_;
    ForgetEvents forget_events_ = [](std::uint64_t, const std::function<void(bool)>& told) {
        told(true);
    };
    std::function<std::string()> running_backup_ = [] { return std::string(); };
    ValuesEraser eraser_;
    // Shared with what the sequencer has still to say when this is gone.
    const std::shared_ptr<std::atomic<bool>> telling_ = std::make_shared<std::atomic<bool>>(false);

    mutable std::mutex mutex_;
    std::condition_variable wake_;
    bool stopping_ = false;  // guarded by mutex_
    std::thread thread_;
};

}}  // namespace keyledger::replication
