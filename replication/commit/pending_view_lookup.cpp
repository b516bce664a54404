// How the pending view answers what a command asks.

#include "ledger/base/thread_pace.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/values/calendar.hpp"
#include "replication/commit/pending_view.hpp"

#include <limits>

namespace keyledger { inline namespace replication {

StreamHead PendingView::head(const Stream& stream) const {
    if (stream.kind != StreamKind::key) return heads_[static_cast<std::size_t>(stream.kind)];
    const KeyState* state = key(stream.key);
    return state ? StreamHead{state->revision, state->head} : StreamHead{};
}

const WorkspaceState* PendingView::workspace(std::string_view slug) const {
    const auto found = workspaces_.find(slug);
    if (found != workspaces_.end()) return &found->second;
    const WorkspaceEntry* entry = tables_.find_workspace(slug);
    return entry ? entry->state.load() : nullptr;
}

const KeyState* PendingView::key(const KeyId& id) const {
    const auto found = keys_.find(id);
    if (found != keys_.end()) return &found->second;
    if (const auto unbuilt = unbuilt_.find(id); unbuilt != unbuilt_.end()) {
        const auto& [event, leaf, is_sorted_flush] = (*sealed_)[unbuilt->second];
        const auto& created = std::get<KeyCreated>(event.body);
        return &keys_.emplace(id, born(event.envelope, created, leaf)).first->second;
    }
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? &keys_.emplace(id, entry->state()).first->second : nullptr;
}

std::optional<Envelope> PendingView::envelope(std::uint64_t seq) const {
    const std::optional<StoredEvent> stored =
        seq <= tables_.applied() ? log_.read(seq) : std::nullopt;
    std::optional<Event> event = stored ? decode(stored->leaf, stored->personal) : std::nullopt;
    return event ? std::optional(std::move(event->envelope)) : std::nullopt;
}

const KeyState* PendingView::key_of_digest(const Digest& digest) const {
    const auto found = digests_.find(digest);
    if (found != digests_.end()) return key(found->second);
    const KeyEntry* entry = tables_.find_digest(digest);
    return entry ? key(entry->id) : nullptr;
}

KeyUse PendingView::use(const KeyId& id) const {
    const auto found = uses_.find(id);
    KeyUse use = found != uses_.end() ? found->second : tables_.find_key(id)->use();
    unapplied_.catch_up(id, use);
    return use;
}

void PendingView::expect_uses(std::span<const UseRow> rows) const {
    give_way();
    tables_.expect_uses(rows);
}

const QuotaLeases& PendingView::quota_leases(const KeyId& id) const {
    const auto found = leases_.find(id);
    return found != leases_.end() ? found->second : tables_.quota_leases(id);
}

const KeyState& PendingView::latest(const KeyEntry& committed, KeyState& room) const {
    const auto pending = keys_.find(committed.id);
    if (pending != keys_.end()) return pending->second;
    committed.read(room);
    return room;
}

void PendingView::each_key(std::string_view workspace,
                           const std::function<void(const KeyState&)>& visit) const {
    if (const WorkspaceEntry* entry = tables_.find_workspace(workspace)) {
        KeyState room;
        for (std::size_t i = 0; i < entry->keys.size(); ++i) visit(latest(*entry->keys[i], room));
    }
    for (const KeyId& id : created_) {
        const KeyState& state = *key(id);
        if (state.workspace == workspace) visit(state);
    }
}

void PendingView::each_key_of_owner(std::string_view workspace, std::string_view owner,
                                    const std::function<void(const KeyState&)>& visit) const {
    const WorkspaceEntry* entry = tables_.find_workspace(workspace);
    if (owner.empty() || !entry) return LedgerView::each_key_of_owner(workspace, owner, visit);
    const auto visit_owned = [&](const KeyState& key) {
        if (key.workspace == workspace && tidied(key.settings.owner) == owner) visit(key);
    };
    constexpr std::size_t all = std::numeric_limits<std::size_t>::max();
    tables_.owners().read_on(*entry, all);
    KeyState room;
    for (const std::size_t place :
         tables_.owners().places(*entry, owner, KeyOrder::oldest, 0, all)) {
        const KeyEntry& committed = *entry->keys[place];
        if (!moved_.contains(committed.id)) visit_owned(latest(committed, room));
    }
    for (const KeyId& id : created_)
        if (!moved_.contains(id)) visit_owned(*key(id));
    for (const KeyId& id : moved_) visit_owned(keys_.at(id));
}

std::uint64_t PendingView::last_flush(std::uint64_t node, std::uint64_t boot) const {
    const auto pending = flushes_.find({node, boot});
    if (pending != flushes_.end()) return pending->second;
    const auto run = tables_.runs().find(node);
    if (run == tables_.runs().end() || boot > run->second.boot) return 0;
    // A flush of an earlier start comes too late: its gap has been stated.
    return boot < run->second.boot ? std::numeric_limits<std::uint64_t>::max()
                                   : run->second.last_flush;
}

std::optional<LedgerView::Run> PendingView::last_run(std::uint64_t node) const {
    if (const auto pending = runs_.find(node); pending != runs_.end()) return pending->second;
    const auto run = tables_.runs().find(node);
    if (run == tables_.runs().end()) return {};
    const auto& [boot, last_flush, last_counted, stopped] = run->second;
    return Run{.boot = boot, .last_counted = last_counted, .stopped = stopped};
}

// A key that the batch itself creates has no window yet: nobody can have used it.
const RateCell* PendingView::rate_cell(const KeyId& id) const {
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? &entry->rate : nullptr;
}

bool PendingView::rate_open(const KeyId& id, const RateLimit& limit, Timestamp now) const {
    const RateCell* cell = rate_cell(id);
    return !cell || cell->open(limit, now);
}

bool PendingView::take_rate(const KeyId& id, const RateLimit& limit, Timestamp now) {
    const RateCell* cell = rate_cell(id);
    return !cell || const_cast<RateCell*>(cell)->take(limit, now).has_value();
}

void PendingView::return_rate(const KeyId& id, const RateLimit& limit, Timestamp now) {
    if (const KeyEntry* entry = tables_.find_key(id)) entry->rate.give_back(limit, now);
}

std::optional<Timestamp> PendingView::end_in_calendar(const QuotaLimit& quota,
                                                      Timestamp now) const {
    const std::optional<Timestamp> end = calendar_end(quota.unit, quota.time_zone, now);
    if (!end) unknown_zones_.insert(quota.time_zone);
    return end;
}

}}  // namespace keyledger::replication
