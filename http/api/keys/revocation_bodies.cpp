// The bodies of an incident: which keys to revoke, or in which texts their tokens leaked.

#include "http/api/keys/key_bodies.hpp"
#include "http/json/loose_json.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

// The one of two members that a body must name, or null and a fault.
const JsonValue* either(const Members& members, const Place& place, FaultNotes& notes,
                        std::string_view first, std::string_view second) {
    const JsonValue* one = members.optional(first);
    const JsonValue* other = members.optional(second);
    if (one && !other) return one;
    if (other && !one) return other;
    notes.add(place, one ? FieldProblem::both_fields : FieldProblem::neither_field,
              {std::string(first) + ", " + std::string(second)});
    return nullptr;
}

void read_owner_or_ids(const JsonValue& json, FaultNotes& notes, RevokeKeysBody& body) {
    const Place root;
    const Members members(json, root, notes,
                          {"owner", "ids", "partial", "skipUnknown", "reason", "force"});
    read_remarks(members, notes, body.remarks);
    if (const JsonValue* partial = members.optional("partial")) {
        body.partial = read_boolean(*partial, members.at("partial"), notes).value_or(false);
    }
    if (const JsonValue* skip = members.optional("skipUnknown")) {
        body.skip_unknown = read_boolean(*skip, members.at("skipUnknown"), notes).value_or(false);
    }
    if (json.kind != JsonKind::object) return;
    const JsonValue* named = either(members, root, notes, "owner", "ids");
    if (!named) return;
    const Place place = members.at(named->name);
    if (named->name == "owner") {
        body.owner = read_owner(*named, place, notes);
        return;
    }
    const auto* ids = read_array(*named, place, notes, 1, items_per_command_max);
    if (!ids) return;
    for (std::size_t i = 0; i < ids->size(); ++i) {
        const JsonValue& item = (*ids)[i];
        const auto id = item.kind == JsonKind::string ? parse_key_id(item.text) : std::nullopt;
        if (id)
            body.keys.push_back(*id);
        else
            notes.add({place, i}, FieldProblem::not_a_key_id);
    }
}

class LeakedTexts {
public:
    explicit LeakedTexts(const TokenLookup& lookup) : lookup_(lookup) {}

    void read_text(const JsonValue& value, const Place& place, FaultNotes& notes) {
        if (is_leaked_text(value, place, notes)) take(value.text);
    }

    void read_digest(const JsonValue& value, const Place& place, FaultNotes& notes) {
        if (value.kind != JsonKind::string)
            notes.add(place, FieldProblem::not_a_string);
        else if (const std::optional<Digest> digest = parse_digest(value.text))
            of_texts_.push_back(*digest);
        else
            notes.add(place, FieldProblem::not_a_digest);
    }

    std::vector<Digest> digests() && {
        of_texts_.insert(of_texts_.end(), further_.begin(), further_.end());
        return std::move(of_texts_);
    }

private:
    void take(std::string_view text) {
        std::vector<Digest> found;
        if (lookup_) found = known_tokens_in(text, lookup_);
        of_texts_.push_back(found.empty() ? digest_of_token(text) : found.front());
        if (!found.empty()) further_.insert(further_.end(), found.begin() + 1, found.end());
    }

    const TokenLookup& lookup_;
    std::vector<Digest> of_texts_, further_;
};

// One of the members "tokens" and "digests", of which one must be there.
std::vector<Digest> read_tokens_or_digests(const Members& members, FaultNotes& notes,
                                           const TokenLookup& lookup,
                                           std::vector<TokenRemains>* remains) {
    const Place root;
    const JsonValue* named = either(members, root, notes, "tokens", "digests");
    if (!named) return {};
    const Place place = members.at(named->name);
    const auto* items = read_array(*named, place, notes, 1, items_per_command_max);
    if (!items) return {};
    const auto read = named->name == "tokens" ? &LeakedTexts::read_text : &LeakedTexts::read_digest;
    LeakedTexts texts(lookup);
    for (std::size_t i = 0; i < items->size(); ++i) (texts.*read)((*items)[i], {place, i}, notes);
    if (remains && named->name == "tokens") {
        remains->clear();
        for (const JsonValue& item : *items) remains->push_back(token_remains(item.text));
    }
    return std::move(texts).digests();
}

}  // namespace

bool is_leaked_text(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind != JsonKind::string)
        notes.add(place, FieldProblem::not_a_string);
    else if (value.text.empty())
        notes.add(place, FieldProblem::empty_text);
    else if (value.text.size() > leaked_text_bytes_max)
        notes.add(place, FieldProblem::too_long, {std::to_string(leaked_text_bytes_max)});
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
    const std::string readable = with_readable_items(body);
    return read_body<RevokeTokensBody>(
        readable, [&](const JsonValue& json, FaultNotes& notes, RevokeTokensBody& into) {
            const Place root;
            const Members members(json, root, notes, {"tokens", "digests", "reason", "force"});
            read_remarks(members, notes, into.remarks);
            if (json.kind != JsonKind::object) return;
            if (members.optional("tokens")) into.shown = Shown::tokens;
            into.digests = read_tokens_or_digests(members, notes, lookup, &into.remains);
        });
}

Parsed<std::vector<Digest>> parse_find_tokens(std::string_view body, const TokenLookup& lookup,
                                              std::vector<TokenRemains>* remains) {
    const std::string readable = with_readable_items(body);
    return read_body<std::vector<Digest>>(
        readable, [&](const JsonValue& json, FaultNotes& notes, std::vector<Digest>& into) {
            const Place root;
            const Members members(json, root, notes, {"tokens", "digests"});
            if (json.kind != JsonKind::object) return;
            into = read_tokens_or_digests(members, notes, lookup, remains);
        });
}

}}  // namespace keyledger::http
