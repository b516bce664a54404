#include "http/import/import_translation.hpp"

#include "http/import/import_phrases.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

// Bounds the search in a message that quotes much of a file.
constexpr std::size_t phrase_bytes_max = 4096;

// The size of the first character, or of a whole text that log_value has quoted.
std::size_t first_unit_size(std::string_view text) {
    if (!text.starts_with('"')) return 1;
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at] == '"') return at + 1;
        if (text[at] == '\\') ++at;
    }
    return 1;
}

// The size of the value that ends at one of the characters in `ends`, or before `next`.
std::size_t first_value_size(std::string_view text, std::string_view ends, std::string_view next) {
    std::size_t at = 0;
    while (at < text.size() && ends.find(text[at]) == std::string_view::npos &&
           (next.empty() || !text.substr(at).starts_with(next)))
        at += first_unit_size(text.substr(at));
    return at;
}

std::string first_number_in_spanish(std::string_view text) {
    std::string number(text.substr(0, text.find_first_not_of("0123456789,")));
    if (number.ends_with(',')) number.pop_back();
    std::ranges::replace(number, ',', '.');
    return number;
}

struct PhraseMatch {
    std::size_t size = 0;
    std::string_view spanish;
    std::vector<std::string> values;
};

std::optional<PhraseMatch> match_phrase(const ImportPhrase& phrase, std::string_view text) {
    PhraseMatch match{0, phrase.spanish, {}};
    for (std::string_view pattern = phrase.english;;) {
        const std::string_view words = pattern.substr(0, pattern.find('{'));
        if (!text.substr(match.size).starts_with(words)) return std::nullopt;
        match.size += words.size();
        if (words.size() == pattern.size()) return match;
        const char kind = pattern[words.size() + 1];
        pattern.remove_prefix(pattern.find('}') + 1);
        const std::string_view rest = text.substr(match.size);
        const std::string_view next = pattern.substr(0, pattern.find('{'));
        const std::string_view ends = kind == '*' ? ";\n" : " \n";
        std::string value = kind == '#'
                                ? first_number_in_spanish(rest)
                                : std::string(rest.substr(0, first_value_size(rest, ends, next)));
        if (value.empty()) return std::nullopt;
        match.size += value.size();
        match.values.push_back(std::move(value));
    }
}

// A text that begins with no phrase keeps its first word.
PhraseMatch longest_phrase(std::string_view text) {
    PhraseMatch longest;
    for (const ImportPhrase& phrase : import_phrases()) {
        std::optional<PhraseMatch> match = match_phrase(phrase, text);
        if (match && match->size > longest.size) longest = std::move(*match);
    }
    if (longest.size > 0) return longest;
    const std::size_t size = std::max<std::size_t>(1, first_value_size(text, " \n", {}));
    return {size, "{}", {std::string(text.substr(0, size))}};
}

}  // namespace

std::string import_message_in(Locale locale, std::string_view message) {
    if (locale == Locale::en) return std::string(message);
    std::string translated;
    while (!message.empty()) {
        const PhraseMatch match = longest_phrase(message.substr(0, phrase_bytes_max));
        std::string_view rest = match.spanish;
        for (const std::string& value : match.values) {
            const std::size_t at = rest.find("{}");
            translated.append(rest.substr(0, at)).append(value);
            rest = rest.substr(at + 2);
        }
        translated += rest;
        message.remove_prefix(match.size);
    }
    return translated;
}

}}  // namespace keyledger::http
