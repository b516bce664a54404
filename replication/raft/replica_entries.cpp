// Which applied entries a replica keeps, and when it compacts its Raft log.

#include "replication/raft/replica.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace keyledger { inline namespace replication {

void Replica::keep(const RaftEntry& entry) {
    kept_.push_back({entry.index, entry.term, entry.data.size(), std::nullopt});
    kept_bytes_ += entry.data.size();
}

std::size_t Replica::bytes_kept_max() const {
    if (!is_alone()) return settings_.bytes_kept_max;
    return std::min(settings_.bytes_kept_max, settings_.bytes_kept_alone_max);
}

// Entries go only after the state that they made was written.
std::optional<LogFault> Replica::compact_if_long() {
    const std::size_t bytes_max = bytes_kept_max();
    if (kept_.size() <= settings_.entries_kept_max && kept_bytes_ <= bytes_max) return {};
    const std::uint64_t base = kept_.front().index;
    while (kept_.size() > 1 && kept_[1].index <= disk_.applied_index() &&
           (kept_.size() > settings_.entries_kept_max / 2 || kept_bytes_ > bytes_max / 2)) {
        drop_oldest();
    }
    return compact(base);
}

void Replica::drop_oldest() {
    kept_.pop_front();
    kept_bytes_ -= kept_.front().bytes;
    kept_.front().bytes = 0;  // the base: its entry goes
}

// Removes the entries that have left `kept_` since it began at `old_base`. The disk may have fewer.
std::optional<LogFault> Replica::compact(std::uint64_t old_base) {
    const std::uint64_t through = kept_.front().index;
    if (through == old_base) return {};
    if (engine_.compact(through) != RaftAnswer::done)
        return LogFault{"the Raft engine: " + engine_.failure()};
    if (through <= disk_.base_index()) return {};
    auto compacted = disk_.compact(through);
    if (auto* fault = std::get_if<LogFault>(&compacted)) return std::move(*fault);
    const auto& write = std::get<RaftWrite>(compacted);
    return log_.change(write.changes, write.durability);
}

std::variant<bool, LogFault> Replica::forget_events(std::uint64_t seq) {
    assert(!ready_);
    const auto last = std::ranges::find_if(
        kept_, [seq](const Kept& kept) { return kept.next_seq.value_or(0) >= seq; });
    if (!repeats_until_) find_end_of_repeats();
    if (!repeats_until_ || last == kept_.end()) return false;
    const std::uint64_t through = std::max(last->index, *repeats_until_);
    if (through > disk_.applied_index())
        if (auto fault = sync_applied()) return std::move(*fault);
    const std::uint64_t base = kept_.front().index;
    while (kept_.front().index < through) drop_oldest();
    if (auto fault = compact(base)) return std::move(*fault);
    return true;
}

// The next new event would show it, but in an idle cluster none may come. The events that this node
// has now were committed, so their entries are applied once a majority has confirmed a read.
void Replica::find_end_of_repeats() {
    const auto confirmed = [this, events = log_.next_seq()](std::optional<std::uint64_t> index) {
        if (index && !repeats_until_ && log_.next_seq() == events) repeats_until_ = applied();
    };
    confirm(settings_.raft.election_ticks, confirmed);
}

}}  // namespace keyledger::replication
