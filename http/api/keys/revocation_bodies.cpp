// The bodies of an incident: which keys to revoke, or in which texts their tokens leaked.

#include "http/api/keys/key_bodies.hpp"
#include "http/json/loose_json.hpp"
#include "http/requests/common_fields.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

void read_owner_or_ids(Members& members, RevokeKeysBody& body) {
    read_remarks(members, body.remarks);
    body.partial = members.optional("partial").boolean();
    body.skip_unknown = members.optional("skipUnknown").boolean();
    const JsonField owner = members.optional("owner"), ids = members.optional("ids");
    if (!members.object().is(JsonKind::object) || !members.has_one_of(owner, ids)) return;
    body.owner = read_owner(owner);
    body.keys = read_items<KeyId>(ids, 1, items_per_command_max, read_key_id);
}

void read_leaked_texts(const JsonField& texts, const TokenLookup& lookup, RevokeTokensBody& into) {
    into.shown = Shown::tokens;
    std::vector<Digest> further;
    for (const JsonField& item : texts.items(1, items_per_command_max)) {
        if (!is_leaked_text(item)) continue;
        std::vector<Digest> found;
        if (lookup) found = known_tokens_in(item->text, lookup);
        into.digests.push_back(found.empty() ? digest_of_token(item->text) : found.front());
        into.remains.push_back(token_remains(item->text));
        if (!found.empty()) further.insert(further.end(), found.begin() + 1, found.end());
    }
    into.digests.insert(into.digests.end(), further.begin(), further.end());
}

void read_tokens_or_digests(Members& members, const TokenLookup& lookup, RevokeTokensBody& into) {
    const JsonField tokens = members.optional("tokens"), digests = members.optional("digests");
    if (!members.object().is(JsonKind::object) || !members.has_one_of(tokens, digests)) return;
    if (tokens)
        read_leaked_texts(tokens, lookup, into);
    else
        into.digests = read_items<Digest>(digests, 1, items_per_command_max, read_token_digest);
}

}  // namespace

bool is_leaked_text(const JsonField& field) {
    if (!field.as_string()) return false;
    if (field->text.empty())
        field.refuse(FieldProblem::empty_text);
    else if (field->text.size() > leaked_text_bytes_max)
        field.refuse(FieldProblem::too_long, {std::to_string(leaked_text_bytes_max)});
    else
        return true;
    return false;
}

std::vector<Digest> known_tokens_in(std::string_view text, const TokenLookup& lookup) {
    if (const std::optional<Digest> whole = lookup(text)) return {*whole};
    std::vector<Digest> found;
    find_tokens(text, [&](std::string_view token, TokenForm) {
        const std::optional<Digest> digest = lookup(token);
        if (digest && std::ranges::find(found, *digest) == found.end()) found.push_back(*digest);
    });
    return found;
}

Parsed<RevokeKeysBody> parse_revoke_keys(std::string_view body) {
    return read_body<RevokeKeysBody>(body, read_owner_or_ids);
}

Parsed<RevokeTokensBody> parse_revoke_tokens(std::string_view body, const TokenLookup& lookup) {
    const auto read = [&](Members& members, RevokeTokensBody& into) {
        read_remarks(members, into.remarks);
        read_tokens_or_digests(members, lookup, into);
    };
    return read_body<RevokeTokensBody>(with_readable_items(body), read);
}

Parsed<std::vector<Digest>> parse_find_tokens(std::string_view body, const TokenLookup& lookup,
                                              std::vector<TokenRemains>* remains) {
    const auto read = [&](Members& members, std::vector<Digest>& into) {
        RevokeTokensBody named;
        read_tokens_or_digests(members, lookup, named);
        into = std::move(named.digests);
        if (remains) *remains = std::move(named.remains);
    };
    return read_body<std::vector<Digest>>(with_readable_items(body), read);
}

}}  // namespace keyledger::http
