#include "projections/tables/former_values.hpp"

#include "ledger/base/keyed_hash.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <string>

namespace keyledger { inline namespace projections {
namespace {

constexpr unsigned former_bucket_bits = 12;
constexpr std::size_t changes_per_step = 128;
constexpr std::size_t former_places_max = 16'384;

std::uint64_t hash_of_former(const WorkspaceEntry& workspace, TermField field,
                             std::string_view value) {
    return keyed_hash((workspace.slug + '/' + static_cast<char>(field)).append(value));
}

std::uint64_t hash_of_suspension(const WorkspaceEntry& workspace) {
    return keyed_hash(workspace.slug);
}

std::uint64_t hash_of_redating(const WorkspaceEntry& workspace) {
    return keyed_hash(workspace.slug + '/');
}

std::optional<Event> decoded_event(const EventLog& log, std::uint64_t seq) {
    const std::optional<StoredEvent> stored = log.read(seq);
    return stored ? decode(stored->leaf, stored->personal) : std::nullopt;
}

}  // namespace

// An erasure may have taken the change's copy of the owner, and left the event that set it.
std::string owner_before(const EventLog& log, const KeyChanged& change, std::uint64_t revision) {
    if (!change.before.owner.erased) return change.before.owner.value;
    std::optional<std::string> owner;
    const auto look_at = [&](std::string_view, std::string_view seq) {
        const std::optional<Event> event = decoded_event(log, load_u64(seq));
        if (!event) return false;
        if (const auto* created = get_if<KeyCreated>(&event->body))
            owner = created->settings.owner.value;
        const auto* changed = get_if<KeyChanged>(&event->body);
        if (changed && changed->has(Setting::owner)) owner = changed->after.owner.value;
        return !owner;
    };
    log.rows_backward(Family::streams, stream_row_key(change.key, 0),
                      stream_row_key(change.key, revision), look_at);
    return owner.value_or("");
}

// The tables show a change before it counts as applied, so this reads to the end of the log.
FormerValues::Reading FormerValues::read_on(const EventLog& log, const Tables& tables) {
    const EventIndex& index = tables.event_index();
    if (index.end() + events_per_segment < tables.applied()) return Reading::unavailable;
    const std::scoped_lock lock(mutex_);
    if (!changes_) {
        buckets_.resize(std::size_t{1} << former_bucket_bits);
        changes_.emplace(index);
        for (const EventClass type :
             {class_of(KeyChanged{}), class_of(KeyScoped{}), class_of(KeySuspended{})})
            changes_->add({.events = type});
    }
    const std::uint64_t until = log.next_seq();
    for (std::size_t read = 0; read < changes_per_step; ++read) {
        const std::optional<std::uint64_t> seq = changes_->first_in({end_, until});
        end_ = seq.value_or(until);
        if (!seq) return Reading::complete;
        const std::optional<Event> event = decoded_event(log, *seq);
        if (!event) return Reading::unavailable;
        const KeyId* id = key_of(event->body);
        if (id && !holds_alternative<KeyCreated>(event->body)) {
            const ReadGuard reading = tables.read();
            const KeyEntry* key = tables.find_key(*id);
            // The tables show neither this change nor any later one yet.
            if (!key || key->record().head().seq < *seq) return Reading::complete;
            const ReadWatch reads;
            add(log, *key, *event);
            if (reads.has_failed()) return Reading::unavailable;
        }
        ++end_;
    }
    return Reading::unfinished;
}

void FormerValues::add(const EventLog& log, const KeyEntry& key, const Event& event) {
    std::vector<std::uint64_t> hashes;
    const auto lost = [&](TermField field, std::string_view value) {
        hashes.push_back(hash_of_former(key.workspace, field, value));
    };
    if (const auto* changed = get_if<KeyChanged>(&event.body)) {
        const std::string owner = owner_before(log, *changed, event.envelope.stream_revision);
        if (!owner.empty()) lost(TermField::owner, tidied(owner));
        if (changed->before.account) lost(TermField::account, to_text(*changed->before.account));
        if (!changed->before.plan.empty()) lost(TermField::plan, changed->before.plan);
        if (changed->before.expires_at || changed->before.not_before)
            hashes.push_back(hash_of_redating(key.workspace));
    } else if (const auto* scoped = get_if<KeyScoped>(&event.body)) {
        if (scoped->before.empty()) lost(TermField::scope, "");
        for (const std::string& scope : scoped->before)
            if (std::ranges::count(scoped->after, scope) == 0) lost(TermField::scope, scope);
    } else if (holds_alternative<KeySuspended>(event.body)) {
        hashes.push_back(hash_of_suspension(key.workspace));
    }
    if (hashes.empty()) return;
    const auto place = static_cast<std::uint32_t>(place_of_key(key));
    for (const std::uint64_t hash : hashes) {
        buckets_[hash >> (64 - former_bucket_bits)].push_back(
            {event.envelope.seq, static_cast<std::uint32_t>(hash), place});
    }
}

FormerValues::Places FormerValues::places_of(const std::vector<std::uint64_t>& hashes,
                                             SeqRange range) const {
    std::vector<std::size_t> places;
    const std::scoped_lock lock(mutex_);
    for (const std::uint64_t hash : hashes) {
        const std::vector<Change>& bucket = buckets_.at(hash >> (64 - former_bucket_bits));
        auto change = std::ranges::lower_bound(bucket, range.from, {}, &Change::seq);
        for (; change != bucket.end() && change->seq < range.until; ++change) {
            if (change->hash == static_cast<std::uint32_t>(hash)) places.push_back(change->place);
            if (places.size() > former_places_max) return {};
        }
    }
    std::ranges::sort(places);
    return places;
}

FormerValues::Places FormerValues::lost_after(const WorkspaceEntry& workspace, const Term& term,
                                              std::uint64_t seq) const {
    std::vector<std::uint64_t> hashes;
    for (const std::string& value : term.values) {
        // An erasure can turn any former owner into none.
        if (term.field == TermField::owner && value.empty()) return {};
        hashes.push_back(hash_of_former(workspace, term.field, value));
    }
    return places_of(hashes, {seq + 1, no_end});
}

FormerValues::Places FormerValues::redated_after(const WorkspaceEntry& workspace,
                                                 std::uint64_t seq) const {
    return places_of({hash_of_redating(workspace)}, {seq + 1, no_end});
}

FormerValues::Places FormerValues::suspended_by(const WorkspaceEntry& workspace,
                                                std::uint64_t seq) const {
    return places_of({hash_of_suspension(workspace)}, {0, seq + 1});
}

}}  // namespace keyledger::projections
