#include "http/leaks/leak_bodies.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view token_mark = "[token]";

// A URL where a token was found may contain it, or another one that still works.
std::string without_tokens(std::string_view text, const KnownDigest& is_known) {
    const auto is_token = [&](std::string_view token, TokenForm form) {
        return form == TokenForm::minted || is_known(digest_of_token(token));
    };
    std::string clean(text);
    find_tokens(text, [&](std::string_view token, TokenForm form) {
        if (!is_token(token, form)) return;
        for (std::size_t at = clean.find(token); at != clean.npos;
             at = clean.find(token, at + token_mark.size()))
            clean.replace(at, token.size(), token_mark);
    });
    bool has_encoded = false;
    find_tokens(clean, [&](std::string_view token, TokenForm form) {
        has_encoded |= is_token(token, form);
    });
    return has_encoded ? "[text with an encoded token]" : clean;
}

// Never inside a character.
std::string cut_to(std::string text, std::size_t bytes_max) {
    if (text.size() <= bytes_max) return text;
    std::size_t end = bytes_max;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
    text.resize(end);
    return text;
}

// May be empty, or null.
std::string_view read_remark(const Members& members, std::string_view name, FaultNotes& notes,
                             std::size_t characters_max) {
    const JsonValue* const value = members.optional(name);
    if (!value || (value->kind == JsonKind::string && value->text.empty())) return {};
    const bool is_good =
        read_text(*value, members.at(name), notes, characters_max, Controls::line_breaks_and_tabs)
            .has_value();
    return is_good ? std::string_view(value->text) : std::string_view();
}

void add_leak(RevokeDigests& command, const Digest& digest, std::string reason) {
    command.digests.push_back(digest);
    command.reasons.push_back(std::move(reason));
}

void read_leak_items(const std::vector<JsonValue>& items, const Place& place, FaultNotes& notes,
                     std::string_view source, const KnownDigest& is_known, RevokeDigests& into) {
    RevokeDigests further;
    for (std::size_t i = 0; i < items.size(); ++i) {
        const Place item(place, i);
        const Members members(items[i], item, notes, {"token", "place"});
        const std::string_view where =
            read_remark(members, "place", notes, leak_place_characters_max);
        const JsonValue* const token = members.required("token");
        if (!token || !is_leaked_text(*token, members.at("token"), notes)) continue;
        const std::vector<Digest> found = known_tokens_in(token->text, is_known);
        if (found.empty()) {
            add_leak(into, digest_of_token(token->text), {});
            continue;
        }
        const std::string reason = leak_reason(source, where, is_known);
        for (const Digest& digest : found)
            add_leak(&digest == found.data() ? into : further, digest, reason);
    }
    for (std::size_t i = 0; i < further.digests.size(); ++i)
        add_leak(into, further.digests[i], std::move(further.reasons[i]));
}

std::string_view text_or_empty(const JsonValue& object, std::string_view name) {
    const JsonValue* const member = object.find(name);
    return member && member->kind == JsonKind::string ? std::string_view(member->text) : "";
}

GithubMatch github_match(const JsonValue& item, const KnownDigest& is_known) {
    const std::string_view token = text_or_empty(item, "token");
    GithubMatch match{.hash = digest_of_token(token),
                      .type = std::string(text_or_empty(item, "type")),
                      .known = known_digest(token, is_known),
                      .has_good_checksum = inspect_token(token).has_value(),
                      .reason = {}};
    if (!match.known) return match;
    std::string source = "GitHub secret scanning";
    if (const std::string_view kind = text_or_empty(item, "source"); !kind.empty())
        source.append(" (").append(kind).append(")");
    match.reason = leak_reason(source, text_or_empty(item, "url"), is_known);
    return match;
}

}  // namespace

std::optional<Digest> known_digest(std::string_view token, const KnownDigest& is_known) {
    for (const std::string_view text : {token, sanctum_secret(token)}) {
        const Digest digest = digest_of_token(text);
        if (!text.empty() && is_known(digest)) return digest;
    }
    return {};
}

std::string leak_reason(std::string_view source, std::string_view place,
                        const KnownDigest& is_known) {
    std::string reason = "leak reported";
    if (!source.empty()) reason += " by " + without_tokens(source, is_known);
    if (!place.empty()) reason += ": " + without_tokens(place, is_known);
    return cut_to(escape_controls(reason), reason_bytes_max);
}

Parsed<LeakReport> parse_leak_report(std::string_view body, const KnownDigest& is_known) {
    return read_body<LeakReport>(
        body, [&](const JsonValue& json, FaultNotes& notes, LeakReport& into) {
            const Place root;
            const Members members(json, root, notes, {"items", "source", "force"});
            const std::string_view source =
                read_remark(members, "source", notes, leak_source_characters_max);
            if (const JsonValue* force = members.optional("force"))
                into.force = read_boolean(*force, members.at("force"), notes).value_or(false);
            const JsonValue* const list = members.required("items");
            const Place place = members.at("items");
            if (const auto* items =
                    list ? read_array(*list, place, notes, 1, items_per_command_max) : nullptr)
                read_leak_items(*items, place, notes, source, is_known, into.command);
        });
}

Parsed<std::vector<GithubMatch>> parse_github_report(std::string_view body,
                                                     const KnownDigest& is_known) {
    return read_body<std::vector<GithubMatch>>(
        body, [&](const JsonValue& json, FaultNotes& notes, std::vector<GithubMatch>& into) {
            const Place root;
            const auto* const items =
                read_array(json, root, notes, 0, std::numeric_limits<std::size_t>::max());
            // One odd item must not keep the tokens of the others alive.
            for (std::size_t i = 0; items && i < items->size(); ++i) {
                const JsonValue& item = (*items)[i];
                if (item.kind == JsonKind::object && !text_or_empty(item, "token").empty())
                    into.push_back(github_match(item, is_known));
            }
        });
}

std::string github_feedback(const std::vector<GithubMatch>& matches) {
    std::string json;
    JsonWriter writer(json);
    writer.begin_array();
    for (const GithubMatch& match : matches) {
        if (!match.known && match.has_good_checksum) continue;
        writer.begin_object()
            .field("token_hash", to_hex(ledger::view_of(match.hash)))
            .field("token_type", match.type)
            .field("label", match.known ? "true_positive" : "false_positive")
            .end_object();
    }
    writer.end_array();
    return json;
}

}}  // namespace keyledger::http
