#include "tools/bench/record_steps.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/workers.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/rules/ledger_format.hpp"
#include "replication/commit/applier.hpp"
#include "replication/commit/batch_builder.hpp"

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <string>
#include <thread>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t flushes_per_round = 4;

// The last round's index files are still being compacted, which would take the worker's core.
void wait_for_compactions() {
    for (double before = -1;;) {
        auto seconds = seconds_by_thread();
        const double now = seconds["rocksdb:low"] + seconds["rocksdb:high"];
        if (std::exchange(before, now) == now) return;
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
}

class StepTimer {
public:
    StepTimer(EventLog& log, Tables& tables, CheckCycle& checks)
        : log_(log),
          tables_(tables),
          checks_(checks),
          signal_(tables),
          applier_(log, tables, signal_),
          builder_(log, tables, system_clock(), system_random()) {
        builder_.clear();
    }

    void run_round(std::size_t threads, std::size_t flush_rows) {
        wait_for_compactions();
        const Workers workers(threads);
        seconds_.clear();
        for (std::size_t i = 0; i < flushes_per_round; ++i) flush(flush_rows);
        const double worker_seconds = seconds_by_thread()["worker"];
        UseTail& tail = tables_.use_tail();
        timed("index", [&] { abandon_on(write_use_rows(log_, tail, tail.size() / threads)); });
        const double scale = 1e6 / static_cast<double>(flushes_per_round * flush_rows);
        std::printf(R"({"threads": %zu, "worker": %.5f, "steps": {)", threads,
                    worker_seconds * scale);
        const char* comma = "";
        for (const auto& [step, seconds] : seconds_)
            std::printf(R"(%s"%s": %.5f)", std::exchange(comma, ", "), step.c_str(),
                        seconds * scale);
        std::printf("}}\n");
    }

private:
    void timed(const char* step, const std::function<void()>& work) {
        const auto began = std::chrono::steady_clock::now();
        work();
        const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
        seconds_[step] += took.count();
    }

    void flush(std::size_t rows) {
        checks_.count(batcher_, rows);  // not timed: the answering threads do this
        const FlushTag tag{tables_.own_run().node, tables_.own_run().boot,
                           tables_.runs().at(tables_.own_run().node).last_flush + 1};
        Submission submission;
        timed("sort", [&] { submission.command = RecordUses{tag, batcher_.take()}; });
        timed("seal", [&] {
            if (!builder_.add(submission)) abandon("a flush was refused");
        });
        timed("write", [&] { abandon_on(log_.append(builder_.batch())); });
        timed("apply", [&] { applier_.show(builder_.events()); });
        timed("free", [&] {
            submission = {};
            builder_.clear();
        });
    }

    EventLog& log_;
    Tables& tables_;
    CheckCycle& checks_;
    UseBatcher batcher_{1, UsageDetail::folded};
    AppliedSignal signal_;
    Applier applier_;
    BatchBuilder builder_;
    std::map<std::string, double> seconds_;
};

}  // namespace

void time_record_steps(EventLog& log, Tables& tables, CheckCycle& checks, std::size_t flush_rows,
                       std::size_t rounds) {
    abandon_on(log.put({stated_format(packed_uses_format)}));
    StepTimer timer(log, tables, checks);
    for (std::size_t round = 0; round < rounds; ++round) {
        timer.run_round(1, flush_rows);
        timer.run_round(2, flush_rows);
    }
}

}}  // namespace keyledger::tools
