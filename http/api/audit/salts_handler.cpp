#include "http/api/audit/salts_handler.hpp"

#include "http/api/audit/event_query.hpp"
#include "http/door/paging.hpp"
#include "http/text/json_build.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/personal.hpp"

#include <map>
#include <set>

namespace keyledger { inline namespace http {
namespace {

// Reads the events of the question in order, a slice in each turn of the history thread.
class SaltSearch {
public:
    SaltSearch(const AdminDoor& door, const Caller& caller, QueryReader& query)
        : door_(door), caller_(caller), page_(read_page(query)), newest_(door.tables().applied()) {
        for (const std::string& text : query.list("keys")) {
            if (const auto id = parse_key_id(text))
                keys_.push_back(*id);
            else
                query.add_fault("keys", FieldProblem::not_a_key_id);
        }
        for (const std::string& text : query.list("events")) {
            if (const auto seq = decimal_number(text); !seq)
                query.add_fault("events", FieldProblem::out_of_range,
                                {"0", std::to_string(newest_)});
            else if (is_ahead(*seq))
                wanted_[*seq].envelope = true;
        }
    }

    // Returns whether another turn is needed.
    bool step() {
        for (std::size_t done = 0; done < events_per_slice && !has_failed; ++done) {
            if (!keys_.empty()) {
                want_key(keys_.back());
                keys_.pop_back();
            } else if (!names_.empty()) {
                show_current_name();
            } else if (!wanted_.empty() && view.events < page_.limit) {
                const auto next = wanted_.extract(wanted_.begin());
                show(next.key(), next.mapped());
            } else {
                return false;
            }
        }
        return !has_failed;
    }

    std::string finish() {
        if (wanted_.empty()) return list_.finish_page(std::nullopt);
        return list_.finish_page(wanted_.begin()->first);
    }

    HistoryView view{.route = "/v1/ledger/salts"};
    bool has_failed = false;

private:
    struct Parts {
        bool settings = false, envelope = false;
    };

    bool is_ahead(std::uint64_t seq) const { return seq >= page_.position && seq <= newest_; }

    void want_key(const KeyId& id) {
        {
            const ReadGuard reading = door_.tables().read();
            const KeyEntry* const entry = door_.tables().find_key(id);
            if (!entry || is_bound_elsewhere(caller_, entry->workspace.slug)) return;
            // Most keys have one event, which is found without searching the index.
            if (const KeyState key = entry->state(); key.revision == 1) {
                if (is_ahead(key.created_seq)) wanted_[key.created_seq].settings = true;
                return;
            }
        }
        for (const std::uint64_t seq :
             door_.history().key_events(id, page_.position, page_.limit + 1, KeyEvents::life_cycle))
            if (is_ahead(seq)) wanted_[seq].settings = true;
    }

    std::optional<Event> read(std::uint64_t seq) {
        stored_ = door_.history().log().read(seq).value_or(StoredEvent{});
        std::optional<Event> event = decode(stored_.leaf, stored_.personal);
        has_failed = !event;
        return event;
    }

    // Of the event that was read last.
    void write_values(const Event& event, std::string_view one, std::string_view other = {}) {
        each_value(stored_.personal, [&](const PersonalValue& value) {
            if (value.name != one && value.name != other) return;
            JsonWriter& writer = list_.items().begin_object().field("seq", event.envelope.seq);
            if (const KeyId* const key = one == "name" ? key_of(event.body) : nullptr)
                writer.field("keyId", std::string_view(ledger::to_text(*key)));
            writer.field("name", value.name).field("salt", std::string_view(to_base64(value.salt)));
            writer.field("value", value.value).end_object();
        });
    }

    void show(std::uint64_t seq, Parts parts) {
        if (view.events++ == 0) view.from = seq;
        view.until = seq;
        const std::optional<Event> event = read(seq);
        const auto& bound = caller_.authority.bound_workspace;
        if (!event || (bound && !is_within_workspace(*event, *bound))) return;
        if (parts.settings) write_values(*event, "name", "owner");
        if (!parts.envelope) return;
        write_values(*event, "actorAddress", "reason");
        const auto& identity = event->envelope.actor.identity;
        if (!identity || !named_.insert(identity->id).second) return;
        Actor actor = event->envelope.actor;
        name_actor(actor, door_.tables());
        if (!actor.identity->name.empty())
            names_ = door_.history().key_events(identity->id, 0, SIZE_MAX, KeyEvents::life_cycle);
    }

    // Whoever may read an event sees its actor's current name, but none of the earlier ones.
    void show_current_name() {
        const std::optional<Event> event = read(names_.back());
        names_.pop_back();
        if (!event) return;
        const auto* const changed = get_if<KeyChanged>(&event->body);
        if (!names_.empty() && (!changed || (changed->changed & bit_of(Setting::name)) == 0))
            return;
        write_values(*event, "name");
        names_.clear();
    }

    const AdminDoor& door_;
    const Caller& caller_;
    const Page page_;
    const std::uint64_t newest_;
    std::vector<KeyId> keys_;  // whose events are still to be found
    std::map<std::uint64_t, Parts> wanted_;
    std::set<KeyId> named_;
    std::vector<std::uint64_t> names_;  // an actor's events, which are searched from the end
    StoredEvent stored_;
    ListWriter list_;
};

}  // namespace

boost::asio::awaitable<Handled> list_salts(AdminDoor& door, Exchange& exchange,
                                           const Caller& caller) {
    QueryReader query(exchange.request.query, {"keys", "events", "limit", "cursor"});
    SaltSearch search(door, caller, query);
    if (query.has_faults()) co_return query.faults();
    const auto search_on = [&] { return search.step(); };
    co_await door.history_thread().run(search_on);
    if (search.has_failed) co_return ApiError::unavailable;
    // Without their lists, the thousands of requests for a large folder fold into one record.
    const QueryReader no_filters("", {});
    door.note_read(caller, no_filters, search.view);
    co_return answer_json(exchange, 200, search.finish());
}

}}  // namespace keyledger::http
