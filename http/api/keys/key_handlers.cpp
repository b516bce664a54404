#include "http/api/keys/key_handlers.hpp"

#include "http/api/keys/health_json.hpp"
#include "http/api/keys/key_bodies.hpp"
#include "http/api/keys/key_patch.hpp"
#include "http/api/keys/owned_keys.hpp"
#include "http/api/usage/usage_json.hpp"
#include "http/requests/if_match.hpp"
#include "http/requests/merging.hpp"
#include "http/requests/query.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/values/secret.hpp"
#include "projections/history/secret_use_search.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::size_t key_answer_bytes_usual = 1024;

KeyReader reader_of(const Exchange& exchange) {
    return exchange.portal.empty() ? KeyReader::administrator : KeyReader::customer;
}

// The tag that a new token of that environment carries, and its workspace's prefix; nothing where
// there is no such environment, which decide then says.
struct TokenShape {
    std::string prefix = "x", tag = "x";
};

TokenShape token_shape(const WorkspaceDocument& workspace, std::string_view environment) {
    const Environment* found = find_environment(workspace, environment);
    return found ? TokenShape{workspace.prefix, found->tag} : TokenShape{};
}

// When each secret of the key was last used, as of a change that was made to it.
SecretTimes secrets_after(const AdminDoor& door, const PastKey& key, const Receipt& receipt) {
    return secret_times_as_of(door.history(), door.tables().secret_uses(), key, receipt.seq);
}

// Whether a key may do everything because its list of scopes is empty, which nobody may notice.
enum class Access : std::uint8_t { by_scopes, full };

// {"key", "token"}, and "fullAccess": true where it is so. A token that is null was shown
// before.
void answer_key_and_token(const AdminDoor& door, Exchange& exchange, int status, const PastKey& key,
                          const SecretTimes& secrets, const std::string_view* token,
                          Access access = Access::by_scopes) {
    std::string body;
    body.reserve(key_answer_bytes_usual);
    JsonWriter writer(body);
    writer.begin_object().key("key").begin_object();
    const KeyUse use = door.past().use_for(reader_of(exchange), key.state, key.use);
    write_key_members(writer, key.state, use, door.now(), secrets, reader_of(exchange));
    write_account_suspension(writer, key.account_suspended_at);
    writer.end_object().key("token");
    token ? writer.value(*token) : writer.value(nullptr);
    if (access == Access::full) writer.field("fullAccess", true);
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(key.state.revision));
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, status, std::move(body));
}

// A command on the key in the path, whose body holds nothing but remarks.
asio::awaitable<std::optional<Receipt>> submit_simple(AdminDoor& door, Exchange& exchange,
                                                      Command command, const Caller& caller) {
    if (!door.has_type(exchange, BodyType::json)) co_return std::nullopt;
    Parsed<Remarks> remarks = parse_remarks(exchange.request.body);
    if (answer_faults(exchange, remarks)) co_return std::nullopt;
    co_return co_await door.submit(exchange, caller, std::move(command), std::move(*remarks));
}

// A patch is compared and merged with the whole record, so the faults of other members would tell a
// customer about fields that they can't read.
bool names_only_origins(std::string_view body) {
    FaultList faults;
    const JsonValue patch = parse_json(body, faults).value_or(JsonValue{});
    return std::ranges::all_of(patch.items, [](const JsonValue& member) {
        return member.name == "allowedOrigins" || member.name == "reason";
    });
}

// The whole answer to such a request.
template <class KeyCommand>
asio::awaitable<void> act(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key) co_return;
    Command command = KeyCommand{*key};
    const auto receipt = co_await submit_simple(door, exchange, std::move(command), caller);
    if (receipt) answer_key_after(door, exchange, *key, *receipt);
}

}  // namespace

void answer_key(const AdminDoor& door, Exchange& exchange, int status, const PastKey& key,
                const SecretTimes& secrets, Timestamp at, const HealthReader* health) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object();
    const KeyUse use = door.past().use_for(reader_of(exchange), key.state, key.use);
    write_key_members(writer, key.state, use, at, secrets, reader_of(exchange));
    write_account_suspension(writer, key.account_suspended_at);
    if (!key.has_all_uses) writer.field("usesAsOf", key.uses_as_of);
    if (health) {
        const ReadGuard reading = door.tables().read();
        const std::size_t place = place_of_key(*door.tables().find_key(key.state.id));
        write_key_health(writer, *health, {key.state, use, place}, reader_of(exchange));
    }
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(key.state.revision));
    answer_json(exchange, status, std::move(body));
}

void answer_key_after(const AdminDoor& door, Exchange& exchange, const KeyId& key,
                      const Receipt& receipt) {
    const std::optional<PastKey> past = door.past().key_after(key, receipt.seq);
    if (!past) {
        answer_problem(exchange, Rejection{Refusal::key_not_found, "", {to_text(key)}});
        return;
    }
    answer_key(door, exchange, 200, *past, secrets_after(door, *past, receipt), door.now());
}

asio::awaitable<void> create_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    if (!door.has_type(exchange, BodyType::json)) co_return;
    const std::optional<WorkspaceState> workspace = door.workspace_now(exchange.captures.front());
    OwnNames names(workspace->document);
    Parsed<CreateKeyBody> body = parse_create_key(exchange.request.body, names, door.now());
    if (answer_faults(exchange, body)) co_return;
    CreateKey create = std::move(body->command);
    if (const auto& bounds = caller.authority.bound_owner) {
        if (create.settings.owner.empty()) create.settings.owner = bounds->owner;
        // The owner's other keys are counted, and say which restrictions this one gets.
        co_await index_owners(door, exchange.captures.front());
    }
    create.workspace = exchange.captures.front();
    const TokenShape shape = token_shape(workspace->document, create.environment);
    MintedSecret secret = mint_secret(shape.prefix, shape.tag, door.random());
    create.key = KeyId{mint_uuid7(door.now(), door.random())};
    create.digest = secret.digest;
    create.hint = secret.hint;
    KeyId key = create.key;
    Command command = std::move(create);
    auto outcome =
        co_await door.try_submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (auto* rejection = std::get_if<Rejection>(&outcome)) {
        rejection->pointer = names.to_theirs(std::move(rejection->pointer));
        answer_problem(exchange, *rejection);
    }
    const auto* const receipt = std::get_if<Receipt>(&outcome);
    if (!receipt) co_return;
    key = door.past().created_key(key, *receipt);
    // A portal session with other bounds may have sent the first request.
    if (receipt->replayed && !door.may_see(exchange, caller, key)) co_return;
    const std::optional<PastKey> past = door.past().key_as_of(key, receipt->seq);
    if (!past) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    append_header(exchange.response.headers, "Location", "/v1/keys/" + to_text(key));
    const std::string_view token = secret.token.text();
    const bool grants_all =
        past->state.scopes.empty() && workspace->document.empty_scopes == EmptyScopes::all;
    answer_key_and_token(door, exchange, receipt->replayed ? 200 : 201, *past,
                         secrets_after(door, *past, *receipt), receipt->replayed ? nullptr : &token,
                         grants_all ? Access::full : Access::by_scopes);
}

asio::awaitable<void> show_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key) co_return;
    QueryReader query(exchange.request.query, {"asOf", "health"});
    const std::optional<AskedMoment> as_of = query.moment("asOf", door.now());
    const bool wants_health = query.boolean("health").value_or(false);
    if (as_of && wants_health)
        query.add_fault("health", FieldProblem::both_fields, {"asOf, health"});
    // The key may have been another customer's then.
    if (as_of && caller.portal) query.add_fault("asOf", FieldProblem::unknown_parameter);
    if (answer_faults(exchange, query)) co_return;
    std::optional<AsOf> then;
    std::optional<PastKey> past;
    std::optional<SecretUseSearch> secrets;
    const auto find = [&] {
        then = door.past().as_of(as_of);
        if (then)
            past = as_of ? door.past().key_as_of(*key, then->seq)
                         : door.past().key_at(*key, then->seq);
        if (past)
            secrets.emplace(door.history(), door.tables().secret_uses(), *past,
                            as_of ? then->seq : no_end);
    };
    const auto find_uses = [&] { return secrets->go_on(); };
    if (as_of) {
        co_await door.history_thread().once(find);
        if (past) co_await door.history_thread().run(find_uses);
    } else {
        find();
    }
    if (!past) {
        answer_problem(exchange, Rejection{Refusal::key_not_found, "", {to_text(*key)}});
        co_return;
    }
    if (as_of) {
        door.note_read(caller, query,
                       {.route = "/v1/keys/{id}", .until = then->seq, .of_key = *key});
    }
    // Of very many uses, `past` has seen the newest alone.
    for (const std::optional<Timestamp>& time : secrets->times())
        past->use.last_used_at = std::max(past->use.last_used_at, time);
    HealthReader health(door.tables(), door.tables().workspace(past->state.workspace), then->at);
    if (wants_health) co_await prepare_health(door, health, past->state.is_account());
    answer_key(door, exchange, 200, *past, secrets->times(), then->at,
               wants_health ? &health : nullptr);
}

asio::awaitable<void> change_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key || !door.has_type(exchange, BodyType::merge_patch)) co_return;
    if (caller.portal && !names_only_origins(exchange.request.body)) {
        answer_problem(exchange, Rejection{Refusal::beyond_authority});
        co_return;
    }
    const auto merged_until = std::chrono::steady_clock::now() + merging_max;
    for (;;) {
        const std::optional<PastKey> current = door.past().key_to_change(*key);
        if (!current) {
            answer_problem(exchange, ApiError::internal);
            co_return;
        }
        Parsed<ChangeKeyBody> body = parse_change_key(exchange.request.body, *current, door.now());
        if (answer_faults(exchange, body)) co_return;
        const bool conditional =
            body->revision || header(exchange.request, "If-Match").value_or("*") != "*";
        // What was merged holds for the revision that it was merged with.
        const bool merges_again = body->merged && !conditional;
        const std::optional<IfMatch> condition = parse_if_match(exchange.request);
        std::optional<std::uint64_t> revision = body->revision;
        if (body->merged && !revision && condition && condition->allows(current->state.revision)) {
            revision = current->state.revision;
        }
        body->command.key = *key;
        Command command = std::move(body->command);
        const auto outcome = co_await door.try_submit(exchange, caller, std::move(command),
                                                      std::move(body->remarks), revision);
        const auto* rejection = std::get_if<Rejection>(&outcome);
        const bool stale = rejection && rejection->refusal == Refusal::stale_revision;
        if (stale && merges_again) {
            if (std::chrono::steady_clock::now() < merged_until) continue;
            answer_unavailable(exchange, ApiError::unavailable);
            co_return;
        }
        if (rejection) answer_problem(exchange, *rejection);
        if (const auto* receipt = std::get_if<Receipt>(&outcome)) {
            answer_key_after(door, exchange, *key, *receipt);
        }
        co_return;
    }
}

asio::awaitable<void> set_scopes(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key || !door.has_type(exchange, BodyType::json)) co_return;
    const std::optional<PastKey> current = door.past().key_to_change(*key);
    if (!current) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    Parsed<ScopesBody> body = parse_scopes(exchange.request.body, *current, door.now());
    if (answer_faults(exchange, body)) co_return;
    Command command = ScopeKey{*key, std::move(body->scopes), body->all};
    const auto receipt = co_await door.submit(exchange, caller, std::move(command),
                                              std::move(body->remarks), body->revision);
    if (receipt) answer_key_after(door, exchange, *key, *receipt);
}

asio::awaitable<void> rotate_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key || !door.has_type(exchange, BodyType::json)) co_return;
    Parsed<RotateBody> body = parse_rotate(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const std::optional<PastKey> current = door.past().key_at(*key, door.tables().applied());
    if (!current) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    const std::optional<WorkspaceState> workspace = door.workspace_now(current->state.workspace);
    const TokenShape shape = token_shape(workspace->document, current->state.environment);
    MintedSecret secret = mint_secret(shape.prefix, shape.tag, door.random());
    // A key that the rotation revives is counted with the owner's others.
    if (caller.portal) co_await index_owners(door, workspace->document.slug);
    Command command = RotateKey{*key, secret.digest, secret.hint, body->grace};
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (!receipt) co_return;
    const std::optional<PastKey> past = door.past().key_after(*key, receipt->seq);
    if (!past) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    const std::string_view token = secret.token.text();
    answer_key_and_token(door, exchange, 200, *past, secrets_after(door, *past, *receipt),
                         receipt->replayed ? nullptr : &token);
}

// With what an incident needs to know: when it was last used, and how often in the last 24 hours.
asio::awaitable<void> revoke_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<KeyId> key = door.key_in_path(exchange, caller);
    if (!key) co_return;
    Command command = RevokeKey{*key};
    const auto receipt = co_await submit_simple(door, exchange, std::move(command), caller);
    if (!receipt) co_return;
    const Timestamp now = door.now();
    std::optional<PastKey> past;
    SecretTimes secrets;
    UsageCounts uses;
    const auto find = [&] {
        past = door.past().key_after(*key, receipt->seq);
        if (past) secrets = secrets_after(door, *past, *receipt);
        uses = uses_of_last_day(door.history(), {&*key, 1}, now).at(*key);
    };
    co_await door.history_thread().once(find);
    if (!past) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    std::string body;
    JsonWriter writer(body);
    writer.begin_object();
    write_key_members(writer, past->state, past->use, now, secrets, reader_of(exchange));
    write_account_suspension(writer, past->account_suspended_at);
    writer.key("usesLast24h");
    write_usage_counts(writer, uses);
    if (!exchange.effective.empty()) writer.field("effective", exchange.effective);
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(past->state.revision));
    answer_json(exchange, 200, std::move(body));
}

asio::awaitable<void> retire_secrets(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return act<RetireSecrets>(door, exchange, caller);
}

asio::awaitable<void> suspend_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return act<SuspendKey>(door, exchange, caller);
}

asio::awaitable<void> resume_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return act<ResumeKey>(door, exchange, caller);
}

}}  // namespace keyledger::http
