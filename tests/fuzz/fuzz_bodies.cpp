// Whatever body, query or template comes, each reader refuses it or reads it within the limits; and
// what is written of it is JSON that reads the same. Run by libFuzzer.

#include "http/api/accounts/limit_bodies.hpp"
#include "http/api/backups/backup_bodies.hpp"
#include "http/api/edges/edge_signature.hpp"
#include "http/api/edges/group_body.hpp"
#include "http/api/identity/claims.hpp"
#include "http/api/identity/identity_bodies.hpp"
#include "http/api/keys/key_bodies.hpp"
#include "http/api/keys/key_patch.hpp"
#include "http/api/keys/selection_bodies.hpp"
#include "http/api/leaks/github_keys.hpp"
#include "http/api/leaks/leak_bodies.hpp"
#include "http/api/plans/plan_body.hpp"
#include "http/api/reviews/review_bodies.hpp"
#include "http/api/webhooks/webhook_body.hpp"
#include "http/api/workspaces/workspace_body.hpp"
#include "http/api/workspaces/workspace_document.hpp"
#include "http/client/reply_reader.hpp"
#include "http/client/webhook_url.hpp"
#include "http/json/json_document.hpp"
#include "http/requests/query.hpp"
#include "http/responses/messages.hpp"
#include "http/responses/problem.hpp"
#include "http/verify/error_dialect.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/rules/edges.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/web_origin.hpp"
#include "projections/export/identity_json.hpp"
#include "projections/lists/sorted_page.hpp"
#include "tests/fuzz/require.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger {

namespace {

JsonValue parsed(std::string_view text) {
    FaultList faults;
    auto value = parse_json(text, faults);
    require(value.has_value());
    require(faults.empty());
    return *std::move(value);
}

// The faults can be told to a client, in either language.
void check_faults(const std::vector<FieldFault>& faults) {
    require(faults.size() <= faults_max);
    for (const Locale locale : {Locale::en, Locale::es}) {
        std::string problem;
        append_problem(problem, {locale, "r-1"}, faults);
        require(parsed(problem).find("errors")->items.size() == faults.size());
    }
}

template <class T>
bool is_read(const Parsed<T>& body) {
    if (body) return true;
    require(!body.faults().empty());
    check_faults(body.faults());
    return false;
}

void check_json(std::string_view text) {
    FaultList faults;
    const auto value = parse_json(text, faults);
    require(value.has_value() || !faults.empty());
    check_faults(faults.all());
    if (!value || !faults.empty()) return;
    require(parsed(to_json(*value)) == *value);
    JsonValue merged = *value;
    merge_patch(merged, *value);
    parsed(to_json(merged));
}

void check_settings(const KeySettings& settings) {
    require(characters_in(settings.name) <= name_characters_max);
    require(characters_in(settings.owner) <= owner_characters_max);
    require(settings.metadata.size() <= metadata_bytes_max);
    if (!settings.metadata.empty()) require(parsed(settings.metadata).kind == JsonKind::object);
    require(settings.allowed_ranges.size() <= ranges_per_key_max);
    if (!settings.rate_limit) return;
    require(settings.rate_limit->limit >= 1);
    require(settings.rate_limit->window >= window_min);
    require(settings.rate_limit->window <= window_max);
}

void check_key(const CreateKey& command) {
    require(!command.settings.name.empty());
    require(command.scopes.size() <= scopes_per_key_max);
    for (const std::string& scope : command.scopes) require(is_scope(scope));
    check_settings(command.settings);
    KeyState key;
    key.settings = command.settings;
    key.environment = command.environment;
    key.scopes = command.scopes;
    key.settings.resource = command.settings.resource;
    std::string document;
    append_key(document, key, {}, Timestamp{});
    require(parsed(document).find("name")->text == command.settings.name);
}

void check_dialect(const WorkspaceDocument& document) {
    const CompiledDialect dialect(document);
    for (std::size_t i = 0; i < outcomes_count; ++i) {
        const auto outcome = static_cast<Outcome>(i);
        if (outcome == Outcome::valid) continue;
        std::string body;
        dialect.append_body(body, outcome, "r-1\"}");
        parsed(body);
        require(body.size() < 1024 * 1024);
    }
}

void check_workspace(const WorkspaceDocument& document) {
    const auto same = parse_workspace_patch("{}", {document, 1, 1, {}, {}});
    require(static_cast<bool>(same));
    require(same->document == document);
    std::string text;
    append_workspace(text, {document, 1, 1, {}, {}});
    require(parsed(text).find("slug")->text == document.slug);
    check_dialect(document);
}

WorkspaceDocument some_workspace() {
    WorkspaceDocument document;
    document.slug = "a";
    document.name = "A";
    document.prefix = "a";
    document.environments = {{"live", "live", RateLimit{1, std::chrono::seconds(1)}}};
    document.errors = ErrorDialect{"application/json", R"({"m":{"n":"{message}"}})", {}, {}};
    return document;
}

KeySettings some_settings() {
    KeySettings settings;
    settings.name = "x";
    settings.metadata = R"({"a":{"b":1},"c":[]})";
    settings.rate_limit = RateLimit{5, std::chrono::minutes(1)};
    settings.quota = QuotaLimit{5, std::nullopt};
    return settings;
}

PastKey some_key() {
    PastKey key;
    key.state.settings = some_settings();
    key.state.revision = 1;
    return key;
}

void check_limit_bodies(std::string_view text) {
    if (const auto body = parse_create_account(text); is_read(body))
        check_settings(body->command.settings);
    if (const auto body = parse_plan(text); is_read(body)) require(is_slug(body->slug));
    constexpr std::string_view plan = R"({"slug":"pro","name":"Pro","rateLimit":null,"revision":1,
        "quota":{"limit":5,"window":"month","timeZone":"UTC","anchor":17}})";
    if (const auto body = parse_plan_patch(text, plan); is_read(body))
        require(body->slug == "pro" && !body->terms.name.empty());
    if (const auto body = parse_charge(text); is_read(body)) require(body->units <= cost_max);
    if (const auto body = parse_credit(text); is_read(body))
        require(body->units >= 1 && body->units <= quota_limit_max);
    if (const auto pattern = parse_origin_pattern(text))
        require(parse_origin_pattern(*pattern) == pattern);
    const std::string origin = page_origin(text);
    require(page_origin(origin) == origin);
    require(std::ranges::all_of(origin, [](char c) { return c > ' '; }));
}

// The text also stands in for a role's rules, and for the claims of a token.
void check_identity_bodies(std::string_view text) {
    is_read(parse_invitation(text, {}));
    if (const auto body = parse_workload(text, {}); is_read(body))
        require(!body->command.settings.trust.value().claims.empty());
    const std::string alone(text);
    const std::string as_role =
        R"({"url":"https://a","sso":{"issuer":"https://b","clientId":"c","roles":[{"claims":)" +
        alone + R"(,"role":"auditor"}]}})";
    for (const std::string& document : {alone, as_role}) {
        const auto body = parse_identity(document);
        if (!is_read(body)) continue;
        std::string shown;
        JsonWriter writer(shown);
        write_identity_members(writer.begin_object(), body->document);
        writer.end_object();
        const auto again = parse_identity(shown);
        require(again && again->document == body->document);
        const auto claims = parse_answer(text);
        if (!claims || !body->document.sso) continue;
        for (const RoleRule& role : body->document.sso->roles) {
            const auto metadata = match_workload({"", "", role.claims}, *claims);
            require(!metadata || metadata->size() <= metadata_bytes_max);
        }
    }
}

void check_bodies(std::string_view text) {
    check_identity_bodies(text);
    check_limit_bodies(text);
    const Timestamp now = std::chrono::sys_days(std::chrono::year(2026) / 12 / 22);
    OwnNames names(some_workspace());
    if (const auto body = parse_create_key(text, names, now); is_read(body))
        check_key(body->command);
    if (const auto body = parse_import(text, now); is_read(body)) {
        require(!body->items.empty());
        for (const CreateKey& item : body->items) check_key(item);
    }
    if (const auto body = parse_change_key(text, some_key(), now); is_read(body)) {
        check_settings(body->command.settings);
        require(body->command.changed >> settings_count == 0);
    }
    if (const auto body = parse_workspace(text); is_read(body)) check_workspace(body->document);
    if (const auto body = parse_workspace_patch(text, {some_workspace(), 1, 1, {}, {}});
        is_read(body)) {
        check_workspace(body->document);
    }
    is_read(parse_scopes(text, some_key(), now));
    is_read(parse_backup_body(text));
    is_read(parse_backup_confirmation(text));
    if (const auto body = parse_rotate(text); is_read(body)) require(body->grace <= grace_max);
    if (const auto body = parse_remarks(text); is_read(body)) {
        require(characters_in(body->reason) <= reason_characters_max);
    }
    is_read(parse_find_keys(text, [](std::string_view) { return std::optional<Digest>(); }));
    if (const auto body = parse_update_keys(text, now); is_read(body))
        require(!body->command.keys.empty());
    if (const auto body = parse_revoke_keys(text); is_read(body)) {
        require(body->owner.has_value() == body->keys.empty());
    }
    if (const auto body = parse_revoke_tokens(text); is_read(body)) {
        require(!body->digests.empty());
    }
}

void check_api_url(std::string_view text) {
    const auto url = parse_api_url(text);
    if (!url || url->scheme == UrlScheme::unix_socket) return;
    require(std::ranges::all_of(url->prefix, [](char c) { return c > ' '; }));
    require(parse_api_url(base_url(*url)) == url);
}

// Nothing of a URL can end the request's line, and what is shown of it names the same server.
void check_webhook_url(std::string_view text) {
    const auto url = parse_webhook_url(text);
    if (!url) return;
    require(url->port > 0 && url->target.starts_with('/'));
    require(std::ranges::all_of(url->server.host + url->target, [](char c) { return c > ' '; }));
    const auto shown = parse_webhook_url(origin_of_url(text));
    require(shown && shown->server.host == url->server.host && shown->port == url->port);
    require(shown->target == "/");
}

// A receiver's status doesn't depend on how its bytes are cut.
void check_webhook_reply(std::string_view text) {
    ReplyReader whole, halves;
    whole.put(text);
    halves.put(text.substr(0, text.size() / 2));
    halves.put(text.substr(text.size() / 2));
    whole.put_end();
    halves.put_end();
    require(whole.head().status == halves.head().status);
    require(retry_after_of(whole.head(), {}).value_or(Duration::zero()) >= Duration::zero());
}

void check_webhook_bodies(std::string_view text) {
    check_webhook_reply(text);
    check_webhook_reply("HTTP/1.1 429\nRetry-After:" + std::string(text));
    is_read(parse_webhook_rotation(text));
    check_api_url("https://" + std::string(text));
    check_webhook_url(text);
    check_webhook_url("https://" + std::string(text));
    Webhook current;
    current.url = "https://a.example/b";
    for (const auto& body : {parse_new_webhook(text, PlainHttp::refused),
                             parse_webhook_patch(text, current, 9, PlainHttp::refused)}) {
        if (!is_read(body)) continue;
        const auto url = parse_webhook_url(body->url.value_or(current.url));
        require(url && url->has_tls() && has_allowed_port(*url));
        for (const HttpHeader& header : body->headers.value_or(std::vector<HttpHeader>()))
            require((header.name + header.value).find_first_of("\r\n") == std::string::npos);
        require(body->types != 0U && body->after.value_or(0) <= 9);
    }
}

void check_review_requests(std::string_view text) {
    if (const auto body = parse_new_review(text, Timestamp{}); is_read(body))
        require(is_slug(body->command.workspace) && body->command.opened.due_at > Timestamp{});
    if (const auto body = parse_decisions(text); is_read(body))
        require(!body->items.empty() && body->items.front().revision > 0);
}

void check_edge_requests(std::string_view text) {
    require(!signer_of_request(text, {}));
    is_read(parse_group_rotation(text));
    is_read(parse_group_patch(text));
    const auto body = parse_new_group(text);
    if (!is_read(body)) return;
    EdgeGroupSet set{.name = body->stated.name.value(),
                     .workspaces = body->stated.workspaces.value(),
                     .disclose = body->stated.disclose.value_or(0)};
    require(!set.removes());
    std::erase(set.workspaces, system_slug);
    std::ranges::sort(set.workspaces);
    require(is_well_formed(set));
}

void check_leaks(std::string_view text) {
    const TokenLookup lookup = [](std::string_view token) {
        const Digest digest = digest_of_token(token);
        return digest[0] % 2 == 0 ? std::optional(digest) : std::nullopt;
    };
    const auto check_reason = [](const std::string& reason) {
        require(reason.size() <= reason_bytes_max && is_utf8(reason));
    };
    if (const auto report = parse_leak_report(text, lookup); is_read(report)) {
        require(!report->command.digests.empty());
        require(report->command.digests.size() == report->command.reasons.size());
        std::ranges::for_each(report->command.reasons, check_reason);
    }
    const std::vector<GithubMatch> matches = parse_github_report(text, lookup).matches;
    for (const GithubMatch& match : matches) check_reason(match.reason);
    parsed(github_feedback(matches));
    std::string problem;
    const bool has_keys = GithubKeys::parse(text, problem).has_value();
    require(has_keys == problem.empty());
}

// Any text as a template, as long as a document may hold it.
void check_template(std::string_view text) {
    WorkspaceDocument document = some_workspace();
    const std::string_view body = text.substr(0, 1000);
    document.errors->body = body;
    document.errors->messages = {{"401", std::string(is_utf8(body) ? body : "")}};
    check_dialect(document);
}

void check_query(std::string_view text) {
    const Timestamp now{};
    QueryReader query(text, {"a", "b", "c", "d", "e", "f"});
    if (const auto word = query.text("a", 100))
        require(is_utf8(*word) && characters_in(*word) <= 100);
    if (const auto number = query.whole_number("b", 1, 1000)) require(*number - 1 < 1000);
    query.boolean("c");
    query.time("d", now, TimeRole::range_end);
    query.moment("e", now);
    query.word("f", {"x", "y"});
    check_faults(query.faults());
    if (const auto rank = parse_rank_cursor({}, text))
        require(parse_rank_cursor({}, rank_cursor({}, *rank)) == rank);
    if (const auto segment = decoded_segment(text)) require(segment->size() <= text.size());
    preferred_locale(text);
    is_json_type(text);
}

}  // namespace

}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    keyledger::check_json(text);
    keyledger::check_bodies(text);
    keyledger::check_webhook_bodies(text);
    keyledger::check_edge_requests(text);
    keyledger::check_review_requests(text);
    keyledger::check_leaks(text);
    keyledger::check_template(text);
    keyledger::check_query(text);
    return 0;
}
