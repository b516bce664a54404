#include "http/api/keys/selection_handlers.hpp"

#include "http/api/keys/health_json.hpp"
#include "http/api/keys/selection_bodies.hpp"
#include "http/api/keys/shown_tokens.hpp"
#include "http/door/paging.hpp"
#include "projections/history/standings.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <set>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

void write_pasted_key(JsonWriter& writer, const AdminDoor& door, const WorkspaceEntry& workspace,
                      const HealthReader& health, const PastedText& text) {
    const Tables& tables = door.tables();
    const ReadGuard reading = tables.read();
    const auto if_listed = [&](const KeyEntry* key) {
        return key && &key->workspace == &workspace && !key->record().is_account() ? key : nullptr;
    };
    const KeyEntry* by_id = text.id ? if_listed(tables.find_key(*text.id)) : nullptr;
    const KeyEntry* by_token = text.token ? if_listed(tables.find_digest(*text.token)) : nullptr;
    const KeyEntry* entry = by_id ? by_id : by_token;
    if (!entry) {
        writer.field("key", nullptr);
        return;
    }
    const KeyState key = entry->state();
    const KeyUse use = entry->use();
    writer.field("by", by_id ? "id" : "token").key("key").begin_object();
    write_key_members(writer, key, use, door.now(), tables.secret_uses().times(key, use));
    write_account_standing(
        writer, Standings(door.history(), tables).imposed_on(key, no_end, door.now()), door.now());
    write_key_health(writer, health, {key, use, place_of_key(*entry)}, KeyReader::administrator);
    writer.end_object();
}

}  // namespace

boost::asio::awaitable<Handled> find_pasted_keys(AdminDoor& door, Exchange& exchange,
                                                 const Caller& caller) {
    constexpr std::size_t texts_per_turn = 128;
    std::optional<Parsed<std::vector<PastedText>>> parsed;
    const auto read = [&](const TokenLookup& lookup) {
        parsed = parse_find_keys(exchange.request.body, lookup);
    };
    const auto searched = co_await read_tokens(door, exchange, &caller, read);
    if (!*parsed) co_return parsed->faults();
    if (!searched) co_return RetryLater{searched.error()};
    const std::vector<PastedText>& texts = **parsed;
    const WorkspaceEntry& workspace = door.tables().workspace(exchange.captures.front());
    HealthReader health(door.tables(), workspace, door.now());
    co_await prepare_health(door, health, false);
    ListWriter list;
    std::size_t shown = 0;
    const auto show_more = [&] {
        for (const auto end = std::min(texts.size(), shown + texts_per_turn); shown < end;
             ++shown) {
            write_pasted_key(list.items().begin_object(), door, workspace, health, texts[shown]);
            list.items().end_object();
        }
        return shown < texts.size();
    };
    co_await door.history_thread().run(show_more);
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    co_return answer_json(exchange, 200, list.finish());
}

boost::asio::awaitable<Handled> update_selected_keys(AdminDoor& door, Exchange& exchange,
                                                     const Caller& caller) {
    std::optional<Parsed<UpdateKeysBody>> parsed;
    const auto read = [&] { parsed = parse_update_keys(exchange.request.body, door.now()); };
    co_await door.work_on_body(exchange, read);
    if (!*parsed) co_return parsed->faults();
    UpdateKeysBody& asked = **parsed;
    asked.command.workspace = exchange.captures.front();
    Command command = asked.command;
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(asked.remarks));
    if (!receipt) co_return receipt.error();
    // The events say which keys changed, so a repeat gets the same answer.
    std::set<KeyId> told;
    const auto find_changed = [&] {
        for (const KeyId& id : door.past().keys_of(*receipt)) told.insert(id);
    };
    co_await door.history_thread().once(find_changed);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("changed", told.size()).key("unchanged").begin_array();
    for (const KeyId& id : asked.command.keys)
        if (told.insert(id).second) writer.value(to_text(id));
    writer.end_array().end_object();
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
