#include "replication/edges/feed_search.hpp"

#include "ledger/proof/merkle_tree.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/personal.hpp"
#include "projections/tables/index_feed.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

// Most lasting events of `system` are seals, so its feed events are looked up by type.
template <class... Facts>
std::vector<EventClass> fed_classes(TypeList<Facts...> /*list*/) {
    std::vector<EventClass> classes{class_of(WorkspaceChanged{}), class_of(ValuesErased{}),
                                    class_of(TokenKeySet{})};
    constexpr std::array is_of_key{OfOneKey<Facts>...};
    for (std::size_t type = 0; type < is_of_key.size(); ++type)
        if (is_of_key.at(type)) classes.push_back(static_cast<EventClass>(type));
    return classes;
}

// Reasons, addresses and the values before a change have other names, and always stay upstream.
std::string disclosed_values(std::string_view personal, std::uint32_t disclosed) {
    std::string kept;
    each_value(personal, [&](const PersonalValue& value) {
        const auto* field = std::ranges::find(field_facts, value.name, &FieldFacts::name);
        if (field != field_facts.end() && field->is_in(disclosed)) append_value(kept, value);
    });
    return kept;
}

}  // namespace

FeedSearch::FeedSearch(const EventLog& log, const Tables& tables, GroupFeed feed,
                       FeedPosition after)
    : log_(log),
      tables_(tables),
      feed_(std::move(feed)),
      cursor_(tables.event_index()),
      batch_{.after = after, .head = feed_.head},
      end_(after),
      next_seq_(after.seq + 1) {
    static const std::vector<EventClass> system_classes = fed_classes(AnyFact{});
    for (const EventClass type : system_classes)
        cursor_.add({type, workspace_in_index(tables, system_slug)});
    for (const std::string& slug : feed_.scope->workspaces)
        cursor_.add({EventClass::lasting, workspace_in_index(tables, slug)});
}

bool FeedSearch::go_on() {
    constexpr int events_per_slice = 2000;
    for (int read = 0; read < events_per_slice; ++read) {
        const auto seq = cursor_.first_in({next_seq_, feed_.head.seq + 1});
        std::optional<StoredEvent> stored = seq ? log_.read(*seq) : std::nullopt;
        if (!seq || !stored) return false;
        next_seq_ = *seq + 1;
        if (stream_kind_of(stored->leaf) == StreamKind::uses) continue;  // the index is behind
        const std::optional<Event> event = decode(stored->leaf, {});
        if (!event) return false;
        if (!is_in_feed(*event)) continue;
        // An edge shows each batch at once, and must not show half of a command's change to a key.
        const Envelope& envelope = event->envelope;
        const bool continues_change = envelope.command_events == 0 &&
                                      envelope.stream.kind == StreamKind::key &&
                                      envelope.stream == last_stream_;
        if (bytes_ >= feed_message_bytes && !continues_change) return false;
        add(*event, std::move(*stored));
    }
    return true;
}

bool FeedSearch::is_in_feed(const Event& event) {
    const KeyId* id = key_of(event.body);
    if (!id || event.envelope.workspace != system_slug) return feed_.scope->has_event(event);
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(*id);
    if (!entry) return false;
    const KeyState key = entry->state();
    newest_read_ = std::max(newest_read_, key.seq);
    return feed_.scope->has_system_key(reach_of(key));
}

void FeedSearch::add(const Event& event, StoredEvent stored) {
    end_ = {event.envelope.seq, leaf_hash(stored.leaf)};
    last_stream_ = event.envelope.stream;
    bytes_ += stored.leaf.size() + stored.personal.size();
    if (const auto* erased = get_if<ValuesErased>(&event.body)) {
        batch_.events.emplace_back(ErasureExcerpt{end_, own_part_of(*erased)});
        return;
    }
    const std::uint32_t disclosed = feed_.scope->disclosed_in(event.envelope.workspace);
    batch_.events.emplace_back(
        FeedLeaf{std::move(stored.leaf), disclosed_values(stored.personal, disclosed)});
}

std::vector<ErasedKey> FeedSearch::own_part_of(const ValuesErased& erased) const {
    std::vector<ErasedKey> own;
    const ReadGuard reading = tables_.read();
    for (const ErasedKey& one : erased.keys) {
        const KeyEntry* entry = tables_.find_key(one.key);
        if (!entry) continue;
        const std::uint32_t lost = one.lost & feed_.scope->disclosed_in(entry->workspace.slug);
        if (lost != 0) own.push_back({.key = one.key, .lost = lost});
    }
    return own;
}

}}  // namespace keyledger::replication
