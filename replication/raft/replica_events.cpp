// How a replica's ledger grows: by the batches of committed entries, and by events that another
// node hands to it.

#include "replication/raft/raft_tail.hpp"
#include "replication/raft/replica.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

LogFault fault_of(std::uint64_t index, const std::string& what) {
    return {"apply entry " + std::to_string(index) + " of the Raft log: " + what};
}

// The next events, which another node has decided.
std::optional<LogFault> receive(GrowingBatch& batch, std::vector<StoredEvent> events,
                                std::uint64_t index) {
    const auto wrong = batch.append_received(std::move(events));
    if (!wrong) return {};
    return fault_of(index, *wrong);
}

}  // namespace

// Whether the step commits the batch in flight and nothing else, and syncs anyway.
bool Replica::commits_in_flight() const {
    if (!in_flight_ || !ready_->must_sync || ready_->snapshot) return false;
    if (ready_->committed.size() != 1) return false;
    const RaftEntry& entry = ready_->committed.front().entry;
    if (entry.kind != EntryKind::normal || entry.data.empty()) return false;
    const auto header = decode_entry_header(entry.data);
    const bool is_own = header && header->proposer == in_flight_->proposer;
    return is_own && header->term == entry.term && header->first_seq == log_.next_seq();
}

void Replica::take_along(ReplicaStep& step) {
    const RaftEntry& entry = ready_->committed.front().entry;
    LogBatch& batch = in_flight_->batch->batch();
    batch.erased = std::move(step.change.changes.erased);
    std::ranges::move(step.change.changes.written, std::back_inserter(batch.rows));
    batch.rows.push_back(disk_.store_applied(entry.index, in_flight_->batch->view().next_seq()));
    step.batch = &batch;
    is_along_ = true;
}

std::optional<LogFault> Replica::apply_batch(const RaftEntry& entry) {
    if (std::exchange(is_along_, false)) {
        in_flight_->outcome = CommitOutcome::committed;
        show(*in_flight_->batch);
        return {};
    }
    const auto header = decode_entry_header(entry.data);
    if (!header) return fault_of(entry.index, "it contains no batch");
    const bool is_own = in_flight_ && in_flight_->proposer == header->proposer;
    const bool is_next = header->first_seq == log_.next_seq();
    // All nodes pass over it alike.
    if (header->term != entry.term || header->first_seq > log_.next_seq() || (is_own && !is_next)) {
        if (is_own) in_flight_->outcome = CommitOutcome::dropped;
        return {};
    }
    if (is_own) {
        in_flight_->outcome = CommitOutcome::committed;
        return append(*in_flight_->batch, entry.index);
    }
    auto events = decode_entry_events(entry.data);
    if (!events) return fault_of(entry.index, "it contains no events");
    auto next = events_from(log_.next_seq(), header->first_seq, std::move(*events), log_);
    if (next.empty()) return {};
    received_.clear();
    if (auto fault = receive(received_, std::move(next), entry.index)) return fault;
    return append(received_, entry.index);
}

// Durable it is already, as an entry.
std::optional<LogFault> Replica::append(GrowingBatch& batch, std::uint64_t index) {
    batch.batch().rows.push_back(disk_.store_applied(index, batch.view().next_seq()));
    batch.batch().durability = Durability::deferred;
    if (auto fault = log_.append(batch.batch())) return fault;
    show(batch);
    return {};
}

void Replica::show(const GrowingBatch& batch) {
    if (!repeats_until_) repeats_until_ = kept_.back().index + 1;  // the entry being applied
    if (&batch != &received_) received_.follow(batch);
    applier_.show(batch.events());
}

// The Raft log begins anew, after events that are there by now.
void Replica::take_place(ReplicaStep& step) {
    received_.clear();
    LogBatch& batch = received_.batch();
    batch.erased = std::move(step.change.changes.erased);
    for (Row& row : step.change.changes.written) batch.rows.push_back(std::move(row));
    batch.rows.push_back(disk_.store_applied(ready_->snapshot->index, log_.next_seq()));
    step.batch = &batch;
}

void Replica::take_events(std::uint64_t first_seq, std::vector<StoredEvent> events,
                          std::function<void()> taken) {
    assert(first_seq <= log_.next_seq());
    if (handed_) return taken();
    handed_ = Handed{first_seq, std::move(events), std::move(taken)};
}

std::optional<ReplicaStep> Replica::begin_events() {
    if (!handed_) return std::nullopt;
    ReplicaStep step;
    received_.clear();
    // Some may have come as entries meanwhile.
    std::vector<StoredEvent> events = std::move(handed_->events);
    const std::size_t known = std::min(log_.next_seq() - handed_->first_seq, events.size());
    events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(known));
    step.fault = receive(received_, std::move(events), applied());
    received_.batch().rows.push_back(disk_.store_applied(applied(), received_.view().next_seq()));
    step.batch = &received_.batch();
    return step;
}

void Replica::finish_events() {
    repeats_until_.reset();
    applier_.show(received_.events());
    kept_.back().next_seq = log_.next_seq();
    std::exchange(handed_, std::nullopt)->taken();
}

}}  // namespace keyledger::replication
