#include "ledger/values/token_finder.hpp"

#include "ledger/base/base62.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/characters.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t tag_bytes_max = 16;
constexpr int encodings_max = 2;              // one inside another
constexpr std::size_t base64_bytes_min = 16;  // shorter ones hold no token

constexpr CharacterSet alphanumeric = letters_digits_and("");
constexpr CharacterSet tag_characters = [] {
    CharacterSet set{};
    for (int c = '0'; c <= '9'; ++c) set[static_cast<unsigned char>(c)] = true;
    for (int c = 'a'; c <= 'z'; ++c) set[static_cast<unsigned char>(c)] = true;
    return set;
}();
constexpr CharacterSet base64_characters = letters_digits_and("+/=-_");

// What separates a foreign token from the text around it, the least likely part of a token first: a
// token may hold any character of a later level than the ones that enclose it.
constexpr std::array<std::string_view, 9> separators{
    " \t\r\n\v\f", "\"'`()[]{}<>,;\\", "&?#", "@", "=", ":", "|", "/", "."};
constexpr std::array<std::uint8_t, 256> separator_levels = [] {
    std::array<std::uint8_t, 256> levels{};
    levels.fill(separators.size());
    for (std::size_t c = 0; c < 0x20; ++c) levels[c] = 0;
    for (std::size_t c = 0x7f; c < 256; ++c) levels[c] = 1;  // typographic quotes, for one
    for (std::size_t level = 0; level < separators.size(); ++level) {
        for (const char c : separators[level])
            levels[static_cast<unsigned char>(c)] = static_cast<std::uint8_t>(level);
    }
    return levels;
}();
constexpr std::size_t padding_level = 4;
static_assert(separators[padding_level] == "=");

template <class Predicate>
std::string_view trimmed(std::string_view text, Predicate drops) {
    while (!text.empty() && drops(text.front())) text.remove_prefix(1);
    while (!text.empty() && drops(text.back())) text.remove_suffix(1);
    return text;
}

std::string_view without_punctuation(std::string_view text) {
    return trimmed(text, [](char c) { return !is_in(alphanumeric, c); });
}

std::optional<char> byte_in_hex(std::string_view digits) {
    const std::optional<std::string> byte = from_hex(digits);
    return byte && byte->size() == 1 ? std::optional(byte->front()) : std::nullopt;
}

std::string percent_decoded(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto byte = text[i] == '%' ? byte_in_hex(text.substr(i + 1, 2)) : std::nullopt;
        out += byte.value_or(text[i]);
        if (byte) i += 2;
    }
    return out;
}

// Takes the escape at the front of `text` off, and returns the character that it stands for; a
// blank for those that no token holds.
char take_escape(std::string_view& text) {
    const char kind = text.size() > 1 ? text[1] : ' ';
    const std::size_t digits = kind == 'u' ? 4 : kind == 'x' ? 2 : 0;
    if (digits > 0 && text.size() >= 2 + digits) {
        unsigned code = 0;
        const char* const end = text.data() + 2 + digits;
        if (std::from_chars(text.data() + 2, end, code, 16).ptr == end) {
            text.remove_prefix(2 + digits);
            return code > ' ' && code < 0x7f ? static_cast<char>(code) : ' ';
        }
    }
    text.remove_prefix(std::min<std::size_t>(2, text.size()));
    constexpr std::string_view white = "nrtbfve";
    return white.find(kind) != white.npos ? ' ' : kind;
}

// As JSON, shells and programming languages escape; and without the colours of a terminal.
std::string unescaped(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        if (text.front() == '\\') {
            out += take_escape(text);
        } else if (text.starts_with("\x1b[")) {
            const auto is_final = [](char c) { return c >= '@' && c <= '~'; };
            const auto end = std::find_if(text.begin() + 2, text.end(), is_final);
            text.remove_prefix(static_cast<std::size_t>(end - text.begin()));
            if (!text.empty()) text.remove_prefix(1);
            out += ' ';
        } else {
            out += text.front();
            text.remove_prefix(1);
        }
    }
    return out;
}

// The text that is encoded in Base64. Empty if it decodes to binary data, as a random token does.
std::string text_in_base64(std::string_view text) {
    if (text.size() < base64_bytes_min || !are_all_in(base64_characters, text)) return {};
    const bool is_url = text.find_first_of("-_") != text.npos || text.size() % 4 != 0;
    std::optional<std::string> bytes = is_url ? from_base64url(text) : from_base64(text);
    const auto is_text = [](char c) { return (c >= ' ' && c < 0x7f) || c == '\n' || c == '\r'; };
    if (!bytes || !std::all_of(bytes->begin(), bytes->end(), is_text)) return {};
    return std::move(*bytes);
}

// Where the prefix or tag begins that ends at `end`.
std::size_t tag_begin(std::string_view text, std::size_t end) {
    std::size_t begin = end;
    while (begin > 0 && end - begin < tag_bytes_max && is_in(tag_characters, text[begin - 1]))
        --begin;
    return begin;
}

// The minted token of which `hint` is the underscore before the hint; empty if there is none.
std::string_view minted_around(std::string_view text, std::size_t hint) {
    constexpr std::size_t behind = hint_characters + random_characters + checksum_characters + 2;
    const std::string_view tail = text.substr(hint, behind);
    if (tail.size() < behind || tail[hint_characters + 1] != '_') return {};
    if (!is_base62(tail.substr(hint_characters + 2))) return {};
    std::size_t begin = tag_begin(text, hint);
    if (begin == 0 || text[begin - 1] != '_') return {};
    // Any number of the characters before may be the prefix: the checksum tells.
    const std::size_t prefix_end = --begin;
    while (begin > 0 && prefix_end - begin < tag_bytes_max &&
           is_in(tag_characters, text[begin - 1])) {
        --begin;
        const std::string_view token = text.substr(begin, hint + behind - begin);
        if (inspect_token(token)) return token;
    }
    return {};
}

constexpr std::string_view secret_masks[] = {
    "***",        "...",      "…",          "•••",          "●●●",
    "███",        "REDACTED", "[REDACTED]", "<REDACTED>",   "[redacted]",
    "<redacted>", "[MASKED]", "[FILTERED]", "xxxxxxxxxxxx", "XXXXXXXXXXXX",
    "########"};

bool begins_with_mask(std::string_view text) {
    return std::ranges::any_of(secret_masks, [&](auto mask) { return text.starts_with(mask); });
}

// The letters and digits at the front of `text`, up to a mask.
std::string_view unmasked_front(std::string_view text, std::size_t size_max) {
    std::size_t size = 0;
    while (size < std::min(text.size(), size_max) && is_in(alphanumeric, text[size]) &&
           !begins_with_mask(text.substr(size)))
        ++size;
    return text.substr(0, size);
}

// The stub in which `at` is the underscore before the hint.
std::optional<TokenStub> stub_around(std::string_view text, std::size_t at) {
    const std::size_t tag = tag_begin(text, at);
    if (tag == at || tag == 0 || text[tag - 1] != '_') return {};
    const std::size_t prefix = tag_begin(text, tag - 1);
    if (prefix == tag - 1 || !minted_around(text, at).empty()) return {};
    const std::string_view hint = unmasked_front(text.substr(at + 1), hint_characters);
    std::string_view rest = text.substr(at + 1 + hint.size());
    const bool is_whole = hint.size() == hint_characters && rest.starts_with('_');
    if (is_whole) {
        rest.remove_prefix(1);
        rest.remove_prefix(unmasked_front(rest, random_characters + checksum_characters).size());
    }
    const bool is_masked = begins_with_mask(rest);
    if (!is_whole && !is_masked) return {};
    return TokenStub{std::string(text.substr(prefix, at + 1 - prefix)), std::string(hint),
                     is_masked};
}

class Finder {
public:
    explicit Finder(const TokenVisitor& visit) : visit_(visit) {}

    void read(std::string_view text, int encodings) {
        const int outer = std::exchange(encodings_, encodings);
        std::size_t done = 0;
        for (std::size_t at = text.find('_'); at != text.npos; at = text.find('_', at + 1)) {
            const std::string_view token = minted_around(text, at);
            if (token.empty()) continue;
            visit_(token, TokenForm::minted);
            const auto begin = static_cast<std::size_t>(token.data() - text.data());
            read_foreign(text.substr(done, begin - std::min(done, begin)));
            done = begin + token.size();
            at = done - 1;
        }
        read_foreign(text.substr(done));
        if (encodings > 0) read_decoded(text);
        encodings_ = outer;
    }

private:
    void read_inner(std::string text) {
        read(text, encodings_ - 1);
        wipe(text);
    }

    void read_decoded(std::string_view text) {
        if (text.find('%') != text.npos) read_inner(percent_decoded(text));
        if (text.find_first_of("\\\x1b") != text.npos) read_inner(unescaped(text));
    }

    // `text` has no minted token.
    void read_foreign(std::string_view text) {
        if (text.size() < foreign_token_bytes_min) return;
        offer(text);
        split(text, 0);
    }

    void split(std::string_view text, std::size_t level) {
        if (level == separators.size() || text.size() < foreign_token_bytes_min) return;
        std::string_view separated = text;
        if (level == padding_level) {  // of Base64, which belongs to the token
            separated = text.substr(0, text.find_last_not_of('=') + 1);
        }
        std::size_t begin = 0;
        for (std::size_t i = 0; i < separated.size(); ++i) {
            if (separator_levels[static_cast<unsigned char>(separated[i])] != level) continue;
            take_piece(text.substr(begin, i - begin), level);
            begin = i + 1;
        }
        begin == 0 ? split(text, level + 1) : take_piece(text.substr(begin), level);
    }

    void take_piece(std::string_view piece, std::size_t level) {
        if (piece.size() < foreign_token_bytes_min) return;
        offer(piece);
        split(piece, level + 1);
    }

    // A piece, and what it is without punctuation around it.
    void offer(std::string_view piece) {
        constexpr std::string_view punctuation = ".,;:!?*~";
        const std::string_view sentence =
            trimmed(piece, [&](char c) { return punctuation.find(c) != punctuation.npos; });
        const std::string_view core = without_punctuation(piece);
        offer_one(piece);
        if (sentence.size() != piece.size()) offer_one(sentence);
        if (core.size() != sentence.size()) offer_one(core);
    }

    void offer_one(std::string_view piece) {
        if (piece.size() < foreign_token_bytes_min) return;
        if (piece.size() <= token_bytes_max) visit_(piece, TokenForm::foreign);
        if (encodings_ == 0) return;
        if (piece.find('%') != piece.npos) {
            std::string decoded = percent_decoded(piece);
            const bool is_minted = inspect_token(decoded).has_value();
            if (decoded.size() <= token_bytes_max && decoded != piece)
                visit_(decoded, is_minted ? TokenForm::minted : TokenForm::foreign);
            wipe(decoded);
        }
        std::string text = text_in_base64(piece);
        if (!text.empty()) read_inner(std::move(text));
    }

    const TokenVisitor& visit_;
    int encodings_ = 0;  // that may still be undone
};

}  // namespace

void find_tokens(std::string_view text, const TokenVisitor& visit) {
    const std::string_view whole = without_blanks(text);
    if (whole.empty()) return;
    const bool is_minted = inspect_token(whole).has_value();
    if (whole.size() <= token_bytes_max)
        visit(whole, is_minted ? TokenForm::minted : TokenForm::foreign);
    if (is_minted) return;
    const std::string_view word = without_punctuation(whole);
    if (!word.empty() && word.size() < whole.size() && word.size() < foreign_token_bytes_min)
        visit(word, TokenForm::foreign);
    Finder(visit).read(whole, encodings_max);
}

std::vector<TokenStub> find_token_stubs(std::string_view text) {
    std::vector<TokenStub> stubs;
    for (std::size_t at = text.find('_'); at != text.npos; at = text.find('_', at + 1)) {
        if (auto stub = stub_around(text, at)) stubs.push_back(std::move(*stub));
    }
    return stubs;
}

bool has_mask(std::string_view text) {
    const auto is_there = [&](std::string_view mask) { return text.find(mask) != text.npos; };
    return std::ranges::any_of(secret_masks, is_there);
}

}}  // namespace keyledger::ledger
