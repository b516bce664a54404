#include "http/api/keys/key_bodies.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/common_fields.hpp"
#include "ledger/values/key_past.hpp"
#include "ledger/values/old_hash.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_text.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view digest_prefix = "sha256:";

std::optional<Digest> parse_digest(std::string_view text) {
    if (!text.starts_with(digest_prefix)) return std::nullopt;
    const std::optional<std::string> bytes = from_hex(text.substr(digest_prefix.size()));
    return bytes ? digest_from_bytes(*bytes) : std::nullopt;
}

// What a key that is made here and one that is brought in have in common.
void read_new_key(Members& members, Timestamp now, CreateKey& command) {
    read_name_and_environment(members, command);
    command.scopes = read_scopes(members.required("scopes"));
    read_settings(members, all_settings, now, command.settings);
}

void read_old_hash(const JsonField& hash, const JsonField& prefix, const JsonField& skips_prefix,
                   CreateKey& command) {
    for (const JsonField& text : {hash, prefix})
        if (text && !text.is(JsonKind::string)) text.refuse(FieldProblem::not_a_string);
    const auto parsed = parse_old_hash(hash->text, prefix ? std::string_view(prefix->text) : "",
                                       skips_prefix.boolean());
    if (parsed) {
        command.digest = parsed->stand_in;
        command.old_hash = ledger::to_text(parsed->recipe);
        return;
    }
    switch (parsed.error()) {
        case HashFault::unreadable:
            return hash.refuse(FieldProblem::not_a_hash);
        case HashFault::too_costly:
            return hash.refuse(FieldProblem::hash_too_costly);
        case HashFault::needs_prefix:
        case HashFault::bad_prefix:
            return prefix.refuse(FieldProblem::not_a_token_prefix);
    }
}

// A day's lead is a time zone or a clock. A time in 1970 is seconds that were read as milliseconds.
std::optional<Timestamp> read_past_time(const JsonField& field, Timestamp now) {
    const std::optional<Timestamp> time = field.time(now, TimeRole::past);
    if (time && (*time < Timestamp(std::chrono::days(365)) || *time > now + std::chrono::days(1)))
        field.refuse(FieldProblem::time_not_past);
    return time;
}

std::optional<KeyPast> read_key_past(Members& members, Timestamp now, const Digest& digest) {
    const JsonField created = members.optional("createdAt"), used = members.optional("lastUsedAt");
    const JsonField never = members.optional("neverUsed"), hint = members.optional("hint");
    KeyPast past{.created_at = read_past_time(created, now),
                 .last_used_at = read_past_time(used, now),
                 .was_never_used = never.boolean()};
    if (used && past.was_never_used)
        members.refuse_choice(FieldProblem::both_fields, {used, never});
    if (const std::string shown = hint.text(token_bytes_max); !shown.empty()) {
        past.hint = old_hint(shown);
        if (past.hint.empty() || digest_of_token(shown) == digest)
            hint.refuse(FieldProblem::not_a_hint);
    }
    return past == KeyPast{} ? std::nullopt : std::optional(std::move(past));
}

void read_imported_key(Members& members, Timestamp now, CreateKey& command) {
    const JsonField hash = members.optional("hash");
    const JsonField digest = members.required_if(!hash, "digest");
    const JsonField prefix = members.optional("prefix");
    const JsonField skips_prefix = members.optional("hashSkipsPrefix");
    command.origin = Origin::imported;
    if (hash) {
        if (digest) members.refuse_choice(FieldProblem::both_fields, {digest, hash});
        read_old_hash(hash, prefix, skips_prefix, command);
    } else if (digest) {
        for (const JsonField& of_hash : {prefix, skips_prefix})
            if (of_hash) of_hash.refuse(FieldProblem::unknown_field);
        command.digest = read_imported_digest(digest);
    }
    read_new_key(members, now, command);
    command.past = read_key_past(members, now, command.digest);
    command.remaining = members.optional("remaining").whole_number(0, quota_limit_max);
    command.used = members.optional("quotaUsed").whole_number(0, quota_limit_max);
}

ImportedCustomer read_imported_customer(const JsonField& field, std::size_t item, Timestamp now) {
    constexpr std::uint32_t allowed = plan_settings | bit_of(Setting::quota_override) |
                                      bit_of(Setting::rate_limit) | bit_of(Setting::metadata) |
                                      bit_of(Setting::expires_at);
    ImportedCustomer customer{.item = item};
    read_members(field, [&](Members& members) {
        if (const JsonField name = members.optional("name"))
            customer.settings.name = name.text(name_characters_max);
        read_settings(members, allowed, now, customer.settings);
        read_chosen_settings(members, named_limit_settings, now, customer.settings);
        customer.settings.quota_override = read_quota_override(members.optional("quota"));
        customer.remaining = members.optional("remaining").whole_number(0, quota_limit_max);
        customer.used = members.optional("quotaUsed").whole_number(0, quota_limit_max);
    });
    return customer;
}

}  // namespace

Parsed<CreateKeyBody> parse_create_key(std::string_view body, OwnNames& names, Timestamp now) {
    const auto read = [&](JsonValue& json, FaultList& faults, CreateKeyBody& into) {
        names.to_ours(json);
        read_members({json, faults}, [&](Members& members) {
            read_new_key(members, now, into.command);
            read_remarks(members, into.remarks);
        });
        faults = names.to_theirs(faults.all());
    };
    return read_body_tree<CreateKeyBody>(body, read);
}

Parsed<ImportBody> parse_import(std::string_view body, Timestamp now) {
    return read_body<ImportBody>(body, [now](Members& members, ImportBody& into) {
        read_remarks(members, into.remarks);
        const JsonField list = members.required("items");
        const std::vector<JsonField> items = list.items(1, items_per_command_max);
        into.items.resize(items.size());
        for (std::size_t i = 0; i < items.size() && !list.faults().full(); ++i) {
            read_members(items[i], [&](Members& key) {
                read_imported_key(key, now, into.items[i]);
                const JsonField customer = key.optional("customer");
                if (!customer) return;
                if (into.items[i].settings.owner.empty()) key.required("owner");
                into.customers.push_back(read_imported_customer(customer, i, now));
            });
        }
        into.is_dry_run = members.optional("dryRun").boolean();
    });
}

Parsed<RotateBody> parse_rotate(std::string_view body) {
    return parse_rotation(body, Duration::zero(), grace_max);
}

Digest read_imported_digest(const JsonField& field) {
    const Digest digest = read_token_digest(field).value_or(Digest{});
    if (is_digest_of_nothing(digest)) field.refuse(FieldProblem::digest_of_nothing);
    return digest;
}

std::optional<Digest> read_token_digest(const JsonField& field) {
    return field.as_string().parsed(parse_digest, FieldProblem::not_a_digest);
}

}}  // namespace keyledger::http
