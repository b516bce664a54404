#include "http/text/json_problem.hpp"

#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view blanks = " \t\r\n";
constexpr std::array<std::string_view, 7> typographic_quotes{"\u201c", "\u201d", "\u201e", "\u00ab",
                                                             "\u00bb", "\u2018", "\u2019"};

std::string line_at(std::string_view text, std::size_t at, std::uint64_t first_line) {
    const auto before = std::ranges::count(text.substr(0, at), '\n');
    return "line " + std::to_string(first_line + static_cast<std::uint64_t>(before));
}

bool begins_value(char c) {
    return std::string_view("\"{[-0123456789tfn").find(c) != std::string_view::npos;
}

std::string word_at(std::string_view text) {
    std::string_view word = text.substr(0, text.find_first_of(" \t\r\n,:[]{}\""));
    constexpr std::size_t shown_max = 20;
    if (word.empty() || word.size() > shown_max || !is_utf8(word)) word = text.substr(0, 1);
    return std::string(word);
}

// The parser stopped at `at`.
std::string syntax_problem(std::string_view text, std::size_t at, std::uint64_t first_line) {
    const std::string line = line_at(text, at, first_line);
    if (at >= text.size())
        return "ends too early, in " + line + ": a closing quotation mark or bracket is missing";
    const std::string_view rest = text.substr(at);
    const std::size_t last = text.substr(0, at).find_last_not_of(blanks);
    const char before = last == text.npos ? '\0' : text[last];
    const char c = rest.front();
    if ((c == '}' || c == ']') && before == ',')
        return "has an extra comma in " + line_at(text, last, first_line);
    const auto begins = [rest](std::string_view quote) { return rest.starts_with(quote); };
    if (c == '\'' || std::ranges::any_of(typographic_quotes, begins))
        return "has quotation marks other than \" in " + line;
    if (c == '/' || c == '#') return "has a comment in " + line + ", which JSON does not allow";
    if (c == '\r' || c == '\n') return "has a string without a closing quotation mark in " + line;
    const bool is_after_value =
        before != '\0' && std::string_view("{[,:").find(before) == text.npos;
    if (is_after_value && begins_value(c))
        return "lacks a comma or a colon after " + line_at(text, last, first_line) +
               (line == line_at(text, last, first_line) ? ", or in it" : "");
    return "is not valid JSON at `" + word_at(rest) + "` in " + line;
}

std::size_t number_in(const FieldFault& fault) {
    std::size_t number = 0;
    if (fault.arguments.empty()) return number;
    const std::string& text = fault.arguments.front();
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// Where the text stops being UTF-8.
std::size_t utf8_bytes(std::string_view text) {
    std::size_t good = 0;
    for (std::size_t end = text.find('\n'); end != text.npos; end = text.find('\n', end + 1)) {
        if (!is_utf8(text.substr(good, end - good))) break;
        good = end + 1;
    }
    return good;
}

}  // namespace

std::string json_problem(std::string_view text, const FaultList& faults, std::uint64_t first_line) {
    if (text.find_first_not_of(blanks) == text.npos) return "is empty";
    if (faults.empty()) return {};
    const FieldFault& fault = faults.all().front();
    switch (fault.problem) {
        case FieldProblem::not_utf8:
            return "is not UTF-8 in " + line_at(text, utf8_bytes(text), first_line) +
                   ": save it as UTF-8";
        case FieldProblem::too_deep:
            return "is nested deeper than " + std::to_string(number_in(fault)) + " levels";
        case FieldProblem::too_many_values:
            return "has more than " + std::to_string(number_in(fault)) + " values";
        case FieldProblem::duplicate_member:
            return "has " + fault.pointer + " twice";
        default:
            return syntax_problem(text, number_in(fault), first_line);
    }
}

}}  // namespace keyledger::http
