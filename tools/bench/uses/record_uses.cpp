// Measures how many checks of different keys one ledger records in a second. Run by `record`.
//
//     record_uses DIR KEYS ROWS ROUNDS
//
// Drives the server's batcher, sequencer, Raft commit log, RocksDB log and use indexer without
// HTTP, with ROWS checks in each round. Prints JSON lines.

#include "ledger/base/thread_pace.hpp"
#include "replication/async/reply.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_commit_log.hpp"
#include "replication/sequencer/index_builder.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "replication/sequencer/use_indexer.hpp"
#include "tools/bench/uses/record_ledger.hpp"

#include <spdlog/logger.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <limits>
#include <string>
#include <thread>

namespace keyledger { inline namespace tools { namespace {

// About what a saturated server gathers in 50 ms. It splits more into several flushes.
constexpr std::size_t flush_rows_max = FlushLimits{}.rows_wanted;

void poll_until(const auto& is_done, const char* awaited) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(5);
    while (!is_done()) {
        if (std::chrono::steady_clock::now() > deadline)
            abandon(std::string("timed out waiting for ") + awaited);
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

std::unique_ptr<Replica> open_lone_replica(EventLog& log, Tables& tables, Applier& applier) {
    ReplicaSettings settings;
    settings.raft.node = NodeId{node_id(log).value_or(0)};
    auto opened = Replica::open(log, tables, applier, system_random(), settings, {});
    if (!opened) abandon(opened.error().what);
    auto replica = std::move(*opened);
    abandon_on(replica->run_alone());
    return replica;
}

SequencerSettings saturating_settings(const EventLog& log) {
    SequencerSettings settings;
    settings.node = node_id(log).value_or(0);
    // The next flush must not wait for its timer.
    settings.flush_interval = std::chrono::milliseconds(2);
    // Creating the keys would otherwise cause a snapshot in the first round.
    settings.snapshot_every_events = std::numeric_limits<std::uint64_t>::max();
    return settings;
}

// The write path of a single node, on the same threads as in the server.
class Recorder {
public:
    Recorder(EventLog& log, Tables& tables)
        : signal_(tables),
          applier_(log, tables, signal_),
          replica_(open_lone_replica(log, tables, applier_)),
          commit_log_(
              context_, log, *replica_, [](const RaftMessage&) {}, abandon_on),
          sequencer_(context_, log, commit_log_, tables, batcher_, system_clock(), system_random(),
                     logger_, abandon_on, saturating_settings(log)),
          indexer_(log, tables.use_tail(), abandon_on),
          usage_(log, tables) {
        commit_log_.start();
        sequencer_.start(started_.reply());
        indexer_.start();
        thread_ = std::thread([this] {
            run_beside_engines([this] {
                begin_thread("ledger", Pace::busy);
                context_.run();
            });
        });
        started_.take();
        builder_.emplace(log, tables, usage_, sequencer_, [] { return ~std::uint64_t{0}; });
        poll_until([&] { return tables.event_index().end() > tables.applied(); }, "the index");
    }

    // Keeps one flush waiting while another is committed. Returns rows per second.
    double run_round(CheckCycle& checks, std::size_t rows, std::size_t flush_rows) {
        const auto wait_for = [&](std::size_t count) {
            poll_until([&] { return count == 0 || checks.is_applied(count - 1); }, "a flush");
        };
        const auto began = std::chrono::steady_clock::now();
        const std::size_t end = checks.counted() + rows;
        while (checks.counted() < end) {
            const std::size_t before = checks.counted();
            checks.count(batcher_, std::min(flush_rows, end - before));
            wait_for(before);
        }
        wait_for(end);
        const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
        return static_cast<double>(rows) / took.count();
    }

    // Returns the CPU seconds that the remaining index rows took.
    double stop() {
        const std::clock_t before = std::clock();
        indexer_.stop();
        const std::clock_t indexing = std::clock() - before;
        builder_.reset();
        sequencer_.stop();
        thread_.join();
        return static_cast<double>(indexing) / CLOCKS_PER_SEC;
    }

private:
    spdlog::logger logger_{"record"};
    boost::asio::io_context context_{1};
    UseBatcher batcher_{1, UsageDetail::folded};
    AppliedSignal signal_;
    Applier applier_;
    std::unique_ptr<Replica> replica_;
    RaftCommitLog commit_log_;
    Sequencer sequencer_;
    UseIndexer indexer_;
    UsageIndex usage_;
    std::optional<IndexBuilder> builder_;
    BlockingWait<> started_;
    std::thread thread_;
};

struct RecordOptions {
    std::string directory;
    std::size_t keys, rows, rounds;

    // Two flushes are in flight, and they must not meet the same key.
    std::size_t flush_rows() const { return std::min(flush_rows_max, keys / 4); }
};

void measure_saturated(const RecordOptions& options, EventLog& log, Tables& tables,
                       CheckCycle& checks) {
    Recorder recorder(log, tables);
    auto before = seconds_by_thread();
    for (std::size_t round = 0; round < options.rounds; ++round) {
        const double rate = recorder.run_round(checks, options.rows, options.flush_rows());
        std::printf("{\"rows_per_second\": %.0f}\n", rate);
    }
    auto after = seconds_by_thread();
    after["uses"] += recorder.stop();
    for (const auto& [thread, seconds] : after) {
        std::printf("{\"thread\": \"%s\", \"us_per_row\": %.4f}\n", thread.c_str(),
                    (seconds - before[thread]) * 1e6 / static_cast<double>(checks.counted()));
    }
}

void measure_recording(const RecordOptions& options) {
    const std::unique_ptr<EventLog> log = new_bench_log(options.directory + "/ledger");
    Tables tables;
    const std::vector<KeyId> keys = create_bench_keys(*log, tables, options.keys);
    const std::uint64_t first_seq = log->next_seq();
    CheckCycle checks(tables, keys);
    measure_saturated(options, *log, tables, checks);
    checks.verify(*log, first_seq);
}

}}}  // namespace keyledger::tools

int main(int argc, char** argv) {
    const auto number = [&](int i) -> std::size_t { return std::strtoull(argv[i], nullptr, 10); };
    if (argc != 5 || number(2) < 8 || number(3) == 0 || number(4) == 0) {
        std::fprintf(stderr, "usage: record_uses DIR KEYS ROWS ROUNDS\n");
        return 2;
    }
    const keyledger::RecordOptions options{argv[1], number(2), number(3), number(4)};
    keyledger::measure_recording(options);
}
