#include "http/api/keys/key_bodies.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/values/old_hash.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view digest_prefix = "sha256:";

// What a key that is made here and one that is brought in have in common.
void read_new_key(const Members& members, FaultNotes& notes, Timestamp now, CreateKey& command) {
    read_name_and_environment(members, notes, command);
    if (const JsonValue* scopes = members.required("scopes")) {
        command.scopes = read_scopes(*scopes, members.at("scopes"), notes);
    }
    read_settings(members, notes, now, command.settings);
}

std::optional<Digest> read_digest(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind != JsonKind::string) {
        notes.add(place, FieldProblem::not_a_string);
        return std::nullopt;
    }
    const std::optional<Digest> digest = parse_digest(value.text);
    if (!digest) notes.add(place, FieldProblem::not_a_digest);
    return digest;
}

void read_old_hash(const Members& members, FaultNotes& notes, CreateKey& command) {
    const auto text = [&](std::string_view name) {
        const JsonValue* value = members.optional(name);
        if (value && value->kind != JsonKind::string)
            notes.add(members.at(name), FieldProblem::not_a_string);
        return value ? std::string_view(value->text) : std::string_view();
    };
    const std::string_view encoded = text("hash"), prefix = text("prefix");
    const JsonValue* skips = members.optional("hashSkipsPrefix");
    const auto parsed = parse_old_hash(
        encoded, prefix,
        skips && read_boolean(*skips, members.at("hashSkipsPrefix"), notes).value_or(false));
    if (const auto* hash = std::get_if<OldHash>(&parsed)) {
        command.digest = hash->stand_in;
        command.old_hash = ledger::to_text(hash->recipe);
        return;
    }
    switch (std::get<HashFault>(parsed)) {
        case HashFault::unreadable:
            return notes.add(members.at("hash"), FieldProblem::not_a_hash);
        case HashFault::too_costly:
            return notes.add(members.at("hash"), FieldProblem::hash_too_costly);
        case HashFault::needs_prefix:
        case HashFault::bad_prefix:
            return notes.add(members.at("prefix"), FieldProblem::not_a_token_prefix);
    }
}

CreateKey read_imported_key(const JsonValue& value, const Place& place, FaultNotes& notes,
                            Timestamp now) {
    const Members members(
        value, place, notes,
        {"digest", "environment", "scopes", "remaining", "hash", "prefix", "hashSkipsPrefix"},
        all_settings);
    CreateKey command;
    command.origin = Origin::imported;
    if (members.optional("hash")) {
        if (members.optional("digest"))
            notes.add(place, FieldProblem::both_fields, {"digest, hash"});
        read_old_hash(members, notes, command);
    } else if (const JsonValue* digest = members.required("digest")) {
        for (const std::string_view name : {"prefix", "hashSkipsPrefix"})
            if (members.optional(name)) notes.add(members.at(name), FieldProblem::unknown_field);
        command.digest = read_digest(*digest, members.at("digest"), notes).value_or(Digest{});
    }
    read_new_key(members, notes, now, command);
    if (const JsonValue* remaining = members.optional("remaining")) {
        command.remaining =
            read_whole_number(*remaining, members.at("remaining"), notes, 0, quota_limit_max);
    }
    return command;
}

}  // namespace

Parsed<CreateKeyBody> parse_create_key(std::string_view body, OwnNames& names, Timestamp now) {
    auto parsed = read_body<CreateKeyBody>(
        body, [&](const JsonValue& json, FaultNotes& notes, CreateKeyBody& into) {
            const Place root;
            std::optional<JsonValue> renamed;
            if (!names.empty()) names.to_ours(renamed.emplace(json));
            const Members members(renamed ? *renamed : json, root, notes,
                                  {"environment", "scopes", "reason", "force"}, all_settings);
            read_new_key(members, notes, now, into.command);
            read_remarks(members, notes, into.remarks);
        });
    if (!parsed) return names.to_theirs(parsed.faults());
    return parsed;
}

Parsed<ImportBody> parse_import(std::string_view body, Timestamp now) {
    return read_body<ImportBody>(
        body, [now](const JsonValue& json, FaultNotes& notes, ImportBody& into) {
            const Place root;
            const Members members(json, root, notes, {"items", "reason", "force"});
            read_remarks(members, notes, into.remarks);
            const JsonValue* items = members.required("items");
            if (!items) return;
            const Place place = members.at("items");
            const auto* array = read_array(*items, place, notes, 1, items_per_command_max);
            if (!array) return;
            into.items.reserve(array->size());
            for (std::size_t i = 0; i < array->size() && !notes.list.full(); ++i) {
                into.items.push_back(read_imported_key((*array)[i], {place, i}, notes, now));
            }
        });
}

Parsed<RotateBody> parse_rotate(std::string_view body) {
    return parse_rotation(body, Duration::zero(), grace_max);
}

std::optional<Digest> parse_digest(std::string_view text) {
    if (!text.starts_with(digest_prefix)) return std::nullopt;
    const std::optional<std::string> bytes = from_hex(text.substr(digest_prefix.size()));
    return bytes ? digest_from_bytes(*bytes) : std::nullopt;
}

}}  // namespace keyledger::http
