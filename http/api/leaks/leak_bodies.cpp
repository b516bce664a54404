#include "http/api/leaks/leak_bodies.hpp"

#include "http/json/loose_json.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view token_mark = "[token]";

// A URL where a token was found may contain it, or another one that still works.
std::string without_tokens(std::string_view text, const TokenLookup& lookup) {
    const auto is_token = [&](std::string_view token, TokenForm form) {
        return form == TokenForm::minted || lookup(token).has_value();
    };
    std::string clean(text);
    const auto hide = [&](std::string_view token) {
        for (std::size_t at = clean.find(token); at != clean.npos;
             at = clean.find(token, at + token_mark.size()))
            clean.replace(at, token.size(), token_mark);
    };
    std::ranges::for_each(find_derived_tokens(text), hide);
    find_tokens(text, [&](std::string_view token, TokenForm form) {
        if (is_token(token, form)) hide(token);
    });
    bool has_encoded = clean.find(derived_token_lead) != clean.npos;
    find_tokens(clean, [&](std::string_view token, TokenForm form) {
        has_encoded |= is_token(token, form) || looks_derived(token);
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
                     std::string_view source, const TokenLookup& lookup, LeakReport& report) {
    RevokeDigests& into = report.command;
    RevokeDigests further;
    const bool is_rest_valid = notes.list.empty();
    bool has_known = false;
    for (std::size_t i = 0; i < items.size(); ++i) {
        const Place item(place, i);
        const Members members(items[i], item, notes, {"token", "place"});
        const std::string_view where =
            read_remark(members, "place", notes, leak_place_characters_max);
        const JsonValue* const token = members.required("token");
        if (!token || !is_leaked_text(*token, members.at("token"), notes)) continue;
        report.remains.push_back(token_remains(token->text));
        const std::vector<Digest> found = known_tokens_in(token->text, lookup);
        if (found.empty()) {
            add_leak(into, digest_of_token(token->text), {});
            continue;
        }
        has_known = true;
        const std::string reason = leak_reason(source, where, lookup);
        for (const Digest& digest : found)
            add_leak(&digest == found.data() ? into : further, digest, reason);
    }
    for (std::size_t i = 0; i < further.digests.size(); ++i)
        add_leak(into, further.digests[i], std::move(further.reasons[i]));
    if (is_rest_valid && has_known) std::swap(report.item_faults, notes.list);
}

struct GithubItem {
    std::string token, type, url, source;
};

GithubMatch github_match(const GithubItem& item, const TokenLookup& lookup) {
    GithubMatch match{.hash = digest_of_token(item.token),
                      .type = is_utf8(item.type) ? item.type : escape_controls(item.type),
                      .known = known_digest(item.token, lookup),
                      .has_good_checksum = inspect_token(item.token).has_value(),
                      .reason = {}};
    if (!match.known && !match.has_good_checksum) {
        // The match may include the bytes next to the token.
        const std::vector<Digest> inside = known_tokens_in(item.token, lookup);
        if (!inside.empty()) match.known = inside.front();
    }
    if (!match.known) return match;
    std::string source = "GitHub secret scanning";
    if (!item.source.empty()) source += " (" + item.source + ")";
    match.reason = leak_reason(source, item.url, lookup);
    return match;
}

}  // namespace

std::optional<Digest> known_digest(std::string_view token, const TokenLookup& lookup) {
    if (const std::optional<Digest> digest = lookup(token)) return digest;
    const std::string_view secret = sanctum_secret(token);
    return secret.empty() ? std::nullopt : lookup(secret);
}

std::string leak_reason(std::string_view source, std::string_view place,
                        const TokenLookup& lookup) {
    std::string reason = "leak reported";
    if (!source.empty()) reason += " by " + without_tokens(source, lookup);
    if (!place.empty()) reason += ": " + without_tokens(place, lookup);
    return cut_to(escape_controls(reason), reason_bytes_max);
}

Parsed<LeakReport> parse_leak_report(std::string_view body, const TokenLookup& lookup) {
    const std::string readable = with_readable_items(body);
    return read_body<LeakReport>(
        readable, [&](const JsonValue& json, FaultNotes& notes, LeakReport& into) {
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
                read_leak_items(*items, place, notes, source, lookup, into);
        });
}

GithubReport parse_github_report(std::string_view body, const TokenLookup& lookup) {
    GithubReport report;
    GithubItem item;
    const auto end_item = [&] {
        if (!item.token.empty()) report.matches.push_back(github_match(item, lookup));
        item = {};
    };
    std::string outermost;
    LooseJson json([&](const JsonPart& part) {
        if (part.depth == 0) outermost += part.text;
        if (part.depth < 2) return end_item();
        if (part.depth > 2 || part.kind != JsonPart::Kind::string) return;
        if (part.name == "token" && !item.token.empty()) end_item();
        if (part.name == "token") item.token = part.text;
        if (part.name == "type") item.type = part.text;
        if (part.name == "url") item.url = part.text;
        if (part.name == "source") item.source = part.text;
    });
    json.read(body);
    end_item();
    if (outermost == "[]" && !json.is_damaged()) return report;
    if (parse_json(body, report.faults)) report.faults.add("", FieldProblem::not_an_array);
    // A stray quote hides the items after it, but not the checksums of their tokens.
    find_tokens(body, [&](std::string_view token, TokenForm form) {
        if (form != TokenForm::minted) return;
        item.token = token;
        end_item();
    });
    return report;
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
