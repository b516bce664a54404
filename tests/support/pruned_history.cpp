#include "tests/support/pruned_history.hpp"

#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/removed_event.hpp"
#include "replication/retention/retention_plan.hpp"
#include "replication/retention/summary_parts.hpp"
#include "tests/support/given.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

// Without the rows from `count` on: the next part begins with the first of them.
void shorten(SummarizeUsage& command, std::size_t count) {
    if (count >= command.places.size()) return;
    command.part.next = command.places[count];
    command.part.rows.resize(count);
    command.places.resize(count);
}

}  // namespace

PrunedHistory::PrunedHistory(std::uint64_t seed) : history(seed), engine_(seed + 2) {
    history.commit({asked(SetRetention{{.uses = 24h}})});
}

void PrunedHistory::steps(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
        history.steps(1);
        if (draw(engine_, 0, 7) == 0) seal();
    }
}

void PrunedHistory::seal() {
    LeafLinks links;
    const auto cursor = history.log.scan(keeper_.next_seq());
    while (const auto item = cursor->next()) {
        REQUIRE(read_links(item->leaf, links));
        keeper_.add(links);
    }
    heads = keeper_.seal();
    const StreamHeadsSealed sealed{
        .root = heads->root(), .keys = heads->keys(), .at_seq = keeper_.next_seq() - 1};
    history.steps(draw<std::size_t>(engine_, 0, 2));
    seal_seq = history.log.next_seq();
    history.commit({asked(SealStreamHeads{sealed})});
}

void PrunedHistory::end_day() {
    history.clock.advance(24h);
    day_end_ = midnight_of(history.clock.now());
}

void PrunedHistory::summarize() {
    const SummaryParts parts(history.log, history.tables);
    bool has_more = true;
    while (has_more) {
        SummarizeUsage command = parts.next(*history.tables.retention(), history.clock.now());
        shorten(command, draw<std::size_t>(engine_, 1, 50));
        history.commit({asked(std::move(command))});
        has_more = history.tables.retention()->open_summary.has_value();
        if (has_more) history.steps(draw<std::size_t>(engine_, 0, 2));
    }
}

bool PrunedHistory::remove() {
    const auto state = history.tables.retention();
    const std::uint64_t until =
        state->newest_summary ? state->newest_summary->first_seq / 256 * 256 : 0;
    if (until <= state->removal(Details::uses).until) return false;
    history.clock.advance(49h);
    const Timestamp before =
        std::exchange(day_end_, std::nullopt).value_or(midnight_of(history.clock.now() - 24h));
    history.commit(
        {asked(RemoveDetails{{.details = Details::uses, .until = until, .before = before}})});
    REQUIRE(history.tables.retention()->removal(Details::uses).until == until);
    delete_uses(until);
    return true;
}

void PrunedHistory::delete_uses(std::uint64_t until) {
    std::vector<ReplacedEvent> replaced;
    for (std::uint64_t seq = 0; seq < until; ++seq) {
        StoredEvent stored = *history.log.read(seq);
        const auto event = decode(stored.leaf, stored.personal);
        REQUIRE(event);
        if (event->envelope.stream.kind != StreamKind::uses || is_removed(stored.leaf)) continue;
        replaced.push_back(
            {seq, {removed_form(event->envelope, stored_leaf_hash(stored.leaf)), {}}});
        deleted.push_back({seq, std::move(stored)});
    }
    REQUIRE(history.log.replace(replaced, {}).has_value());
}

std::unique_ptr<MemoryLog> forged(const EventLog& from, const std::function<void(Event&)>& change) {
    auto made = std::make_unique<MemoryLog>();
    std::map<std::pair<StreamKind, KeyId>, Digest> heads;
    SeededRandom salts(3);
    TreeWriter tree;
    LogBatch batch;
    for (std::uint64_t seq = 0; seq < from.next_seq(); ++seq) {
        StoredEvent stored = *from.read(seq);
        Event event = *decode(stored.leaf, stored.personal);
        Digest& head = heads[{event.envelope.stream.kind, event.envelope.stream.key}];
        if (!is_removed(stored.leaf)) {
            event.envelope.previous = head;
            change(event);
            stored = encode(event, salts);
        }
        head = stored_leaf_hash(stored.leaf);
        tree.append(head, batch.rows);
        batch.events.push_back(std::move(stored));
    }
    batch.rows.push_back(tree.range_row());
    REQUIRE(made->append(batch).has_value());
    return made;
}

}  // namespace keyledger
