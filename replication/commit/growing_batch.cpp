#include "replication/commit/growing_batch.hpp"

#include "ledger/base/workers.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/replay/plausible.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

struct ReceivedEvent {
    std::optional<Event> event;  // nothing if it is damaged
    Digest leaf{};
    bool is_sorted_flush = false;
};

// A leader sorts each flush and names only keys that exist, but a follower doesn't take its word
// for it: any other flush goes through the pending view row by row, before it is written.
void read_received(const Tables& tables, const StoredEvent& stored, ReceivedEvent& received) {
    received.event = decode(stored.leaf, stored.personal);
    if (!received.event) return;
    received.leaf = stored_leaf_hash(stored.leaf);
    const auto* used = std::get_if<KeysUsed>(&received.event->body);
    if (!used || used->flush.number == 0 || used->rows.empty()) return;
    const auto is_known = [&](const UseRow& row) { return tables.find_key(row.key) != nullptr; };
    received.is_sorted_flush = std::ranges::is_sorted(used->rows, {}, &UseRow::key) &&
                               std::ranges::all_of(used->rows, is_known);
}

bool uses_unknown_key(const PendingView& view, const Event& event) {
    const auto* used = std::get_if<KeysUsed>(&event.body);
    const auto is_unknown = [&](const UseRow& row) { return view.key(row.key) == nullptr; };
    return used && std::ranges::any_of(used->rows, is_unknown);
}

}  // namespace

void GrowingBatch::clear(const TreeWriter* tree) {
    view_.clear();
    // The tree may stand elsewhere: others have appended, or the log was opened just now.
    if (!tree_ || tree_->size() != view_.next_seq())
        tree_ = tree && tree->size() == view_.next_seq() ? *tree : TreeWriter::open(log_);
    assert(tree_ && "a log whose tree is not that of its events is not written to");
    batch_.first_seq = view_.next_seq();
    batch_.events.clear();
    batch_.erased.clear();
    batch_.rows.assign(1, tree_->range_row());
    batch_.durability = Durability::synced;
    free_events();
    bytes_ = 0;
}

// The rows of a large flush take as long to free as to hash.
void GrowingBatch::free_events() {
    if (const std::size_t parts = parts_for(bytes_, part_bytes_min); parts > 1) {
        for_each_range(events_.size(), parts, [this](std::size_t begin, std::size_t end) {
            for (std::size_t i = begin; i < end; ++i) events_[i].event.body = {};
        });
    }
    events_.clear();
}

// Its tree holds events that never were, perhaps as many as have come instead.
void GrowingBatch::drop() {
    tree_.reset();
    view_.clear();
    events_.clear();
    batch_.events.clear();
    bytes_ = 0;
}

const TreeWriter* GrowingBatch::tree_of_log() const {
    return tree_ && tree_->size() == log_.next_seq() ? &*tree_ : nullptr;
}

void GrowingBatch::add(Event&& event, StoredEvent&& stored, const Digest& leaf,
                       bool is_sorted_flush) {
    bytes_ += stored.leaf.size() + stored.personal.size();
    const bool creates = std::holds_alternative<KeyCreated>(event.body);
    const KeyId* changed = creates ? nullptr : key_of(event.body);
    append_index_rows(batch_.rows, event, changed ? view_.key(*changed) : nullptr);
    batch_.events.push_back(std::move(stored));
    tree_->append(leaf, batch_.rows);
    events_.emplace_back(std::move(event), leaf, is_sorted_flush);
    view_.apply_last(events_);
}

void GrowingBatch::append(Event&& event, StoredEvent&& stored) {
    const Digest leaf = stored_leaf_hash(stored.leaf);
    add(std::move(event), std::move(stored), leaf);
    batch_.rows.front() = tree_->range_row();
}

void GrowingBatch::add_encoded(std::span<Event> events, std::vector<EncodedEvent> encoded,
                               bool is_sorted_flush) {
    for (std::size_t i = 0; i < events.size(); ++i) {
        assert(encoded[i].stored.leaf.size() <= leaf_bytes_max && "decide keeps events small");
        add(std::move(events[i]), std::move(encoded[i].stored), encoded[i].leaf, is_sorted_flush);
    }
    batch_.rows.front() = tree_->range_row();
}

void GrowingBatch::append_independent(std::span<Event> events, Random& salts) {
    add_encoded(events, encode_many(events, salts), /*is_sorted_flush=*/false);
}

void GrowingBatch::append_flush(std::span<Event> events, std::size_t parts, Random& salts) {
    add_encoded(events, encode_chain(events, parts, salts), /*is_sorted_flush=*/true);
}

std::optional<std::string_view> GrowingBatch::misfit_of(const Event& event) const {
    const Envelope& envelope = event.envelope;
    if (envelope.seq != view_.next_seq()) return "contains the wrong seq";
    if (envelope.time < view_.ledger_time()) return "is earlier than the event before it";
    const StreamHead head = view_.head(envelope.stream);
    const bool is_linked =
        envelope.previous == head.leaf || std::holds_alternative<EventRemoved>(event.body);
    if (envelope.stream_revision != head.revision + 1 || !is_linked)
        return "does not match the previous event of its stream";
    if (!is_plausible(event)) return "contains an impossible value";
    return {};
}

std::optional<std::string> GrowingBatch::append_received(std::vector<StoredEvent> stored) {
    std::vector<ReceivedEvent> received(stored.size());
    for_each_range(stored.size(), parts_for(stored), [&](std::size_t begin, std::size_t end) {
        for (std::size_t i = begin; i < end; ++i) read_received(tables_, stored[i], received[i]);
    });
    std::optional<std::string_view> wrong;
    for (std::size_t i = 0; i < stored.size() && !wrong; ++i) {
        auto& [event, leaf, is_sorted_flush] = received[i];
        wrong = event ? misfit_of(*event) : "is damaged";
        if (!wrong && !is_sorted_flush && uses_unknown_key(view_, *event))
            wrong = "counts checks of a key that does not exist";
        if (!wrong) add(std::move(*event), std::move(stored[i]), leaf, is_sorted_flush);
    }
    batch_.rows.front() = tree_->range_row();
    if (!wrong) return {};
    return "event seq=" + std::to_string(view_.next_seq()) + " " + std::string(*wrong);
}

}}  // namespace keyledger::replication
