#include "http/api/usage/usage_handler.hpp"

#include "http/api/usage/usage_json.hpp"
#include "http/api/usage/usage_ranking.hpp"
#include "http/api/usage/usage_request.hpp"
#include "http/door/paging.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/statement_sums.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/use_groups.hpp"
#include "projections/tables/key_search.hpp"
#include "projections/usage/account_usage.hpp"
#include "projections/usage/units_reading.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// A week by minutes is 10,080.
constexpr std::size_t buckets_per_page_max = 10'000;

// So many keys at a time, so that other readers get their turn.
constexpr std::size_t keys_per_turn = 1000;

using Buckets = std::vector<std::pair<Timestamp, UsageCounts>>;

struct UsageQuestion {
    BucketWidth width = BucketWidth::hour;
    Timestamp since{}, until{};
    Page page;  // its position is in seconds since 1970
    std::optional<UseGrouping> grouping;
};

UsageQuestion read_question(QueryReader& query, Timestamp now) {
    UsageQuestion question;
    const std::size_t word = query.word("bucket", {"1m", "1h", "1d"}).value_or(1);
    question.width = std::array{BucketWidth::minute, BucketWidth::hour, BucketWidth::day}[word];
    const Timestamp since =
        query.time("since", now, TimeRole::past).value_or(now - std::chrono::hours(24));
    question.since = bucket_start(since, question.width);
    question.until =
        query.time("until", now, TimeRole::range_end).value_or(now + length_of(question.width));
    question.page = read_page(query, buckets_per_page_max, buckets_per_page_max);
    return question;
}

std::optional<UseGrouping> read_grouping(QueryReader& query) {
    const auto word = query.word("by", {"secret", "scope"});
    return word ? std::optional(UseGrouping{static_cast<std::uint8_t>(*word)}) : std::nullopt;
}

std::uint64_t seconds_of(Timestamp time) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, seconds));
}

Timestamp end_of_removed(const AdminDoor& door) {
    return door.tables().retention()->removal(Details::uses).before;
}

// Of uses whose details were removed, only the counts of whole days are left: since when there are
// others, if some of those that are asked for are gone.
std::optional<Timestamp> begin_of_details(const AdminDoor& door, const UsageQuestion& question) {
    const Timestamp before = end_of_removed(door);
    if (question.width == BucketWidth::day || question.since >= before) return {};
    return before;
}

void write_meter_sums(JsonWriter& writer, const MeterSums& sums) {
    if (sums.empty()) return;
    writer.key("meters").begin_object();
    for (const auto& [meter, units] : sums) writer.field(meter, units);
    writer.end_object();
}

// Adds the buckets that have nothing but meters.
std::map<Timestamp, MeterSums> read_meter_usage(const AdminDoor& door, const KeyId& key,
                                                const UsageQuestion& question, Buckets& buckets) {
    const LogBefore past(door.history().log(), door.tables(), door.tables().applied() + 1);
    auto meters = find_meter_usage(past, key, question.width, question.since, question.until);
    if (meters.empty()) return meters;
    std::map<Timestamp, UsageCounts> all(buckets.begin(), buckets.end());
    for (const auto& [start, sums] : meters) all.try_emplace(start);
    buckets.assign(all.begin(), all.end());
    return meters;
}

void write_buckets(ListWriter& list, const Buckets& buckets, const Page& page,
                   const std::map<Timestamp, MeterSums>& meters = {}) {
    const auto is_before = [](const auto& bucket, std::uint64_t position) {
        return seconds_of(bucket.first) < position;
    };
    auto next = std::lower_bound(buckets.begin(), buckets.end(), page.position, is_before);
    JsonWriter& writer = list.items();
    for (std::size_t shown = 0; next != buckets.end() && shown < page.limit; ++next, ++shown) {
        writer.begin_object().field("start", next->first);
        write_usage_members(writer, next->second);
        if (meters.contains(next->first)) write_meter_sums(writer, meters.at(next->first));
        writer.end_object();
    }
    list.next_cursor(next != buckets.end() ? std::optional(seconds_of(next->first)) : std::nullopt);
}

void write_groups(JsonWriter& writer, const UseGroups& groups, UseGrouping grouping,
                  Timestamp removed_end) {
    writer.field("groupsSince", std::max(groups.since(), removed_end));
    writer.key("groups").begin_array();
    for (const auto& [name, counts] : groups.groups()) {
        writer.begin_object();
        if (grouping == UseGrouping::secret)
            writer.key("secretVersion").raw(name);
        else
            write_text_or_null(writer.key("scope"), name);
        write_usage_members(writer, counts);
        writer.end_object();
    }
    writer.end_array();
}

// Nothing while the index is being built, and for `system`, which has no sums.
std::optional<UsageBuckets> indexed_usage(const Tables& tables, const WorkspaceEntry& workspace,
                                          const UsageQuestion& question) {
    if (workspace.slug == system_slug) return {};
    return tables.event_index().usage(workspace.number, question.width, question.since,
                                      question.until, tables.applied());
}

// Adds the usage of some keys from `place` on, and returns where to go on. Console sessions are no
// keys that anybody has made, and an account's rows repeat the cost of its keys.
std::optional<std::size_t> add_usage_of_keys(std::map<Timestamp, UsageCounts>& sums,
                                             const AdminDoor& door, const WorkspaceEntry& workspace,
                                             const UsageQuestion& question, std::size_t place) {
    const Timestamp now = door.now();
    const KeyQuery query{.status = {.is_account = false, .is_session = false},
                         .moment = {.now = now, .at = now}};
    std::vector<KeyId> keys;
    std::optional<std::size_t> next;
    {
        KeySearch search(door.tables(), workspace, query, place);
        for (next = search.next(); next && keys.size() < keys_per_turn; next = search.next()) {
            const KeyState key = workspace.keys[*next]->state();
            if (query.status.matches(key, {}, now)) keys.push_back(key.id);
        }
        if (!next) next = search.rest();
    }
    door.history().add_usage(sums, keys, question.width, question.since, question.until);
    return next;
}

const KeyEntry* entry_if_account(const Tables& tables, const KeyId& id) {
    const ReadGuard reading = tables.read();
    const KeyEntry* entry = tables.find_key(id);
    return entry && entry->record().is_account() ? entry : nullptr;
}

// False if the index isn't ready.
asio::awaitable<bool> read_account_usage(AdminDoor& door, const KeyEntry& account,
                                         const UsageQuestion& question, Buckets& buckets) {
    const UsageIndex* const index = co_await current_usage_index(door);
    if (!index) co_return false;
    AccountUsage usage(door.history(), door.tables(), account, question.width,
                       {question.since, question.until});
    auto reading = UsageIndex::Reading::unfinished;
    const auto go_on = [&] { return (reading = usage.go_on()) == UsageIndex::Reading::unfinished; };
    co_await door.history_thread().run(go_on);
    buckets.assign(usage.buckets().begin(), usage.buckets().end());
    co_return reading == UsageIndex::Reading::complete;
}

}  // namespace

asio::awaitable<Handled> show_usage(AdminDoor& door, Exchange& exchange, KeyId key) {
    QueryReader query(exchange.request.query,
                      {"since", "until", "bucket", "limit", "cursor", "by"});
    UsageQuestion question = read_question(query, door.now());
    question.grouping = read_grouping(query);
    if (query.has_faults()) co_return query.faults();
    Buckets buckets;
    std::map<Timestamp, MeterSums> meters;
    std::optional<PastKey> past;
    const KeyEntry* const account = entry_if_account(door.tables(), key);
    if (account) {
        const bool is_read = co_await read_account_usage(door, *account, question, buckets);
        if (!is_read) co_return ApiError::unavailable;
    }
    const auto find = [&] {
        if (!account) {
            buckets = door.history().usage(key, question.width, question.since, question.until,
                                           std::numeric_limits<std::size_t>::max());
        }
        meters = read_meter_usage(door, key, question, buckets);
        past = door.past().key_at(key, door.tables().applied());
    };
    co_await door.history_thread().once(find);
    std::optional<UseGroups> groups;
    if (question.grouping) {
        const UseGroups::Period period{question.since, question.until};
        groups.emplace(door.history(), key, *question.grouping, period);
        const auto count_more = [&groups] { return groups->go_on(); };
        co_await door.history_thread().run(count_more);
    }
    ListWriter list;
    list.head().field("keyId", std::string_view(to_text(key)));
    list.head().field("lastUsedAt", past ? past->use.last_used_at : std::nullopt);
    list.head().field("detailsFrom", begin_of_details(door, question));
    write_buckets(list, buckets, question.page, meters);
    UsageCounts sum;
    for (const auto& [start, counts] : buckets) sum.add(counts);
    write_usage_members(list.members(), sum);
    MeterSums of_meters;
    for (const auto& [start, sums] : meters)
        for (const auto& [meter, units] : sums) add_booked(of_meters[meter], units);
    write_meter_sums(list.members(), of_meters);
    if (groups) write_groups(list.members(), *groups, *question.grouping, end_of_removed(door));
    co_return answer_json(exchange, 200, list.finish());
}

asio::awaitable<Handled> show_workspace_usage(AdminDoor& door, Exchange& exchange) {
    const QueryReader subject(exchange.request.query, {"by", "order"},
                              QueryReader::Unknown::ignored);
    if (subject.has("by") || subject.has("order")) co_return co_await rank_usage(door, exchange);
    const std::string workspace = exchange.captures.front();
    QueryReader query(exchange.request.query, {"since", "until", "bucket", "limit", "cursor"});
    const UsageQuestion question = read_question(query, door.now());
    if (query.has_faults()) co_return query.faults();
    std::map<Timestamp, UsageCounts> sums;
    const WorkspaceEntry& entry = door.tables().workspace(workspace);
    std::size_t place = 0;
    const auto count_more = [&] {
        if (std::optional<UsageBuckets> indexed = indexed_usage(door.tables(), entry, question)) {
            sums = *std::move(indexed);
            return false;
        }
        const auto next = add_usage_of_keys(sums, door, entry, question, place);
        place = next.value_or(place);
        return next.has_value();
    };
    co_await door.history_thread().run(count_more);
    ListWriter list;
    list.head().field("workspace", workspace);
    list.head().field("detailsFrom", begin_of_details(door, question));
    write_buckets(list, {sums.begin(), sums.end()}, question.page);
    UsageCounts all;
    for (const auto& of_bucket : sums) all.add(of_bucket.second);
    write_usage_members(list.members(), all);
    co_return answer_json(exchange, 200, list.finish());
}

}}  // namespace keyledger::http
