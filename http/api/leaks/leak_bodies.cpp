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

std::string read_remark(const JsonField& field, std::size_t characters_max) {
    return field.unless_empty_text().text(characters_max, Controls::line_breaks_and_tabs);
}

struct LeakItem {
    std::string place;
    std::string_view text;  // empty if it has a fault
};

void read_leak_item(Members& members, LeakItem& item) {
    item.place = read_remark(members.optional("place"), leak_place_characters_max);
    const JsonField token = members.required("token");
    if (is_leaked_text(token)) item.text = token->text;
}

void add_leak(RevokeDigests& command, const Digest& digest, std::string reason) {
    command.digests.push_back(digest);
    command.reasons.push_back(std::move(reason));
}

// Returns whether any of them has a known token.
bool read_leak_items(const std::vector<JsonField>& items, std::string_view source,
                     const TokenLookup& lookup, LeakReport& report) {
    RevokeDigests& into = report.command;
    RevokeDigests further;
    bool has_known = false;
    for (const JsonField& field : items) {
        const LeakItem item = *read_object<LeakItem>(field, read_leak_item);
        if (item.text.empty()) continue;
        report.remains.push_back(token_remains(item.text));
        const std::vector<Digest> found = known_tokens_in(item.text, lookup);
        if (found.empty()) {
            add_leak(into, digest_of_token(item.text), {});
            continue;
        }
        has_known = true;
        const std::string reason = leak_reason(source, item.place, lookup);
        for (const Digest& digest : found)
            add_leak(&digest == found.data() ? into : further, digest, reason);
    }
    for (std::size_t i = 0; i < further.digests.size(); ++i)
        add_leak(into, further.digests[i], std::move(further.reasons[i]));
    return has_known;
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
    const auto read = [&](const JsonValue& json, FaultList& faults, LeakReport& into) {
        const JsonField root(json, faults);
        JsonField list = root.with_value(nullptr);
        std::string source;
        read_members(root, [&](Members& members) {
            source = read_remark(members.optional("source"), leak_source_characters_max);
            into.force = members.optional("force").boolean();
            list = members.required("items");
        });
        // The items come last, so that their faults can be told from all others.
        const bool is_rest_valid = faults.empty();
        const bool has_known =
            read_leak_items(list.items(1, items_per_command_max), source, lookup, into);
        if (is_rest_valid && has_known) std::swap(into.item_faults, faults);
    };
    return read_body_tree<LeakReport>(with_readable_items(body), read);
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
