#include "http/api/keys/selection_bodies.hpp"

#include "http/json/loose_json.hpp"
#include "http/requests/common_fields.hpp"
#include "ledger/base/unicode.hpp"

namespace keyledger { inline namespace http {

namespace {

PastedText read_pasted(std::string_view text, const TokenLookup& lookup) {
    const std::string tidy = tidied(text);
    PastedText pasted{.id = parse_key_id(tidy)};
    // An imported token can look like an ID, so this is asked in any case.
    const std::vector<Digest> tokens = known_tokens_in(tidy, lookup);
    // With several, picking one would hide the others from a caller who wants to revoke them.
    if (tokens.size() == 1) pasted.token = tokens.front();
    return pasted;
}

}  // namespace

Parsed<std::vector<PastedText>> parse_find_keys(std::string_view body, const TokenLookup& lookup) {
    const auto read = [&](Members& members, std::vector<PastedText>& into) {
        const JsonField texts = members.required("texts");
        for (const JsonField& item : texts.items(1, selected_keys_max))
            if (is_leaked_text(item)) into.push_back(read_pasted(item->text, lookup));
    };
    return read_body<std::vector<PastedText>>(with_readable_items(body), read);
}

Parsed<UpdateKeysBody> parse_update_keys(std::string_view body, Timestamp now) {
    return read_body<UpdateKeysBody>(body, [now](Members& members, UpdateKeysBody& into) {
        if (!members.object().is(JsonKind::object)) return;
        read_unforced_remarks(members, into.remarks);
        UpdateKeys& command = into.command;
        command.keys =
            read_items<KeyId>(members.required("ids"), 1, selected_keys_max, read_key_id);
        const JsonField suspended = members.given("suspended"), expiry = members.given("expiresAt");
        if (!members.has_one_of(suspended, expiry)) return;
        if (suspended) command.suspended = suspended.boolean();
        command.expires_at = expiry.unless_null().time(now, TimeRole::future);
    });
}

}}  // namespace keyledger::http
