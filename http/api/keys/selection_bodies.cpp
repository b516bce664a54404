#include "http/api/keys/selection_bodies.hpp"

#include "http/json/loose_json.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/base/unicode.hpp"

namespace keyledger { inline namespace http {

namespace {

// Calls `read(item, place)` for each item of a list that the body must have.
void read_selection(const Members& members, std::string_view name, FaultNotes& notes,
                    const auto& read) {
    const Place place = members.at(name);
    const JsonValue* list = members.required(name);
    const auto* items = list ? read_array(*list, place, notes, 1, selected_keys_max) : nullptr;
    for (std::size_t i = 0; items && i < items->size(); ++i) read((*items)[i], Place(place, i));
}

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
    const auto read = [&](const JsonValue& json, FaultNotes& notes, std::vector<PastedText>& into) {
        const Place root;
        const Members members(json, root, notes, {"texts"});
        read_selection(members, "texts", notes, [&](const JsonValue& item, const Place& place) {
            if (is_leaked_text(item, place, notes)) into.push_back(read_pasted(item.text, lookup));
        });
    };
    return read_body<std::vector<PastedText>>(with_readable_items(body), read);
}

Parsed<UpdateKeysBody> parse_update_keys(std::string_view body, Timestamp now) {
    const auto read = [now](const JsonValue& json, FaultNotes& notes, UpdateKeysBody& into) {
        const Place root;
        const Members members(json, root, notes, {"ids", "suspended", "expiresAt", "reason"});
        if (json.kind != JsonKind::object) return;
        read_remarks(members, notes, into.remarks);
        UpdateKeys& command = into.command;
        read_selection(members, "ids", notes, [&](const JsonValue& item, const Place& place) {
            const auto id = item.kind == JsonKind::string ? parse_key_id(item.text) : std::nullopt;
            if (!id) return notes.add(place, FieldProblem::not_a_key_id);
            command.keys.push_back(*id);
        });
        const JsonValue* suspended = members.given("suspended");
        const JsonValue* expiry = members.given("expiresAt");
        if (!suspended == !expiry) {
            notes.add(root, suspended ? FieldProblem::both_fields : FieldProblem::neither_field,
                      {"suspended, expiresAt"});
        } else if (suspended) {
            command.suspended = read_boolean(*suspended, members.at("suspended"), notes);
        } else if (expiry->kind != JsonKind::null) {
            command.expires_at =
                read_time(*expiry, members.at("expiresAt"), notes, now, TimeRole::future);
        }
    };
    return read_body<UpdateKeysBody>(body, read);
}

}}  // namespace keyledger::http
