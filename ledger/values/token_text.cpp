#include "ledger/values/token_text.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

enum class Glyph : std::uint8_t { small, capital, digit, sign };

Glyph glyph_of(char c) {
    if (c >= 'a' && c <= 'z') return Glyph::small;
    if (c >= 'A' && c <= 'Z') return Glyph::capital;
    return is_digit(c) ? Glyph::digit : Glyph::sign;
}

bool has_glyph(std::string_view text, Glyph glyph) {
    return std::ranges::contains(text, glyph, glyph_of);
}

// Generated text changes between small letters, capitals and digits far more often than names do.
bool looks_generated(std::string_view text) {
    std::size_t changes = 0;
    for (std::size_t at = 1; at < text.size(); ++at)
        changes += glyph_of(text[at]) == glyph_of(text[at - 1]) ? 0U : 1U;
    return text.size() >= foreign_token_bytes_min && 3 * changes > text.size();
}

// The name of an environment variable at the front of the text.
std::string_view variable_name_at(std::string_view text) {
    if (text.empty() || is_digit(text.front())) return {};
    return text.substr(0, text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"));
}

// Signs also occur in generated passwords, so a variable must be complete to count.
bool is_placeholder_at(std::string_view text, bool begins_word) {
    constexpr std::size_t name_min = 3, inner_name_min = 6, bytes_max = 200;
    constexpr std::pair<std::string_view, std::string_view> brackets[] = {
        {"${", "}"}, {"$(", ")"}, {"{{", "}}"}, {"<%", "%>"}, {"{vault://", "}"}, {"$env:", ""}};
    text = text.substr(0, bytes_max);
    for (const auto& [open, close] : brackets)
        if (text.starts_with(open) && text.substr(open.size()).contains(close)) return true;
    const std::string_view name = variable_name_at(text.substr(1));
    const std::string_view rest = text.substr(1 + name.size());
    if (name.size() < name_min) return false;
    const bool ends_word = rest.empty() || glyph_of(rest.front()) == Glyph::sign;
    if (text.front() == '$') return ends_word && (begins_word || name.size() >= inner_name_min);
    if (text.front() == '<') return rest.starts_with('>');
    // %C3A%20 is percent-encoding, and Base64url has underscores.
    if (text.front() == '%')
        return rest.starts_with('%') && name.find_first_not_of("0123456789ABCDEF") < 2;
    return begins_word && ends_word && text.starts_with("__") && name.ends_with("__") &&
           has_glyph(name, Glyph::capital);
}

// Anything but visible ASCII and the letters that take two bytes in UTF-8.
bool is_foreign_to_tokens(unsigned char c) {
    return c <= ' ' || c == 0x7f || c == 0xc2 || c >= 0xe0;
}

// Whatever stands inside it, a comment, a quoted value or an assignment is not the token itself.
bool is_syntax_of_a_file(std::string_view text) {
    constexpr std::string_view opening = "([{<\"'`%", closing = ")]}>\"'`%";
    const std::size_t bracket = opening.find(text.front());
    const std::string_view name = variable_name_at(text), rest = text.substr(name.size());
    return text.starts_with('#') || text.starts_with(';') || text.starts_with("/*") ||
           text.ends_with(',') || text.ends_with(';') || text.ends_with(':') ||
           text.contains("://") || (bracket != opening.npos && text.back() == closing[bracket]) ||
           (!name.empty() && rest.starts_with('=') && rest.find_first_not_of('=') != rest.npos) ||
           text.starts_with("ENC[");  // encrypted by SOPS
}

// Such as $key, @KEY@, //note, env:KEY, or the bare name of a variable.
bool refers_to_something(std::string_view text) {
    constexpr std::string_view starts[] = {
        "//", "--", "env:", "env.", "file:", "vault:", "arn:", "os.environ", "process.env"};
    return std::string_view("$@%:!&*\\").contains(text.front()) ||
           text.find_first_of("()[]{}<>") != text.npos ||
           std::ranges::any_of(starts, [&](auto start) { return text.starts_with(start); }) ||
           (text.contains('_') && variable_name_at(text) == text && !has_glyph(text, Glyph::digit));
}

// Such as "null", "N/A" or "your-api-key-here". Also true of a text without letters or digits.
bool has_only_filler_words(std::string_view text) {
    constexpr std::string_view fillers =
        " 0 a n na x xx xxx xxxx xxxxxxxx null nil none nan undefined unset empty unknown missing "
        "true false yes no not set todo tbd fixme change changeme changeit replace replaceme me "
        "this with insert enter put paste goes here your placeholder redacted masked hidden "
        "filtered removed revoked deleted api apikey key keys token tokens secret password value "
        "total ";
    std::string word = " ";
    for (std::size_t at = 0; at <= text.size(); ++at) {
        const char c = at < text.size() ? text[at] : ' ';
        const Glyph glyph = glyph_of(c);
        if (glyph != Glyph::sign || static_cast<unsigned char>(c) > 0x7f) {
            word += glyph == Glyph::capital ? static_cast<char>(c - 'A' + 'a') : c;
        } else if (word.size() > 1) {
            word += ' ';
            if (!fillers.contains(word)) return false;
            word = " ";
        }
    }
    return true;
}

}  // namespace

bool has_placeholder(std::string_view text) {
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (!std::string_view("${%<_").contains(text[at])) continue;
        if (is_placeholder_at(text.substr(at), at == 0 || glyph_of(text[at - 1]) == Glyph::sign))
            return true;
    }
    return false;
}

bool is_digest_of_nothing(const Digest& digest) {
    static const auto digests = [] {
        std::vector<Digest> all;
        for (const std::string_view text :
             {"", "\n", "null", "null\n", "NULL", "\\N", "None", "nil", "undefined", "false", "NaN",
              "nan", "[object Object]"})
            all.push_back(digest_of_token(text));
        return all;
    }();
    return std::ranges::contains(digests, digest);
}

bool can_be_token(std::string_view text) {
    if (text.empty() || text.size() > token_bytes_max) return false;
    if (std::ranges::any_of(text, is_foreign_to_tokens) || is_syntax_of_a_file(text)) return false;
    if (has_mask(text) || text.contains("redacted") || has_placeholder(text)) return false;
    return !has_only_filler_words(text) && (looks_generated(text) || !refers_to_something(text));
}

}}  // namespace keyledger::ledger
