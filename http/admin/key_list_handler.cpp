#include "http/admin/key_list_handler.hpp"

#include "http/admin/owned_keys.hpp"
#include "http/door/paging.hpp"
#include "http/responses/documents.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/secret.hpp"
#include "projections/history/forged_keys.hpp"
#include "projections/history/pinned_uses.hpp"
#include "projections/history/secret_use_search.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <memory>
#include <numeric>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

struct KeyFilter {
    std::vector<std::size_t> statuses;  // of KeyStatus; none: any
    std::optional<std::string> environment, owner, scope, text;
    std::optional<Timestamp> unused_since, expires_before, rotated_before;
    bool sessions = false;  // those alone; else they are left out
    bool accounts = false;  // likewise
    std::optional<bool> old_hash;
    std::optional<KeyId> account;
    const Authority* customer = nullptr;     // only the keys within its bounds
    std::optional<std::set<KeyId>> forged;  // those alone, sessions or not
};

// `part` is folded already.
bool holds(std::string_view text, std::string_view part) {
    return folded_without_marks(text).find(part) != std::string::npos;
}

bool has_status(const KeyFilter& filter, KeyStatus status) {
    return filter.statuses.empty() ||
           std::ranges::find(filter.statuses, static_cast<std::size_t>(status)) !=
               filter.statuses.end();
}

// What a key keeps of its token, where `text` begins as the workspace's tokens do: that is what
// their holders quote.
std::string_view quoted_hint(std::string_view text, const WorkspaceDocument& workspace) {
    if (!text.starts_with(workspace.prefix + '_')) return {};
    const std::size_t end_of_tag = text.find('_', workspace.prefix.size() + 1);
    if (end_of_tag == text.npos) return {};
    return text.substr(end_of_tag + 1, hint_characters);
}

bool grants(const KeyState& key, const WorkspaceDocument& workspace, std::string_view scope) {
    if (key.scopes.empty()) return workspace.empty_scopes == EmptyScopes::all;
    return covers(key.scopes, scope);
}

// `text` is looked for in what a person knows a key by.
bool matches(const KeyFilter& filter, const KeyState& key, const KeyUse& use,
             const WorkspaceDocument& workspace, Timestamp now) {
    const KeySettings& settings = key.settings;
    if (filter.forged ? !filter.forged->contains(key.id) : is_sign_in(key) != filter.sessions)
        return false;
    if (filter.customer && sight_of(*filter.customer, workspace, key) != Sight::visible)
        return false;
    if (key.is_account() != filter.accounts) return false;
    if (filter.account && settings.account != filter.account) return false;
    if (filter.old_hash && has_old_hash(key, now) != *filter.old_hash) return false;
    if (!has_status(filter, status_of(key, now))) return false;
    if (filter.environment && key.environment != *filter.environment) return false;
    if (filter.owner && tidied(settings.owner) != *filter.owner) return false;
    if (filter.scope && !grants(key, workspace, *filter.scope)) return false;
    // A key that is newer has had no time to be used.
    if (filter.unused_since && use.last_used_at.value_or(key.created_at) >= *filter.unused_since) {
        return false;
    }
    if (filter.expires_before &&
        !(settings.expires_at && *settings.expires_at < *filter.expires_before)) {
        return false;
    }
    if (filter.rotated_before &&
        token_rotated_at(key).value_or(key.created_at) >= *filter.rotated_before) {
        return false;
    }
    if (!filter.text) return true;
    const std::string_view quoted = quoted_hint(*filter.text, workspace);
    return holds(settings.name, *filter.text) || holds(settings.owner, *filter.text) ||
           holds(to_text(key.id), *filter.text) ||
           std::ranges::any_of(key.secrets, [&](const Secret& secret) {
               return holds(secret.hint, quoted.empty() ? *filter.text : quoted);
           });
}

constexpr std::size_t filter_bytes_max = 256;

KeyFilter read_filter(QueryReader& query, Timestamp now) {
    KeyFilter filter;
    filter.statuses =
        query.words("status", {"active", "suspended", "expired", "revoked", "pending"});
    filter.environment = query.text("environment", filter_bytes_max);
    filter.owner = query.text("owner", filter_bytes_max);
    if (filter.owner) filter.owner = tidied(*filter.owner);
    filter.scope = query.text("scope", filter_bytes_max);
    if (filter.scope && !is_scope(*filter.scope))
        query.add_fault("scope", FieldProblem::not_a_scope);
    filter.text = query.text("q", filter_bytes_max);
    if (filter.text) filter.text = folded_without_marks(*filter.text);
    filter.unused_since = query.time("unusedSince", now, TimeRole::past);
    filter.expires_before = query.time("expiresBefore", now, TimeRole::future);
    filter.rotated_before = query.time("rotatedBefore", now, TimeRole::past);
    filter.old_hash = query.boolean("oldHash");
    filter.sessions = query.boolean("sessions").value_or(false);
    if (query.boolean("forged").value_or(false)) filter.forged.emplace();
    if (const std::optional<std::string> account = query.text("account", filter_bytes_max)) {
        filter.account = parse_key_id(*account);
        if (!filter.account) query.add_fault("account", FieldProblem::not_a_key_id);
    }
    return filter;
}

struct Listing {
    const KeyFilter& filter;
    std::uint64_t seq;  // all of the page is read as of this event
    bool in_the_past;   // asked for: then uses are read as of it too
    Timestamp then;
    WorkspaceDocument workspace;
    KeyOrder order;
    // In WorkspaceEntry::keys: of the next key, or with the newest first, the end of what is left.
    std::size_t position;
    std::size_t left;
    KeyReader reader = KeyReader::administrator;
    std::size_t past_keys = 0;  // read from the history for this page
    std::shared_ptr<PinnedUses> pinned{};
};

// The next `count` places in WorkspaceEntry::keys where a key of the list may stand.
std::vector<std::size_t> next_places(const AdminDoor& door, const WorkspaceEntry& entry,
                                     const Listing& listing, std::size_t count) {
    const std::optional<std::string>& owner = listing.filter.owner;
    // The index knows who owns a key now, not who owned it.
    if (owner && !owner->empty() && !listing.in_the_past) {
        OwnerIndex& owners = door.tables().owners();
        while (!owners.read_on(entry, keys_per_slice)) continue;  // only keys that have just come
        return owners.places(entry, *owner, listing.order, listing.position, count);
    }
    const std::size_t total = entry.keys.size();
    const std::size_t position = std::min(listing.position, total);
    const bool newest_first = listing.order == KeyOrder::newest;
    std::vector<std::size_t> places(std::min(count, newest_first ? position : total - position));
    std::iota(places.begin(), places.end(), newest_first ? position - places.size() : position);
    if (newest_first) std::ranges::reverse(places);
    return places;
}

// Shows the key if the filter leaves it. Its secrets' uses are those up to the event `until`.
void list_key(const AdminDoor& door, const KeyState& state, const KeyUse& use, std::uint64_t until,
              Listing& listing, JsonWriter& writer) {
    if (!matches(listing.filter, state, use, listing.workspace, listing.then)) return;
    const SecretTimes secrets =
        secret_times_as_of(door.history(), door.tables().secret_uses(), PastKey{state, use}, until);
    const KeyUse shown = door.past().use_for(listing.reader, state, use);
    write_key_members(writer.begin_object(), state, shown, listing.then, secrets, listing.reader);
    writer.end_object();
    --listing.left;
}

// Where the keys of the list's owner stand, in rising order.
std::vector<std::size_t> own_places(const AdminDoor& door, const Listing& listing) {
    const ReadGuard reading = door.tables().read();
    const WorkspaceEntry& entry = *door.tables().find_workspace(listing.workspace.slug);
    return door.tables().owners().places(entry, *listing.filter.owner, KeyOrder::oldest, 0, no_end);
}

// A place among all keys of the workspace would tell customers how many there are. So their cursor
// counts their own: behind how many of these a page begins, or with the newest first, ends.
std::size_t place_behind(const std::vector<std::size_t>& own, std::size_t cursor) {
    const std::size_t count = std::min(cursor, own.size());
    return count == 0 ? 0 : own[count - 1] + 1;
}
std::size_t cursor_at(const std::vector<std::size_t>& own, std::size_t place) {
    return static_cast<std::size_t>(std::ranges::lower_bound(own, place) - own.begin());
}

// Goes on for a slice, or until nothing is left to show. Returns whether there may be more keys.
bool list_slice(const AdminDoor& door, std::string_view slug, Listing& listing,
                JsonWriter& writer) {
    const ReadGuard reading = door.tables().read();
    const WorkspaceEntry& entry = *door.tables().find_workspace(slug);
    // One more place than the slice has: if it is there, others follow.
    const std::vector<std::size_t> places = next_places(door, entry, listing, keys_per_slice + 1);
    const bool newest_first = listing.order == KeyOrder::newest;
    std::size_t past_keys = 0;
    KeyState state;
    for (const std::size_t place :
         std::span(places).first(std::min(places.size(), keys_per_slice))) {
        if (listing.left == 0) return true;
        const KeyEntry& slot = *entry.keys[place];
        slot.read(state);
        const KeyUse use = slot.use();
        const bool is_later = state.created_seq > listing.seq;
        if (is_later && !newest_first) return false;  // and so are all that follow
        // Where no event has spoken of the key since, it stands as it stood.
        const std::uint64_t last_seq = listing.in_the_past ? use.last_seq : state.seq;
        if (!is_later && last_seq <= listing.seq) {
            list_key(door, state, use, no_end, listing, writer);
        } else if (const KeyUse* pinned = listing.pinned ? listing.pinned->find(place) : nullptr;
                   pinned && state.seq <= listing.seq) {
            list_key(door, state, *pinned, listing.seq, listing, writer);
        } else if (!is_later) {
            if (past_keys++ == past_keys_per_slice) return true;
            ++listing.past_keys;
            if (const auto past = door.history().key_at(slot.id, listing.seq))
                list_key(door, past->state, past->use, listing.seq, listing, writer);
        }
        listing.position = newest_first ? place : place + 1;
    }
    return places.size() > keys_per_slice;
}

// For a client that reads all keys as of an event, which shows at its second page. While another
// list has pinned its uses, this one does without.
asio::awaitable<void> pin_uses(const AdminDoor& door, const std::string& slug, Listing& listing) {
    constexpr std::size_t long_page = 500;
    if (!listing.in_the_past || listing.order != KeyOrder::oldest || listing.filter.owner ||
        listing.position == 0 || listing.left < long_page)
        co_return;
    HistoryThread& thread = door.history_thread();
    const auto pin = [&] {
        std::shared_ptr<PinnedUses> uses = thread.pinned();
        if (uses && !uses->is_for(slug, listing.seq)) return false;
        if (!uses || listing.position > uses->end())
            uses = std::make_shared<PinnedUses>(slug, listing.seq, listing.position);
        thread.pin(uses);
        listing.pinned = uses;
        return uses->copy_more(door.tables(), keys_per_slice);
    };
    co_await thread.run(pin);
}

asio::awaitable<void> find_forged(const AdminDoor& door, std::set<KeyId>& forged) {
    ForgerySearch search(door.tables(), door.history());
    const auto search_on = [&] { return search.go_on(); };
    co_await door.history_thread().run(search_on);
    forged = search.found();
}

std::optional<WorkspaceState> workspace_then(const AdminDoor& door, std::string_view slug,
                                             const AsOf& then, bool in_the_past) {
    return in_the_past ? door.history().workspace_at(slug, then.seq) : door.workspace_now(slug);
}

void note_past_list(const AdminDoor& door, Exchange& exchange, const Caller& caller,
                    const QueryReader& query, const Listing& listing) {
    const auto retention = door.tables().retention();
    tell_removed_details(exchange, listing.seq, retention->removal(Details::uses).until);
    door.note_read(caller, query,
                   {.route = listing.filter.accounts ? "/v1/workspaces/{workspace}/accounts"
                                                     : "/v1/workspaces/{workspace}/keys",
                    .until = listing.seq,
                    .of_workspace = exchange.captures.front(),
                    .events = 0});
}

}  // namespace

asio::awaitable<void> list_keys(AdminDoor& door, Exchange& exchange, const Caller& caller,
                                Listed listed) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    const Timestamp now = door.now();
    QueryReader query(exchange.request.query,
                      {"limit", "cursor", "asOf", "status", "environment", "owner", "scope", "q",
                       "unusedSince", "expiresBefore", "rotatedBefore", "sessions", "order",
                       "account", "forged", "oldHash"});
    const Page page = read_page(query);
    const std::optional<AskedMoment> as_of = query.moment("asOf", now);
    KeyFilter filter = read_filter(query, now);
    filter.accounts = listed == Listed::accounts;
    const bool newest_first = query.word("order", {"oldest", "newest"}) == 1;
    const bool is_customer = caller.portal != nullptr;
    if (is_customer) {
        if (as_of) query.add_fault("asOf", FieldProblem::unknown_parameter);
        filter.owner = caller.authority.bound_owner->owner;
        filter.customer = &caller.authority;
    }
    if (answer_faults(exchange, query)) co_return;
    if (filter.forged && exchange.captures.front() == system_slug)
        co_await find_forged(door, *filter.forged);
    // Before the page's event is chosen: the index then knows every owner that a key has had since.
    if (filter.owner && !as_of) co_await index_owners(door, exchange.captures.front());
    // All of the page is read as of one event.
    std::optional<AsOf> then;
    std::optional<WorkspaceState> workspace;
    const auto find_workspace = [&] {
        then = door.past().as_of(as_of);
        if (then) {
            workspace = workspace_then(door, exchange.captures.front(), *then, as_of.has_value());
        }
    };
    co_await door.history_thread().once(find_workspace);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    Listing listing{.filter = filter,
                    .seq = then ? then->seq : 0,
                    .in_the_past = as_of.has_value(),
                    .then = then ? then->at : now,
                    .workspace = workspace ? workspace->document : WorkspaceDocument{},
                    .order = newest_first ? KeyOrder::newest : KeyOrder::oldest,
                    // A cursor names no end at 0, since nothing is left there.
                    .position = newest_first && page.position == 0 ? no_end : page.position,
                    .left = page.limit,
                    .reader = is_customer ? KeyReader::customer : KeyReader::administrator};
    if (is_customer && page.position != 0)
        listing.position = place_behind(own_places(door, listing), page.position);
    bool more = workspace.has_value();
    if (more) co_await pin_uses(door, exchange.captures.front(), listing);
    // A page may be short, or empty, and still say where the next one begins.
    const auto list_more = [&] {
        more = more && list_slice(door, exchange.captures.front(), listing, writer);
        if (!more && listing.pinned) door.history_thread().pin(nullptr);
        return more && listing.left > 0 && listing.past_keys < past_keys_per_page_max;
    };
    co_await door.history_thread().run(list_more);
    writer.end_array();
    std::size_t next = listing.position;
    if (more && is_customer) next = cursor_at(own_places(door, listing), next);
    write_next_cursor(writer, more ? std::optional(next) : std::nullopt);
    writer.end_object();
    if (as_of) note_past_list(door, exchange, caller, query, listing);
    answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
