#include "http/api/keys/key_list_handler.hpp"

#include "http/api/keys/customer_cursor.hpp"
#include "http/api/keys/health_json.hpp"
#include "http/api/keys/list_request.hpp"
#include "http/door/paging.hpp"
#include "http/door/private_query.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/thread_pace.hpp"
#include "projections/history/archived_uses.hpp"
#include "projections/history/forged_keys.hpp"
#include "projections/history/limited_checks.hpp"
#include "projections/history/pinned_uses.hpp"
#include "projections/history/secret_use_search.hpp"
#include "projections/history/standings.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/key_search.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

struct Listing {
    const ListRequest& request;
    const KeyFilter& filter;  // the request's
    const WorkspaceEntry& entry;
    Standings standings;
    HealthReader health;
    KeyQuery query;  // all of the page is read as of its moment; in the past, the uses too
    WorkspaceDocument workspace{};
    // In WorkspaceEntry::keys: of the next key, or with the newest first, the end of what is left.
    std::size_t position;
    std::size_t left;
    KeyReader reader = KeyReader::administrator;
    std::size_t past_keys = 0;  // read from the history for this page
    std::uint64_t counted = 0;  // instead of being shown
    std::shared_ptr<PinnedUses> pinned{};
    std::optional<LimitedChecks> unused_period{}, used_period{};  // of the filters, if given
    enum class Stage : std::uint8_t { indexing, pinning, reading } stage = Stage::indexing;
    bool has_more = false;
};

bool is_listed(const Listing& listing, const ListedKey& key) {
    const Timestamp at = listing.query.moment.at;
    return listing.request.activity.matches(key, listing.health) &&
           listing.filter.matches(key.state, key.use, listing.workspace, at) &&
           !(listing.unused_period && listing.unused_period->last(key.state.id, key.use)) &&
           (!listing.used_period || listing.used_period->is_in_use(key.state, key.use));
}

LimitedChecks limited_since(const AdminDoor& door, const Listing& listing, Timestamp since) {
    return {door.history(), since, listing.query.moment.at, listing.query.moment.seq};
}

// Shows the key if the filter leaves it. Its secrets' uses are those up to the event `until`.
void list_key(const AdminDoor& door, const ListedKey& key, std::uint64_t until, Listing& listing,
              JsonWriter& writer) {
    const auto& [state, use, place] = key;
    const bool needs_account = listing.filter.is_about_scopes() && state.settings.account;
    if (!needs_account && !is_listed(listing, key)) return;
    const AccountStanding standing =
        listing.standings.imposed_on(state, listing.query.moment.seq, listing.query.moment.at);
    // As the reports have it, a key that has ended with its account has no past to judge.
    if (listing.filter.created_since() &&
        (standing.closed_at || (standing.has_expired(listing.query.moment.at) &&
                                !standing.suspended_at && !state.suspended_at)))
        return;
    std::optional<KeyState> copy;
    if (standing.scopes) standing.limit_scopes_of(copy.emplace(state));
    const KeyState& limited = copy ? *copy : state;
    if (needs_account && !is_listed(listing, {limited, use, place})) return;
    if (listing.request.only_counts) {
        ++listing.counted;
        return;
    }
    const SecretTimes secrets =
        secret_times_as_of(door.history(), door.tables().secret_uses(), PastKey{state, use}, until);
    const KeyUse shown = door.past().use_for(listing.reader, state, use);
    writer.begin_object();
    if (listing.filter.customers_with)
        door.past().write_customer(writer, state, use, listing.query.moment.at);
    else
        write_key_members(writer, state, shown, listing.query.moment.at, secrets, listing.reader);
    write_account_standing(writer, standing, listing.query.moment.at);
    if (!state.is_account() &&
        (listing.reader == KeyReader::administrator || limited.plan.limits_scopes()))
        write_scope_limit(writer, limited, listing.workspace);
    if (listing.request.wants_health)
        write_key_health(writer, listing.health, {state, shown, place}, listing.reader);
    writer.end_object();
    // Whether a full page has a cursor must not depend on what this node has indexed.
    if (--listing.left == 0) listing.query.text.reset();
}

// Rules keys out by their present state, because reading the history costs much more.
bool may_have_matched(const Listing& listing, const KeyState& key) {
    const StatusTree::Moment& moment = listing.query.moment;
    const bool depends_on_plan =
        listing.filter.is_about_scopes() && (key.settings.account || key.plan.seq > moment.seq);
    if (key.seq <= moment.seq && !depends_on_plan) {  // only its uses are newer
        const KeyUse long_unused{.last_used_at = Timestamp::min()};
        return listing.filter.matches(key, long_unused, listing.workspace, moment.at);
    }
    const bool wants_revoked = listing.filter.status.statuses == std::vector{KeyStatus::revoked};
    return !wants_revoked || (key.revoked_at && *key.revoked_at <= moment.at);
}

// Goes on for a slice, or until nothing is left to show. Returns whether there may be more keys.
bool list_slice(const AdminDoor& door, Listing& listing, JsonWriter& writer) {
    const std::uint64_t seq = listing.query.moment.seq;
    KeySearch search(door.tables(), listing.entry, listing.query, listing.position);
    std::size_t past_keys = 0;
    std::uint64_t uses_from = 0;
    KeyState state;
    while (const std::optional<std::size_t> place = search.next()) {
        if (listing.left == 0) return true;
        const KeyEntry& slot = *listing.entry.keys[*place];
        slot.read(state);
        if (listing.query.order == KeyOrder::newest &&
            state.created_at < listing.filter.created_since())
            return false;
        const KeyUse use = slot.use();
        // Where no event has spoken of the key since, it stands as it stood.
        const bool is_unchanged = state.seq <= seq && door.history().rewind_plan(state, seq);
        if (is_unchanged && (!listing.query.is_past || use.last_seq <= seq)) {
            list_key(door, {state, use, *place}, no_end, listing, writer);
        } else if (const KeyUse* pinned = listing.pinned ? listing.pinned->find(*place) : nullptr;
                   pinned && is_unchanged) {
            list_key(door, {state, *pinned, *place}, seq, listing, writer);
        } else if (may_have_matched(listing, state)) {
            if (past_keys++ == past_keys_per_slice) return true;
            ++listing.past_keys;
            if (past_keys == 1) uses_from = first_kept_use(door.history().log(), seq + 1);
            if (const auto past = door.history().rewind_key(state, seq, uses_from))
                list_key(door, {past->state, past->use, *place}, seq, listing, writer);
        }
        listing.position = listing.query.order == KeyOrder::newest ? *place : *place + 1;
    }
    // A full page ends at its last key, so that every node gives the same cursor.
    if (listing.left > 0) listing.position = search.rest().value_or(listing.position);
    return search.rest().has_value();
}

// For a client that reads all keys as of an event, which shows at its second page. While another
// list has pinned its uses, this one does without. Returns whether there is more to pin.
bool pin_uses(const AdminDoor& door, Listing& listing) {
    constexpr std::size_t long_page = 500;
    const KeyQuery& query = listing.query;
    if (!query.is_past || query.order != KeyOrder::oldest || listing.filter.owner ||
        listing.position == 0 || listing.left < long_page)
        return false;
    const std::string& slug = listing.entry.slug;
    std::shared_ptr<PinnedUses> uses = door.history_thread().pinned();
    if (uses && !uses->is_for(slug, query.moment.seq)) return false;
    if (!uses || listing.position > uses->end())
        uses = std::make_shared<PinnedUses>(slug, query.moment.seq, listing.position);
    door.history_thread().pin(uses);
    listing.pinned = uses;
    return uses->copy_more(door.tables(), keys_per_slice);
}

asio::awaitable<void> find_forged(const AdminDoor& door, std::set<KeyId>& forged) {
    ForgerySearch search(door.tables(), door.history());
    const auto search_on = [&] { return search.go_on(); };
    co_await door.history_thread().run(search_on);
    forged = search.found();
}

// Chooses the event that the page is read as of. False if the workspace didn't exist then.
bool choose_moment(const AdminDoor& door, const std::optional<AskedMoment>& as_of,
                   Listing& listing) {
    const std::optional<AsOf> then = door.past().as_of(as_of);
    if (!then) return false;
    listing.query.moment = {.now = as_of ? door.now() : then->at, .at = then->at, .seq = then->seq};
    if (const auto& since = listing.filter.status.unused_since)
        listing.unused_period.emplace(limited_since(door, listing, *since));
    if (const auto& since = listing.request.used_since)
        listing.used_period.emplace(limited_since(door, listing, *since));
    std::optional<WorkspaceState> workspace = door.workspace_now(listing.entry.slug);
    if (as_of && workspace->seq > then->seq)
        workspace = door.history().workspace_at(listing.entry.slug, then->seq);
    if (workspace) listing.workspace = std::move(workspace->document);
    listing.query.text = listing.filter.sought_text(listing.workspace);
    return workspace.has_value();
}

// One turn on the history thread; returns whether another is needed. Most pages take only one.
bool fill_page(const AdminDoor& door, const std::optional<AskedMoment>& as_of, Listing& listing,
               JsonWriter& writer) {
    if (listing.stage == Listing::Stage::indexing) {
        // Before the moment is chosen: the index then knows every value that a key has had since.
        if (!index_terms(door.tables(), listing.entry, listing.query.terms)) return true;
        if (!choose_moment(door, as_of, listing)) return false;
        const StatusFilter& status = listing.query.status;
        if (as_of &&
            (!listing.query.terms.empty() || !status.statuses.empty() || status.expires_before)) {
            const Tables& tables = door.tables();
            const std::uint64_t applied = tables.applied();
            const auto reading = tables.former_values().read_on(door.history().log(), tables);
            if (reading == FormerValues::Reading::unfinished) return true;
            if (reading == FormerValues::Reading::complete)
                add_former_values(tables, listing.entry, applied, listing.query);
        }
        // A cursor names no end at 0, since nothing is left there.
        if (listing.query.order == KeyOrder::newest && listing.position == 0)
            listing.position = no_end;
        listing.stage = Listing::Stage::pinning;
    }
    if (listing.stage == Listing::Stage::pinning && pin_uses(door, listing)) return true;
    listing.stage = Listing::Stage::reading;
    give_way();
    listing.has_more = list_slice(door, listing, writer);
    if (!listing.has_more && listing.pinned) door.history_thread().pin(nullptr);
    // A page may be short, or empty, and still say where the next one begins.
    // A customer's page is filled, because its cursor names its last key.
    const bool may_go_on = listing.filter.customer || listing.past_keys < past_keys_per_page_max;
    return listing.has_more && listing.left > 0 && may_go_on;
}

CustomerCursors customer_cursors(const AdminDoor& door, const Listing& listing) {
    return {door.tables(), door.history(), listing.entry, *listing.filter.owner};
}

// Moves the listing behind the key that the cursor names, or notes a fault in the query.
asio::awaitable<void> read_customer_cursor(const AdminDoor& door, QueryReader& query,
                                           Listing& listing) {
    const std::optional<std::string> text = read_cursor_text(query, customer_cursor_bytes);
    if (!text) co_return;
    std::optional<std::size_t> last;
    const auto find = [&] { last = customer_cursors(door, listing).place_of(*text); };
    co_await door.history_thread().once(find);
    if (!last) co_return query.add_fault("cursor", FieldProblem::not_a_cursor);
    listing.position = listing.query.order == KeyOrder::newest ? *last : *last + 1;
}

// For a full page. False if the log can't be read.
asio::awaitable<bool> write_customer_cursor(const AdminDoor& door, const Listing& listing,
                                            JsonWriter& writer) {
    const std::size_t last = listing.position - (listing.query.order == KeyOrder::newest ? 0 : 1);
    std::optional<std::string> text;
    const auto make = [&] { text = customer_cursors(door, listing).text_of(last); };
    co_await door.history_thread().once(make);
    if (text) writer.field("nextCursor", std::string_view(*text));
    co_return text.has_value();
}

void note_past_list(const AdminDoor& door, Exchange& exchange, const Caller& caller,
                    const QueryReader& query, const Listing& listing) {
    const auto retention = door.tables().retention();
    const std::uint64_t seq = listing.query.moment.seq;
    const bool of_accounts = listing.filter.status.is_account == true;
    tell_removed_details(exchange, seq, retention->removal(Details::uses).until);
    exchange.trail.is_in_access_log = true;
    door.note_read(caller, query,
                   {.route = listing.filter.customers_with ? "/v1/workspaces/{workspace}/customers"
                             : of_accounts                 ? "/v1/workspaces/{workspace}/accounts"
                                                           : "/v1/workspaces/{workspace}/keys",
                    .until = seq,
                    .of_workspace = exchange.captures.front(),
                    .events = 0});
}

// Tells the search which keys can match, where the request names them or asks for refusals.
void narrow_search(const AdminDoor& door, Listing& listing) {
    const ActivityFilter& activity = listing.request.activity;
    if (listing.filter.ids) {
        const ReadGuard reading = door.tables().read();
        std::vector<std::size_t>& places = listing.query.among.emplace();
        for (const KeyId& id : *listing.filter.ids) {
            const KeyEntry* key = door.tables().find_key(id);
            if (key && &key->workspace == &listing.entry) places.push_back(place_of_key(*key));
        }
        std::ranges::sort(places);
    } else if (listing.filter.status.is_account == false &&
               (activity.is_refused == true || activity.is_revoked_and_tried == true)) {
        listing.query.among = listing.health.refused_places();
    }
}

// Reads only as far as the page goes. False if the log can't be read.
asio::awaitable<bool> write_next_keys(const AdminDoor& door, Listing& listing, ListWriter& list) {
    const std::optional<AskedMoment>& as_of = listing.request.as_of;
    const auto list_more = [&] { return fill_page(door, as_of, listing, list.items()); };
    if (!listing.filter.forged || !listing.filter.forged->empty() || as_of)
        co_await door.history_thread().run(list_more);
    if (listing.has_more && listing.filter.customer)
        co_return co_await write_customer_cursor(door, listing, list.members());
    list.next_cursor(listing.has_more ? std::optional(listing.position) : std::nullopt);
    co_return true;
}

// One turn of a pass over all matches; returns whether another is needed.
bool survey_slice(const AdminDoor& door, Listing& listing, SortedPage& page, ListCounts& counts) {
    if (listing.stage == Listing::Stage::indexing) {
        if (!index_terms(door.tables(), listing.entry, listing.query.terms)) return true;
        if (!choose_moment(door, std::nullopt, listing)) return false;
        const Timestamp at = listing.query.moment.at;
        counts.long_period.emplace(limited_since(door, listing, at - unused_for_long));
        counts.last_week.emplace(limited_since(door, listing, at - std::chrono::days(7)));
        listing.position = listing.query.order == KeyOrder::newest ? no_end : 0;
        listing.stage = Listing::Stage::reading;
    }
    give_way();
    const Timestamp now = listing.query.moment.at;
    KeySearch search(door.tables(), listing.entry, listing.query, listing.position);
    KeyState state;
    while (const std::optional<std::size_t> place = search.next()) {
        const KeyEntry& entry = *listing.entry.keys[*place];
        entry.read(state);
        const KeyUse use = entry.use();
        const ListedKey key{state, use, *place};
        if (!is_listed(listing, key)) continue;
        page.offer(key, now);
        if (listing.request.wants_counts) counts.add(key, listing.workspace, listing.health, now);
    }
    listing.position = search.rest().value_or(0);
    return search.rest().has_value();
}

// Sorting and counting need all matches, and share one pass over them.
asio::awaitable<void> write_surveyed_keys(const AdminDoor& door, Listing& listing,
                                          ListWriter& list) {
    const ListRequest& request = listing.request;
    SortedPage page(request.sorting, request.page.limit, request.after);
    ListCounts counts{.of_customers = listing.filter.customers_with.has_value()};
    std::vector<KeyRank> ranks;
    const auto go_on = [&] {
        if (survey_slice(door, listing, page, counts)) return true;
        ranks = page.take();
        const ReadGuard reading = door.tables().read();
        for (const KeyRank& rank : ranks) {
            const KeyEntry& entry = *listing.entry.keys[rank.place];
            list_key(door, {entry.state(), entry.use(), rank.place}, no_end, listing, list.items());
        }
        return false;
    };
    co_await door.history_thread().run(go_on);
    if (!page.has_more())
        list.next_cursor(std::nullopt);
    else if (request.is_sorted())
        list.members().field("nextCursor", rank_cursor(request.sorting, ranks.back()));
    else
        list.next_cursor(ranks.back().place + (request.sorting.descends ? 0 : 1));
    if (request.wants_counts)
        write_list_counts(list.members(), counts, listing.health.knows_refusals());
}

}  // namespace

asio::awaitable<Handled> list_keys(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                   Listed listed) {
    const Timestamp now = door.now();
    const Authority* customer = caller.portal ? &caller.authority : nullptr;
    QueryReader query = list_query(query_of_url_or_header(exchange));
    ListRequest request = read_list_request(query, listed, customer, now);
    KeyFilter& filter = request.filter;
    const WorkspaceEntry& entry = door.tables().workspace(exchange.captures.front());
    const KeyOrder order = request.sorting.descends ? KeyOrder::newest : KeyOrder::oldest;
    Listing listing{.request = request,
                    .filter = filter,
                    .entry = entry,
                    .standings = {door.history(), door.tables()},
                    .health = {door.tables(), entry, now},
                    .query = {.status = filter.status,
                              .terms = filter.terms(),
                              .moment = {.seq = 0},
                              .is_past = request.as_of.has_value(),
                              .order = order},
                    .position = request.page.position,
                    .left = request.page.limit,
                    .reader = customer ? KeyReader::customer : KeyReader::administrator};
    if (customer) co_await read_customer_cursor(door, query, listing);
    if (query.has_faults()) co_return query.faults();
    if (filter.forged && entry.slug == system_slug) co_await find_forged(door, *filter.forged);
    if (request.wants_health || request.wants_counts || request.activity.needs_refusals())
        co_await prepare_health(door, listing.health, listed != Listed::keys);
    if (request.activity.needs_refusals() && !listing.health.knows_refusals())
        co_return ApiError::unavailable;
    narrow_search(door, listing);
    ListWriter list;
    if (request.is_sorted() || request.wants_counts) {
        co_await write_surveyed_keys(door, listing, list);
    } else {
        const bool is_written = co_await write_next_keys(door, listing, list);
        if (!is_written) co_return ApiError::unavailable;
        if (request.only_counts) list.members().field("count", listing.counted);
    }
    if (request.as_of) note_past_list(door, exchange, caller, query, listing);
    co_return answer_json(exchange, 200, list.finish());
}

}}  // namespace keyledger::http
