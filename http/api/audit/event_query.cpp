#include "http/api/audit/event_query.hpp"

#include "ledger/rules/sign_in.hpp"
#include "projections/tables/index_feed.hpp"
#include "replication/retention/details_remover.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

const std::string_view uses_type = type_name(KeysUsed{});

// Every type that an event can have, in the order of EventBody.
constexpr auto stored_event_kinds = []<std::size_t... index>(std::index_sequence<index...>) {
    return std::array{&AnyFact::At<index>::event_kind...};
}
(std::make_index_sequence<stored_kinds>());

std::optional<KeyId> read_key_parameter(QueryReader& query, std::string_view name) {
    const std::optional<std::string> text = query.text(name, query_word_bytes_max);
    if (!text) return {};
    const std::optional<KeyId> id = parse_key_id(*text);
    if (!id) query.add_fault(name, FieldProblem::not_a_key_id);
    return id;
}

bool asks_for_type(const EventFilter& filter, std::string_view type) {
    return filter.types.empty() || std::ranges::count(filter.types, type) > 0;
}

// Returns whether the event came from the range. Checks that didn't are dropped from it.
bool narrow_to_range(Event& event, const AddressRange& range) {
    const auto is_inside = [&](const Erasable& stated) {
        const std::optional<Address> address = parse_address(stated.value);
        return address && contains(range, *address);
    };
    if (is_inside(event.envelope.actor.address)) return true;
    auto* used = get_if<KeysUsed>(&event.body);
    if (!used) return false;
    std::erase_if(used->rows, [&](const UseRow& row) { return !is_inside(row.address); });
    return !used->rows.empty();
}

// The classes of the index that together have all events of the filter.
std::vector<EventClass> asked_classes(const EventFilter& filter) {
    const EventClass checks = class_of(KeysUsed{});
    std::vector<EventClass> classes{EventClass::lasting, EventClass::reads, EventClass::leases,
                                    checks};
    const bool only_confined = filter.bound_workspace == system_slug;
    if (!filter.types.empty() || only_confined) {
        classes.clear();
        for (std::size_t type = 0; type < stored_kinds; ++type) {
            const EventKind& kind = *stored_event_kinds[type];
            const bool is_visible = !only_confined || kind.confined || kind.name == uses_type;
            if (is_visible && asks_for_type(filter, kind.name))
                classes.push_back(static_cast<EventClass>(type));
        }
    }
    if (filter.only_refused)
        std::ranges::replace(classes, class_of(RequestAnswered{}), EventClass::refusals);
    if (filter.format.checks == ShownChecks::all) return classes;
    std::erase_if(classes, [](EventClass events) { return details_of(events) == Details::uses; });
    if (filter.format.checks == ShownChecks::denied && asks_for_type(filter, uses_type))
        classes.push_back(EventClass::denials);
    return classes;
}

}  // namespace

EventFilter read_event_filter(QueryReader& query, Timestamp now) {
    EventFilter filter;
    filter.types = query.list("type");
    const auto is_type = [](const std::string& name) {
        return std::ranges::count(stored_event_kinds, name, &EventKind::name) > 0;
    };
    if (!std::ranges::all_of(filter.types, is_type)) {
        query.add_fault("type", FieldProblem::not_one_of,
                        {"KeyCreated, KeyRevoked, KeysUsed, ..."});
    }
    filter.workspace = query.text("workspace", query_word_bytes_max);
    filter.key = read_key_parameter(query, "key");
    filter.actor = read_key_parameter(query, "actor");
    if (const auto range = query.text("address", query_word_bytes_max)) {
        filter.address = parse_range(*range);
        if (!filter.address) query.add_fault("address", FieldProblem::not_an_address_range);
    }
    filter.only_refused = query.boolean("refused").value_or(false);
    if (filter.only_refused && filter.types.empty())
        filter.types.emplace_back(RequestAnswered::event_kind.name);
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
    if (filter_.since) begin_ = std::max(begin_, door_.history().seq_from(*filter_.since, applied));
    next_ = begin_;
    if (order_ == EventOrder::oldest) return;
    next_ = std::min(range.end.value_or(applied + 1), applied + 1);
    if (filter_.until) next_ = std::min(next_, door_.history().seq_from(*filter_.until, applied));
}

// The index follows sessions as they were created. Older versions also let administrators turn a
// key into a session afterwards, and the events of such a key are listed only under its own ID.
std::vector<KeyId> EventSearch::listed_actors() const {
    std::vector<KeyId> actors{filter_.actor.value_or(KeyId{})};
    if (!filter_.actor) return actors;
    const EventIndex& index = door_.tables().event_index();
    IndexCursor forgeries(index);
    forgeries.add({.events = EventClass::forged_sign_ins});
    for (SeqRange rest{0, index.end()}; const auto seq = forgeries.first_in(rest);) {
        const std::optional<PastEvent> change = door_.history().event(*seq);
        if (const KeyId* key = change ? key_of(change->event.body) : nullptr)
            actors.push_back(*key);
        rest.from = *seq + 1;
    }
    return actors;
}

void EventSearch::choose_lists() {
    const Tables& tables = door_.tables();
    const auto& slug = filter_.workspace ? filter_.workspace : filter_.bound_workspace;
    const auto retention = tables.retention();
    const auto has_removed = [&](Details details) { return retention->removal(details).until > 0; };
    lists_.reset();
    if (filter_.types.empty() && !slug && !filter_.actor &&
        filter_.format.checks == ShownChecks::all && !has_removed(Details::uses) &&
        !has_removed(Details::reads))
        return;
    // An index that is behind may not know of all forged sessions.
    if (filter_.actor && tables.event_index().end() <= *chosen_at_) return;
    lists_.emplace(tables.event_index());
    if (filter_.bound_workspace && slug != filter_.bound_workspace) return;
    const std::uint32_t workspace = slug ? workspace_in_index(tables, *slug) : 0;
    const std::vector<KeyId> actors = listed_actors();
    for (const EventClass events : asked_classes(filter_)) {
        // Lists of removed events stay until they are compacted.
        std::uint64_t from = 0;
        if (const auto details = details_of(events); details && has_removed(*details))
            from = DetailsRemover::removed_until(door_.history().log(), *details);
        for (const KeyId& actor : actors) lists_->add({events, workspace, actor}, from);
    }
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
    const StoredKeys records(door_.tables(), &door_.history());
    const KeyState* key = records.key(actor.id);
    while (key && key->id != *filter_.actor && is_sign_in(*key)) key = creator_of(records, *key);
    known->second = key && key->id == *filter_.actor;
    return known->second;
}

bool EventSearch::matches(const Event& event) const {
    if (holds_alternative<EventRemoved>(event.body)) return false;
    const Envelope& envelope = event.envelope;
    if (!asks_for_type(filter_, type_name(event.body))) return false;
    if (filter_.since && envelope.time < *filter_.since) return false;
    if (filter_.actor && !is_asked_actor(envelope.actor)) return false;
    const auto* request = get_if<RequestAnswered>(&event.body);
    if (filter_.only_refused && request && !request->is_refused()) return false;
    if (const auto* used = get_if<KeysUsed>(&event.body)) {
        // One without rows marks a repeated check, and belongs to no key or workspace.
        if (used->rows.empty())
            return !filter_.key && !filter_.workspace && !filter_.bound_workspace;
        return std::ranges::any_of(used->rows, [&](const UseRow& row) { return shows_row(row); });
    }
    if (filter_.workspace && envelope.workspace != *filter_.workspace) return false;
    if (filter_.bound_workspace && !is_within_workspace(event, *filter_.bound_workspace))
        return false;
    const KeyId* key = key_of(event.body);
    return !filter_.key || (key && *key == *filter_.key);
}

bool EventSearch::show(std::uint64_t seq, std::string& out) {
    std::optional<PastEvent> past = door_.history().event(seq);
    has_failed_ = !past;
    if (!past || (filter_.address && !narrow_to_range(past->event, *filter_.address))) return false;
    if (!matches(past->event)) return false;
    name_actor(past->event.envelope.actor, door_.tables());
    return filter_.format.append(out, *std::move(past),
                                 [this](const UseRow& row) { return shows_row(row); });
}

// Administrators cause no uses, and to read the history is no event of a key.
std::uint64_t EventSearch::whole_from() const {
    const auto retention = door_.tables().retention();
    const auto is_asked = [this](const EventBody& body) {
        return asks_for_type(filter_, type_name(body));
    };
    const bool has_uses = is_asked(KeysUsed{}) || is_asked(QuotaLeased{}) ||
                          is_asked(QuotaReturned{}) || is_asked(UsageReported{}) ||
                          is_asked(QuotaRecounted{});
    std::uint64_t whole_from = 0;
    if (has_uses && !filter_.actor && filter_.format.checks != ShownChecks::none)
        whole_from = retention->removal(Details::uses).until;
    const bool has_notices =
        !filter_.actor && (is_asked(NoticeRaised{}) || is_asked(DeliveriesStated{}));
    if ((is_asked(HistoryRead{}) || is_asked(RequestAnswered{}) || has_notices) && !filter_.key)
        whole_from = std::max(whole_from, retention->removal(Details::reads).until);
    return whole_from;
}

std::optional<std::uint64_t> EventSearch::next_listed(SeqRange range) {
    if (range.from >= range.until) return {};
    if (order_ == EventOrder::oldest) return lists_ ? lists_->first_in(range) : range.from;
    return lists_ ? lists_->last_in(range) : range.until - 1;
}

// A key's events have an index of their own, and those of its life another.
std::optional<std::uint64_t> EventSearch::next_of_key(SeqRange range) {
    const auto is_outside = [&](auto seq) { return seq < range.from || seq >= range.until; };
    std::erase_if(key_events_, is_outside);
    if (!key_events_.empty()) return key_events_.back();
    const bool with_uses =
        asks_for_type(filter_, uses_type) && filter_.format.checks != ShownChecks::none;
    const KeyEvents which = with_uses ? KeyEvents::with_uses : KeyEvents::life_cycle;
    const History& history = door_.history();
    if (order_ == EventOrder::oldest) {
        key_events_ = history.key_events(*filter_.key, range.from, events_per_slice, which);
        std::ranges::reverse(key_events_);
    } else {
        key_events_ =
            history.newest_key_events(*filter_.key, range.until, events_per_slice, which);
    }
    std::erase_if(key_events_, is_outside);
    return key_events_.empty() ? std::nullopt : std::optional(key_events_.back());
}

EventSearch::Step EventSearch::step(std::uint64_t newest, std::string& out) {
    const bool ascends = order_ == EventOrder::oldest;
    // New events may create the workspace, remove details, or reach the end of the period.
    if (!chosen_at_ || newest > *chosen_at_) {
        chosen_at_ = newest;
        choose_lists();
        end_ = filter_.until && ascends ? door_.history().seq_from(*filter_.until, newest)
                                        : newest + 1;
    }
    for (std::size_t looked = 0; looked < events_per_slice; ++looked) {
        const SeqRange rest = ascends ? SeqRange{next_, end_} : SeqRange{begin_, next_};
        std::optional<std::uint64_t> seq = next_listed(rest);
        if (seq && filter_.key) {
            // The two indexes take turns to skip ahead, until they agree.
            const std::uint64_t listed = *seq;
            seq = next_of_key(ascends ? SeqRange{listed, end_} : SeqRange{begin_, listed + 1});
            if (seq && *seq != listed) {
                next_ = ascends ? *seq : *seq + 1;
                continue;
            }
        }
        if (!seq) {
            next_ = ascends ? std::max(next_, end_) : std::min(next_, begin_);
            is_over_ = end_ <= newest;
            return {{}, true};
        }
        const bool is_shown = show(*seq, out);
        if (has_failed_) return {{}, true};
        next_ = ascends ? *seq + 1 : *seq;
        if (is_shown) return {seq, false};
    }
    return {};
}

}}  // namespace keyledger::http
