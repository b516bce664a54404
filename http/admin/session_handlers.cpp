#include "http/admin/session_handlers.hpp"

#include "http/requests/field_reader.hpp"
#include "http/responses/documents.hpp"
#include "http/verify/session_cookie.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/secret.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

using namespace std::chrono_literals;

constexpr Duration session_lasts = 8h;

struct SessionBody {
    std::string person;
    bool link = false;
    Duration expires_in = session_lasts;
};

Parsed<SessionBody> parse_session(std::string_view body) {
    return read_body<SessionBody>(body.empty() ? "{}" : body, [](const JsonValue& json,
                                                                 FaultNotes& notes,
                                                                 SessionBody& into) {
        const Place root;
        const Members members(json, root, notes, {"person", "link", "expiresIn"});
        if (const JsonValue* person = members.optional("person"))
            into.person =
                read_text(*person, members.at("person"), notes, name_characters_max).value_or("");
        if (const JsonValue* link = members.optional("link"))
            into.link = read_boolean(*link, members.at("link"), notes).value_or(false);
        if (const JsonValue* lasts = members.optional("expiresIn"))
            into.expires_in =
                read_duration(*lasts, members.at("expiresIn"), notes, 1min, session_lasts_max)
                    .value_or(session_lasts);
    });
}

void answer_session(Exchange& exchange, int status, const KeyState& session,
                    const KeyState& admin) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("id", std::string_view(to_text(session.id)));
    writer.field("person", session.settings.name);
    writer.key("key").begin_object().field("id", std::string_view(to_text(admin.id)));
    writer.field("name", admin.settings.name).end_object();
    writer.key("workspace");
    const auto& bound = admin.settings.resource;
    bound ? writer.value(bound->id) : writer.value(nullptr);
    writer.key("scopes").begin_array();
    for (const std::string& scope : session.scopes) writer.value(scope);
    writer.end_array().field("createdAt", session.created_at);
    writer.field("expiresAt", session.settings.expires_at).end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, status, std::move(body));
}

void answer_link(Exchange& exchange, const MintedSecret& secret, const KeyState& link) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("code", secret.token.text());
    writer.field("path", "/console/#/link/" + std::string(secret.token.text()));
    writer.field("expiresAt", link.settings.expires_at).end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 201, std::move(body));
}

}  // namespace

asio::awaitable<void> sign_in(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.has_type(exchange, BodyType::json)) co_return;
    Parsed<SessionBody> body = parse_session(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const WorkspaceDocument system = door.workspace_now(system_slug)->document;
    const MintedSecret secret =
        mint_secret(system.prefix, system.environments.front().tag, door.random());
    const auto cookie = session_cookie(exchange.request, secret.token.text());
    if (!body->link && !cookie) {
        answer_bad_header(exchange, "Origin", FieldProblem::needs_https);
        co_return;
    }
    const KeyId id{mint_uuid7(door.now(), door.random())};
    Command command = OpenSession{.key = id,
                                  .digest = secret.digest,
                                  .hint = secret.hint,
                                  .person = body->person,
                                  .is_link = body->link,
                                  .lasts = body->expires_in};
    const bool is_opened = co_await door.submit_plain(exchange, caller, std::move(command));
    if (!is_opened) co_return;
    const auto session = door.past().key_at(id, door.tables().applied());
    const auto admin = door.past().key_at(caller.authority.admin_key(), door.tables().applied());
    if (!session || !admin) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    if (body->link) {
        answer_link(exchange, secret, session->state);
        co_return;
    }
    append_header(exchange.response.headers, "Set-Cookie", *cookie);
    answer_session(exchange, 201, session->state, admin->state);
}

void show_session(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::uint64_t now = door.tables().applied();
    const auto session = door.past().key_at(caller.authority.key, now);
    const auto admin = door.past().key_at(caller.authority.admin_key(), now);
    if (!session || !admin) {
        answer_problem(exchange, ApiError::internal);
        return;
    }
    answer_session(exchange, 200, session->state, admin->state);
}

asio::awaitable<void> sign_out(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    Command command = RevokeKey{caller.authority.key};
    const bool is_ended = co_await door.submit_plain(exchange, caller, std::move(command));
    if (!is_ended) co_return;
    if (const auto cookie = session_cookie(exchange.request, {}))
        append_header(exchange.response.headers, "Set-Cookie", *cookie);
    exchange.response.status = 204;
}

}}  // namespace keyledger::http
