#include "http/api/keys/key_handlers.hpp"

#include "http/api/keys/health_json.hpp"
#include "http/api/keys/key_bodies.hpp"
#include "http/api/keys/key_patch.hpp"
#include "http/api/keys/offboarding.hpp"
#include "http/api/keys/owned_keys.hpp"
#include "http/api/usage/usage_json.hpp"
#include "http/requests/query.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/policy/key_lifetime.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/values/secret.hpp"
#include "projections/history/secret_use_search.hpp"
#include "projections/history/stored_keys.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <memory>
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
Responded answer_key_and_token(const AdminDoor& door, Exchange& exchange, int status,
                               const PastKey& key, const SecretTimes& secrets,
                               const std::string_view* token, Access access = Access::by_scopes) {
    std::string body;
    body.reserve(key_answer_bytes_usual);
    JsonWriter writer(body);
    writer.begin_object().key("key").begin_object();
    const KeyUse use = door.past().use_for(reader_of(exchange), key.state, key.use);
    write_key_members(writer, key.state, use, door.now(), secrets, reader_of(exchange));
    write_account_standing(writer, key.account_standing, door.now());
    writer.end_object().key("token");
    token ? writer.value(*token) : writer.value(nullptr);
    if (access == Access::full) writer.field("fullAccess", true);
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(key.state.revision));
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    return answer_json(exchange, status, std::move(body));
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

// A command on the key in the path, whose body holds nothing but remarks.
template <class KeyCommand>
ChangeOrProblem act(AdminDoor& door, Exchange& exchange, KeyId key) {
    Remarks remarks = TRY(parse_remarks(exchange.request.body));
    return AdminChange{.command = KeyCommand{key},
                       .remarks = std::move(remarks),
                       .answer = changed_key_answer(door, exchange, key)};
}

// Reads the disk.
bool had_renewable_expiry(const AdminDoor& door, const PastKey& past) {
    const KeyState& key = past.state;
    if (!key.has_token() || !key.settings.expires_at) return false;
    const auto events = StoredKeys(door.tables(), &door.history()).life_cycle(key.id, key.seq + 1);
    return events &&
           expiry_came_from_maximum(*events, door.history().key_lifetimes(key.workspace, key.seq));
}

// Answers with the key's or customer's document. Its status is judged at the time `at`.
Responded answer_key(const AdminDoor& door, Exchange& exchange, int status, const PastKey& key,
                     const SecretTimes& secrets, Timestamp at, const HealthReader* health = nullptr,
                     std::optional<bool> renews = {}) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object();
    const KeyUse use = door.past().use_for(reader_of(exchange), key.state, key.use);
    if (exchange.customer)
        door.past().write_customer(writer, key.state, use, at);
    else
        write_key_members(writer, key.state, use, at, secrets, reader_of(exchange));
    write_account_standing(writer, key.account_standing, at);
    if (renews) writer.field("expiryRenews", *renews);
    if (!key.has_all_uses) writer.field("usesAsOf", key.uses_as_of);
    if (health) {
        const ReadGuard reading = door.tables().read();
        const std::size_t place = place_of_key(*door.tables().find_key(key.state.id));
        write_key_health(writer, *health, {key.state, use, place}, reader_of(exchange));
    }
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(key.state.revision));
    return answer_json(exchange, status, std::move(body));
}

Handled answer_key_after(const AdminDoor& door, Exchange& exchange, const KeyId& key,
                         const Receipt& receipt) {
    const std::optional<PastKey> past = door.past().key_after(key, receipt.seq);
    if (!past) return Rejection{Refusal::key_not_found, "", {to_text(key)}};
    return answer_key(door, exchange, 200, *past, secrets_after(door, *past, receipt), door.now());
}

// With what an incident needs to know: when it was last used, and how often in the last 24 hours.
asio::awaitable<Handled> answer_revoked_key(const AdminDoor& door, Exchange& exchange,
                                            const Caller& caller, KeyId key,
                                            const Receipt& receipt) {
    const Timestamp now = door.now();
    std::optional<PastKey> past;
    SecretTimes secrets;
    UsageCounts uses;
    const auto find = [&] {
        past = door.past().key_after(key, receipt.seq);
        if (past) secrets = secrets_after(door, *past, receipt);
        uses = uses_of_last_day(door.history(), {&key, 1}, now).at(key);
    };
    co_await door.revocation_thread().once(find);
    if (!past) co_return ApiError::internal;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object();
    write_key_members(writer, past->state, past->use, now, secrets, reader_of(exchange));
    write_account_standing(writer, past->account_standing, now);
    writer.key("usesLast24h");
    write_usage_counts(writer, uses);
    if (!exchange.effective.empty()) writer.field("effective", exchange.effective);
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(past->state.revision));
    const Responded responded = answer_json(exchange, 200, std::move(body));
    co_await add_descendants(door, exchange, caller, key);
    co_return responded;
}

asio::awaitable<Handled> answer_suspended_key(const AdminDoor& door, Exchange& exchange,
                                              const Caller& caller, KeyId key,
                                              const Receipt& receipt) {
    Handled handled = answer_key_after(door, exchange, key, receipt);
    if (handled) co_await add_descendants(door, exchange, caller, key);
    co_return handled;
}

}  // namespace

ChangeAnswer changed_key_answer(const AdminDoor& door, Exchange& exchange, KeyId key) {
    return [&door, &exchange, key](const Receipt& receipt) {
        return answer_key_after(door, exchange, key, receipt);
    };
}

AdminChange create_without_token(const AdminDoor& door, Exchange& exchange, CreateKeyBody body) {
    body.command.key = {mint_uuid7(door.now(), door.random())};
    door.random().fill(body.command.digest);
    const auto answer = [&door, &exchange,
                         asked = body.command.key](const Receipt& receipt) -> Handled {
        const KeyId id = door.past().created_key(asked, receipt);
        const std::optional<PastKey> created = door.past().key_as_of(id, receipt.seq);
        if (!created) return ApiError::internal;
        append_header(exchange.response.headers, "Location", "/v1/keys/" + to_text(id));
        return answer_key(door, exchange, receipt.replayed ? 200 : 201, *created, {}, door.now());
    };
    return {
        .command = std::move(body.command), .remarks = std::move(body.remarks), .answer = answer};
}

asio::awaitable<Handled> create_key(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<WorkspaceState> workspace = door.workspace_now(exchange.captures.front());
    OwnNames names(workspace->document);
    Parsed<CreateKeyBody> body = parse_create_key(exchange.request.body, names, door.now());
    if (!body) co_return body.faults();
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
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (!receipt) {
        RequestProblem problem = receipt.error();
        if (auto* rejection = std::get_if<Rejection>(&problem))
            rejection->pointer = names.to_theirs(std::move(rejection->pointer));
        co_return problem;
    }
    const ReadWatch reads;
    key = door.past().created_key(key, *receipt);
    if (reads.has_failed()) co_return ApiError::internal;
    // A portal session with other bounds may have sent the first request.
    if (receipt->replayed) {
        const Result<void> visible = door.may_see(caller, key);
        if (!visible) co_return visible.error();
    }
    std::optional<PastKey> past = door.past().key_as_of(key, receipt->seq);
    if (!past) co_return ApiError::internal;
    past->account_standing.limit_scopes_of(past->state);
    append_header(exchange.response.headers, "Location", "/v1/keys/" + to_text(key));
    const std::string_view token = secret.token.text();
    const bool grants_all =
        past->state.scopes.empty() && grants_scope(past->state, workspace->document, "*");
    co_return answer_key_and_token(
        door, exchange, receipt->replayed ? 200 : 201, *past, secrets_after(door, *past, *receipt),
        receipt->replayed ? nullptr : &token, grants_all ? Access::full : Access::by_scopes);
}

asio::awaitable<Handled> show_key(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                  KeyId key) {
    QueryReader query(exchange.request.query, {"asOf", "health", "renewal"});
    const std::optional<AskedMoment> as_of = query.moment("asOf", door.now());
    const bool wants_health = query.boolean("health").value_or(false);
    const bool wants_renewal = query.boolean("renewal").value_or(false);
    if (as_of && wants_health)
        query.add_fault("health", FieldProblem::both_fields, {"asOf, health"});
    // The key may have been another customer's then.
    if (as_of && caller.portal) query.add_fault("asOf", FieldProblem::unknown_parameter);
    if (query.has_faults()) co_return query.faults();
    std::optional<AsOf> then;
    std::optional<PastKey> past;
    std::optional<SecretUseSearch> secrets;
    const auto find = [&] {
        then = door.past().as_of(as_of);
        if (then)
            past =
                as_of ? door.past().key_as_of(key, then->seq) : door.past().key_at(key, then->seq);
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
    if (exchange.customer && !(past && past->state.is_customer()))
        co_return Rejection{Refusal::customer_not_found};
    if (!past) co_return Rejection{Refusal::key_not_found, "", {to_text(key)}};
    if (as_of) {
        door.note_read(caller, query,
                       {.route = "/v1/keys/{id}", .until = then->seq, .of_key = key});
    }
    // Of very many uses, `past` has seen the newest alone.
    for (const std::optional<Timestamp>& time : secrets->times())
        past->use.last_used_at = std::max(past->use.last_used_at, time);
    HealthReader health(door.tables(), door.tables().workspace(past->state.workspace), then->at);
    if (wants_health) co_await prepare_health(door, health, past->state.is_account());
    std::optional<bool> renews;
    const auto find_renewal = [&] { renews = had_renewable_expiry(door, *past); };
    if (wants_renewal) co_await door.history_thread().once(find_renewal);
    // A customer's billing period is read from its history.
    const ReadWatch reads;
    const Responded answered = answer_key(door, exchange, 200, *past, secrets->times(), then->at,
                                          wants_health ? &health : nullptr, renews);
    if (const auto status = reads.status(); !status) throw UnreadableLedger(status.error().what);
    co_return answered;
}

ChangeOrProblem change_key(AdminDoor& door, Exchange& exchange, const Caller& caller, KeyId key) {
    const Request& request = exchange.request;
    if (caller.portal && !names_only_origins(request.body))
        return Rejection{Refusal::beyond_authority};
    const std::optional<PastKey> current = door.past().key_to_change(key);
    if (!current) return ApiError::internal;
    ChangeKeyBody body = TRY(parse_change_key(request.body, *current, door.now()));
    body.command.key = key;
    // What was merged holds for the revision that it was merged with.
    const bool merges_again = body.merged && !is_conditional(request, body.revision);
    const std::optional<std::uint64_t> merged_with = current->state.revision;
    return AdminChange{.command = std::move(body.command),
                       .remarks = std::move(body.remarks),
                       .revision = merges_again ? merged_with : body.revision,
                       .current_revision = body.merged ? merged_with : std::nullopt,
                       .if_stale = merges_again ? IfStale::merge_again : IfStale::refuse,
                       .answer = changed_key_answer(door, exchange, key)};
}

ChangeOrProblem set_scopes(AdminDoor& door, Exchange& exchange, KeyId key) {
    const std::optional<PastKey> current = door.past().key_to_change(key);
    if (!current) return ApiError::internal;
    ScopesBody body = TRY(parse_scopes(exchange.request.body, *current, door.now()));
    return AdminChange{.command = ScopeKey{key, std::move(body.scopes), body.all},
                       .remarks = std::move(body.remarks),
                       .revision = body.revision,
                       .answer = changed_key_answer(door, exchange, key)};
}

ChangeOrProblem rotate_key(AdminDoor& door, Exchange& exchange, const Caller& caller, KeyId key) {
    RotateBody body = TRY(parse_rotate(exchange.request.body));
    const std::optional<PastKey> current = door.past().key_at(key, door.tables().applied());
    if (!current) return ApiError::internal;
    const std::string& slug = current->state.workspace;
    const TokenShape shape =
        token_shape(door.workspace_now(slug)->document, current->state.environment);
    const auto secret =
        std::make_shared<MintedSecret>(mint_secret(shape.prefix, shape.tag, door.random()));
    const auto answer = [&door, &exchange, key, secret](const Receipt& receipt) -> Handled {
        const std::optional<PastKey> past = door.past().key_after(key, receipt.seq);
        if (!past) return ApiError::internal;
        const std::string_view token = secret->token.text();
        return answer_key_and_token(door, exchange, 200, *past, secrets_after(door, *past, receipt),
                                    receipt.replayed ? nullptr : &token);
    };
    AdminChange change{.command = RotateKey{key, secret->digest, secret->hint, body.grace},
                       .remarks = std::move(body.remarks),
                       .answer = answer};
    // A key that the rotation revives is counted with the owner's others.
    if (caller.portal) change.prepare = [&door, slug] { return index_owners(door, slug); };
    return change;
}

ChangeOrProblem revoke_key(AdminDoor& door, Exchange& exchange, const Caller& caller, KeyId key) {
    Remarks remarks = TRY(parse_remarks(exchange.request.body));
    const auto answer = [&door, &exchange, &caller, key](const Receipt& receipt) {
        return answer_revoked_key(door, exchange, caller, key, receipt);
    };
    return AdminChange{.command = RevokeKey{key}, .remarks = std::move(remarks), .answer = answer};
}

ChangeOrProblem retire_secrets(AdminDoor& door, Exchange& exchange, KeyId key) {
    return act<RetireSecrets>(door, exchange, key);
}

ChangeOrProblem suspend_key(AdminDoor& door, Exchange& exchange, const Caller& caller, KeyId key) {
    AdminChange change = TRY(act<SuspendKey>(door, exchange, key));
    change.answer = [&door, &exchange, &caller, key](const Receipt& receipt) {
        return answer_suspended_key(door, exchange, caller, key, receipt);
    };
    return change;
}

ChangeOrProblem close_account(AdminDoor& door, Exchange& exchange, KeyId key) {
    return act<CloseAccount>(door, exchange, key);
}

ChangeOrProblem resume_key(AdminDoor& door, Exchange& exchange, KeyId key) {
    return act<ResumeKey>(door, exchange, key);
}

}}  // namespace keyledger::http
