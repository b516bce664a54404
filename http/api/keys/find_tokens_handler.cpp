#include "http/api/keys/find_tokens_handler.hpp"

#include "http/api/keys/masked_texts.hpp"
#include "http/api/keys/shown_tokens.hpp"
#include "http/api/usage/usage_json.hpp"
#include "http/door/paging.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/history/standings.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::size_t tokens_per_turn = 64;
// Of one answer: the same token may be asked about again and again.
constexpr std::size_t found_bytes_max = std::size_t{32} * 1024 * 1024;

struct Found {
    KeyState key;
    KeyUse use;
    std::optional<Secret> secret;  // none where it ended so long ago that the key has forgotten it
    SecretTimes secrets;
    AccountStanding account_standing{};
};

// Nothing where no key has it that the caller may see.
std::optional<Found> find(const AdminDoor& door, const Caller& caller, const Digest& digest) {
    const ReadGuard reading = door.tables().read();
    const KeyEntry* entry = door.tables().find_digest(digest);
    if (!entry || is_bound_elsewhere(caller, entry->workspace.slug)) return {};
    Found found{entry->state(), entry->use(), {}, {}};
    found.secrets = door.tables().secret_uses().times(found.key, found.use);
    if (const Secret* const secret = find_secret(found.key, digest)) found.secret = *secret;
    found.account_standing =
        Standings(door.history(), door.tables()).imposed_on(found.key, no_end, door.now());
    return found;
}

void write_found(JsonWriter& writer, const Found& found, const UsageCounts& uses, Timestamp now) {
    writer.key("secretVersion");
    if (found.secret)
        writer.value(std::uint64_t{found.secret->version});
    else
        writer.value(nullptr);
    const bool is_ended =
        !found.secret || (found.secret->valid_until && *found.secret->valid_until <= now);
    KeyState judged = found.key;
    found.account_standing.impose_on(judged);
    writer.field("tokenStatus", to_text(is_ended ? KeyStatus::revoked : status_of(judged, now)));
    writer.key("key").begin_object();
    write_key_members(writer, found.key, found.use, now, found.secrets);
    write_account_standing(writer, found.account_standing, now);
    writer.end_object();
    write_usage_counts(writer.key("usesLast24h"), uses);
}

void write_slice(JsonWriter& writer, const AdminDoor& door, const Caller& caller,
                 std::span<const Digest> digests, const MaskedTexts& masked, std::size_t first) {
    std::vector<std::optional<Found>> all;
    std::vector<KeyId> keys;
    for (const Digest& digest : digests) {
        all.push_back(find(door, caller, digest));
        if (all.back()) keys.push_back(all.back()->key.id);
    }
    const auto uses = uses_of_last_day(door.history(), keys, door.now());
    for (std::size_t i = 0; i < digests.size(); ++i) {
        writer.begin_object().field("digest", "sha256:" + to_hex(ledger::view_of(digests[i])));
        const std::optional<GroupToken> of_group = find_group_token(door, caller, digests[i]);
        write_group_id(writer, of_group);
        if (all[i]) {
            write_found(writer, *all[i], uses.at(all[i]->key.id), door.now());
        } else {
            writer.field("key", nullptr);
            if (of_group) writer.field("tokenStatus", of_group->works ? "active" : "revoked");
        }
        masked.write(writer, first + i, all[i] || of_group);
        writer.end_object();
    }
}

}  // namespace

asio::awaitable<Handled> find_tokens(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    std::optional<Parsed<std::vector<Digest>>> digests;
    const bool has_old_hashes = needs_tokens(door, caller);
    std::vector<TokenRemains> remains;
    const auto read = [&](const TokenLookup& lookup) {
        digests = parse_find_tokens(exchange.request.body, lookup, &remains);
    };
    const auto searched = co_await read_tokens(door, exchange, &caller, read);
    if (!*digests) co_return digests->faults();
    if (!searched) co_return RetryLater{searched.error()};
    const bool lacks_tokens = has_old_hashes && remains.empty();
    MaskedTexts masked(std::move(remains));
    co_await masked.find_candidates(door, caller);
    ListWriter list;
    std::span<const Digest> left(**digests);
    const auto show_more = [&] {
        const std::size_t taken = std::min(left.size(), tokens_per_turn);
        const std::size_t first = (*digests)->size() - left.size();
        write_slice(list.items(), door, caller, left.first(taken), masked, first);
        left = left.subspan(taken);
        return !left.empty() && list.bytes() <= found_bytes_max;
    };
    co_await door.history_thread().run(show_more);
    if (list.bytes() > found_bytes_max) co_return ApiError::too_large;
    if (lacks_tokens) list.members().field("needsTokens", true);
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    co_return answer_json(exchange, 200, list.finish());
}

}}  // namespace keyledger::http
