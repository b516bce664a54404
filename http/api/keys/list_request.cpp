#include "http/api/keys/list_request.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

constexpr std::size_t filter_bytes_max = 256;
constexpr std::size_t listed_ids_max = 100;

std::optional<std::set<KeyId>> read_listed_ids(QueryReader& query) {
    if (!query.has("ids")) return {};
    std::set<KeyId> ids;
    for (const std::string& text : query.list("ids")) {
        const std::optional<KeyId> id = parse_key_id(text);
        if (!id) {
            query.add_fault("ids", FieldProblem::not_a_key_id);
            break;
        }
        ids.insert(*id);
    }
    if (ids.size() > listed_ids_max)
        query.add_fault("ids", FieldProblem::too_many_items, {std::to_string(listed_ids_max)});
    return ids;
}

void read_listed_statuses(QueryReader& query, Listed listed, KeyFilter& filter) {
    filter.status.is_account = listed != Listed::keys;
    const std::vector<std::size_t> words =
        listed == Listed::customers
            ? query.words("status", {"active", "suspended", "expired", "closed"})
            : query.words("status", {"active", "suspended", "expired", "revoked", "pending"});
    std::vector<KeyStatus>& statuses = filter.status.statuses;
    for (const std::size_t word : words) statuses.push_back(static_cast<KeyStatus>(word));
    if (listed != Listed::customers) return;
    filter.customers_with = statuses;
    // The index of statuses doesn't know who is closed.
    if (std::ranges::count(statuses, KeyStatus::revoked) > 0) statuses.clear();
}

KeyFilter read_key_filter(QueryReader& query, Listed listed, Timestamp now) {
    KeyFilter filter;
    read_listed_statuses(query, listed, filter);
    filter.environment = query.text("environment", filter_bytes_max);
    filter.plan = query.text("plan", filter_bytes_max);
    if (filter.plan && !is_slug(*filter.plan)) query.add_fault("plan", FieldProblem::not_a_slug);
    filter.owner = query.text("owner", filter_bytes_max);
    if (filter.owner) filter.owner = tidied(*filter.owner);
    filter.scope = query.text("scope", filter_bytes_max);
    if (filter.scope && !is_scope(*filter.scope))
        query.add_fault("scope", FieldProblem::not_a_scope);
    filter.text = query.text("q", filter_bytes_max);
    if (filter.text) filter.text = folded_without_marks(*filter.text);
    filter.status.unused_since = query.time("unusedSince", now, TimeRole::past);
    filter.status.expires_before = query.time("expiresBefore", now, TimeRole::future);
    filter.status.rotated_before = query.time("rotatedBefore", now, TimeRole::past);
    filter.use_unknown_since = query.time("useUnknownSince", now, TimeRole::past);
    filter.age_unknown_since = query.time("ageUnknownSince", now, TimeRole::past);
    filter.status.has_old_hash = query.boolean("oldHash");
    filter.status.is_session = query.boolean("sessions").value_or(false);
    if (query.boolean("forged").value_or(false)) filter.forged.emplace();
    if (filter.forged) filter.status.is_session.reset();
    if (const std::optional<std::string> account = query.text("account", filter_bytes_max)) {
        filter.account = parse_key_id(*account);
        if (!filter.account) query.add_fault("account", FieldProblem::not_a_key_id);
    }
    filter.has_account = query.boolean("hasAccount");
    filter.never_expires = query.boolean("neverExpires");
    filter.is_over_lifetime = query.boolean("overLifetime");
    filter.has_full_access = query.boolean("fullAccess");
    filter.ids = read_listed_ids(query);
    return filter;
}

KeySorting read_key_sorting(QueryReader& query, bool only_by_creation) {
    const std::optional<std::size_t> word =
        only_by_creation
            ? query.word("order", {"oldest", "newest"})
            : query.word("order", {"oldest", "newest", "name", "-name", "lastUsed", "-lastUsed",
                                   "expires", "-expires", "quota", "-quota"});
    return {static_cast<KeySorting::By>(word.value_or(0) / 2), word.value_or(0) % 2 == 1};
}

void read_list_position(QueryReader& query, ListRequest& request) {
    if (!request.is_sorted()) {
        request.page = read_page(query);
        if (const std::uint64_t position = request.page.position; position > 0)
            request.after = KeyRank{.place = request.sorting.descends ? position : position - 1};
        return;
    }
    request.page.limit = read_limit(query);
    const std::optional<std::string> cursor = read_cursor_text(query, rank_cursor_characters_max);
    if (!cursor) return;
    request.after = parse_rank_cursor(request.sorting, *cursor);
    if (!request.after) query.add_fault("cursor", FieldProblem::not_a_cursor);
}

}  // namespace

QueryReader list_query(std::string_view query) {
    // clang-format off
    return {query, {"limit", "cursor", "asOf", "order", "health", "counts", "countOnly", "status",
                    "environment", "owner", "scope", "q", "unusedSince", "overLifetime",
                    "expiresBefore", "rotatedBefore", "sessions", "account", "forged", "oldHash",
                    "plan", "hasAccount", "neverExpires", "fullAccess", "ids", "usedSince",
                    "quotaUsed", "refused", "revokedTried", "oldSecretInUse", "useUnknownSince",
                    "ageUnknownSince"}};
    // clang-format on
}

ListRequest read_list_request(QueryReader& query, Listed listed, const Authority* customer,
                              Timestamp now) {
    ListRequest request{
        .filter = read_key_filter(query, listed, now),
        .used_since = query.time("usedSince", now, TimeRole::past),
        .activity = {.quota_percent = query.whole_number("quotaUsed", 1, 100),
                     .is_refused = query.boolean("refused"),
                     .is_revoked_and_tried = query.boolean("revokedTried"),
                     .has_old_secret_in_use = query.boolean("oldSecretInUse")},
        .as_of = query.moment("asOf", now),
        // The cursor of a sorted list would tell a customer how many keys the workspace has.
        .sorting = read_key_sorting(query, customer || query.has("asOf") || query.has("countOnly")),
        .wants_health = query.boolean("health").value_or(false),
        .wants_counts = query.boolean("counts").value_or(false),
        .only_counts = query.boolean("countOnly").value_or(false)};
    if (customer) {
        for (const char* name : {"asOf", "counts", "countOnly"})
            if (query.has(name)) query.add_fault(name, FieldProblem::unknown_parameter);
        request.filter.owner = customer->bound_owner->owner;
        request.filter.customer = customer;
        request.page.limit = read_limit(query);
        return request;
    }
    for (const char* name : {"health", "counts", "usedSince", "quotaUsed", "refused",
                             "revokedTried", "oldSecretInUse"}) {
        if (request.as_of && query.has(name))
            query.add_fault(name, FieldProblem::both_fields, {std::string("asOf, ") + name});
    }
    if (request.only_counts && request.wants_counts)
        query.add_fault("counts", FieldProblem::both_fields, {"countOnly, counts"});
    read_list_position(query, request);
    return request;
}

}}  // namespace keyledger::http
