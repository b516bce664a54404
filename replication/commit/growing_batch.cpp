#include "replication/commit/growing_batch.hpp"

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/replay/plausible.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace keyledger { inline namespace replication {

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
    events_.clear();
    bytes_ = 0;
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

void GrowingBatch::append(Event&& event, StoredEvent&& stored) {
    const Digest leaf = stored_leaf_hash(stored.leaf);
    bytes_ += stored.leaf.size() + stored.personal.size();
    const bool creates = holds_alternative<KeyCreated>(event.body);
    const KeyId* changed = creates ? nullptr : key_of(event.body);
    append_index_rows(batch_.rows, event, changed ? view_.key(*changed) : nullptr,
                      view_.formats().agreed);
    batch_.events.push_back(std::move(stored));
    tree_->append(leaf, batch_.rows);
    events_.emplace_back(std::move(event), leaf);
    view_.apply_last(events_);
}

void GrowingBatch::finish_appending() {
    batch_.rows.front() = tree_->range_row();
}

std::optional<std::string_view> GrowingBatch::misfit_of(const Event& event) const {
    const Envelope& envelope = event.envelope;
    if (envelope.seq != view_.next_seq()) return "contains the wrong seq";
    if (envelope.time < view_.ledger_time()) return "is earlier than the event before it";
    const StreamHead head = view_.head(envelope.stream);
    const bool is_linked =
        envelope.previous == head.leaf || holds_alternative<EventRemoved>(event.body);
    if (envelope.stream_revision != head.revision + 1 || !is_linked)
        return "does not match the previous event of its stream";
    if (!is_plausible(event)) return "contains an impossible value";
    // The tables are asked first, because the view copies every key that it is asked for.
    const auto has_known_key = [this](const UseRow& row) {
        return tables_.find_key(row.key) != nullptr || view_.key(row.key) != nullptr;
    };
    const auto* used = get_if<KeysUsed>(&event.body);
    if (used && !std::ranges::all_of(used->rows, has_known_key))
        return "counts checks of a key that does not exist";
    return {};
}

std::optional<std::string> GrowingBatch::append_received(std::vector<StoredEvent> stored) {
    std::optional<std::string_view> wrong;
    for (StoredEvent& bytes : stored) {
        std::optional<Event> event = decode(bytes.leaf, bytes.personal);
        wrong = event ? misfit_of(*event) : "is damaged";
        if (wrong) break;
        append(std::move(*event), std::move(bytes));
    }
    finish_appending();
    if (!wrong) return {};
    return "event seq=" + std::to_string(view_.next_seq()) + " " + std::string(*wrong);
}

}}  // namespace keyledger::replication
