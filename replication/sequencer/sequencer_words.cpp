// What a node itself has to say, and how its sequencer sees to it that it is said: uses, reads of
// the history, what it holds of quotas, and that it stops.

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"
#include "replication/cluster/passed_command.hpp"
#include "replication/net/ledger_coroutines.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

namespace asio = boost::asio;

constexpr std::chrono::milliseconds retell_after{50};
constexpr std::chrono::milliseconds count_rows_every{50};

}  // namespace

void Sequencer::say(Submission own, std::function<void(Submitted)> answer) {
    Waiting waiting{std::make_unique<const Submission>(std::move(own)), std::move(answer),
                    Asker::sequencer};
    enqueue(waiting);
}

// In order, and one at a time: a stop comes after the uses that it ends.
void Sequencer::tell_next() {
    if (!tell_leader_ || telling_ || finished_ || commit_log_.may_decide()) return;
    const auto next = std::ranges::find_if(
        aside_, [](const Waiting& waiting) { return may_be_passed(waiting.submission->command); });
    if (next == aside_.end()) return;
    telling_ = std::move(*next);
    aside_.erase(next);
    tell_leader_(*telling_->submission, [this](bool in_ledger) { told(in_ledger); });
}

void Sequencer::told(bool in_ledger) {
    Waiting waiting = *std::exchange(telling_, std::nullopt);
    if (in_ledger) {
        waiting.answer(Receipt{});
        tell_next();
        return;
    }
    aside_.insert(aside_.begin(), std::move(waiting));
    if (finished_) return;
    work_.cancel();  // this node may lead by now
    retell_.expires_after(retell_after);
    retell_.async_wait([this](const boost::system::error_code& ended) {
        if (!ended) tell_next();
    });
}

// Half the interval is for waiting, the other half for the commit. The wait ends early when a full
// flush has gathered.
asio::awaitable<void> Sequencer::flush_uses_regularly() {
    using Steady = std::chrono::steady_clock;
    while (!stopping_) {
        const Steady::time_point due = Steady::now() + settings_.flush_interval / 2;
        do {
            flush_.expires_at(std::min(due, Steady::now() + count_rows_every));
            co_await flush_.async_wait(as_tuple);
        } while (!stopping_ && Steady::now() < due &&
                 uses_.rows_waiting() < settings_.flush_limits.rows_wanted);
        if (stopping_) continue;
        const DiskLevel disk = disks_().needed.level;
        const Timestamp now = std::max(clock_.now(), tables_.ledger_time());
        // They wait in memory while the disk is nearly full. A stop writes them all the same.
        if (disk < DiskLevel::critical) {
            flush_uses();
            state_reads(reads_.take(now));
        }
        if (disk < DiskLevel::exhausted) state_leases(purses_.tend(tables_, now));
    }
}

// One flush in flight: what is counted meanwhile waits for the next. A flush that was overtaken
// would be dropped as a repeat.
void Sequencer::flush_uses() {
    if (flush_in_flight_) return;
    if (backlog_.empty()) {
        for (std::vector<UseRow>& part : flush_parts(uses_.take(), settings_.flush_limits))
            backlog_.push_back(std::move(part));
    }
    if (backlog_.empty()) return;
    flush_in_flight_ = true;
    const FlushTag tag{.node = settings_.node, .boot = boot_, .number = ++flushes_};
    RecordUses flush{tag, std::move(backlog_.front())};
    backlog_.pop_front();
    submit_own(std::move(flush), [this](const Submitted&) {
        flush_in_flight_ = false;
        if (stopping_) {
            finish();
        } else if (!backlog_.empty() && disks_().needed.level < DiskLevel::critical) {
            flush_uses();
        }
    });
}

// Each in the name of who read. Nothing in them tells one that is said again from another read, so
// they are numbered as a client's requests are.
void Sequencer::state_reads(std::vector<ActorReads> all) {
    for (ActorReads& by_one : all) {
        std::string name = "reads";
        for (const std::uint64_t number : {settings_.node, boot_, ++reads_said_})
            append_u64(name, number);
        Submission said;
        said.command = RecordHistoryReads{std::move(by_one.reads)};
        said.actor = std::move(by_one.actor);
        said.idempotency = Idempotency{.slot = sha256(name), .request = {}};
        say(std::move(said), [](const Submitted&) {});
    }
}

void Sequencer::state_leases(std::vector<Command> words) {
    for (Command& word : words) {
        const auto* asked = std::get_if<LeaseQuota>(&word);
        const KeyId key = asked ? asked->key : std::get<ReturnQuota>(word).key;
        submit_own(std::move(word), [this, key](const Submitted&) { purses_.said(key); });
    }
}

void Sequencer::write_beside(CommitLog::Work work, std::function<void()> written) {
    auto write = [this](CommitLog::Work of, std::function<void()> tell) -> asio::awaitable<void> {
        const std::optional<LogFault> fault = co_await commit_log_.write(std::move(of));
        if (fault) on_fault_(*fault);
        tell();
    };
    asio::post(context_, [this, write, work = std::move(work), written = std::move(written)] {
        // The coroutine's frame has copies of its arguments, and `write` has none of its own.
        asio::co_spawn(context_, write(work, written), rethrow);
    });
}

void Sequencer::stop() {
    {
        const std::scoped_lock lock(queue_mutex_);
        refusing_ = true;
    }
    asio::post(context_, [this] {
        if (stopping_) return;
        stopping_ = true;
        flush_.cancel();
        last_words_.expires_after(last_words_wait);
        last_words_.async_wait([this](const boost::system::error_code& ended) {
            if (!ended && !commit_log_.may_decide()) leave_unsaid();
        });
        finish();
    });
}

// The uses first, however many flushes they take; the stop is the last event of this start.
void Sequencer::finish() {
    flush_uses();
    if (!flush_in_flight_) say_stop();
}

void Sequencer::say_stop() {
    state_reads(reads_.take_all());
    state_leases(purses_.close(tables_));
    stop_said_ = true;
    submit_own(RecordStop{{.node = settings_.node, .boot = boot_}},
               [this](const Submitted&) { end(); });
}

void Sequencer::leave_unsaid() {
    if (!stop_said_) {
        do {
            flush_in_flight_ = false;
            flush_uses();
        } while (flush_in_flight_);
        say_stop();
    }
    end();
}

void Sequencer::end() {
    finished_ = true;
    work_.cancel();
    retell_.cancel();
    last_words_.cancel();
}

std::vector<Submission> Sequencer::take_unsaid() {
    std::vector<Submission> unsaid;
    const auto leave = [&unsaid](Waiting& waiting) {
        if (waiting.asker == Asker::sequencer && may_be_passed(waiting.submission->command))
            unsaid.push_back(*waiting.submission);
    };
    if (telling_) leave(*telling_);
    std::ranges::for_each(aside_, leave);
    const std::scoped_lock lock(queue_mutex_);
    std::ranges::for_each(queue_, leave);
    return unsaid;
}

}}  // namespace keyledger::replication
