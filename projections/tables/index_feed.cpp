#include "projections/tables/index_feed.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace projections {
namespace {

// `system` has a fixed number, because events name it before it is created.
constexpr std::uint32_t any_in_index = 0, unknown_in_index = 1, system_in_index = 2;
constexpr std::size_t openers_kept_max = 4096;

std::uint32_t number_in_index(const WorkspaceEntry& workspace) {
    if (workspace.slug == system_slug) return system_in_index;
    return static_cast<std::uint32_t>(system_in_index + 1 + workspace.number);
}

}  // namespace

std::uint32_t workspace_in_index(const Tables& tables, std::string_view slug) {
    if (slug == system_slug) return system_in_index;
    const ReadGuard reading = tables.read();
    const WorkspaceEntry* workspace = tables.find_workspace(slug);
    return workspace ? number_in_index(*workspace) : unknown_in_index;
}

void IndexFeed::offer(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    if (!index_.is_next(envelope.seq)) return;
    const ReadGuard reading = tables_.read();
    if (!find_actors(envelope.actor)) return;
    entry_.seq = envelope.seq;
    entry_.time = envelope.time;
    entry_.leaf = leaf;
    entry_.terms.clear();
    entry_.uses.clear();
    const EventClass type = class_of(event.body);
    if (const auto* used = get_if<KeysUsed>(&event.body)) {
        add_checks(*used, type);
    } else if (!holds_alternative<EventRemoved>(event.body)) {
        const auto* request = get_if<RequestAnswered>(&event.body);
        for (const auto workspace :
             {any_in_index, workspace_in_index(tables_, envelope.workspace)}) {
            add_terms(type, workspace);
            add_terms(group_of(type), workspace);
            if (request && request->is_refused()) add_terms(EventClass::refusals, workspace);
        }
    }
    if (const auto* summary = get_if<UsageSummarized>(&event.body)) add_summary(*summary);
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (changed && is_sign_in(envelope.workspace, changed->after.resource))
        entry_.terms.push_back({.events = EventClass::forged_sign_ins});
    index_.add(entry_);
}

bool IndexFeed::catch_up(std::uint64_t end) {
    const std::uint64_t begin = index_.end();
    end = std::min(end, (begin / events_per_segment + 1) * events_per_segment);
    if (begin >= end) return false;
    // Events with many checks take long, and a server that stops must not wait for them.
    constexpr std::size_t bytes_max = std::size_t{4} * 1024 * 1024;
    std::size_t bytes = 0;
    const std::unique_ptr<EventCursor> cursor = log_.scan(begin);
    for (std::uint64_t seq = begin; seq < end && index_.is_next(seq) && bytes < bytes_max; ++seq) {
        const auto item = cursor->next();
        const std::optional<Event> event = item ? decode(item->leaf, {}) : std::nullopt;
        if (!event) break;
        const bool ends_segment = (seq + 1) % events_per_segment == 0;
        offer(*event, ends_segment ? stored_leaf_hash(item->leaf) : Digest{});
        bytes += item->leaf.size();
        give_way();
    }
    return index_.end() > begin;
}

// A session's events also count for the keys that opened it. False if the log can't be read.
bool IndexFeed::find_actors(const Actor& actor) {
    actors_.assign(1, KeyId{});
    if (actor.kind != ActorKind::admin_key) return true;
    if (openers_.size() > openers_kept_max) openers_.clear();
    for (KeyId id = actor.id; std::ranges::count(actors_, id) == 0; id = openers_.at(id)) {
        actors_.push_back(id);
        if (openers_.contains(id)) continue;
        const KeyEntry* key = tables_.find_key(id);
        if (!key) break;
        const std::optional<StoredEvent> stored = log_.read(key->state().created_seq);
        const std::optional<Event> event = stored ? decode(stored->leaf, {}) : std::nullopt;
        const auto* created = event ? get_if<KeyCreated>(&event->body) : nullptr;
        if (!created) return false;
        const bool is_opened = is_sign_in(event->envelope.workspace, created->settings.resource);
        openers_[id] = is_opened ? event->envelope.actor.id : KeyId{};
    }
    return true;
}

void IndexFeed::add_terms(EventClass events, std::uint32_t workspace) {
    for (const KeyId& actor : actors_) entry_.terms.push_back({events, workspace, actor});
}

// Sums leave out accounts, whose rows repeat the cost of their keys, and `system`, where sessions
// would have to be told from keys.
void IndexFeed::add_checks(const KeysUsed& used, EventClass checks) {
    add_terms(checks, any_in_index);
    const WorkspaceEntry* previous = nullptr;
    std::uint32_t workspace = 0;
    bool has_denial = false, workspace_has_denial = false;
    for (const UseRow& row : used.rows) {
        const KeyEntry* key = tables_.find_key(row.key);
        if (!key) continue;
        if (std::exchange(previous, &key->workspace) != &key->workspace) {
            workspace = number_in_index(key->workspace);
            workspace_has_denial = false;
            add_terms(checks, workspace);
        }
        if (row.outcome != Outcome::valid && !workspace_has_denial) {
            has_denial = workspace_has_denial = true;
            add_terms(EventClass::denials, workspace);
        }
        const bool is_account = row.count == 0 && key->record().is_account();
        if (is_account && !row.overdrawn && &row == &used.rows.front())
            entry_.terms.push_back({.events = EventClass::account_charges, .account = row.key});
        if (workspace == system_in_index || is_account) continue;
        const IndexedUse use{.workspace = static_cast<std::uint32_t>(key->workspace.number),
                             .outcome = row.outcome,
                             .start = std::chrono::floor<std::chrono::minutes>(row.last)};
        std::vector<IndexedUse>& uses = entry_.uses;
        if (uses.empty() || uses.back().workspace != use.workspace ||
            uses.back().outcome != use.outcome || uses.back().start != use.start)
            uses.push_back(use);
        uses.back().count += row.count;
        uses.back().cost += row.cost;
        uses.back().refunded += row.refunded;
        uses.back().excess += row.excess;
    }
    if (has_denial) add_terms(EventClass::denials, any_in_index);
}

void IndexFeed::add_summary(const UsageSummarized& summarized) {
    for (const StatedUse& row : summarized.rows) {
        const KeyEntry* key = row.days.empty() ? nullptr : tables_.find_key(row.key);
        if (!key || key->workspace.slug == system_slug || key->record().is_account()) continue;
        for (const DayOfUse& day : row.days) {
            entry_.uses.push_back({.workspace = static_cast<std::uint32_t>(key->workspace.number),
                                   .width = BucketWidth::stated_day,
                                   .outcome = day.outcome,
                                   .start = day.day,
                                   .count = day.count,
                                   .cost = day.cost,
                                   .refunded = day.refunded,
                                   .excess = day.excess});
        }
    }
}

}}  // namespace keyledger::projections
