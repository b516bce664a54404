#include "replication/sequencer/snapshot_keeper.hpp"

#include "ledger/base/thread_pace.hpp"
#include "projections/replay/snapshot.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

// Fewer are replayed in a second. The time bounds what snapshots of a large ledger cost the disk.
constexpr std::uint64_t events_worth_a_snapshot = 65'536;
constexpr std::chrono::minutes snapshot_every{5};
constexpr std::chrono::seconds room_looked_for_every{1};

}  // namespace

SnapshotKeeper::SnapshotKeeper(asio::io_context& context, EventLog& log, CommitLog& commit_log,
                               const Tables& tables, SnapshotKeeperSettings settings,
                               SnapshotLinks links)
    : context_(context),
      log_(log),
      commit_log_(commit_log),
      tables_(tables),
      settings_(settings),
      links_(std::move(links)),
      pause_(context),
      last_(newest_snapshot(log)) {
    // It isn't patient, because writes wait while the log takes the files in.
    if (settings_.has_thread)
        asio::post(thread_.emplace(1), [] { begin_thread("snapshots", Pace::busy); });
}

SnapshotKeeper::~SnapshotKeeper() {
    if (thread_) thread_->join();
}

// A scrub begins only between snapshots, because the one being written may hold erased values.
asio::awaitable<void> SnapshotKeeper::run() {
    while (!is_stopped_) {
        const Steady::time_point due = due_at();
        if (due > Steady::now()) {
            pause_.expires_at(due);
            co_await pause_.async_wait(as_tuple);
        } else if (scrubber_) {
            co_await scrub_chunk();
        } else {
            co_await write_snapshot();
        }
    }
}

void SnapshotKeeper::stop() {
    is_stopped_ = true;
    pause_.cancel();
}

void SnapshotKeeper::look() {
    if (due_at() < pause_.expiry()) pause_.cancel();
}

// A snapshot is due after so many events; and after fewer when some time has passed, so that a
// start which follows quiet hours need not replay what came before them. It takes up to as much
// room as all keys do in memory.
SnapshotKeeper::Steady::time_point SnapshotKeeper::due_at() const {
    const bool is_due_now = scrubber_ || events_since_last() >= settings_.every_events;
    if (!is_due_now && events_since_last() < events_worth_a_snapshot)
        return Steady::time_point::max();
    if (links_.disk() != DiskLevel::ok) return Steady::now() + room_looked_for_every;
    return is_due_now ? Steady::time_point() : last_at_ + snapshot_every;
}

asio::awaitable<void> SnapshotKeeper::write_snapshot() {
    const std::uint64_t before = std::exchange(last_, tables_.next_seq());
    const Steady::time_point before_at = std::exchange(last_at_, Steady::now());
    SnapshotWriter writer(tables_);
    bool is_given_up = false;
    while (std::optional<Row> chunk = writer.next()) {
        CommitLog::Work add = [this, row = *std::move(chunk)] {
            if (!ingestion_) ingestion_ = log_.begin_ingestion();
            ingestion_->add(row.family, row.key, row.value);
            return Result<void, LogFault>();
        };
        co_await write_apart(std::move(add));
        is_given_up = is_stopped_ || links_.disk() >= DiskLevel::critical || writer.is_outdated();
        if (is_given_up) break;
    }
    CommitLog::Work finish = [this, is_given_up]() -> Result<void, LogFault> {
        const std::unique_ptr<Ingestion> ingestion = std::move(ingestion_);
        if (is_given_up) return {};
        TRY(ingestion->finish());
        return delete_files_of_old_snapshots(log_, settings_.kept);
    };
    co_await write_apart(std::move(finish));
    if (is_given_up) {
        last_ = before;  // so the next one is due at once
        last_at_ = before_at;
        co_return;
    }
    CommitLog::Work drop = [this] { return drop_old_snapshots(log_, settings_.kept); };
    co_await write_in_turn(std::move(drop));
    links_.written(writer.snapshot());
}

void SnapshotKeeper::scrub(const std::set<KeyId>& keys, std::function<void()> scrubbed) {
    SnapshotScrubber scrubber(log_, tables_, keys);
    asio::post(context_, [this, scrubber = std::move(scrubber), scrubbed = std::move(scrubbed)] {
        scrubber_.emplace(scrubber);
        scrubbed_ = scrubbed;
        pause_.cancel();
    });
}

asio::awaitable<void> SnapshotKeeper::scrub_chunk() {
    CommitLog::Work step = [this] { return scrubber_->step(); };
    co_await write_in_turn(std::move(step));
    if (!scrubber_->is_done()) co_return;
    scrubber_.reset();
    last_ = newest_snapshot(log_);  // a damaged one was dropped, and needs a successor
    std::exchange(scrubbed_, nullptr)();
}

asio::awaitable<void> SnapshotKeeper::write_apart(CommitLog::Work work) {
    if (!thread_) co_return co_await write_in_turn(std::move(work));
    auto writing = await_reply_from<Result<void, LogFault>>(
        thread_->get_executor(), [work = std::move(work)](const auto& reply) { reply(work()); });
    const Result<void, LogFault> written = co_await std::move(writing);
    if (!written) links_.on_fault(written.error());
}

asio::awaitable<void> SnapshotKeeper::write_in_turn(CommitLog::Work work) {
    const Result<void, LogFault> written = co_await commit_log_.write(std::move(work));
    if (!written) links_.on_fault(written.error());
}

}}  // namespace keyledger::replication
