#include "replication/sequencer/use_indexer.hpp"

#include <chrono>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::chrono::seconds index_every{1};
constexpr std::chrono::seconds write_every{60};
// Slices take longer. If they can't keep up, a pause is better than running out of memory.
constexpr std::size_t sliced_uses_max = 4 * use_rows_worth_writing;
// In all families together, before compression.
constexpr std::uint64_t use_bytes = 192;

}  // namespace

UseIndexer::UseIndexer(EventLog& log, UseTail& tail, std::function<void(const LogFault&)> on_fault)
    : log_(log), tail_(tail), on_fault_(std::move(on_fault)) {}

UseIndexer::~UseIndexer() {
    stop();
}

void UseIndexer::start() {
    written_at_ = std::chrono::steady_clock::now();
    thread_.start([this] { return step(); }, index_every);
}

void UseIndexer::stop() {
    if (thread_.stop() && !has_failed_) step();
}

PeriodicThread::Next UseIndexer::step() {
    const auto now = std::chrono::steady_clock::now();
    const bool due = thread_.is_stopping() || now - written_at_ >= write_every;
    if (!due && tail_.size() < use_rows_worth_writing) return index_every;
    if (tail_.size() * use_bytes > room_()) return index_every;
    written_at_ = now;
    // RocksDB stops all writes for up to six syncs while it takes whole files in.
    const bool slices = is_disk_slow_() && tail_.size() < sliced_uses_max;
    const Result<void, LogFault> written =
        slices ? write_use_rows_in_slices(log_, tail_) : write_use_rows(log_, tail_);
    if (written) return index_every;
    has_failed_ = true;
    on_fault_(written.error());
    return {};
}

}}  // namespace keyledger::replication
