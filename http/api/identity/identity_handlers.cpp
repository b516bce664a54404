#include "http/api/identity/identity_handlers.hpp"

#include "http/api/identity/identity_bodies.hpp"
#include "http/api/keys/key_handlers.hpp"
#include "http/api/keys/owned_keys.hpp"
#include "http/door/paging.hpp"
#include "ledger/values/roles.hpp"
#include "projections/export/identity_json.hpp"
#include "projections/export/value_json.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

void answer_identity_document(Exchange& exchange, const Tables& tables) {
    const auto identity = tables.identity();
    std::string body;
    JsonWriter writer(body);
    write_identity_members(writer.begin_object(), identity->document);
    writer.field("revision", identity->revision).end_object();
    append_header(exchange.response.headers, "ETag", etag_of(identity->revision));
    answer_json(exchange, 200, std::move(body));
}

void answer_identities(const AdminDoor& door, Exchange& exchange, const Caller& caller,
                       Origin kind) {
    if (is_bound_elsewhere(caller, system_slug))
        return answer_problem(exchange, Rejection{Refusal::beyond_authority});
    QueryReader query(exchange.request.query, {"limit", "cursor"});
    const Page page = read_page(query);
    if (answer_faults(exchange, query)) return;
    std::vector<KeyId> ids = door.tables().identities().list(kind, page.position, page.limit + 1);
    std::optional<std::uint64_t> next;
    if (ids.size() > page.limit) {
        ids.pop_back();
        next = page.position + page.limit;
    }
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    const ReadGuard reading = door.tables().read();
    for (const KeyId& id : ids) {
        const KeyEntry& entry = *door.tables().find_key(id);
        write_key_members(writer.begin_object(), entry.state(), entry.use(), door.now());
        writer.end_object();
    }
    write_next_cursor(writer.end_array(), next);
    writer.end_object();
    answer_json(exchange, 200, std::move(body));
}

// They are created by the command for admin keys, so the same rules bound what the caller grants.
asio::awaitable<void> add_identity(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                   Parsed<CreateKeyBody> (*parse)(std::string_view, Timestamp)) {
    if (!door.has_type(exchange, BodyType::json)) co_return;
    Parsed<CreateKeyBody> body = parse(exchange.request.body, door.now());
    if (answer_faults(exchange, body)) co_return;
    CreateKey& create = body->command;
    const KeyId asked{mint_uuid7(door.now(), door.random())};
    create.key = asked;
    create.workspace = system_slug;
    create.environment = door.workspace_now(system_slug)->document.environments.front().name;
    door.random().fill(create.digest);
    if (create.origin == Origin::person) co_await index_owners(door, create.workspace);
    Command command = std::move(create);
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (!receipt) co_return;
    const KeyId id = door.past().created_key(asked, *receipt);
    const std::optional<PastKey> created = door.past().key_as_of(id, receipt->seq);
    if (!created) co_return answer_problem(exchange, ApiError::internal);
    append_header(exchange.response.headers, "Location", "/v1/keys/" + to_text(id));
    answer_key(door, exchange, receipt->replayed ? 200 : 201, *created, {}, door.now());
}

}  // namespace

void show_identity_document(AdminDoor& door, Exchange& exchange) {
    if (has_no_query(exchange)) answer_identity_document(exchange, door.tables());
}

asio::awaitable<void> set_identity_document(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller) {
    if (!has_no_query(exchange) || !door.has_type(exchange, BodyType::json)) co_return;
    Parsed<IdentityBody> body = parse_identity(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    Command command = SetIdentity{std::move(body->document)};
    const auto receipt = co_await door.submit(exchange, caller, std::move(command),
                                              std::move(body->remarks), body->revision);
    if (receipt) answer_identity_document(exchange, door.tables());
}

void show_admin_roles(AdminDoor&, Exchange& exchange) {
    if (!has_no_query(exchange)) return;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    for (const AdminRole& role : admin_roles()) {
        write_texts(writer.begin_object().field("name", role.name).key("scopes"), role.scopes);
        writer.end_object();
    }
    writer.end_array().end_object();
    answer_json(exchange, 200, std::move(body));
}

void show_people(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    answer_identities(door, exchange, caller, Origin::person);
}

void show_workloads(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    answer_identities(door, exchange, caller, Origin::workload);
}

asio::awaitable<void> add_invitation(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return add_identity(door, exchange, caller, parse_invitation);
}

asio::awaitable<void> add_workload(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return add_identity(door, exchange, caller, parse_workload);
}

}}  // namespace keyledger::http
