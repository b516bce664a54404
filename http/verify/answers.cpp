#include "http/verify/answers.hpp"

#include "http/verify/authenticate.hpp"
#include "http/verify/check_cause.hpp"
#include "http/verify/derived_lookup.hpp"
#include "http/verify/key_document.hpp"
#include "http/verify/limit_headers.hpp"
#include "http/verify/limit_json.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/text.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

using namespace std::string_view_literals;

std::uint64_t epoch_seconds(Timestamp time) {
    return static_cast<std::uint64_t>(
        std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
}

// A rate limit's JSON around its `remaining`. Keys share a few limits.
struct RateText {
    RateLimit rate{};
    Timestamp end{};
    std::string before, after;

    [[gnu::noinline]] void format(const RateLimit& limit, Timestamp until) {
        rate = limit;
        end = until;
        before.clear();
        after.clear();
        append_all(before, R"({"limit":)", Digits(rate.limit), R"(,"remaining":)");
        append_all(after, R"(,"reset":)", Digits(epoch_seconds(end)), "}");
    }
};

void append_rate(std::string& out, const Check& check, Limit which) {
    const CheckedLimit* shown = check.shown(which);
    if (!shown) {
        out += "null"sv;
        return;
    }
    thread_local std::array<RateText, 61> texts;
    const RateLimit& rate = *shown->rate;
    const Timestamp end = window_end(check.now, rate.window);
    RateText& text =
        texts[(rate.limit + static_cast<std::size_t>(rate.window.count())) % texts.size()];
    if (text.end != end || text.rate != rate) text.format(rate, end);
    out += text.before;
    out += std::string_view(Digits(shown->place.left));
    out += text.after;
}

// A quota's JSON around its `remaining`. Customers share a few plans and billing days.
struct QuotaText {
    QuotaLimit quota{};
    std::uint64_t overage = 0;  // in force
    std::optional<Timestamp> resets_at{};
    std::string before{}, after{};

    static const QuotaText& of(const QuotaLimit& quota, std::uint64_t overage,
                               std::optional<Timestamp> resets_at) {
        thread_local std::array<QuotaText, 127> texts;
        QuotaText& text = texts[(quota.limit + quota.anchor) % texts.size()];
        if (!text.before.empty() && text.resets_at == resets_at && text.quota == quota &&
            text.overage == overage)
            return text;
        text.quota = quota;
        text.overage = overage;
        text.resets_at = resets_at;
        text.before.clear();
        JsonWriter writer(text.before);
        write_quota_state(writer, quota, overage, {}, resets_at);
        constexpr std::string_view member = R"("remaining":0)";
        const std::size_t end = text.before.rfind(member) + member.size();
        text.after.assign(text.before, end);
        text.before.resize(end - 1);
        return text;
    }
};

// It shows what this check left, although others may have spent more since.
void append_quota(std::string& body, const Check& check, Limit which) {
    const CheckedLimit* shown = check.shown(which);
    body += shown ? std::string_view(R"(,"quota":)") : std::string_view(R"(,"quota":null)");
    if (!shown) return;
    const QuotaLimit* quota = shown->quota;
    QuotaBalance balance = quota_balance(*quota, check.use_of(*shown), check.now);
    if (shown->standing) balance.remaining = shown->standing->balance;
    const Timestamp end = check.end_of(*shown);
    const auto resets_at = end == Timestamp::max() ? std::nullopt : std::optional(end);
    if (balance.credits == 0 && balance.remaining >= 0) {
        const QuotaText& text = QuotaText::of(*quota, shown->overage(), resets_at);
        return append_all(body, text.before, Digits(static_cast<std::uint64_t>(balance.remaining)),
                          text.after);
    }
    JsonWriter writer(body);
    write_quota_state(writer, *quota, shown->overage(), balance, resets_at);
}

// Adds the member to an open object, if the key has a customer. The metadata is the company's, so
// the holder of a token doesn't get it. They do get a quota with overage, which costs them money.
void append_checked_customer(std::string& body, const Check& check,
                             KeyReader reader = KeyReader::administrator) {
    if (!check.account || !check.account->state.is_customer()) return;
    const KeySettings& customer = check.account->state.settings;
    body += R"(,"customer":{"owner":)"sv;
    JsonWriter writer(body);
    write_text_or_null(writer, customer.owner);
    if (customer.plan.empty())
        body += R"(,"plan":null)"sv;
    else
        append_all(body, R"(,"plan":")", customer.plan, "\"");
    const std::string_view metadata = customer.metadata;
    if (reader == KeyReader::administrator)
        append_all(body, R"(,"metadata":)", metadata.empty() ? "null" : metadata);
    else if (const CheckedLimit* shared = check.shown(Limit::account_quota);
             shared && shared->quota->overage > 0)
        append_quota(body, check, Limit::account_quota);
    body += '}';
}

// A key's own plan never stands in for its customer's.
std::string_view plan_for_gateway(const Check& check) {
    const KeyState* account = check.account ? &check.account->state : nullptr;
    const bool is_shared = account && (account->is_customer() || !account->settings.plan.empty());
    return (is_shared ? account : check.state)->settings.plan;
}

// The key's quota, then its account's limits and its customer.
void append_quota_and_account(std::string& body, const Check& check) {
    append_quota(body, check, Limit::quota);
    if (!check.account) return;
    const CheckedAccount& account = *check.account;
    body += R"(,"account":{"id":")"sv;
    append_text(body, account.state.id);
    body += R"(","rateLimit":)"sv;
    append_rate(body, check, Limit::account_rate);
    append_quota(body, check, Limit::account_quota);
    body += '}';
    append_checked_customer(body, check);
    append_named_limits(body, check);
}

// Adds a member to the object that `body` ends with.
[[gnu::noinline]] void add_derived(std::string& body, const Check& check) {
    body.back() = ',';
    JsonWriter writer(body);
    writer.key("derived").begin_object().field("id", check.derived->claims->id);
    writer.field("expiresAt", check.state->settings.expires_at).end_object().end_object();
}

// What nearly all checks are answered, many thousand times a second: so most of it is put in as it
// is. Ids, slugs, names and scopes are of letters that JSON never escapes; an owner is any text.
void append_valid(std::string& body, const Check& check) {
    const KeyState& key = *check.state;
    body += R"({"valid":true,"code":"valid","keyId":")"sv;
    append_text(body, key.id);
    append_all(body, R"(","workspace":")", key.workspace, R"(","environment":")", key.environment,
               R"(","owner":)");
    JsonWriter writer(body);
    write_text_or_null(writer, key.settings.owner);
    std::string_view before = R"(,"scopes":[")";
    for (const std::string& scope : key.scopes) {
        body.append(before).append(scope);
        before = R"(",")";
    }
    const std::string_view metadata = key.settings.metadata;
    if (key.scopes.empty())
        body += R"(,"scopes":[)"sv;
    else
        body += '"';
    append_all(body, R"(],"metadata":)", metadata.empty() ? "null" : metadata, R"(,"rateLimit":)");
    append_rate(body, check, Limit::rate);
    if (!check.has_quota && !check.account && check.meters.empty() && !check.skips_rate) {
        body += R"(,"quota":null})"sv;
        return;
    }
    append_quota_and_account(body, check);
    append_counted_meters(body, check);
    body += '}';
}

// The error code of RFC 6750, section 3.1. Empty where the request had no token, and where neither
// another token nor another scope would help.
std::string_view bearer_error_of(Outcome outcome) {
    if (outcome == Outcome::insufficient_scope) return "insufficient_scope";
    return status_of(outcome) == 401 && outcome != Outcome::missing ? "invalid_token" : "";
}

}  // namespace

const CompiledDialect& DialectCache::of(const WorkspaceDocument& workspace, std::uint64_t revision,
                                        std::size_t thread) {
    Compiled& compiled = threads_[thread][workspace.slug];
    if (!compiled.dialect || compiled.revision != revision) {
        compiled.dialect = std::make_unique<CompiledDialect>(workspace);
        compiled.revision = revision;
    }
    return *compiled.dialect;
}

void answer_verify(Exchange& exchange, const Check& check) {
    Response& response = exchange.response;
    response.content_type = json_content_type;
    response.body.clear();
    if (check.outcome == Outcome::valid) {
        append_valid(response.body, check);
        if (check.derived) [[unlikely]]
            add_derived(response.body, check);
        return;
    }
    JsonWriter writer(response.body);
    writer.begin_object().field("valid", false).field("code", to_text(check.outcome));
    if (check.state) writer.field("keyId", to_text(check.state->id));
    if (check.outcome == Outcome::insufficient_scope) {
        writer.key("missingScopes").begin_array();
        for (const std::string_view scope : scopes_lacking(check)) writer.value(scope);
        writer.end_array();
    }
    if (check.outcome == Outcome::rate_limited || check.outcome == Outcome::quota_exceeded) {
        append_all(
            response.body, R"(,"exceeded":")",
            check.exceeded == Limit::named ? check.exceeded_name : to_text(exceeded_limit(check)),
            R"(","rateLimit":)");
        append_rate(response.body, check, Limit::rate);
        append_quota_and_account(response.body, check);
    }
    writer.end_object();
    if (check.derived) add_derived(response.body, check);
}

void answer_introspect(Exchange& exchange, const Check& check) {
    Response& response = exchange.response;
    response.content_type = json_content_type;
    response.body.clear();
    append_header(response.headers, "Cache-Control", "no-store");
    JsonWriter writer(response.body);
    const bool active = check.outcome == Outcome::valid;
    writer.begin_object().field("active", active);
    if (active) {
        const KeyState& key = *check.state;
        const std::string id = to_text(key.id);
        std::string scopes;
        for (const std::string& scope : key.scopes) {
            if (!scopes.empty()) scopes += ' ';
            scopes += scope;
        }
        const std::string& owner = key.settings.owner;
        writer.field("scope", std::string_view(scopes));
        writer.field("client_id", std::string_view(owner.empty() ? id : owner));
        const DerivedClaims* derived = check.derived ? check.derived->claims : nullptr;
        writer.field("sub", id).field("jti", derived ? derived->id : id);
        writer.field("aud", std::string_view(key.workspace)).field("token_type", "Bearer");
        writer.field("iat", epoch_seconds(derived ? derived->issued_at : check.secret->created_at));
        if (key.settings.not_before) writer.field("nbf", epoch_seconds(*key.settings.not_before));
        // The earlier of the key's end and of this secret's grace.
        std::optional<Timestamp> ends = key.settings.expires_at;
        const auto& secret_ends = check.secret->valid_until;
        if (secret_ends && (!ends || *secret_ends < *ends)) ends = secret_ends;
        if (ends) writer.field("exp", epoch_seconds(*ends));
        writer.field("environment", std::string_view(key.environment));
        write_text_or_null(writer.key("name"), key.settings.name);
        append_checked_customer(response.body, check);
    }
    writer.end_object();
    if (active && check.derived) add_derived(response.body, check);
}

void answer_me(Exchange& exchange, const Check& check, const Tables& tables) {
    if (check.outcome != Outcome::valid) {
        answer_refused_caller(exchange, {.outcome = check.outcome, .authority = {}}, {});
        return;
    }
    // Units that this node has leased are still the client's to spend.
    KeyUse use = check.use;
    const CheckedLimit* own = check.shown(Limit::quota);
    if (own && own->standing) {
        const std::int64_t held =
            own->standing->balance - quota_remaining(*own->quota, use, check.now);
        if (held >= 0) {
            use.quota_spent -= std::min(static_cast<std::uint64_t>(held), use.quota_spent);
        } else {  // it has allowed them from an overdraft
            const QuotaLimit& quota = *own->quota;
            const Timestamp end = check.end_of(*own);
            enter_window(use, window_number(quota, check.now, end.time_since_epoch().count()));
            take_units(use, quota, static_cast<std::uint64_t>(-held));
        }
    }
    // Derived tokens go to the customer's own users, who needn't learn about the customer.
    KeyState shown = *check.state;
    if (check.derived) shown.settings.owner = shown.settings.metadata = "";
    if (!own) {
        shown.settings.quota.reset();
        shown.plan.quota.reset();
    }
    std::string body;
    append_key(body, shown, use, check.now, tables.secret_uses().times(shown, check.use),
               KeyReader::holder);
    if (check.derived) {
        add_derived(body, check);
    } else {
        body.pop_back();
        append_checked_customer(body, check, KeyReader::holder);
        append_named_limits(body, check);
        body += '}';
    }
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, std::move(body));
}

void answer_allowed(Exchange& exchange, const Check& check) {
    Response& response = exchange.response;
    const KeyState& key = *check.state;
    std::string& headers = response.headers;
    headers += "X-Key-Id: "sv;
    append_text(headers, key.id);
    headers += "\r\nX-Key-Owner: "sv;
    append_percent_encoded(headers, key.settings.owner);
    headers += "\r\nX-Key-Name: "sv;
    append_percent_encoded(headers, key.settings.name);
    append_all(headers, "\r\nX-Key-Environment: ", key.environment,
               "\r\nX-Key-Workspace: ", key.workspace, "\r\nX-Key-Plan: ", plan_for_gateway(check),
               "\r\nX-Key-Scopes: ");
    std::string_view before;
    for (const std::string& scope : key.scopes) {
        append_all(headers, before, scope);
        before = ",";
    }
    headers += "\r\nCache-Control: no-store\r\n"sv;
    append_limit_headers(headers, check);
    response.status = 200;
    response.content_type = {};
    response.body.clear();
}

void answer_preflight(Exchange& exchange) {
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    exchange.response.status = 200;
    exchange.response.content_type = {};
    exchange.response.body.clear();
}

void answer_denied(Exchange& exchange, const Check& check, std::string_view workspace,
                   const CompiledDialect& dialect, const DenialCause* cause) {
    Response& response = exchange.response;
    std::string& headers = response.headers;
    response.status = status_of(check.outcome);
    response.content_type = {};
    response.body.clear();
    dialect.append_body(response.body, check.outcome, exchange.request_id, cause);
    append_header(headers, "Content-Type", dialect.content_type());
    if (!exchange.hides_ledger_headers)
        append_header(headers, "X-Keyledger-Code", to_text(check.outcome));
    append_header(headers, "Cache-Control", "no-store");
    if (response.status == 401 || response.status == 403)
        append_challenge(headers, workspace, bearer_error_of(check.outcome));
    if (response.status == 429) {
        const std::optional<std::uint64_t> seconds = retry_after_seconds(check);
        if (seconds) append_header(headers, "Retry-After", *seconds);
    }
    // Whoever holds a revoked or expired token must not be able to watch the customer's balance.
    if (response.status != 401) append_limit_headers(headers, check);
}

void append_percent_encoded(std::string& out, std::string_view text) {
    constexpr std::string_view hex = "0123456789ABCDEF";
    const auto is_plain = [](char c) { return c > 0x20 && c < 0x7f && c != '%'; };
    for (;;) {
        // Most text is one run of these.
        const auto end = std::ranges::find_if_not(text, is_plain);
        out += std::string_view(text.begin(), end);
        if (end == text.end()) return;
        const auto byte = static_cast<unsigned char>(*end);
        out += '%';
        out += hex[byte >> 4];
        out += hex[byte & 15];
        text = {end + 1, text.end()};
    }
}

}}  // namespace keyledger::http
