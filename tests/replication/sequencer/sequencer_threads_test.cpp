// Many threads ask at once, and a disk thread commits.

#include "ledger/base/sha256.hpp"
#include "ledger/log/memory_log.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "projections/integrity/seal_check.hpp"
#include "projections/replay/replay.hpp"
#include "replication/notices/notice_raiser.hpp"
#include "replication/raft/raft_commit_log.hpp"
#include "replication/sequencer/head_sealer.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tests/support/given.hpp"
#include "tests/support/net/test_cluster.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/running_sequencer.hpp"
#include "tests/support/unreadable_log.hpp"
#include "tests/support/webhook_history.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <catch2/catch.hpp>
#include <spdlog/logger.h>
#include <spdlog/sinks/null_sink.h>
#include <spdlog/spdlog.h>

#include <atomic>
#include <deque>
#include <future>
#include <set>
#include <thread>

namespace keyledger {

namespace asio = boost::asio;

namespace {

constexpr std::size_t clients = 3;

void rethrow(std::exception_ptr thrown) {
    if (thrown) std::rethrow_exception(thrown);
}

// All parts of a server but the server, on a ledger thread and a disk thread.
class Ledger {
public:
    explicit Ledger(EventLog& log, SequencerSettings settings)
        : applier_(log, tables, signal_),
          replica_(open_replica(log)),
          commits_(
              context_, log, *replica_, [](const RaftMessage&) {}, end),
          logger_("test", std::make_shared<spdlog::sinks::null_sink_mt>()) {
        settings.node = RunningSequencer::node;
        settings.flush_interval = std::chrono::milliseconds(2);
        sequencer.emplace(context_, log, commits_, tables, uses, clock_, random_, logger_, end,
                          settings);
        sequencer->start([] {});
        commits_.start();
        thread_ = std::thread([this] { context_.run(); });
    }
    ~Ledger() {
        if (thread_.joinable()) stop();
        sequencer.reset();  // before the context that it lives on
    }
    void stop() {
        sequencer->stop();
        thread_.join();
    }

    Tables tables;
    UseBatcher uses{clients, UsageDetail::folded};
    std::optional<Sequencer> sequencer;

private:
    static void end(const LogFault&) { std::abort(); }

    // The only voter of a cluster.
    std::unique_ptr<Replica> open_replica(EventLog& log) {
        restore(log, tables, Rebuild::if_needed);
        const NodeId node{RunningSequencer::node};
        if (!log.row(Family::raft, "bounds")) {
            const RaftWrite founded = Replica::found_cluster(node, log.next_seq());
            REQUIRE(log.change(founded.changes, founded.durability).has_value());
        }
        ReplicaSettings settings;
        settings.raft.node = node;
        auto opened = Replica::open(log, tables, applier_, random_, settings, std::nullopt);
        REQUIRE(opened.has_value());
        auto& replica = *opened;
        REQUIRE(replica->run_alone().has_value());
        return std::move(replica);
    }

    TestClock clock_{noon};
    SeededRandom random_{1};
    asio::io_context context_{1};
    AppliedSignal signal_{tables};
    Applier applier_;
    std::unique_ptr<Replica> replica_;
    RaftCommitLog commits_;
    spdlog::logger logger_;
    std::thread thread_;
};

// A client with a thread and a context of its own, which outlives the ledger's thread. Counts what
// is not as it should be.
class Client {
public:
    Client(Ledger& ledger, std::size_t number, std::uint32_t commands)
        : ledger_(ledger), number_(number), commands_(commands) {}

    void run() {
        asio::co_spawn(context_, ask(), rethrow);
        context_.run();
    }

    int wrong = 0;
    std::uint64_t used = 0;
    std::vector<std::uint64_t> seqs;
    std::size_t stopping = 0;
    std::size_t answers = 0;

private:
    // A submission is handed over as a server's handlers do it: moved from in the call.
    asio::awaitable<void> ask() {
        for (std::uint32_t i = 0; i < commands_; ++i) {
            const auto thousand = static_cast<std::uint32_t>(1000 * (number_ + 1));
            std::optional<Submission> asked_for = asked(new_key(thousand + i));
            asked_for->reason = std::string(100, 'r');
            const Submitted submitted = co_await ledger_.sequencer->submit(std::move(*asked_for));
            ++answers;
            if (const auto* receipt = std::get_if<Receipt>(&submitted)) {
                look_up(*receipt, key_id(thousand + i));
            } else if (std::get<Unavailable>(submitted) == Unavailable::stopping) {
                ++stopping;
            } else {
                ++wrong;
            }
        }
    }

    void look_up(const Receipt& receipt, const KeyId& id) {
        wrong += seqs.empty() || receipt.seq > seqs.back() ? 0 : 1;
        seqs.push_back(receipt.seq);
        wrong += ledger_.tables.applied() >= receipt.seq ? 0 : 1;
        const ReadGuard reading = ledger_.tables.read();
        const KeyEntry* entry = ledger_.tables.find_key(id);
        wrong += entry && entry->state().created_seq == receipt.seq ? 0 : 1;
        if (!entry) return;
        CountedUse use;
        use.key = entry;
        use.time = noon;
        ledger_.uses.count(number_, use);
        ++used;
    }

    Ledger& ledger_;
    const std::size_t number_;
    const std::uint32_t commands_;
    asio::io_context context_{1};
};

std::uint64_t counted_in(const EventLog& log) {
    std::uint64_t counted = 0;
    for (const Event& event : events_of(log)) {
        const auto* flush = get_if<KeysUsed>(&event.body);
        if (!flush) continue;
        for (const UseRow& row : flush->rows) counted += row.count;
    }
    return counted;
}

// How many of the log's events seal heads; each must seal those of the events before it.
std::size_t right_seals_in(const EventLog& log) {
    std::size_t seals = 0;
    SealCheck check;
    LeafLinks links;
    const auto cursor = log.scan(0);
    while (const auto item = cursor->next()) {
        REQUIRE(read_links(item->leaf, links));
        const char* const wrong = check.add(links);
        INFO("event " << item->seq);
        REQUIRE(std::string(wrong ? wrong : "") == "");
        seals += links.seal ? 1 : 0;
    }
    return seals;
}

}  // namespace

TEST_CASE("what several threads ask is answered once each, in order, and seen when answered") {
    MemoryLog log;
    const TestClock clock(noon);
    fill(log, clock);
    SequencerSettings settings;
    settings.snapshot_every_events = 50;
    Ledger ledger(log, settings);
    std::deque<Client> all;
    for (std::size_t i = 0; i < clients; ++i) all.emplace_back(ledger, i, 150U);
    std::vector<std::thread> threads;
    for (Client& client : all) threads.emplace_back([&client] { client.run(); });
    for (std::thread& thread : threads) thread.join();
    ledger.stop();

    std::set<std::uint64_t> seqs;
    std::uint64_t used = 0;
    for (const Client& client : all) {
        CHECK(client.wrong == 0);
        CHECK(client.stopping == 0);
        CHECK(client.seqs.size() == 150);
        seqs.insert(client.seqs.begin(), client.seqs.end());
        used += client.used;
    }
    CHECK(seqs.size() == clients * 150);
    CHECK(counted_in(log) == used);
    CHECK(holds_alternative<LedgerStopped>(events_of(log).back().body));
    Tables restored;
    CHECK(restore(log, restored, Rebuild::if_needed).restored.snapshot > 0);
    CHECK(difference(ledger.tables, restored) == "");
}

TEST_CASE("heads that are read from the tables while keys come and are used are of one event") {
    MemoryLog log;
    const TestClock clock(noon);
    fill(log, clock);
    SequencerSettings settings;
    Ledger ledger(log, settings);
    std::deque<Client> all;
    for (std::size_t i = 0; i < clients; ++i) all.emplace_back(ledger, i, 300U);
    std::vector<std::thread> threads;
    std::atomic<std::size_t> ended = 0;
    for (Client& client : all) {
        threads.emplace_back([&] {
            client.run();
            ++ended;
        });
    }
    // Each start reads all of them anew, and seals.
    std::size_t starts = 0, repeats = 0;
    do {
        ++starts;
        HeadSealer sealer(log, ledger.tables, *ledger.sequencer, std::chrono::hours(1),
                          [](const LogFault&) { std::abort(); });
        sealer.start();
        while (!sealer.sealed(~std::uint64_t{0})) std::this_thread::yield();
        sealer.stop();
        if (sealer.sealed(~std::uint64_t{0})->earlier_seal) ++repeats;
    } while (ended < clients);
    for (std::thread& thread : threads) thread.join();
    ledger.stop();
    // A seal that other events overtake is followed by one more.
    CHECK(right_seals_in(log) == starts + repeats);
}

TEST_CASE("whoever asks while the ledger stops has an answer, and the stop is the last event") {
    for (int round = 0; round < 25; ++round) {
        MemoryLog log;
        const TestClock clock(noon);
        fill(log, clock);
        Ledger ledger(log, {});
        std::deque<Client> all;
        for (std::size_t i = 0; i < clients; ++i) all.emplace_back(ledger, i, 200U);
        std::vector<std::thread> threads;
        for (Client& client : all) threads.emplace_back([&client] { client.run(); });
        // At any moment of what they do.
        while (ledger.tables.applied() < 3 + 5 * static_cast<std::uint64_t>(round)) {
            std::this_thread::yield();
        }
        ledger.stop();
        for (std::thread& thread : threads) thread.join();
        std::size_t created = 0;
        for (const Client& client : all) {
            REQUIRE(client.wrong == 0);
            REQUIRE(client.answers == 200);
            REQUIRE(client.seqs.size() + client.stopping == 200);
            created += client.seqs.size();
        }
        REQUIRE(ledger.tables.keys_count() == created + 1);
        REQUIRE(holds_alternative<LedgerStopped>(events_of(log).back().body));
    }
}

TEST_CASE("no notice is raised if it can't be read whether it was raised before") {
    WebhookHistory ledger;
    ledger.add(new_webhook(1));
    CreateKey expiring = new_key(1);
    expiring.settings.expires_at = dawn + std::chrono::days(3);
    ledger.add(expiring);
    UnreadableLog log(ledger.log, Family::meta);
    RunningSequencer node(log, ledger.clock);
    REQUIRE(node.run_until([&] { return node.started; }));
    const bool is_damaged = GENERATE(false, true);
    if (is_damaged) log.damage();

    const History history(log, node.tables.use_tail());
    const TestCluster cluster;
    spdlog::logger silent("test");
    auto raiser = std::make_unique<NoticeRaiser>(
        node.tables, history, *node.sequencer, ledger.clock, cluster, silent,
        [](const LogFault& fault) { throw EndOfProcess(fault.what); });
    const auto is_raised = [&] {
        return announced(ledger.log, {NoticeType::expiring, key_id(1), {}}, 0).has_value();
    };
    CHECK(node.run_until([&] { return log.has_failed() || is_raised(); }));
    // The raiser's last step may wait for the sequencer, which runs on this thread.
    const auto stopped = std::async(std::launch::async, [&] { raiser.reset(); });
    REQUIRE(node.run_until(
        [&] { return stopped.wait_for(Duration::zero()) == std::future_status::ready; }));
    CHECK(is_raised() == !is_damaged);
}

}  // namespace keyledger
