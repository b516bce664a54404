#include "http/api/audit/explanation_handler.hpp"

#include "http/door/private_query.hpp"
#include "http/requests/client_address.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/policy/token_bounds.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/web_origin.hpp"
#include "projections/export/event_json.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/admin_explanation.hpp"
#include "projections/history/standings.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::size_t origin_query_bytes_max = 2048;

// What a check would ask, owned.
struct AskedQuestion {
    std::optional<std::string> workspace, environment;
    std::vector<std::string> scopes;
    std::optional<Resource> resource;
    std::optional<Address> address;
    std::string origin;
};

AskedQuestion read_question(QueryReader& query) {
    AskedQuestion asked;
    asked.workspace = query.text("workspace", query_word_bytes_max);
    asked.environment = query.text("environment", query_word_bytes_max);
    asked.scopes = query.scopes("scopes");
    asked.resource = query.resource("resource");
    if (const std::optional<std::string> text = query.text("ip", query_word_bytes_max)) {
        asked.address = parse_client_address(*text);
        if (!asked.address) query.add_fault("ip", FieldProblem::not_an_address_range);
    }
    asked.origin = page_origin(query.text("origin", origin_query_bytes_max).value_or(""));
    return asked;
}

// Only the claims are accepted, because a whole token must not be put into a URL.
std::optional<DerivedClaims> read_derived(QueryReader& query, const KeyId& key) {
    const std::optional<std::string> part = query.text("derived", derived_token_bytes_max);
    std::optional<DerivedClaims> claims = parse_derived_claims(part.value_or(""));
    if (part && (!claims || claims->key != key || query.has("secret")))
        query.add_fault("derived", FieldProblem::not_derived_claims);
    return claims;
}

// A mistyped meter must not look like one that has room.
MeterAmounts read_asked_meters(QueryReader& query, const Tables& tables, KeyId key) {
    MeterAmounts asked;
    for (const std::string& item : query.list("meters")) {
        const std::size_t at = item.find('=');
        const auto units = parse_whole_number(at == item.npos ? "1" : item.substr(at + 1));
        if (!units || *units > cost_max)
            query.add_fault("meters", FieldProblem::out_of_range,
                            {"0", std::to_string(cost_max)});
        asked.push_back({item.substr(0, at), units.value_or(0)});
    }
    const ReadGuard reading = tables.read();
    const KeyEntry* entry = asked.empty() ? nullptr : tables.find_key(key);
    if (!entry) return asked;
    const WorkspaceDocument& workspace = entry->workspace.state.load()->document;
    const auto is_known = [&](const std::string& name) { return !!find_meter(workspace, name); };
    if (std::ranges::all_of(asked, is_known, &MeterAmount::meter)) return asked;
    std::string known;
    for (const Meter& meter : workspace.meters) known += (known.empty() ? "" : ", ") + meter.name;
    query.add_fault("meters", FieldProblem::not_one_of, {known});
    return asked;
}

// Windows are counted in memory, so only a question about the present can use them.
ExplainedDemand demand_of(const AdminDoor& door, std::uint64_t cost, const MeterAmounts& meters,
                          const std::optional<AskedMoment>& moment) {
    ExplainedDemand demand{.cost = cost, .meters = meters};
    if (moment) return demand;
    demand.rate_room = [&door](const RateId& id, const RateLimit& limit) {
        const ReadGuard reading = door.tables().read();
        const KeyEntry* entry = door.tables().find_key(id.key);
        return entry ? std::optional(entry->rate_cell(id.counter).remaining(limit, door.now()))
                     : std::nullopt;
    };
    return demand;
}

// A short window is over before anybody can ask, and a key's checks may cost more than the one
// that is explained. So a key that is valid now may still be getting 429.
void write_recent_denials(JsonWriter& writer, const AdminDoor& door, const KeyId& key,
                          Timestamp now) {
    const Timestamp since = bucket_start(now - std::chrono::minutes(5), BucketWidth::minute);
    const auto sums = door.history().usage_of({&key, 1}, since, now + std::chrono::minutes(1));
    const auto sum = sums.find(key);
    if (sum == sums.end()) return;
    const auto count = [&](Outcome outcome) {
        return sum->second.by_outcome.at(static_cast<std::size_t>(outcome));
    };
    if (count(Outcome::rate_limited) + count(Outcome::quota_exceeded) == 0) return;
    writer.key("recentDenials").begin_object();
    for (const Outcome outcome : {Outcome::rate_limited, Outcome::quota_exceeded})
        if (count(outcome) > 0) writer.field(to_text(outcome), count(outcome));
    writer.end_object();
}

void write_event(JsonWriter& writer, const AdminDoor& door,
                 const std::optional<std::uint64_t>& seq) {
    std::optional<PastEvent> past = seq ? door.history().event(*seq) : std::nullopt;
    if (!past) {
        writer.value(nullptr);
        return;
    }
    name_actor(past->event.envelope.actor, door.tables());
    const Envelope& envelope = past->event.envelope;
    writer.begin_object()
        .field("seq", envelope.seq)
        .field("type", type_name(past->event.body))
        .field("time", envelope.time);
    write_actor(writer.key("actor"), envelope.actor);
    write_text_or_null(writer.key("reason"), envelope.reason.value);
    if (envelope.request_id.starts_with(portal_request_prefix)) writer.field("inPortal", true);
    writer.end_object();
}

void write_rules(JsonWriter& writer, const AdminDoor& door, const Explanation& explanation) {
    writer.begin_array();
    for (const ExplainedRule& rule : explanation.rules) {
        writer.begin_object()
            .field("rule", to_text(rule.rule))
            .field("result", to_text(rule.result));
        write_text_or_null(writer.key("detail"), rule.detail);
        if (rule.limit != Limit::none) writer.field("limit", to_text(rule.limit));
        if (!rule.limit_name.empty())
            writer.field("limitName", rule.limit_name).field("meter", rule.meter);
        if (rule.overage_cap) writer.field("overageCap", *rule.overage_cap);
        if (rule.rate_limit) write_rate_limit(writer.key("rateLimit"), rule.rate_limit);
        if (rule.remaining) writer.field("remaining", *rule.remaining);
        if (rule.quota) write_quota_limit(writer.key("quota"), rule.quota);
        if (!rule.plan.empty()) writer.field("plan", rule.plan);
        if (rule.account) writer.field("account", to_text(*rule.account));
        write_event(writer.key("event"), door, rule.event);
        writer.end_object();
    }
    writer.end_array();
}

std::string document_of(const AdminDoor& door, const KeyId& key, const AsOf& as_of,
                        const std::optional<AskedMoment>& moment, const Explanation& explanation) {
    std::string body;
    JsonWriter writer(body);
    writer.begin_object()
        .field("keyId", to_text(key))
        .field("at", as_of.at)
        .field("asOf", as_of.seq)
        .field("secretVersion", explanation.secret_version)
        .field("code", to_text(explanation.code));
    if (explanation.doubt != Doubt::none) writer.field("unknown", to_text(explanation.doubt));
    if (!explanation.spent_meters.empty()) {
        writer.key("spentMeters").begin_array();
        for (const ExplainedRule& spent : explanation.spent_meters) {
            writer.begin_object().field("meter", spent.meter).field("limitName", spent.limit_name);
            if (spent.overage_cap) writer.field("overageCap", *spent.overage_cap);
            writer.end_object();
        }
        writer.end_array();
    }
    write_rules(writer.key("rules"), door, explanation);
    const bool is_valid = explanation.code == Outcome::valid;
    if (is_valid && !moment) write_recent_denials(writer, door, key, as_of.at);
    write_text_or_null(writer.key("decidedBy"), is_valid ? "" : to_text(explanation.code));
    writer.end_object();
    return body;
}

bool has_secret(const KeyState& key, std::uint32_t version) {
    return std::ranges::find(key.secrets, version, &Secret::version) != key.secrets.end();
}

std::string versions_of(const KeyState& key) {
    std::string list;
    for (const Secret& secret : key.secrets) {
        list += (list.empty() ? "" : ", ") + std::to_string(secret.version);
    }
    return list;
}

}  // namespace

asio::awaitable<Handled> explain_key(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                     KeyId key) {
    QueryReader query(query_of_url_or_header(exchange),
                      {"at", "scopes", "resource", "environment", "workspace", "ip", "secret",
                       "origin", "derived", "meters", "cost"});
    const std::optional<AskedMoment> moment = query.moment("at", door.now());
    const AskedQuestion asked = read_question(query);
    const std::optional<DerivedClaims> derived = read_derived(query, key);
    const MeterAmounts meters = read_asked_meters(query, door.tables(), key);
    const auto secret = query.whole_number("secret", 1, std::numeric_limits<std::uint32_t>::max());
    const std::uint64_t cost = query.whole_number("cost", 0, cost_max).value_or(1);
    if (query.has_faults()) co_return query.faults();
    const std::vector<std::string_view> scopes(asked.scopes.begin(), asked.scopes.end());
    Question question{.workspace = asked.workspace,
                      .environment = asked.environment,
                      .scopes = scopes,
                      .resource = {},
                      .address = asked.address,
                      .origin = asked.origin};
    if (asked.resource) question.resource = {asked.resource->kind, asked.resource->id};
    std::optional<AsOf> as_of;
    std::optional<PastKey> past;
    std::optional<std::string> document;
    std::optional<std::uint32_t> version;
    if (secret) version = static_cast<std::uint32_t>(*secret);
    const auto find = [&] {
        as_of = door.past().as_of(moment);
        const auto read = [&](const KeyId& id) {
            return moment ? door.past().key_as_of(id, as_of->seq)
                          : door.past().key_after(id, as_of->seq);
        };
        if (as_of) past = read(key);
        if (!past) return;
        if (derived) {
            const Secret* source = secret_of(past->state, *derived);
            version = source ? source->version : 0;
        }
        const auto& shared = past->state.settings.account;
        std::optional<PastKey> account = shared ? read(*shared) : std::nullopt;
        if (shared && !account) return;
        Standings standings(door.history(), door.tables());
        Standing standing =
            standings.of(past->state, as_of->seq, as_of->at, account ? &account->use : nullptr);
        const auto of_admin =
            explain_admin(standings.admins(), past->state, as_of->seq, as_of->at, question);
        if (standings.has_failed()) return;
        if (account) account->state = *std::move(standing.account);
        const auto explanation =
            explain(door.history(), *past, as_of->seq, as_of->at, question, version,
                    account ? &*account : nullptr, derived ? &*derived : nullptr, of_admin,
                    demand_of(door, cost, meters, moment), standing.scheduled_seq);
        if (explanation) document = document_of(door, key, *as_of, moment, *explanation);
    };
    co_await door.history_thread().once(find);
    if (!past) co_return Rejection{Refusal::key_not_found, "", {to_text(key)}};
    if (version && !has_secret(past->state, *version)) {
        if (derived)
            query.add_fault("derived", FieldProblem::not_derived_claims);
        else
            query.add_fault("secret", FieldProblem::not_one_of, {versions_of(past->state)});
        co_return query.faults();
    }
    if (!document) co_return ApiError::internal;
    door.note_read(caller, query,
                   {.route = "/v1/keys/{id}/explanation", .until = as_of->seq, .of_key = key});
    co_return answer_json(exchange, 200, std::move(*document));
}

}}  // namespace keyledger::http
