#include "tools/keyledger/leaks/leaked_text.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/values/token_finder.hpp"
#include "ledger/values/token_text.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t line_bytes_max = 64 * 1024;
// What two pieces of a line have in common where no separator is near its cut, so that no token is
// cut in two: the longest one, percent-encoded.
constexpr std::size_t overlap_bytes = 3 * 512;
constexpr std::string_view separators = " \t\",;'";

constexpr std::size_t listed_token_bytes_min = 8;  // a shorter word is a command, or a brace

constexpr std::string_view digest_prefix = "sha256:";
constexpr std::size_t digest_digits = 64;

std::string_view trimmed(std::string_view text, std::string_view of) {
    const std::size_t begin = text.find_first_not_of(of);
    if (begin == text.npos) return {};
    return text.substr(begin, text.find_last_not_of(of) - begin + 1);
}

// "NAME=value", as in a shell and in .env files.
bool is_assignment(std::string_view word) {
    constexpr CharacterSet name_characters = letters_digits_and("_.-");
    const std::size_t sign = word.find('=');
    const std::size_t value = word.find_first_not_of('=', std::min(sign, word.size()));
    return sign != word.npos && sign > 0 && value != word.npos &&
           are_all_in(name_characters, word.substr(0, sign));
}

// The token, if somebody who lists tokens would write this line: a single word, quoted perhaps.
std::string_view listed_word(std::string_view line) {
    constexpr CharacterSet letters_and_digits = letters_digits_and("");
    const std::string_view word = trimmed(line, "\"'`,;()[]{}<>");
    const bool is_word =
        word.find_first_of(" \t\"'`[]{}<>,;") == word.npos &&
        std::ranges::any_of(word, [&](char c) { return is_in(letters_and_digits, c); });
    const bool is_syntax =
        word.ends_with(':') || word.find("://") != word.npos || is_assignment(word);
    return is_word && !is_syntax ? word : std::string_view();
}

void find_digests(std::string_view line, std::vector<Digest>& found) {
    for (std::size_t at = line.find(digest_prefix); at != line.npos;
         at = line.find(digest_prefix, at + 1)) {
        const auto bytes = from_hex(line.substr(at + digest_prefix.size(), digest_digits));
        const auto digest = bytes ? digest_from_bytes(*bytes) : std::nullopt;
        if (digest) found.push_back(*digest);
    }
}

}  // namespace

LeakedLine read_leaked_line(std::string_view line) {
    LeakedLine result;
    line = without_blanks(line);
    find_digests(line, result.certain);
    if (!result.certain.empty() && line.size() == digest_prefix.size() + digest_digits) {
        result.form = LineForm::digest;
        return result;
    }
    const bool has_words = line.find_first_of(" \t") != line.npos;
    std::set<Digest> seen;
    find_tokens(line, [&](std::string_view token, TokenForm form) {
        if (has_words && token.size() == line.size()) return;  // no token has blanks
        const Digest digest = digest_of_token(token);
        if (!seen.insert(digest).second) return;
        (form == TokenForm::minted ? result.certain : result.possible).push_back(digest);
        (form == TokenForm::minted ? result.minted : result.words).emplace_back(token);
    });
    result.stubs = find_token_stubs(line);
    for (const std::string& token : find_derived_tokens(line)) {
        if (auto claims = parse_derived_claims(claims_part(token)))
            result.derived.push_back(*std::move(claims));
    }
    if (!result.certain.empty() || !result.derived.empty()) return result;
    const std::string_view word = listed_word(line);
    const bool is_digest = trimmed(line, "\"'`,;").starts_with(digest_prefix);
    // A masked token has a message of its own.
    const bool is_no_token =
        word.size() >= listed_token_bytes_min && !has_mask(word) && !can_be_token(word);
    if (is_digest || is_no_token || (!word.empty() && line.size() > token_bytes_max))
        result.form = LineForm::malformed;
    else if (!word.empty())
        result.form = word.size() < listed_token_bytes_min ? LineForm::word : LineForm::token;
    return result;
}

bool can_be_sent(std::string_view word) {
    const auto is_blank = [](unsigned char c) { return c <= ' '; };
    return std::ranges::none_of(word, is_blank) && is_utf8(word);
}

std::optional<std::string_view> LeakedText::take_line() {
    std::size_t end = buffer_.find(line_end_, begin_);
    while (end == buffer_.npos && buffer_.size() - begin_ < line_bytes_max && !at_end_) {
        buffer_.erase(0, std::exchange(begin_, 0));
        const std::size_t searched = buffer_.size();
        at_end_ = !text_.read(buffer_, line_bytes_max);
        end = buffer_.find(line_end_, searched);
    }
    if (number_ == 0 && end == buffer_.npos) {
        end = buffer_.find('\r');
        if (end != buffer_.npos) line_end_ = '\r';
    }
    const std::string_view rest = std::string_view(buffer_).substr(begin_);
    if (rest.empty()) return std::nullopt;
    if (ends_line_) ++number_;
    if (end != buffer_.npos && end - begin_ <= line_bytes_max) {
        begin_ = end + 1;
        ends_line_ = true;
        return rest.substr(0, rest.find(line_end_));
    }
    if (at_end_ && rest.size() <= line_bytes_max) {
        begin_ = buffer_.size();
        return rest;
    }
    ends_line_ = false;
    const std::string_view piece = rest.substr(0, line_bytes_max);
    const std::size_t cut = piece.find_last_of(separators);
    const bool is_far = cut == piece.npos || cut < line_bytes_max / 2;
    begin_ += is_far ? piece.size() - overlap_bytes : cut + 1;
    return is_far ? piece : piece.substr(0, cut);
}

std::optional<LeakedLine> LeakedText::next() {
    while (const std::optional<std::string_view> text = take_line()) {
        // The pieces of a long line may overlap, or lack the separator between them.
        const std::string_view taken(text->data(), buffer_.data() + begin_);
        report_.read(ends_line_ ? *text : taken, number_);
        if (without_blanks(*text).empty()) continue;
        LeakedLine line = read_leaked_line(*text);
        line.is_of_report = report_.is_report() || report_.is_binary();
        if (line.is_of_report && line.form != LineForm::digest) line.form = LineForm::text;
        line.number = number_;
        return line;
    }
    return std::nullopt;
}

}}  // namespace keyledger::tools
