#include "http/requests/erasure_body.hpp"

#include "http/requests/field_reader.hpp"

namespace keyledger { inline namespace http {

Parsed<ErasureBody> parse_erasure(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, ErasureBody& into) {
        const Place root;
        const Members members(json, root, notes, {"owner", "keys", "reason", "force"});
        read_remarks(members, notes, into.remarks);
        if (const JsonValue* owner = members.required("owner"))
            into.owner = read_owner(*owner, members.at("owner"), notes).value_or("");
        const JsonValue* keys = members.optional("keys");
        if (!keys) return;
        if (const auto word = read_word(*keys, members.at("keys"), notes, {"revoke", "keep"}))
            into.living = *word == 0 ? ErasedKeys::revoked : ErasedKeys::kept;
    };
    return read_body<ErasureBody>(body, read);
}

}}  // namespace keyledger::http
