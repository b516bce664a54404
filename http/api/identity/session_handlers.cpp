#include "http/api/identity/session_handlers.hpp"

#include "http/requests/field_reader.hpp"
#include "http/verify/key_document.hpp"
#include "http/verify/session_cookie.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/secret.hpp"
#include "projections/export/event_json.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

using namespace std::chrono_literals;

struct SessionBody {
    std::string person;
    bool link = false;
    bool bearer = false;
    Duration expires_in = session_lasts_default;
};

Parsed<SessionBody> parse_session(std::string_view body) {
    return read_body<SessionBody>(or_empty_object(body), [](Members& members, SessionBody& into) {
        into.person = members.optional("person").text(name_characters_max);
        const JsonField link = members.optional("link"), bearer = members.optional("bearer");
        into.link = link.boolean();
        into.bearer = bearer.boolean();
        if (into.link && into.bearer)
            members.refuse_choice(FieldProblem::both_fields, {link, bearer});
        if (const auto lasts = members.optional("expiresIn").duration(1min, session_lasts_max))
            into.expires_in = *lasts;
    });
}

void write_session(JsonWriter& writer, const KeyState& session, const KeyState& admin) {
    writer.field("id", std::string_view(to_text(session.id)));
    writer.field("person", (admin.is_identity() ? admin : session).settings.name);
    if (admin.is_identity())
        write_identity(writer.key("identity"), {admin.id, admin.origin, admin.settings.name});
    else
        writer.field("identity", nullptr);
    writer.key("key").begin_object().field("id", std::string_view(to_text(admin.id)));
    writer.field("name", admin.settings.name).end_object();
    writer.key("workspace");
    const auto& bound = admin.settings.resource;
    bound ? writer.value(bound->id) : writer.value(nullptr);
    writer.key("scopes").begin_array();
    for (const std::string& scope : session.scopes) writer.value(scope);
    writer.end_array().field("createdAt", session.created_at);
    writer.field("expiresAt", session.settings.expires_at);
}

Responded answer_link(Exchange& exchange, const MintedSecret& secret, const KeyState& link) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("code", secret.token.text());
    writer.field("path", "/console/#/link/" + std::string(secret.token.text()));
    writer.field("expiresAt", link.settings.expires_at).end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    return answer_json(exchange, 201, std::move(body));
}

}  // namespace

MintedSession mint_session(const AdminDoor& door) {
    const WorkspaceDocument system = door.workspace_now(system_slug)->document;
    MintedSecret secret =
        mint_secret(system.prefix, system.environments.front().tag, door.random());
    OpenSession command{.key = {mint_uuid7(door.now(), door.random())},
                        .digest = secret.digest,
                        .hint = secret.hint,
                        .person = {}};
    return {std::move(secret), std::move(command)};
}

Handled answer_session(const AdminDoor& door, Exchange& exchange, int status, const KeyId& id,
                       std::string_view token) {
    const std::uint64_t now = door.tables().applied();
    const auto session = door.past().key_at(id, now);
    const auto opened = session ? sign_in_of(session->state) : std::nullopt;
    const auto admin = opened ? door.past().key_at(opened->by, now) : std::nullopt;
    if (!admin) return ApiError::internal;
    std::string body;
    JsonWriter writer(body);
    write_session(writer.begin_object(), session->state, admin->state);
    writer.field("ledgerFormat", std::uint64_t{door.tables().formats()->agreed});
    if (!token.empty()) writer.field("token", token);
    writer.end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    return answer_json(exchange, status, std::move(body));
}

asio::awaitable<Handled> sign_in(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    Parsed<SessionBody> body = parse_session(exchange.request.body);
    if (!body) co_return body.faults();
    MintedSession minted = mint_session(door);
    const MintedSecret& secret = minted.secret;
    const auto cookie = session_cookie(exchange.request, secret.token.text());
    if (!body->link && !body->bearer && !cookie)
        co_return header_problem("Origin", FieldProblem::needs_https);
    minted.command.person = body->person;
    minted.command.is_link = body->link;
    minted.command.lasts = body->expires_in;
    Command command = minted.command;
    const auto receipt = co_await door.submit_plain(exchange, caller, std::move(command));
    if (!receipt) co_return receipt.error();
    const KeyId& id = minted.command.key;
    if (body->link) {
        const auto link = door.past().key_at(id, door.tables().applied());
        if (!link) co_return ApiError::internal;
        co_return answer_link(exchange, secret, link->state);
    }
    if (!body->bearer) append_header(exchange.response.headers, "Set-Cookie", *cookie);
    co_return answer_session(door, exchange, 201, id, body->bearer ? secret.token.text() : "");
}

Handled show_session(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return answer_session(door, exchange, 200, caller.authority.key);
}

asio::awaitable<Handled> sign_out(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    Command command = RevokeKey{caller.authority.key};
    const auto receipt = co_await door.submit_plain(exchange, caller, std::move(command));
    if (!receipt) co_return receipt.error();
    if (const auto cookie = session_cookie(exchange.request, {}))
        append_header(exchange.response.headers, "Set-Cookie", *cookie);
    exchange.response.status = 204;
    co_return Responded{};
}

}}  // namespace keyledger::http
