#include "replication/sequencer/use_indexer.hpp"

#include "ledger/base/thread_pace.hpp"

#include <chrono>
#include <optional>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::chrono::seconds index_every{1};
constexpr std::chrono::seconds write_every{60};
// In all families together, before compression.
constexpr std::uint64_t use_bytes = 192;

}  // namespace

UseIndexer::UseIndexer(EventLog& log, UseTail& tail, std::function<void(const LogFault&)> on_fault)
    : log_(log), tail_(tail), on_fault_(std::move(on_fault)) {}

UseIndexer::~UseIndexer() {
    if (thread_.joinable()) stop();
}

void UseIndexer::start() {
    thread_ = std::thread([this] { run(); });
}

void UseIndexer::stop() {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    wake_.notify_one();
    thread_.join();
}

void UseIndexer::run() {
    begin_thread("uses", Pace::busy);
    auto written = std::chrono::steady_clock::now();
    bool last = false;
    while (!last) {
        {
            std::unique_lock lock(mutex_);
            last = wake_.wait_for(lock, index_every, [&] { return stopping_; });
        }
        const auto now = std::chrono::steady_clock::now();
        const bool due = last || now - written >= write_every;
        if (!due && tail_.size() < use_rows_worth_writing) continue;
        if (tail_.size() * use_bytes > room_()) continue;
        written = now;
        if (const std::optional<LogFault> fault = write_use_rows(log_, tail_)) {
            on_fault_(*fault);
            return;
        }
    }
}

}}  // namespace keyledger::replication
