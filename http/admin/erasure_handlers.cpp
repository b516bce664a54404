#include "http/admin/erasure_handlers.hpp"

#include "http/admin/owned_keys.hpp"
#include "http/door/paging.hpp"
#include "http/requests/erasure_body.hpp"
#include "http/requests/query.hpp"
#include "http/wire/idempotency_key.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/node_formats.hpp"
#include "projections/history/owner_times.hpp"
#include "projections/history/past_erasures.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Some of them are read from the history.
constexpr std::size_t keys_looked_at_per_turn = 256;
// Keys that change while they are looked at are looked at again.
constexpr int looks_max = 8;
constexpr std::chrono::milliseconds look_delay{100};

// What may name a person, and stays: http/openapi.yaml describes each.
constexpr std::array<std::string_view, 11> not_erased{"administrator_addresses",
                                                      "administrator_names",
                                                      "allowed_ips",
                                                      "resources",
                                                      "request_ids",
                                                      "workspaces",
                                                      "later_uses",
                                                      "request_hashes",
                                                      "log_files",
                                                      "backups",
                                                      "exports"};

std::vector<std::string> all_workspaces(const Tables& tables) {
    const ReadGuard reading = tables.read();
    std::vector<std::string> slugs;
    slugs.reserve(tables.workspaces().size());
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i)
        slugs.push_back(tables.workspaces()[i].slug);
    return slugs;
}

// Looks at all keys of all workspaces: any may have had the owner once.
asio::awaitable<std::vector<OwnedKey>> find_keys_of(const AdminDoor& door,
                                                    const std::string& owner) {
    std::vector<OwnedKey> found;
    std::size_t place = 0;
    const auto look_on = [&] {
        const Tables& tables = door.tables();
        const std::size_t end = std::min(place + keys_looked_at_per_turn, tables.keys().size());
        KeyState key;
        for (; place < end; ++place) {
            {
                const ReadGuard reading = tables.read();
                tables.keys()[place].read(key);
            }
            if (auto owned = times_of_owner(door.history(), key, owner))
                found.push_back(std::move(*owned));
        }
        return place < tables.keys().size();
    };
    co_await door.history_thread().run(look_on);
    co_return found;
}

// Of those that were found, the ones that the owner has and that work.
std::size_t working_keys(const AdminDoor& door, const std::vector<OwnedKey>& found,
                         std::string_view owner) {
    const ReadGuard reading = door.tables().read();
    return static_cast<std::size_t>(std::ranges::count_if(found, [&](const OwnedKey& owned) {
        const KeyState key = door.tables().find_key(owned.key)->state();
        const KeyStatus status = status_of(key, door.now());
        return tidied(key.settings.owner) == owner && status != KeyStatus::revoked &&
               status != KeyStatus::expired;
    }));
}

// `since`: when the node should have begun to delete, if it has not finished.
void write_erasing_node(JsonWriter& writer, std::uint64_t id, const std::string& api,
                        std::optional<Timestamp> since) {
    writer.begin_object()
        .field("id", std::to_string(id))
        .field("api", api)
        .field("finished", !since)
        .field("outstandingSince", since)
        .end_object();
}

bool is_finished(const Tables& tables, const PastErasure& erasure) {
    const auto state = tables.retention();
    return std::ranges::all_of(
        nodes_with_ledger(*tables.formats(), *tables.nodes()),
        [&](std::uint64_t node) { return state->has_erased(node, erasure.last + 1); });
}

// Nodes that were removed from the cluster can't say any more what they have deleted.
void write_nodes(JsonWriter& writer, const Tables& tables, const PastErasure& erasure) {
    const auto members = tables.nodes();
    const auto state = tables.retention();
    const auto has_erased = [&](std::uint64_t node) {
        return state->has_erased(node, erasure.last + 1);
    };
    writer.field("finished", is_finished(tables, erasure)).key("nodes").begin_array();
    for (const std::uint64_t node : nodes_with_ledger(*tables.formats(), *members)) {
        const auto member = members->find(node);
        write_erasing_node(writer, node,
                           member == members->end() ? std::string() : member->second.api,
                           has_erased(node) ? std::nullopt : std::optional(erasure.time));
    }
    writer.end_array().key("removedNodes").begin_array();
    for (const auto& [node, member] : *members)
        if (member.removed && !has_erased(node))
            write_erasing_node(writer, node, member.api, erasure.time);
    writer.end_array();
}

void write_erasure(JsonWriter& writer, const Tables& tables, const PastErasure& erasure) {
    writer.begin_object()
        .field("seq", erasure.seq)
        .field("time", erasure.time)
        .field("keys", erasure.keys())
        .field("workingKeys", nullptr)
        .field("revoked", erasure.revoked);
    write_nodes(writer, tables, erasure);
    writer.key("notErased").begin_array();
    for (const std::string_view what : not_erased) writer.value(what);
    writer.end_array().end_object();
}

// Of an erasure that did not happen: it was only looked for, or there is nothing to erase.
void answer_without_erasure(Exchange& exchange, std::size_t keys, std::size_t working) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object()
        .field("seq", nullptr)
        .field("time", nullptr)
        .field("keys", keys)
        .field("workingKeys", working)
        .field("revoked", 0)
        .field("finished", keys == 0);
    for (const char* const nobody : {"nodes", "removedNodes"})
        writer.key(std::string_view(nobody)).begin_array().end_array();
    writer.key("notErased").begin_array();
    for (const std::string_view what : not_erased) writer.value(what);
    writer.end_array().end_object();
    answer_json(exchange, 200, std::move(body));
}

void answer_text(Exchange& exchange, std::string body) {
    exchange.response.status = 200;
    exchange.response.content_type = "text/plain; charset=utf-8";
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    exchange.response.body = std::move(body);
}

// 202 as long as some node has still to delete what was erased.
asio::awaitable<void> answer_erasure(const AdminDoor& door, Exchange& exchange, std::uint64_t seq,
                                     int unfinished) {
    std::optional<PastErasure> erasure;
    const auto read = [&] { erasure = erasure_at(door.history(), seq); };
    co_await door.history_thread().once(read);
    if (!erasure) {
        answer_problem(exchange, ApiError::not_found);
        co_return;
    }
    std::string body;
    JsonWriter writer(body);
    write_erasure(writer, door.tables(), *erasure);
    answer_json(exchange, is_finished(door.tables(), *erasure) ? 200 : unfinished, std::move(body));
}

// A preview erases nothing that could be repeated, but takes the same headers.
bool has_right_idempotency_key(Exchange& exchange) {
    const auto field = header(exchange.request, "Idempotency-Key");
    if (!field || parse_idempotency_key(*field)) return true;
    answer_bad_header(exchange, "Idempotency-Key", FieldProblem::malformed_header);
    return false;
}

}  // namespace

asio::awaitable<void> erase_owner(AdminDoor& door, RecentErasures& recent, Exchange& exchange,
                                  const Caller& caller) {
    if (!door.has_type(exchange, BodyType::json)) co_return;
    QueryReader query(exchange.request.query, {"preview"});
    const bool is_preview = query.boolean("preview").value_or(false);
    if (answer_faults(exchange, query)) co_return;
    if (is_preview && !has_right_idempotency_key(exchange)) co_return;
    const Parsed<ErasureBody> body = parse_erasure(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const std::string& owner = body->owner;
    for (int looks = 1;; ++looks) {
        std::vector<OwnedKey> found = co_await find_keys_of(door, owner);
        const std::size_t keys = found.size();
        if (is_preview) {
            answer_without_erasure(exchange, keys, working_keys(door, found, owner));
            co_return;
        }
        EraseValues erase{.owner = owner,
                          .workspaces = all_workspaces(door.tables()),
                          .keys = std::move(found),
                          .living = body->living};
        for (const std::string& workspace : erase.workspaces)
            co_await index_owners(door, workspace);
        Command command = std::move(erase);
        Remarks remarks = body->remarks;
        const auto outcome =
            co_await door.try_submit(exchange, caller, std::move(command), std::move(remarks));
        const auto* refused = std::get_if<Rejection>(&outcome);
        if (refused && refused->refusal == Refusal::stale_revision && looks < looks_max) {
            // Perhaps the owner was erased a moment ago, and this node's events still name them.
            asio::steady_timer pause(co_await asio::this_coro::executor, looks * look_delay);
            co_await pause.async_wait(asio::use_awaitable);
            continue;
        }
        if (refused) answer_problem(exchange, *refused);
        const auto* receipt = std::get_if<Receipt>(&outcome);
        if (receipt && receipt->events > 0)
            recent.note(owner, receipt->first_seq, receipt->seq + 1, door.now());
        if (receipt && receipt->events > 0)
            co_await answer_erasure(door, exchange, receipt->first_seq, 202);
        else if (receipt)
            answer_without_erasure(exchange, 0, 0);
        co_return;
    }
}

asio::awaitable<void> show_erasure(AdminDoor& door, Exchange& exchange) {
    if (!has_no_query(exchange)) co_return;
    const std::string& text = exchange.captures.front();
    std::uint64_t seq = 0;
    const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), seq);
    if (error != std::errc() || stop != text.data() + text.size())
        answer_problem(exchange, ApiError::not_found);
    else
        co_await answer_erasure(door, exchange, seq, 200);
}

asio::awaitable<void> list_erasures(AdminDoor& door, Exchange& exchange) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "format"});
    const Page page = read_page(query);
    const bool is_list = query.word("format", {"list"}).has_value();
    if (answer_faults(exchange, query)) co_return;
    std::string body;
    if (is_list) {
        const auto list = [&] { body = erasure_list(door.history()); };
        co_await door.history_thread().once(list);
        answer_text(exchange, std::move(body));
        co_return;
    }
    const auto read = [&] {
        JsonWriter writer(body);
        const auto erasures = erasures_of(door.history(), page.position, page.limit);
        writer.begin_object().key("items").begin_array();
        for (const PastErasure& erasure : erasures) write_erasure(writer, door.tables(), erasure);
        writer.end_array();
        const bool may_have_more = erasures.size() == page.limit;
        write_next_cursor(writer,
                          may_have_more ? std::optional(erasures.back().last + 1) : std::nullopt);
        writer.end_object();
    };
    co_await door.history_thread().once(read);
    answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
