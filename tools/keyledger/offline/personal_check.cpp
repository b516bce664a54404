#include "tools/keyledger/offline/personal_check.hpp"

#include "ledger/stored/event_codec.hpp"
#include "projections/history/past_erasures.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t remembered_sources_max = 4096;
constexpr std::chrono::hours folder_writing_max{1};

}  // namespace

void PersonalCheck::Deleted::add(const ValuesErased& erased) {
    values.add(erased);
    for (const ErasedKey& time : erased.keys) {
        if ((time.lost & bit_of(Setting::name)) != 0)
            names.add(ErasedKey{time.key, 0, time.until, time.lost});
    }
}

bool PersonalCheck::Deleted::contains(const Stated& value) const {
    LeafLinks links;
    links.seq = value.seq;
    links.time = value.time;
    links.stream = value.stream;
    return values.contains(links, value.name, 0) ||
           (value.name == "name" && names.contains(links, value.name, 0)) ||
           (value.stream.kind == StreamKind::audit && value.seq < reads_until);
}

PersonalCheck::PersonalCheck(const FolderSalts& salts, const ExportApi& replayed,
                             const EventLog& whole_export, std::uint64_t as_of)
    : salts_(salts), replayed_(replayed), whole_export_(whole_export), as_of_(as_of) {
    const History& history = replayed.history();
    const Tables& tables = replayed.tables();
    const std::vector<std::uint64_t> nodes = nodes_with_ledger(*tables.formats(), *tables.nodes());
    for (const PastErasure& erasure : erasures_of(history, 0, history.log().next_seq())) {
        const bool is_finished = std::ranges::all_of(nodes, [&](std::uint64_t node) {
            return tables.retention()->has_erased(node, erasure.last + 1);
        });
        // Until then, a server may show a value and lose its salt a moment later.
        (is_finished ? deleted_ : meanwhile_.deleted).add({erasure.times, erasure.values});
    }
}

void PersonalCheck::add_stated(std::vector<Stated>& out, const Event& event) {
    const Envelope& envelope = event.envelope;
    const auto add = [&](std::string_view name, const Erasable& value) {
        out.push_back({envelope.seq, envelope.time, envelope.stream, name, value.commitment});
    };
    add("actorAddress", envelope.actor.address);
    add("reason", envelope.reason);
    if (const auto* created = get_if<KeyCreated>(&event.body)) {
        add("name", created->settings.name);
        add("owner", created->settings.owner);
    } else if (const auto* changed = get_if<KeyChanged>(&event.body)) {
        if ((changed->changed & bit_of(Setting::name)) != 0) add("name", changed->after.name);
        if ((changed->changed & bit_of(Setting::owner)) != 0) add("owner", changed->after.owner);
    }
}

const std::vector<PersonalCheck::Stated>& PersonalCheck::of_event(std::uint64_t seq) {
    if (events_.size() > remembered_sources_max) events_.clear();
    const auto [known, is_new] = events_.try_emplace(seq);
    if (!is_new) return known->second;
    const std::optional<StoredEvent> stored = replayed_.history().log().read(seq);
    if (const auto event = stored ? decode(stored->leaf, {}) : std::nullopt)
        add_stated(known->second, *event);
    return known->second;
}

const std::vector<PersonalCheck::Stated>& PersonalCheck::of_key(const PersonalCell& cell) {
    if (keys_.size() > remembered_sources_max) keys_.clear();
    const auto [known, is_new] = keys_.try_emplace(*cell.key);
    const KeyEntry* const entry = is_new ? replayed_.tables().find_key(*cell.key) : nullptr;
    if (!entry) return known->second;
    // Most keys have one event, which is found without searching the index.
    const KeyState key = entry->state();
    std::vector<std::uint64_t> seqs{key.created_seq};
    if (key.revision > 1)
        seqs = replayed_.history().key_events(key.id, 0, SIZE_MAX, KeyEvents::life_cycle);
    for (const std::uint64_t seq : seqs) {
        for (const Stated& value : of_event(seq))
            if (value.name == "name" || value.name == "owner") known->second.push_back(value);
    }
    return known->second;
}

std::vector<PersonalCheck::Stated> PersonalCheck::candidates(const PersonalCell& cell,
                                                             std::optional<Timestamp> time) {
    std::vector<Stated> found;
    for (const Stated& value : cell.key ? of_key(cell) : of_event(cell.seq)) {
        if (value.name != cell.name) continue;
        // An actor has the name of today, even in a report of the past.
        const bool is_of_moment = cell.key && cell.cell != actor_name_cell;
        if (is_of_moment && (time ? value.time > *time : value.seq > std::min(as_of_, cell.as_of)))
            break;
        // Within one millisecond, the row may be from before or after the change.
        if (!is_of_moment || value.time != time) found.clear();
        found.push_back(value);
    }
    return found;
}

const PersonalCheck::Meanwhile& PersonalCheck::meanwhile() {
    if (std::exchange(has_read_meanwhile_, true)) return meanwhile_;
    const auto cursor = whole_export_.scan(replayed_.history().log().next_seq());
    std::optional<Timestamp> end;
    for (LeafLinks links; const auto item = cursor->next();) {
        if (!read_links(item->leaf, links)) break;
        if (!end) end = links.time + folder_writing_max;
        if (links.time > *end) break;
        meanwhile_.deleted.add({links.erased, links.erased_values});
        if (links.removal && links.removal->details == Details::reads)
            meanwhile_.deleted.reads_until = links.removal->until;
        if (links.stream.kind != StreamKind::key || leaf_workspace(item->leaf) != system_slug)
            continue;
        if (const auto event = decode(item->leaf, {})) add_stated(meanwhile_.admin_values, *event);
    }
    return meanwhile_;
}

PersonalVerdict PersonalCheck::check(const PersonalCell& cell, const std::string& saved,
                                     std::optional<Timestamp> time) {
    const auto opens = [&](const Stated& value) {
        return salts_.opens(value.seq, value.name, value.commitment, saved);
    };
    const auto confirms = [&](const Stated& value) {
        if (value.commitment == Digest{}) return saved.empty();
        return opens(value).value_or(false) ||
               (saved.empty() && (deleted_.contains(value) || meanwhile().deleted.contains(value)));
    };
    const std::vector<Stated> values = candidates(cell, time);
    if (std::ranges::any_of(values, confirms)) return PersonalVerdict::confirmed;
    if (cell.cell == actor_name_cell) {
        for (const Stated& value : meanwhile().admin_values) {
            if (value.stream.key == cell.key && value.name == cell.name && confirms(value))
                return PersonalVerdict::confirmed;
        }
    }
    if (values.empty() || values.back().commitment == Digest{}) return PersonalVerdict::never_given;
    if (saved.empty() || opens(values.back()).has_value()) return PersonalVerdict::wrong;
    return meanwhile().deleted.contains(values.back()) ? PersonalVerdict::deleted_meanwhile
                                                       : PersonalVerdict::unsalted;
}

}}  // namespace keyledger::tools
