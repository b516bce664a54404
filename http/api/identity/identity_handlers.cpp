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

namespace {

Responded answer_identity_document(Exchange& exchange, const Tables& tables) {
    const auto identity = tables.identity();
    std::string body;
    JsonWriter writer(body);
    write_identity_members(writer.begin_object(), identity->document);
    writer.field("revision", identity->revision).end_object();
    append_header(exchange.response.headers, "ETag", etag_of(identity->revision));
    return answer_json(exchange, 200, std::move(body));
}

Handled answer_identities(const AdminDoor& door, Exchange& exchange, const Caller& caller,
                          Origin kind) {
    if (is_bound_elsewhere(caller, system_slug)) return Rejection{Refusal::beyond_authority};
    QueryReader query(exchange.request.query, {"limit", "cursor"});
    const Page page = read_page(query);
    if (query.has_faults()) return query.faults();
    std::vector<KeyId> ids = door.tables().identities().list(kind, page.position, page.limit + 1);
    std::optional<std::uint64_t> next;
    if (ids.size() > page.limit) {
        ids.pop_back();
        next = page.position + page.limit;
    }
    ListWriter list;
    const ReadGuard reading = door.tables().read();
    for (const KeyId& id : ids) {
        const KeyEntry& entry = *door.tables().find_key(id);
        write_key_members(list.items().begin_object(), entry.state(), entry.use(), door.now());
        list.items().end_object();
    }
    return answer_json(exchange, 200, list.finish_page(next));
}

// They are created by the command for admin keys, so the same rules bound what the caller grants.
ChangeOrProblem add_identity(AdminDoor& door, Exchange& exchange,
                             Parsed<CreateKeyBody> (*parse)(std::string_view, Timestamp)) {
    CreateKeyBody body = TRY(parse(exchange.request.body, door.now()));
    body.command.workspace = system_slug;
    body.command.environment = door.workspace_now(system_slug)->document.environments.front().name;
    const bool is_person = body.command.origin == Origin::person;
    AdminChange change = create_without_token(door, exchange, std::move(body));
    if (is_person) change.prepare = [&door] { return index_owners(door, system_slug); };
    return change;
}

}  // namespace

void show_identity_document(AdminDoor& door, Exchange& exchange) {
    answer_identity_document(exchange, door.tables());
}

ChangeOrProblem set_identity_document(AdminDoor& door, Exchange& exchange) {
    IdentityBody body = TRY(parse_identity(exchange.request.body));
    const auto answer = [&door, &exchange](const Receipt&) {
        return answer_identity_document(exchange, door.tables());
    };
    return AdminChange{.command = SetIdentity{std::move(body.document)},
                       .remarks = std::move(body.remarks),
                       .revision = body.revision,
                       .answer = answer};
}

void show_admin_roles(Exchange& exchange) {
    ListWriter list;
    for (const AdminRole& role : admin_roles()) {
        write_texts(list.items().begin_object().field("name", role.name).key("scopes"),
                    role.scopes);
        list.items().end_object();
    }
    answer_json(exchange, 200, list.finish());
}

Handled show_people(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return answer_identities(door, exchange, caller, Origin::person);
}

Handled show_workloads(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return answer_identities(door, exchange, caller, Origin::workload);
}

ChangeOrProblem add_invitation(AdminDoor& door, Exchange& exchange) {
    return add_identity(door, exchange, parse_invitation);
}

ChangeOrProblem add_workload(AdminDoor& door, Exchange& exchange) {
    return add_identity(door, exchange, parse_workload);
}

}}  // namespace keyledger::http
