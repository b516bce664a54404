#pragma once
// The one writer: takes what is asked, in order, and makes it true.

#include "ledger/base/result.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/rejection.hpp"
#include "projections/tables/tables.hpp"
#include "replication/async/reply.hpp"
#include "replication/commit/batch_builder.hpp"
#include "replication/commit/commit_log.hpp"
#include "replication/commit/unavailable.hpp"
#include "replication/disk/disk_level.hpp"
#include "replication/leases/quota_purses.hpp"
#include "replication/sequencer/check_budget.hpp"
#include "replication/sequencer/flush_pace.hpp"
#include "replication/sequencer/flush_parts.hpp"
#include "replication/sequencer/read_batcher.hpp"
#include "replication/sequencer/use_batcher.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <spdlog/fwd.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

class HistoryReaders;
class SnapshotKeeper;

struct SequencerSettings {
    std::size_t queue_max = 100'000;        // commands that wait, and checks; more are refused
    std::size_t batch_events_max = 20'000;  // a batch ends with the command that reaches it
    std::size_t batch_bytes_max = 4 * 1024 * 1024;
    Duration flush_interval = std::chrono::milliseconds(100);  // a use is committed within it
    FlushLimits flush_limits{};
    std::optional<FlushPace> flush_pace{};  // a server without peers needs none
    std::uint64_t snapshot_every_events = 1'000'000;
    std::size_t snapshots_kept = 2;
    bool has_snapshot_thread = false;
    std::uint64_t node = 0;
    std::uint32_t format = ledger_format_newest;  // up to which this node goes
    std::vector<NodeSetting> recorded{};
    std::size_t history_threads = 0;  // for each ReadLane; 0: the ledger thread reads past usage
};

// Records the settings of a run once, however often it is submitted.
Submission settings_submission(SettingsStated stated);

using Submitted = std::variant<Receipt, Rejection, Unavailable>;

// What is counted for the metrics; read on any thread.
struct SequencerCounts {
    std::atomic<std::uint64_t> batches{0}, events{0}, commands{0}, rejections{0}, bytes{0};
    std::atomic<std::uint64_t> commit_microseconds{0};  // in all
    std::atomic<std::uint64_t> snapshots{0};
    std::atomic<std::uint64_t> queued{0};
};

// Lives on the ledger thread, whose io_context is `context`; `submit` alone may be called on
// others. A fault of the log is handed to `on_fault`, which must not return: nobody may be answered
// after it.
class Sequencer {
public:
    Sequencer(boost::asio::io_context& context, EventLog& log, CommitLog& commit_log,
              Tables& tables, UseBatcher& uses, const Clock& clock, Random& random,
              spdlog::logger& logger, std::function<void(const LogFault&)> on_fault,
              SequencerSettings settings);
    Sequencer(const Sequencer&) = delete;
    Sequencer& operator=(const Sequencer&) = delete;
    ~Sequencer();

    // Hands what this node has to say to the one that leads; `told` is called once, on the ledger
    // thread, with whether it is in the ledger.
    using TellLeader =
        std::function<void(const Submission& said, std::function<void(bool in_ledger)> told)>;
    // Before `start`. Without it, all that the node has to say waits until it leads.
    void set_leader(TellLeader tell) { tell_leader_ = std::move(tell); }

    // Before `start`: how full the disks are, called on the ledger thread. Without it, all have
    // room.
    void set_disks(std::function<DiskRoom()> disks) { disks_ = std::move(disks); }

    // Begins: says what an unclean stop may have lost, and that this start has begun. Before the
    // context runs. `started` is called on the ledger thread once that is committed. `unsaid` is
    // what the last start could not say, and goes first.
    void start(std::function<void()> started, std::vector<Submission> unsaid = {});

    // Instead of `start`: whatever is submitted is refused, since the log must not be written to.
    void refuse_all();
    // In addition to that, for a ledger that nobody serves: `submit` hands each command to
    // `commit`, on the caller's thread.
    using CommitDirectly = std::function<Submitted(const Submission&)>;
    void commit_directly(CommitDirectly commit) { commit_directly_ = std::move(commit); }

    // Waits for its turn, and resumes on the caller's thread once the tables show what became of
    // it.
    boost::asio::awaitable<Submitted> submit(Submission submission);
    boost::asio::awaitable<Submitted> submit(std::unique_ptr<const Submission> submission);
    // The same for a node's checks. They get no Rejection. Those of this node were admitted to the
    // budget when they arrived, and those of others are now.
    enum class Sender : std::uint8_t { self, other };
    boost::asio::awaitable<Submitted> submit_checks(const CheckBatch& checks,
                                                    Sender sender = Sender::other);
    const CheckBudget& check_budget() const { return check_budget_; }

    // Reads of the history and admin requests: recorded with the next flush of uses. Any thread.
    ReadBatcher& reads() { return reads_; }

    // Any thread.
    // What checks may spend here of quotas that are leased; tended with each flush of uses.
    QuotaPurses& purses() { return purses_; }

    // What the node itself has to say; never refused, unless it stops. Where another node leads, it
    // is told (passed_command.hpp says what may be), or it waits until this one does. It is said
    // again where nobody knows what came of it: who decides it knows it again. Any thread; `answer`
    // is called on the ledger thread, with an empty receipt where another node took it.
    void submit_own(Command command, std::function<void(Submitted)> answer);

    // What another node has to say. It is refused as a client's command may be, and never said
    // later than that: its node says it again, to who leads then, and then what comes after it. Any
    // thread; `answer` is called on this one or on the ledger thread.
    void submit_for_other(Submission said, std::function<void(Submitted)> answer);

    // Runs `work`, which writes to the log without events, while nothing else writes; `written` is
    // called on the ledger thread. Any thread; before the sequencer stops.
    void write_beside(CommitLog::Work work, std::function<void()> written);

    // Runs a SnapshotScrubber for these keys, once no snapshot is being written and the disk isn't
    // nearly full. Any thread, for one caller at a time; `scrubbed` is called on the ledger thread,
    // or never if the sequencer stops before.
    void scrub_snapshots(const std::set<KeyId>& keys, std::function<void()> scrubbed);

    // Takes no more, flushes uses and reads, says that it stopped, and lets the context run out.
    // Where nobody can be told for so long, that is left unsaid.
    void stop();
    // After the context has run out: what is left unsaid, in order.
    std::vector<Submission> take_unsaid();
    static constexpr std::chrono::seconds last_words_wait{5};

    const SequencerCounts& counts() const { return counts_; }
    // The ledger has all checks that this node counted before then, or a gap for them. Any thread.
    Timestamp recorded_until() const { return recorded_until_; }
    // Polling the result flushes the checks counted so far early. It returns true once this node's
    // tables show them, or if they can't be written now. Any thread.
    std::function<bool()> hurry_uses();

private:
    // Whose command it is: the sequencer's own are never refused. Another node is a client.
    enum class Asker : std::uint8_t { client, sequencer };
    struct Waiting {
        std::unique_ptr<const Submission> submission;  // long, and often handed on
        std::function<void(Submitted)> answer;
        Asker asker = Asker::client;
        std::unique_ptr<const CheckBatch> checks{};  // in place of a submission
        std::shared_ptr<Readings> readings{};        // once it has been parked
        int rounds = 0;                              // of reading
        // It has waited for the disk alone since then.
        std::chrono::steady_clock::time_point since = std::chrono::steady_clock::now();
        CheckBudget::Admission admission{};
    };
    // The first command's questions are being read, and the others wait behind it.
    struct Parking {
        std::vector<Waiting> commands{};
        std::vector<KeyId> due{};  // the customers whose next plans it starts
        std::vector<std::string> subjects{};
    };

    // Takes `waiting`, or leaves it as it is and says why.
    std::optional<Unavailable> enqueue(Waiting& waiting);
    bool has_work();
    std::vector<Waiting> take_queue();
    void put_imports_last(std::vector<Waiting>& turn);
    std::vector<Submitted> decide(std::vector<Waiting>& turn);
    // Nothing if it has parked the command.
    std::optional<Submitted> decide_one(Waiting& waiting, DiskLevel disk);
    std::optional<Receipt> decide_checks(const CheckBatch& checks, Readings* readings);
    bool may_park() const { return settings_.history_threads > 0 && !stopping_; }
    // Empty if the command may overtake all parked ones.
    std::string subject_of(const Waiting& waiting);
    // Takes `waiting`, or leaves it as it is and returns its refusal.
    std::optional<Submitted> park(Waiting& waiting, Readings readings);
    void resume(std::uint64_t parking);
    void cancel_reads();
    void put_back(std::vector<Waiting>& turn, std::size_t decided);
    void give_up(std::vector<Waiting> turn, std::vector<Submitted> answers, CommitOutcome outcome);
    void tell_next();
    void told(bool in_ledger);
    boost::asio::awaitable<void> run();
    boost::asio::awaitable<void> run_turn();
    void watch_stall();
    boost::asio::awaitable<void> flush_uses_regularly();
    void flush_uses();
    void hurry_use_round(std::uint64_t round);
    void note_shown_uses();
    void settle_overdrafts();
    bool shows(const FlushTag& flush) const;
    void keep_until_shown(std::unique_ptr<const Submission> confirmed);
    void say(Submission own, std::function<void(Submitted)> answer);
    void state_reads(std::vector<ActorReads> all);
    void state_leases(std::vector<Command> words);
    void finish();
    void say_stop();
    void leave_unsaid();
    void end();
    void run_until_end(boost::asio::awaitable<void> loop);

    boost::asio::io_context& context_;
    EventLog& log_;
    CommitLog& commit_log_;
    Tables& tables_;
    UseBatcher& uses_;
    ReadBatcher reads_;
    QuotaPurses purses_;
    const Clock& clock_;
    spdlog::logger& logger_;
    std::function<void(const LogFault&)> on_fault_;
    std::function<DiskRoom()> disks_ = [] { return DiskRoom{}; };
    const SequencerSettings settings_;
    BatchBuilder builder_;
    ReplyBatch answers_;  // to clients
    SequencerCounts counts_;
    const CheckBudget check_budget_{settings_.queue_max};
    std::vector<Waiting>* committing_ = nullptr;  // the turn whose batch is in flight
    bool is_overdue_ = false;                     // as the commit log was told

    std::mutex queue_mutex_;  // guards the next three
    std::vector<Waiting> queue_;
    std::size_t taken_ = 0;  // out of the queue, and not decided yet
    bool refusing_ = false;

    std::vector<Waiting> aside_;  // the node's own, until it leads or was told
    TellLeader tell_leader_;
    CommitDirectly commit_directly_;
    std::optional<Waiting> telling_;  // what is on its way to who leads

    boost::asio::steady_timer work_;        // ends when there is something in the queue
    boost::asio::steady_timer flush_;       // the next regular flush
    boost::asio::steady_timer retell_;      // when nobody took what was told
    boost::asio::steady_timer last_words_;  // how long a stop waits for somebody to tell
    bool has_imported_ = false;             // in the last turn
    bool stopping_ = false;
    bool stop_said_ = false;
    bool finished_ = false;
    bool flush_in_flight_ = false;
    bool is_start_recorded_ = false;
    Timestamp uses_taken_at_{};
    std::atomic<Timestamp> recorded_until_{Timestamp{}};
    std::atomic<std::uint64_t> use_rounds_{0}, shown_use_rounds_{0}, refused_hurries_{0};
    FlushParts backlog_;  // the flushes that follow the one in flight
    std::optional<FlushPace> flush_pace_ = settings_.flush_pace;
    std::uint64_t boot_ = 0;
    std::uint64_t flushes_ = 0;
    std::optional<std::uint64_t> sealed_flush_;  // the last one with sealed overdrafts
    std::deque<std::unique_ptr<const Submission>> unshown_flushes_;  // oldest first
    std::uint64_t reads_said_ = 0, reads_recorded_ = 0;
    std::unique_ptr<SnapshotKeeper> snapshots_;
    int loops_running_ = 0;  // that use the commit log

    std::map<std::uint64_t, Parking> parked_;  // by a rising number
    std::map<std::vector<KeyId>, std::uint64_t> parked_by_due_;
    std::map<std::string, std::uint64_t> parked_by_subject_;
    std::uint64_t parkings_ = 0;
    std::size_t parked_commands_ = 0;
    std::chrono::steady_clock::time_point checks_start_plans_until_{};
    std::shared_ptr<std::atomic<bool>> reads_cancelled_ = std::make_shared<std::atomic<bool>>();
    std::unique_ptr<Readings> kept_readings_;  // of recent refunds
    std::unique_ptr<HistoryReaders> readers_;  // last, so that its threads end first
};

}}  // namespace keyledger::replication
