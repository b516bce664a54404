#include "http/audit/event_query.hpp"

#include "ledger/rules/sign_in.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

const std::string_view uses_type = type_name(KeysUsed{});

// Every type that an event can have, in the order of EventBody.
const auto type_names = []<std::size_t... index>(std::index_sequence<index...>) {
    return std::array{type_name(EventBody(std::in_place_index<index>))...};
}
(std::make_index_sequence<stored_kinds>());

std::optional<KeyId> read_key_id(QueryReader& query, std::string_view name) {
    const std::optional<std::string> text = query.text(name, query_word_bytes_max);
    if (!text) return {};
    const std::optional<KeyId> id = parse_key_id(*text);
    if (!id) query.add_fault(name, FieldProblem::not_a_key_id);
    return id;
}

}  // namespace

EventFilter read_event_filter(QueryReader& query, Timestamp now) {
    EventFilter filter;
    filter.types = query.list("type");
    const auto is_type = [](const std::string& name) {
        return std::ranges::find(type_names, name) != type_names.end();
    };
    if (!std::ranges::all_of(filter.types, is_type)) {
        query.add_fault("type", FieldProblem::not_one_of,
                        {"KeyCreated, KeyRevoked, KeysUsed, ..."});
    }
    filter.workspace = query.text("workspace", query_word_bytes_max);
    filter.key = read_key_id(query, "key");
    filter.actor = read_key_id(query, "actor");
    filter.since = query.time("since", now, TimeRole::past);
    filter.until = query.time("until", now, TimeRole::range_end);
    return filter;
}

EventOrder read_event_order(QueryReader& query) {
    const bool is_newest = query.word("order", {"oldest", "newest"}) == 1;
    return is_newest ? EventOrder::newest : EventOrder::oldest;
}

// Time never goes back from one event to the next.
EventSearch::EventSearch(const AdminDoor& door, EventFilter filter, const EventRange& range)
    : door_(door), filter_(std::move(filter)), order_(range.order), begin_(range.begin) {
    const std::uint64_t applied = door_.tables().applied();
    const auto first_at = [&](Timestamp time) {
        const auto earlier = door_.history().seq_at(time - Duration(1), applied);
        return earlier ? *earlier + 1 : 0;
    };
    if (filter_.since) begin_ = std::max(begin_, first_at(*filter_.since));
    next_ = begin_;
    if (order_ == EventOrder::oldest) return;
    next_ = std::min(range.end.value_or(applied + 1), applied + 1);
    if (filter_.until) next_ = std::min(next_, first_at(*filter_.until));
}

bool EventSearch::shows_row(const UseRow& row) const {
    if (filter_.key && row.key != *filter_.key) return false;
    if (!filter_.workspace && !filter_.bound_workspace) return true;
    const ReadGuard reading = door_.tables().read();
    const KeyEntry* entry = door_.tables().find_key(row.key);
    if (!entry) return false;
    const std::string& slug = entry->workspace.slug;
    return (!filter_.workspace || slug == *filter_.workspace) &&
           (!filter_.bound_workspace || slug == *filter_.bound_workspace);
}

// A session counts for the key that created it, not for the one that it names: so the events of a
// forged one are found with the forger's.
bool EventSearch::is_asked_actor(const Actor& actor) const {
    if (actor.kind != ActorKind::admin_key) return false;
    if (actor.id == *filter_.actor) return true;
    const auto [known, is_new] = is_asked_actor_.try_emplace(actor.id);
    if (!is_new) return known->second;
    const StoredKeys records(door_.tables(), door_.history());
    const KeyState* key = records.key(actor.id);
    while (key && key->id != *filter_.actor && is_sign_in(*key)) key = creator_of(records, *key);
    known->second = key && key->id == *filter_.actor;
    return known->second;
}

bool EventSearch::matches(const Event& event) const {
    if (std::holds_alternative<EventRemoved>(event.body)) return false;
    const Envelope& envelope = event.envelope;
    const bool is_asked =
        filter_.types.empty() ||
        std::ranges::find(filter_.types, type_name(event.body)) != filter_.types.end();
    if (!is_asked) return false;
    if (filter_.since && envelope.time < *filter_.since) return false;
    if (filter_.actor && !is_asked_actor(envelope.actor)) return false;
    if (const auto* used = std::get_if<KeysUsed>(&event.body)) {
        return std::ranges::any_of(used->rows, [&](const UseRow& row) { return shows_row(row); });
    }
    if (filter_.workspace && envelope.workspace != *filter_.workspace) return false;
    if (filter_.bound_workspace && !is_within_workspace(event, *filter_.bound_workspace))
        return false;
    const KeyId* key = key_of(event.body);
    return !filter_.key || (key && *key == *filter_.key);
}

bool EventSearch::show(std::uint64_t seq, std::string& out) {
    const std::optional<PastEvent> past = door_.history().event(seq);
    if (!past) return false;
    is_over_ = filter_.until && past->event.envelope.time >= *filter_.until;
    if (is_over_ || !matches(past->event)) return false;
    append_event(out, past->event, past->leaf,
                 [this](const UseRow& row) { return shows_row(row); });
    return true;
}

// Administrators cause no uses, and to read the history is no event of a key.
std::uint64_t EventSearch::whole_from() const {
    const auto retention = door_.tables().retention();
    const auto is_asked = [this](const EventBody& body) {
        return filter_.types.empty() ||
               std::ranges::find(filter_.types, type_name(body)) != filter_.types.end();
    };
    const bool has_uses =
        is_asked(KeysUsed{}) || is_asked(QuotaLeased{}) || is_asked(QuotaReturned{});
    std::uint64_t whole_from = 0;
    if (has_uses && !filter_.actor) whole_from = retention->removal(Details::uses).until;
    const bool has_notices =
        !filter_.actor && (is_asked(NoticeRaised{}) || is_asked(DeliveriesStated{}));
    if ((is_asked(HistoryRead{}) || has_notices) && !filter_.key)
        whole_from = std::max(whole_from, retention->removal(Details::reads).until);
    return whole_from;
}

// A key's events have an index of their own, and those of its life another.
KeyEvents EventSearch::of_key() const {
    const bool with_uses =
        filter_.types.empty() || std::ranges::find(filter_.types, uses_type) != filter_.types.end();
    return with_uses ? KeyEvents::with_leases : KeyEvents::life_cycle;
}

EventSearch::Step EventSearch::step_along_key(std::uint64_t newest, std::string& out) {
    const std::vector<std::uint64_t> seqs =
        door_.history().key_events(*filter_.key, next_, events_per_slice, of_key());
    for (const std::uint64_t seq : seqs) {
        if (seq > newest) break;
        next_ = seq + 1;
        if (show(seq, out)) return {seq, false};
        if (is_over_) return {{}, true};
    }
    const bool at_end = seqs.size() < events_per_slice || seqs.back() > newest;
    if (at_end) next_ = std::max(next_, newest + 1);
    return {{}, at_end};
}

EventSearch::Step EventSearch::step_back_along_key(std::string& out) {
    const std::vector<std::uint64_t> seqs =
        door_.history().newest_key_events(*filter_.key, next_, events_per_slice, of_key());
    for (auto seq = seqs.rbegin(); seq != seqs.rend() && *seq >= begin_; ++seq) {
        next_ = *seq;
        if (show(*seq, out)) return {*seq, false};
    }
    const bool at_end = seqs.size() < events_per_slice || seqs.front() <= begin_;
    if (at_end) next_ = begin_;
    return {{}, at_end};
}

EventSearch::Step EventSearch::step_back(std::string& out) {
    if (filter_.key) return step_back_along_key(out);
    for (std::size_t looked = 0; looked < events_per_slice && next_ > begin_; ++looked) {
        --next_;
        if (show(next_, out)) return {next_, false};
    }
    return {{}, next_ <= begin_};
}

EventSearch::Step EventSearch::step(std::uint64_t newest, std::string& out) {
    if (order_ == EventOrder::newest) return step_back(out);
    if (filter_.key) return step_along_key(newest, out);
    for (std::size_t looked = 0; looked < events_per_slice && next_ <= newest; ++looked) {
        const std::uint64_t seq = next_++;
        if (show(seq, out)) return {seq, false};
        if (is_over_) return {{}, true};
    }
    return {{}, next_ > newest};
}

}}  // namespace keyledger::http
