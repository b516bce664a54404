#include "ledger/values/mentions.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/address.hpp"

#include <boost/locale/encoding_utf.hpp>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <optional>

namespace keyledger { inline namespace ledger {
namespace {

std::string search_form(std::string_view text) {
    const auto is_printable = [](char byte) { return byte >= ' ' && byte <= '~'; };
    if (!std::ranges::all_of(text, is_printable)) return case_folded(tidied(text));
    std::string lower(text);
    for (char& byte : lower)
        if (byte >= 'A' && byte <= 'Z') byte = static_cast<char>(byte - 'A' + 'a');
    return lower;
}

// Takes `prefix` and so many bytes in hexadecimal off the front of the text, if they are there.
std::optional<std::string> take_hex_escape(std::string_view& text, std::string_view prefix,
                                           std::size_t bytes) {
    const std::size_t length = prefix.size() + 2 * bytes;
    if (!text.starts_with(prefix) || text.size() < length) return {};
    std::optional<std::string> value = from_hex(text.substr(prefix.size(), 2 * bytes));
    if (value) text.remove_prefix(length);
    return value;
}

std::string without_escapes(std::string_view text) {
    std::string plain;
    while (!text.empty()) {
        std::u16string units;
        while (const auto unit = take_hex_escape(text, "\\u", 2))
            units += static_cast<char16_t>(static_cast<unsigned char>(unit->front()) * 256 +
                                           static_cast<unsigned char>(unit->back()));
        if (!units.empty()) {
            plain += boost::locale::conv::utf_to_utf<char>(units);
        } else if (const auto byte = take_hex_escape(text, "%", 1)) {
            plain += *byte;
        } else if (text.size() > 1 && text.front() == '\\') {
            plain += text.substr(1, 1).find_first_of("bfnrt") == 0 ? ' ' : text[1];
            text.remove_prefix(2);
        } else {
            plain += text.front();
            text.remove_prefix(1);
        }
    }
    return plain;
}

// Whether the byte at `at` belongs to a letter or digit. U+00C0 to U+1FFF count as letters. Later
// characters are mostly punctuation, or of scripts that put no space before and after a name.
bool is_word_at(std::string_view text, std::size_t at) {
    if (at >= text.size()) return false;
    while (at > 0 && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80) --at;
    const auto first = static_cast<unsigned char>(text[at]);
    return first < 0x80 ? std::isalnum(first) != 0 : first >= 0xC3 && first <= 0xE1;
}

// Positions before the text wrap around, and so count as outside of it.
Mention mention_between(std::string_view text, std::size_t begin, std::size_t end) {
    if (is_word_at(text, begin - 1) && is_word_at(text, begin)) return Mention::none;
    if (is_word_at(text, end - 1) && is_word_at(text, end)) return Mention::none;
    const auto joins = [&](std::size_t at, std::size_t beyond) {
        return is_word_at(text, beyond) && text.substr(at, 1).find_first_of(".-_+@") == 0;
    };
    // "org:acme:eu" is not "org:acme".
    const bool is_nested =
        is_word_at(text, end + 1) && text[end] != ' ' && text.find(text[end], begin) < end;
    // "o'neil@x.org" is not "neil@x.org". An apostrophe after a name is only a possessive.
    const bool follows_apostrophe = is_word_at(text, begin - 2) && text[begin - 1] == '\'';
    const bool is_part =
        joins(begin - 1, begin - 2) || joins(end, end + 1) || is_nested || follows_apostrophe;
    return is_part ? Mention::possible : Mention::certain;
}

bool is_word_or_number(std::string_view text) {
    const auto letter = [](unsigned char byte) { return byte >= 0x80 || std::isalpha(byte) != 0; };
    const auto digit = [](unsigned char byte) { return std::isdigit(byte) != 0; };
    constexpr std::size_t distinctive_bytes_min = 5;
    return text.size() < distinctive_bytes_min || std::ranges::all_of(text, letter) ||
           std::ranges::all_of(text, digit);
}

}  // namespace

Mentions::Mentions(std::string_view owner, const std::vector<std::string>& texts) {
    terms_.push_back({std::string(owner), search_form(owner),
                      is_word_or_number(owner) ? Mention::possible : Mention::certain, true});
    for (const std::string& text : texts)
        terms_.push_back({text, search_form(text), Mention::certain});
    std::erase_if(terms_, [](const Term& term) { return term.folded.empty(); });
    for (const Term& term : terms_)
        if (const auto address = parse_address(term.given)) addresses_.push_back(to_text(*address));
}

void Mentions::tell_apart_from(std::string_view other_owner) {
    if (terms_.empty()) return;
    const Term& owner = terms_.front();
    if (!owner.is_owner || owner.strongest != Mention::certain) return;
    const std::string other = search_form(other_owner);
    if (other == owner.folded) {
        if (tidied(other_owner) != owner.given) has_owner_in_other_case_ = true;
        return;
    }
    for (std::size_t at = other.find(owner.folded); at != std::string::npos;
         at = other.find(owner.folded, at + 1)) {
        if (mention_between(other, at, at + owner.folded.size()) != Mention::certain) continue;
        if (tidied(other_owner) == owner.given) return;
        longer_owners_.insert(other);
        longer_shapes_.emplace(at, other.size());
    }
}

bool Mentions::is_in_longer_owner(std::string_view folded, std::size_t at) const {
    return std::ranges::any_of(longer_shapes_, [&](const auto& shape) {
        if (shape.first > at) return false;
        const std::size_t begin = at - shape.first;
        const std::string_view name = folded.substr(begin, shape.second);
        return name.size() == shape.second && longer_owners_.contains(name) &&
               mention_between(folded, begin, begin + name.size()) != Mention::none;
    });
}

bool Mentions::is_address(std::string_view address) const {
    return std::ranges::find(addresses_, address) != addresses_.end();
}

Mention Mentions::in(std::string_view text) const {
    if (terms_.empty()) return Mention::none;
    const Mention found = in_plain(text);
    if (text.find_first_of("\\%") == std::string_view::npos) return found;
    return std::max(found, in_plain(without_escapes(text)));
}

Mention Mentions::in_plain(std::string_view text) const {
    const std::string folded = search_form(text);
    Mention found = Mention::none;
    for (const Term& term : terms_) {
        const bool has_other_case =
            has_owner_in_other_case_ && text.find(term.given) == std::string_view::npos;
        for (std::size_t at = folded.find(term.folded); at != std::string::npos;
             at = folded.find(term.folded, at + 1)) {
            const Mention here = mention_between(folded, at, at + term.folded.size());
            const bool is_other =
                term.is_owner && (has_other_case || is_in_longer_owner(folded, at));
            found = std::max(found, std::min(here, is_other ? Mention::possible : term.strongest));
        }
    }
    return found;
}

std::string Mentions::redacted(std::string text) const {
    constexpr std::string_view blank = "[erased]";
    for (const Term& term : terms_) {
        if (term.strongest != Mention::certain) continue;
        for (std::size_t at = text.find(term.given); at != std::string::npos;
             at = text.find(term.given, at + 1)) {
            if (mention_between(text, at, at + term.given.size()) == Mention::none) continue;
            text.replace(at, term.given.size(), blank);
            at += blank.size() - 1;
        }
    }
    return in(text) == Mention::certain ? std::string(blank) : text;
}

}}  // namespace keyledger::ledger
