#include "replication/raft/raft_commit_log.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/sync_log.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/reply.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

namespace asio = boost::asio;

constexpr std::chrono::milliseconds disk_slow_after{100};

}  // namespace

RaftCommitLog::RaftCommitLog(asio::io_context& context, EventLog& log, Replica& replica,
                             SendMessage send, std::function<void(const LogFault&)> on_fault)
    : context_(context),
      log_(log),
      replica_(replica),
      send_(std::move(send)),
      on_fault_(std::move(on_fault)),
      ticks_(context) {}

RaftCommitLog::~RaftCommitLog() {
    disk_threads_.join();
}

void RaftCommitLog::start(std::function<void()> stepped) {
    stepped_ = std::move(stepped);
    put_in();
    asio::co_spawn(context_, tick_regularly(), rethrow);
}

void RaftCommitLog::when_it_may_decide(std::function<void()> changed) {
    changed_ = std::move(changed);
}

// All that is put in before the ledger thread gets to it shares one run, and so one write.
void RaftCommitLog::put_in() {
    if (std::exchange(is_run_posted_, true)) return;
    asio::post(context_, [this] {
        is_run_posted_ = false;
        run();
    });
}

void RaftCommitLog::run() {
    if (const auto ran = replica_.run(*this); !ran) on_fault_(ran.error());
    if (!wants_to_know_ || is_held_ || !replica_.may_decide()) return;
    wants_to_know_ = false;
    changed_();
}

// The context doesn't run out while a job is under way.
void RaftCommitLog::begin(DiskJob job) {
    (job.write ? write_began_ : sync_began_) = Steady::now();
    asio::post(disk_threads_, [this, job = std::move(job), work = asio::make_work_guard(context_)] {
        do_job(job);
    });
}

// On a disk thread. The replica begins its next write or sync only after the report of this one.
void RaftCommitLog::do_job(const DiskJob& job) {
    thread_local bool is_named = false;
    if (!std::exchange(is_named, true)) begin_thread("disk", Pace::busy);
    if (job.write) {
        const Result<void, LogFault> written = job.write();
        const Steady::time_point began = write_began_.exchange(Steady::time_point::max());
        if (job.sync == DiskJob::Sync::within) note_sync(began);
        if (job.sync == DiskJob::Sync::after) sync_began_ = Steady::now();
        report(written, &Replica::written);
        if (!written) return;
    }
    if (job.sync != DiskJob::Sync::after) return;
    const Result<void, LogFault> synced = sync_log(log_);
    note_sync(sync_began_.exchange(Steady::time_point::max()));
    report(synced, &Replica::synced);
}

void RaftCommitLog::note_sync(Steady::time_point began) {
    const Steady::duration time = Steady::now() - began;
    sync_times_.add(std::chrono::duration_cast<std::chrono::microseconds>(time));
    last_sync_ = std::chrono::floor<Duration>(time);
}

void RaftCommitLog::report(Result<void, LogFault> status, void (Replica::*ended)()) {
    asio::post(context_, [this, status = std::move(status), ended] {
        if (!status) on_fault_(status.error());
        (replica_.*ended)();
        run();
    });
}

Duration RaftCommitLog::oldest_write() const {
    const Steady::time_point now = Steady::now();
    const Steady::time_point began = std::min({write_began_.load(), sync_began_.load(), now});
    return std::chrono::floor<Duration>(now - began);
}

bool RaftCommitLog::is_disk_slow() const {
    return std::max(last_sync(), oldest_write()) >= disk_slow_after;
}

// Ticks that a long batch held up are not made up for: others spoke meanwhile, and what they said
// waits behind this one. Without it the node would take them for dead.
asio::awaitable<void> RaftCommitLog::tick_regularly() {
    while (!stopping_) {
        ticks_.expires_after(tick);
        co_await ticks_.async_wait(as_tuple);
        (void)replica_.tick();  // `run` reports a broken engine
        stepped_();
        put_in();
    }
}

void RaftCommitLog::receive(std::string_view message) {
    // What is no message was sent by nobody's engine: whoever received it may close the link.
    if (!stopping_ && replica_.engine().step(message) != RaftAnswer::refused) put_in();
}

void RaftCommitLog::take_events(std::uint64_t first_seq, std::vector<StoredEvent> events,
                                std::function<void(bool)> taken) {
    replica_.take_events(first_seq, std::move(events), std::move(taken));
    put_in();
}

void RaftCommitLog::forget_events(std::uint64_t seq, std::function<void(bool)> told) {
    replica_.forget_events(seq, std::move(told));
    put_in();
}

void RaftCommitLog::hold(bool is_held) {
    if (std::exchange(is_held_, is_held) != is_held) put_in();
}

bool RaftCommitLog::may_decide() const {
    const bool may = !is_held_ && replica_.may_decide();
    wants_to_know_ = wants_to_know_ || !may;
    return may;
}

asio::awaitable<CommitLog::Committed> RaftCommitLog::commit(GrowingBatch& batch) {
    auto propose = [this, &batch](std::function<void(CommitOutcome)> ended) {
        replica_.propose(batch, std::move(ended));
        put_in();
    };
    co_return co_await await_reply<CommitOutcome>(std::move(propose));
}

// A fault of the work ends the process, as that of any write does.
asio::awaitable<Result<void, LogFault>> RaftCommitLog::write(Work work) {
    using Written = Result<void, LogFault>;
    auto write = [this, work = std::move(work)](const Reply<Written>& written) mutable {
        replica_.write_aside(std::move(work), [written] { written(); });
        put_in();
    };
    return await_reply<Written>(std::move(write));
}

void RaftCommitLog::stop() {
    stopping_ = true;
    replica_.stop();
    ticks_.cancel();
}

}}  // namespace keyledger::replication
