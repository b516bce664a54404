#include "http/api/usage/usage_refusals.hpp"

#include "ledger/base/json_writer.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"
#include "projections/export/value_json.hpp"
#include "projections/lists/key_health.hpp"
#include "projections/usage/refusal_search.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

RefusedSubject read_refused_subject(QueryReader& query) {
    constexpr std::size_t characters_max = 256;
    const auto read_id = [&](std::string_view name) {
        const std::optional<std::string> text = query.text(name, characters_max);
        const std::optional<KeyId> id = parse_key_id(text.value_or(""));
        if (text && !id) query.add_fault(name, FieldProblem::not_a_key_id);
        return id;
    };
    RefusedSubject subject{.key = read_id("key"), .account = read_id("account")};
    if (const auto owner = query.text("owner", characters_max)) subject.owner = tidied(*owner);
    const auto named = std::ranges::count_if(std::array{"account", "owner", "key"},
                                             [&](const char* name) { return query.has(name); });
    if (named != 1) {
        const auto problem = named == 0 ? FieldProblem::neither_field : FieldProblem::both_fields;
        query.add_fault("account", problem, {"account, owner, key"});
    }
    return subject;
}

void write_refusing_quota(JsonWriter& writer, const RefusalCause& cause) {
    const PastKey* payer = cause.now.of(cause.by);
    if (cause.code != Outcome::quota_exceeded || !payer || payer->state.revoked_at) return;
    const Timestamp now = cause.now.at;
    const std::optional<NamedLimit> quota = find_quota(payer->state, cause.exceeded);
    if (!quota || quota->is_unlimited() || (payer->state.is_closed() && !quota->is_named())) return;
    const QuotaShare share = quota_share_of(*quota, payer->use, now);
    const QuotaStanding standing = standing_of(*quota, payer->use, now);
    writer.key("quota").begin_object().field("used", share.used).field("total", share.total);
    writer.field("remaining", standing.room(*quota));
    // The customer's cap is the cause only if the seller's overage would still have room.
    if (quota->is_main && quota->overage_in_force < quota->overage &&
        standing.room(quota->overage) > 0)
        writer.field("overageCap", quota->overage_in_force);
    writer.field("resetsAt", quota_resets_at(quota->allowance, standing.window, now)).end_object();
    if (!cause.heaviest) return;
    writer.key("heaviest").begin_object().field("keyId", to_text(cause.heaviest->key));
    write_text_or_null(writer.key("name"), cause.heaviest->name);
    writer.field("used", cause.heaviest->units).end_object();
}

void write_refusal_cause(JsonWriter& writer, const RefusalCause& cause) {
    constexpr std::array<std::string_view, 6> refusers{"unknown", "key",           "account",
                                                       "secret",  "derived_token", "plan"};
    writer.begin_object().field("code", to_text(cause.code));
    writer.field("by", refusers.at(static_cast<std::size_t>(cause.by)));
    writer.field("resolved", cause.is_resolved);
    writer.field("firstAt", cause.first).field("lastAt", cause.last);
    writer.field("count", cause.count).field("keys", cause.keys).field("total", cause.total);
    writer.field("keyId", to_text(cause.now.key.state.id));
    write_text_or_null(writer.key("keyName"), cause.now.key.state.settings.name);
    if (const auto& account = cause.now.account) {
        writer.field("account", to_text(account->state.id));
        write_text_or_null(writer.key("accountName"), account->state.settings.name);
    }
    if (cause.effective_at) writer.field("effectiveAt", cause.effective_at);
    writer.key("values").begin_array();
    for (const std::string_view value : cause.values) writer.value(value);
    writer.end_array();
    if (cause.rate_limit) write_rate_limit(writer.key("rateLimit"), cause.rate_limit);
    if (cause.account_rate_limit)
        write_rate_limit(writer.key("accountRateLimit"), cause.account_rate_limit);
    if (!cause.exceeded.empty()) writer.field("exceeded", cause.exceeded);
    write_refusing_quota(writer, cause);
    writer.end_object();
}

}  // namespace

boost::asio::awaitable<Handled> list_refusals(AdminDoor& door, Exchange& exchange) {
    QueryReader query(exchange.request.query, {"account", "owner", "key", "since"});
    const Timestamp now = door.now();
    const Timestamp since =
        query.time("since", now, TimeRole::past).value_or(now - std::chrono::days(1));
    RefusedSubject subject = read_refused_subject(query);
    if (query.has_faults()) co_return query.faults();
    RefusalSearch search(door.tables(), door.history(),
                         door.tables().workspace(exchange.captures.front()), std::move(subject),
                         {.since = since, .now = now});
    const auto go_on = [&search] { return search.go_on(); };
    co_await door.history_thread().run(go_on);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("since", since).field("complete", search.is_complete());
    writer.key("causes").begin_array();
    for (const RefusalCause& cause : search.causes()) write_refusal_cause(writer, cause);
    writer.end_array().end_object();
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
