#include "replication/sequencer/sequencer.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/base/version.hpp"
#include "ledger/log/read_watch.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/cluster/passed_command.hpp"
#include "replication/commit/check_batches.hpp"
#include "replication/commit/due_customers.hpp"
#include "replication/commit/old_format.hpp"
#include "replication/commit/payer_changes.hpp"
#include "replication/commit/readings.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/sequencer/history_readers.hpp"
#include "replication/sequencer/snapshot_keeper.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

// Once a change that restricts access has waited so long, no check may pass without it.
constexpr std::chrono::seconds restriction_overdue_after{15};
// Of those whose clients have had an answer, and so no longer hold a connection.
constexpr std::size_t stalled_restrictions_max = 1000;
constexpr std::size_t events_freed_early = 1000;
constexpr std::size_t long_import_keys = 250;
// After so many, a command's answers are outdated again and again, and the ledger thread reads.
constexpr int reading_rounds_max = 16;
constexpr std::chrono::minutes checks_start_plans_for{1};

// Refused while a disk is nearly full, to leave the room to changes of keys. Other nodes send their
// uses again, and clients repeat a check that must be committed before its response.
bool waits_for_room(const Command& command, DiskLevel level) {
    if (holds_alternative<RecordUses>(command) || holds_alternative<StartNextPlans>(command) ||
        holds_alternative<RecountPlanUsers>(command) || holds_alternative<RecordEdgeUses>(command))
        return level >= DiskLevel::critical;
    // Saved books don't wait, because they let retention make room.
    if (const auto* post = get_if<PostStatements>(&command))
        return !post->posted.statements.empty() && level >= DiskLevel::critical;
    if (holds_alternative<HandleUnusedKeys>(command)) return level >= DiskLevel::low;
    return holds_alternative<UseKey>(command) && level >= DiskLevel::exhausted;
}

// A seal from an earlier term of this leader may be older than one that another leader has written
// since. Verifiers reject a ledger whose seals go backward.
bool is_overtaken(const Command& command, const Tables& tables) {
    if (const auto* feeds = get_if<SealFeeds>(&command)) {
        return std::ranges::any_of(feeds->sealed.heads, [&](const SealedFeed& stated) {
            const std::optional<GroupFeed> feed = tables.feed(stated.group);
            return !feed || stated.head.seq <= feed->sealed_head;
        });
    }
    const auto* seal = get_if<SealStreamHeads>(&command);
    return seal != nullptr && seal->heads.at_seq < tables.sealed_at();
}

// Commands with the same subject keep their order, or an old change could undo a newer one. Checks,
// refunds and revocations never wait for a change. A key's refunds share the reading of the first.
std::string ordered_subject(const LedgerView& view, const Command& command) {
    if (const auto* refund = get_if<RefundKey>(&command)) return to_text(refund->key) + " refund";
    if (const auto* set = get_if<SetCustomer>(&command))
        return set->workspace + " customer " + tidied(set->owner);
    if (const auto* edit = get_if<ChangePlan>(&command))
        return edit->workspace + " plan " + edit->slug;
    const KeyState* key = nullptr;
    if (const auto* change = get_if<ChangeKey>(&command)) key = view.key(change->key);
    if (const auto* credit = get_if<CreditKey>(&command)) key = view.key(credit->key);
    if (const auto* closing = get_if<CloseAccount>(&command)) key = view.key(closing->key);
    if (!key) return {};
    if (!key->is_customer()) return to_text(key->id);
    return key->workspace + " customer " + tidied(key->settings.owner);
}

constexpr std::chrono::milliseconds retell_after{50};
constexpr std::chrono::milliseconds count_rows_every{50};

}  // namespace

Submission settings_submission(SettingsStated stated) {
    std::string name = "settings";
    for (const std::uint64_t number : {stated.node, stated.boot}) append_u64(name, number);
    Submission said;
    said.command = RecordSettings{std::move(stated)};
    said.idempotency = Idempotency{.slot = sha256(name), .request = {}};
    return said;
}

Sequencer::Sequencer(asio::io_context& context, EventLog& log, CommitLog& commit_log,
                     Tables& tables, UseBatcher& uses, const Clock& clock, Random& random,
                     spdlog::logger& logger, std::function<void(const LogFault&)> on_fault,
                     SequencerSettings settings)
    : context_(context),
      log_(log),
      commit_log_(commit_log),
      tables_(tables),
      uses_(uses),
      purses_(system_boot_clock()),
      clock_(clock),
      logger_(logger),
      on_fault_(std::move(on_fault)),
      settings_(settings),
      builder_(log, tables, clock, random),
      work_(context),
      flush_(context),
      retell_(context),
      last_words_(context),
      kept_readings_(std::make_unique<Readings>()),
      readers_(std::make_unique<HistoryReaders>(settings.history_threads)) {
    const auto written = [this](std::uint64_t snapshot) {
        logger_.info("snapshot_written seq={}", snapshot);
        counts_.snapshots += 1;
    };
    snapshots_ = std::make_unique<SnapshotKeeper>(
        context, log, commit_log, tables,
        SnapshotKeeperSettings{settings.snapshot_every_events, settings.snapshots_kept,
                               settings.has_snapshot_thread},
        SnapshotLinks{[this] { return disks_().own; }, written, on_fault_});
}

Sequencer::~Sequencer() {
    *reads_cancelled_ = true;
}

// One batch at a time; all that waits goes into it, except for long imports.
asio::awaitable<void> Sequencer::run_turn() {
    if (!commit_log_.may_decide()) cancel_reads();
    std::vector<Waiting> turn = take_queue();
    if (!commit_log_.may_decide()) {
        give_up(std::move(turn), {}, CommitOutcome::dropped);
        co_return;
    }
    if (has_old_format(tables_)) {
        put_back(turn, 0);
        // As a client's command, it is dropped if another node takes over, and never passed on.
        turn.push_back({std::make_unique<const Submission>(leave_old_format()),
                        [](const Submitted&) {}, Asker::client});
    }
    put_imports_last(turn);
    std::vector<Submitted> answers = decide(turn);
    // Decided: every command has its events or its refusal; nothing has happened yet.
    if (turn.empty() && builder_.events().empty()) co_return;  // all are parked

    const auto began = std::chrono::steady_clock::now();
    committing_ = &turn;
    const CommitLog::Committed committed = co_await commit_log_.commit(builder_.growing());
    committing_ = nullptr;
    if (is_overdue_) watch_stall();
    if (!committed) on_fault_(committed.error());
    const CommitOutcome outcome = *committed;
    if (outcome != CommitOutcome::committed) {
        builder_.drop();
        cancel_reads();
        give_up(std::move(turn), std::move(answers), outcome);
        co_return;
    }
    // Durable, committed and visible: a crash from here on is repaired by replay, and loses
    // nothing; every look-up that begins now shows it.

    if (!builder_.events().empty()) {
        const auto took = std::chrono::steady_clock::now() - began;
        counts_.commit_microseconds += static_cast<std::uint64_t>(
            std::chrono::duration_cast<std::chrono::microseconds>(took).count());
        counts_.batches += 1;
        counts_.events += builder_.events().size();
        counts_.bytes += builder_.bytes();
    }
    counts_.commands += turn.size();
    for (std::size_t i = 0; i < turn.size(); ++i) turn[i].answer(std::move(answers[i]));
    answers_.send();
    // Answered. Freeing a large batch takes a while: better now than when the next one waits.
    if (builder_.events().size() >= events_freed_early) builder_.clear(commit_log_.tree());
}

// A turn takes one long import at most, and none if others have just waited for one. So nothing
// else waits for two of them, and imports still get every other turn.
void Sequencer::put_imports_last(std::vector<Waiting>& turn) {
    const auto is_short = [](const Waiting& waiting) {
        const auto* import =
            waiting.submission ? get_if<ImportKeys>(&waiting.submission->command) : nullptr;
        return !import || import->keys.size() < long_import_keys;
    };
    const bool follows_import = std::exchange(has_imported_, false);
    if (stopping_) return;  // the stop must stay the last event
    const auto others = static_cast<std::size_t>(std::ranges::count_if(turn, is_short));
    if (others == turn.size()) return;
    std::stable_partition(turn.begin(), turn.end(), is_short);
    has_imported_ = others == 0 || !follows_import;
    put_back(turn, has_imported_ ? others + 1 : others);
}

// Makes one batch, and leaves in the turn what it holds.
std::vector<Submitted> Sequencer::decide(std::vector<Waiting>& turn) {
    std::vector<Submitted> answers;
    answers.reserve(turn.size());
    const auto takes_time = [](const Waiting& waiting) {
        return waiting.submission && changes_payer(waiting.submission->command);
    };
    if (std::ranges::any_of(turn, takes_time)) wait_for_ledger_time(clock_, tables_.ledger_time());
    const DiskSpace disk = disks_().needed;
    builder_.clear(commit_log_.tree());
    builder_.set_disk(disk);
    kept_readings_->forget_stale(tables_.next_seq(), clock_.now());
    auto next = turn.begin(), kept = next;
    for (; next != turn.end() && builder_.events().size() < settings_.batch_events_max &&
           builder_.bytes() < settings_.batch_bytes_max;
         ++next) {
        // In an empty batch, nothing can outdate what it reads.
        if (next->rounds >= reading_rounds_max && !builder_.events().empty()) break;
        std::optional<Submitted> answer = decide_one(*next, disk.level);
        if (!answer) continue;
        answers.push_back(std::move(*answer));
        if (kept != next) *kept = std::move(*next);
        ++kept;
    }
    turn.erase(kept, next);
    for (const std::string& zone : builder_.growing().view().take_unknown_zones())
        logger_.warn("time_zone_unknown zone={} what=\"its windows end in UTC: install tzdata\"",
                     zone);
    builder_.end_uses();
    // They take in the batch now, so that nobody has to read it back.
    builder_.growing().view().answer_from(kept_readings_.get());
    builder_.growing().view().answer_from(nullptr);
    put_back(turn, answers.size());
    return answers;
}

std::optional<Submitted> Sequencer::decide_one(Waiting& waiting, DiskLevel disk) {
    const bool is_refund =
        waiting.submission && holds_alternative<RefundKey>(waiting.submission->command);
    Readings readings(is_refund ? kept_readings_.get() : nullptr);
    if (waiting.readings) readings = std::move(*std::exchange(waiting.readings, nullptr));
    Readings* from = may_park() && waiting.rounds < reading_rounds_max ? &readings : nullptr;
    if (waiting.checks) {
        if (disk >= DiskLevel::exhausted) return Unavailable::queue_full;
        if (auto receipt = decide_checks(*waiting.checks, from)) return std::move(*receipt);
        return park(waiting, std::move(readings));
    }
    const Submission& next = *waiting.submission;
    const bool is_client = waiting.asker == Asker::client;
    if (is_client && waits_for_room(next.command, disk)) return Unavailable::queue_full;
    if (!parked_by_subject_.empty() && parked_by_subject_.contains(subject_of(waiting)))
        return park(waiting, Readings());
    if (is_overtaken(next.command, tables_)) return Unavailable::not_leading;
    const ReadWatch reads;
    Result<Receipt> receipt =
        BatchBuilder::may_share(next) ? builder_.add_use(next, from) : builder_.add(next, from);
    if (!receipt && readings.has_missed()) return park(waiting, std::move(readings));
    if (is_refund) kept_readings_->keep(readings, clock_.now());
    if (receipt) return std::move(*receipt);
    if (reads.has_failed()) return Unavailable::queue_full;
    return receipt.error();
}

// Nothing if the batch must be parked. That holds up its sender's other checks, so where it can, it
// rather leaves some undecided, which the sender repeats.
std::optional<Receipt> Sequencer::decide_checks(const CheckBatch& checks, Readings* readings) {
    using Steady = std::chrono::steady_clock;
    std::set<KeyId> unstarted;
    const bool postpones = may_park() && Steady::now() >= checks_start_plans_until_;
    CheckBatches batches(builder_, readings);
    Receipt receipt = batches.add(checks, postpones ? &unstarted : nullptr);
    if (batches.must_wait()) return std::nullopt;
    for (const KeyId& customer : unstarted) {
        if (parked_by_due_.contains({customer})) continue;
        Submission start;
        start.command = StartNextPlans{{customer}};
        // A damaged file or a nearly full disk refuses this command, but must not stop checks.
        submit_for_other(std::move(start), [this](const Submitted& result) {
            const auto* why = std::get_if<Unavailable>(&result);
            if (why ? *why == Unavailable::queue_full : std::holds_alternative<Rejection>(result))
                checks_start_plans_until_ = Steady::now() + checks_start_plans_for;
        });
    }
    return receipt;
}

// The node's own commands share one, because an overtaken flush would be dropped as a repeat.
std::string Sequencer::subject_of(const Waiting& waiting) {
    if (waiting.asker == Asker::sequencer) return "own";
    if (waiting.checks) return {};
    return ordered_subject(builder_.growing().view(), waiting.submission->command);
}

std::optional<Submitted> Sequencer::park(Waiting& waiting, Readings readings) {
    // They have a bound of their own, so that they can't crowd checks out of the queue.
    if (waiting.asker == Asker::client && parked_commands_ >= settings_.queue_max)
        return Unavailable::queue_full;
    const std::string subject = subject_of(waiting);
    std::vector<KeyId> due;
    ReadLane lane = ReadLane::others;
    if (waiting.checks) {
        lane = waiting.checks->uses.empty() ? ReadLane::refunds : ReadLane::next_plan;
    } else {
        const Command& command = waiting.submission->command;
        const auto* start = get_if<StartNextPlans>(&command);
        const Timestamp now = std::max(clock_.now(), tables_.ledger_time());
        due = start ? start->customers : due_customers(builder_.growing().view(), command, now);
        if (holds_alternative<RefundKey>(command)) lane = ReadLane::refunds;
    }
    std::ranges::sort(due);
    due.erase(std::unique(due.begin(), due.end()), due.end());
    // Commands that wait for the same next plans share one read.
    std::uint64_t number = ++parkings_;
    if (const auto earlier = parked_by_subject_.find(subject); earlier != parked_by_subject_.end())
        number = earlier->second;
    else if (!due.empty())
        number = parked_by_due_.try_emplace(due, number).first->second;
    ++parked_commands_;
    Parking& parking = parked_[number];
    if (!subject.empty() && parked_by_subject_.try_emplace(subject, number).second)
        parking.subjects.push_back(subject);
    Waiting& parked = parking.commands.emplace_back(std::move(waiting));
    parked.readings.reset();  // nobody would keep them current behind another command
    if (parking.commands.size() > 1) return std::nullopt;

    if (due.size() == 1) lane = ReadLane::next_plan;
    parking.due = std::move(due);
    parked.readings = std::make_shared<Readings>(std::move(readings));
    auto fetch = [this, number, asked = parked.readings, cancelled = reads_cancelled_] {
        asked->fetch(log_, tables_, *cancelled);
        asio::post(context_, [this, number] { resume(number); });
    };
    readers_->run(lane, ++parked.rounds, std::move(fetch));
    return std::nullopt;
}

// They go first in the next turn, while their answers lack only a few events.
void Sequencer::resume(std::uint64_t parking) {
    auto found = parked_.extract(parking);
    if (!found) return;
    auto& [commands, due, subjects] = found.mapped();
    parked_by_due_.erase(due);
    for (const std::string& subject : subjects) parked_by_subject_.erase(subject);
    parked_commands_ -= commands.size();
    for (Waiting& waiting : commands) waiting.since = std::chrono::steady_clock::now();
    put_back(commands, 0);
    work_.cancel();
}

// The answers are forgotten, since they may include events of a batch that came to nothing.
void Sequencer::cancel_reads() {
    *kept_readings_ = Readings();
    if (!parked_.empty())
        *std::exchange(reads_cancelled_, std::make_shared<std::atomic<bool>>()) = true;
    while (!parked_.empty()) resume(parked_.rbegin()->first);
    const std::scoped_lock lock(queue_mutex_);
    for (Waiting& waiting : queue_) waiting.readings.reset();
}

// What did not fit goes first in the next turn.
void Sequencer::put_back(std::vector<Waiting>& turn, std::size_t decided) {
    const auto rest = turn.begin() + static_cast<std::ptrdiff_t>(decided);
    const std::scoped_lock lock(queue_mutex_);
    queue_.insert(queue_.begin(), std::make_move_iterator(rest),
                  std::make_move_iterator(turn.end()));
    turn.erase(rest, turn.end());
    taken_ = 0;
}

// Nothing that the turn came to holds, if it came to anything: even a refusal may have been for
// what went before it. Clients are told so; what the node has to say waits.
void Sequencer::give_up(std::vector<Waiting> turn, std::vector<Submitted> answers,
                        CommitOutcome outcome) {
    put_back(turn, turn.size());
    for (std::size_t i = 0; i < turn.size(); ++i) {
        if (turn[i].asker == Asker::sequencer) {
            aside_.push_back(std::move(turn[i]));
            continue;
        }
        const auto* receipt = i < answers.size() ? std::get_if<Receipt>(&answers[i]) : nullptr;
        const bool may_be =
            outcome == CommitOutcome::unknown && receipt != nullptr && receipt->events > 0;
        turn[i].answer(may_be ? Unavailable::outcome_unknown : Unavailable::not_leading);
    }
    answers_.send();
    tell_next();
}

bool Sequencer::has_work() {
    const bool own_turn = (!aside_.empty() || has_old_format(tables_)) && commit_log_.may_decide();
    const std::scoped_lock lock(queue_mutex_);
    counts_.queued = queue_.size() + aside_.size() + parked_commands_;
    return own_turn || !queue_.empty();
}

asio::awaitable<void> Sequencer::run() {
    while (!finished_) {
        if (has_work()) {
            co_await run_turn();
            snapshots_->look();
            continue;
        }
        // Whoever makes work posts a wake-up to this thread, and so after this wait has begun.
        work_.expires_at(std::chrono::steady_clock::time_point::max());
        co_await work_.async_wait(as_tuple);
    }
}

void Sequencer::run_until_end(asio::awaitable<void> loop) {
    ++loops_running_;
    asio::co_spawn(context_, std::move(loop), [this](const std::exception_ptr& thrown) {
        rethrow(thrown);
        if (--loops_running_ == 0) commit_log_.stop();
    });
}

// While the disk is stalled, clients are told that nobody knows what will become of their changes.
// Those that restrict access stay, once each, and take effect when the disk returns. The others are
// dropped if they aren't decided yet, or retries would pile up. Checks have deadlines of their own.
void Sequencer::watch_stall() {
    const auto now = std::chrono::steady_clock::now();
    const bool is_stalled = commit_log_.is_stalled();
    const bool is_slow = committing_ && !committing_->empty() &&
                         now - committing_->front().since >= std::chrono::seconds(1);
    if (!is_stalled && !is_slow && !is_overdue_) return;
    is_overdue_ = false;
    std::set<Digest> slots;
    std::size_t restrictions = 0;
    const auto is_given_up = [&](Waiting& waiting) {
        if (waiting.asker != Asker::client || waiting.checks) return false;
        const bool restricts = may_take_away(waiting.submission->command);
        is_overdue_ =
            is_overdue_ || (restricts && now - waiting.since >= restriction_overdue_after);
        if (!is_stalled) return false;
        std::exchange(waiting.answer, [](const Submitted&) {})(Unavailable::outcome_unknown);
        const std::optional<Idempotency>& repeatable = waiting.submission->idempotency;
        if (!restricts || (repeatable && !slots.insert(repeatable->slot).second)) return true;
        return ++restrictions > stalled_restrictions_max;
    };
    if (committing_) std::ranges::for_each(*committing_, is_given_up);
    // An answer may submit something, so none is given under the lock.
    std::vector<Waiting> queued, kept;
    {
        const std::scoped_lock lock(queue_mutex_);
        queued.swap(queue_);
        taken_ += queued.size();
    }
    for (Waiting& waiting : queued)
        if (!is_given_up(waiting)) kept.push_back(std::move(waiting));
    put_back(kept, 0);
    answers_.send();
    commit_log_.set_overdue(is_overdue_);
    (void)has_work();  // updates the gauge
}

// What waited for this node to lead goes first.
std::vector<Sequencer::Waiting> Sequencer::take_queue() {
    std::vector<Waiting> taken;
    if (commit_log_.may_decide()) taken.swap(aside_);
    const std::scoped_lock lock(queue_mutex_);
    if (taken.empty()) {
        taken.swap(queue_);
    } else {
        std::move(queue_.begin(), queue_.end(), std::back_inserter(taken));
        queue_.clear();
    }
    taken_ = taken.size();
    return taken;
}

std::optional<Unavailable> Sequencer::enqueue(Waiting& waiting) {
    bool wake = false;
    {
        const std::scoped_lock lock(queue_mutex_);
        if (waiting.asker == Asker::client) {
            if (refusing_) return Unavailable::stopping;
            if (queue_.size() + taken_ >= settings_.queue_max) return Unavailable::queue_full;
        }
        wake = queue_.empty();
        queue_.push_back(std::move(waiting));
    }
    if (wake) asio::post(context_, [this] { work_.cancel(); });
    return {};
}

asio::awaitable<Submitted> Sequencer::submit(Submission submission) {
    return submit(std::make_unique<const Submission>(std::move(submission)));
}

asio::awaitable<Submitted> Sequencer::submit(std::unique_ptr<const Submission> submission) {
    auto ask = [this, asked = std::move(submission)](const Reply<Submitted>& reply) mutable {
        if (commit_directly_) return reply(commit_directly_(*asked));
        auto answer = [this, reply](Submitted&& result) { answers_.add(reply, std::move(result)); };
        Waiting waiting{std::move(asked), std::move(answer), Asker::client};
        if (const auto refused = enqueue(waiting)) reply(*refused);
    };
    return await_reply<Submitted>(std::move(ask));
}

asio::awaitable<Submitted> Sequencer::submit_checks(const CheckBatch& checks, Sender sender) {
    auto copy = std::make_unique<const CheckBatch>(checks);
    auto ask = [this, sender, asked = std::move(copy)](const Reply<Submitted>& reply) mutable {
        const auto uses =
            std::ranges::count_if(asked->uses, [](const auto& use) { return use.has_value(); });
        CheckBudget::Admission admission =
            check_budget_.admit(sender == Sender::self ? 0 : static_cast<std::size_t>(uses));
        if (!admission) return reply(Unavailable::queue_full);
        auto answer = [this, reply](Submitted&& result) { answers_.add(reply, std::move(result)); };
        Waiting waiting{nullptr, std::move(answer), Asker::client, std::move(asked)};
        waiting.admission = std::move(admission);
        if (const auto refused = enqueue(waiting)) reply(*refused);
    };
    return await_reply<Submitted>(std::move(ask));
}

void Sequencer::submit_own(Command command, std::function<void(Submitted)> answer) {
    Submission own;
    own.command = std::move(command);
    say(std::move(own), std::move(answer));
}

void Sequencer::submit_for_other(Submission said, std::function<void(Submitted)> answer) {
    Waiting waiting{std::make_unique<const Submission>(std::move(said)), std::move(answer),
                    Asker::client};
    if (const auto refused = enqueue(waiting)) waiting.answer(*refused);
}

void Sequencer::refuse_all() {
    const std::scoped_lock lock(queue_mutex_);
    refusing_ = true;
}

void Sequencer::start(std::function<void()> started, std::vector<Submission> unsaid) {
    for (Submission& said : unsaid) {
        const auto* flush = get_if<RecordUses>(&said.command);
        if (flush && !shows(flush->flush))
            uses_.overdrafts().recover(tables_, flush->rows, clock_.now());
        say(std::move(said), [](const Submitted&) {});
    }
    const std::uint64_t node = settings_.node;
    const auto boot = next_boot(log_, tables_, node);
    if (!boot) on_fault_(boot.error());
    boot_ = *boot;
    tables_.set_own_run({node, boot_});
    const LedgerStarted start{.node = node,
                              .boot = boot_,
                              .version = version_with_format(program_version(), settings_.format)};
    auto recorded = [this, started = std::move(started)](const Submitted&) {
        is_start_recorded_ = true;
        started();
    };
    if (!settings_.recorded.empty()) {
        submit_own(RecordStart{start}, [](const Submitted&) {});
        say(settings_submission({node, boot_, settings_.recorded}), std::move(recorded));
    } else {
        submit_own(RecordStart{start}, std::move(recorded));
    }
    commit_log_.when_it_may_decide([this] { work_.cancel(); });
    run_until_end(run());
    run_until_end(snapshots_->run());
    asio::co_spawn(context_, flush_uses_regularly(), rethrow);
}

void Sequencer::scrub_snapshots(const std::set<KeyId>& keys, std::function<void()> scrubbed) {
    snapshots_->scrub(keys, std::move(scrubbed));
}

// What a node itself has to say, and how its sequencer sees to it that it is said: uses, reads of
// the history, what it holds of quotas, and that it stops.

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
        keep_until_shown(std::move(waiting.submission));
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
            watch_stall();
        } while (!stopping_ && Steady::now() < due &&
                 uses_.rows_waiting() < settings_.flush_limits.rows_wanted);
        if (stopping_) continue;
        const DiskLevel disk = disks_().needed.level;
        const Timestamp now = std::max(clock_.now(), tables_.ledger_time());
        // They wait in memory while the disk is nearly full. A stop writes them all the same.
        if (disk < DiskLevel::critical) {
            flush_uses();
            reads_.follow_erasures(tables_.retention()->erased_until);
            // While this node is cut off they stay in the batcher, which is bounded.
            if (reads_recorded_ == reads_said_) state_reads(reads_.take(now));
        }
        if (disk < DiskLevel::exhausted) state_leases(purses_.tend(tables_, now));
    }
}

// One flush in flight: what is counted meanwhile waits for the next. A flush that was overtaken
// would be dropped as a repeat.
void Sequencer::flush_uses() {
    if (flush_in_flight_) return;
    settle_overdrafts();
    if (backlog_.empty()) {
        // The start declares the gap of a previous run that crashed.
        if (is_start_recorded_) recorded_until_ = uses_taken_at_;
        uses_taken_at_ = std::max(clock_.now(), tables_.ledger_time());
        note_shown_uses();
        ++use_rounds_;
        uses_.take_into(backlog_);
    }
    if (backlog_.empty()) return;
    flush_in_flight_ = true;
    const FlushTag tag{.node = settings_.node, .boot = boot_, .number = ++flushes_};
    FlushLimits limits = settings_.flush_limits;
    if (flush_pace_) limits.bytes_max = std::min(limits.bytes_max, flush_pace_->bytes());
    const auto began = std::chrono::steady_clock::now();
    FlushPart part = backlog_.take(limits);
    RecordUses flush{tag, std::move(part.rows)};
    submit_own(std::move(flush), [this, began, bytes = part.bytes](const Submitted&) {
        const auto took = std::chrono::floor<Duration>(std::chrono::steady_clock::now() - began);
        if (flush_pace_) flush_pace_->committed(bytes, took);
        flush_in_flight_ = false;
        settle_overdrafts();
        if (stopping_) {
            finish();
        } else if (!backlog_.empty() && disks_().needed.level < DiskLevel::critical) {
            flush_uses();
        }
    });
}

std::function<bool()> Sequencer::hurry_uses() {
    const std::scoped_lock lock(queue_mutex_);
    if (refusing_) return [] { return true; };
    return [this, round = use_rounds_ + 1, refused = refused_hurries_.load()] {
        if (shown_use_rounds_ >= round || refused_hurries_ != refused) return true;
        asio::post(context_, [this, round] { hurry_use_round(round); });
        return false;
    };
}

void Sequencer::hurry_use_round(std::uint64_t round) {
    if (stopping_ || disks_().needed.level >= DiskLevel::critical) {
        ++refused_hurries_;
        return;
    }
    if (!is_start_recorded_) return;
    note_shown_uses();
    // A follower that always began the next round first would never find its newest one shown.
    if (use_rounds_ < round && shown_use_rounds_ == use_rounds_) flush_uses();
    note_shown_uses();
}

void Sequencer::note_shown_uses() {
    if (backlog_.empty() && shows({.node = settings_.node, .boot = boot_, .number = flushes_}))
        shown_use_rounds_ = use_rounds_.load();
}

// The leader may confirm a flush before this node's own tables show it.
bool Sequencer::shows(const FlushTag& flush) const {
    const auto found = tables_.runs().find(flush.node);
    if (found == tables_.runs().end()) return false;
    const NodeRun& run = found->second;
    return run.boot > flush.boot || (run.boot == flush.boot && run.last_flush >= flush.number);
}

// If the node stops first, its next run must find these overdrafts spent. It sends the flush again,
// and the leader drops it as a repeat.
void Sequencer::keep_until_shown(std::unique_ptr<const Submission> confirmed) {
    const auto* flush = get_if<RecordUses>(&confirmed->command);
    if (flush && std::ranges::any_of(flush->rows, &UseRow::overdrawn))
        unshown_flushes_.push_back(std::move(confirmed));
}

void Sequencer::settle_overdrafts() {
    while (!unshown_flushes_.empty() &&
           shows(get<RecordUses>(unshown_flushes_.front()->command).flush))
        unshown_flushes_.pop_front();
    if (!uses_.overdrafts().is_sealed() || !backlog_.empty()) return;
    if (!sealed_flush_) sealed_flush_ = flushes_;
    if (!shows({.node = settings_.node, .boot = boot_, .number = *sealed_flush_})) return;
    uses_.overdrafts().settle();
    sealed_flush_.reset();
}

// Each in the name of who read. Nothing in them tells one that is said again from another read, so
// they are numbered as a client's requests are.
void Sequencer::state_reads(std::vector<ActorReads> all) {
    for (ActorReads& by_one : all) {
        std::string name = "reads";
        for (const std::uint64_t number : {settings_.node, boot_, ++reads_said_})
            append_u64(name, number);
        Submission said;
        said.command = RecordHistoryReads{std::move(by_one.reads), std::move(by_one.requests)};
        said.actor = std::move(by_one.actor);
        said.idempotency = Idempotency{.slot = sha256(name), .request = {}};
        say(std::move(said), [this](const Submitted&) { ++reads_recorded_; });
    }
}

void Sequencer::state_leases(std::vector<Command> words) {
    for (Command& word : words) {
        const auto* asked = get_if<LeaseQuota>(&word);
        const KeyId key = asked ? asked->key : get<ReturnQuota>(word).key;
        submit_own(std::move(word), [this, key](const Submitted&) { purses_.said(key); });
    }
}

void Sequencer::write_beside(CommitLog::Work work, std::function<void()> written) {
    // It must capture nothing: the coroutine outlives the lambda, and keeps only its arguments.
    const auto write = [](Sequencer& self, CommitLog::Work of,
                          std::function<void()> tell) -> asio::awaitable<void> {
        const Result<void, LogFault> status = co_await self.commit_log_.write(std::move(of));
        if (!status) self.on_fault_(status.error());
        tell();
    };
    asio::post(context_, [this, write, work = std::move(work), written = std::move(written)] {
        asio::co_spawn(context_, write(*this, work, written), rethrow);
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
        cancel_reads();  // the stop must be the last event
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
    reads_.follow_erasures(tables_.retention()->erased_until);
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
    snapshots_->stop();
    work_.cancel();
    retell_.cancel();
    last_words_.cancel();
}

std::vector<Submission> Sequencer::take_unsaid() {
    std::vector<Submission> unsaid;
    for (const auto& confirmed : unshown_flushes_) {
        if (shows(get<RecordUses>(confirmed->command).flush)) continue;
        // The ledger has the addresses, and an erasure wouldn't reach this copy.
        for (UseRow& row : get<RecordUses>(unsaid.emplace_back(*confirmed).command).rows)
            row.address.value.clear();
    }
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
