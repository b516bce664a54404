#include "http/text/written_values.hpp"

#include "http/text/json_build.hpp"
#include "http/text/plain_words.hpp"
#include "http/text/written_time.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/limits.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

constexpr std::size_t thousands_digits = 3;

// The number is `whole`.`fraction` times ten to the `exponent`.
struct DecimalParts {
    std::string whole{}, fraction{};
    std::optional<std::uint64_t> exponent{};
    bool is_grouped = false;
};

std::string_view take_digit_run(std::string_view& text) {
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
    text.remove_prefix(digits.size());
    return digits;
}

bool may_lead_thousands(std::string_view digits) {
    return digits.size() <= thousands_digits && !digits.starts_with('0');
}

std::optional<DecimalParts> decimal_parts(std::string_view text) {
    DecimalParts parts{.whole = std::string(take_digit_run(text))};
    if (parts.whole.empty()) return {};
    // A single point or comma may be the decimal mark.
    if (text.find_first_of(" _'") == 0 ||
        (text.find_first_of(".,") == 0 && text.find_last_of(".,") > 0)) {
        if (!may_lead_thousands(parts.whole)) return {};
        parts.is_grouped = true;
        for (const char mark = text.front(); text.starts_with(mark);) {
            text.remove_prefix(1);
            const std::string_view group = take_digit_run(text);
            if (group.size() != thousands_digits) return {};
            parts.whole += group;
        }
    }
    if (text.find_first_of(".,") == 0) {
        text.remove_prefix(1);
        parts.fraction = take_digit_run(text);
        if (parts.fraction.empty()) return {};
    }
    if (text.empty()) return parts;
    if (text.find_first_of("eE") != 0) return {};
    parts.exponent = decimal_number(text.substr(text.find('+') == 1 ? 2 : 1));
    return parts.exponent ? std::optional(parts) : std::nullopt;
}

constexpr std::uint64_t millionths_in_whole = 1'000'000;

// Reads 0% to 100%, with up to four decimals.
std::optional<std::uint64_t> percent_in_millionths(std::string_view text) {
    text.remove_suffix(1);
    const std::size_t point = text.find('.');
    const std::string whole(text.substr(0, point));
    std::string decimals(point == text.npos ? "0" : text.substr(point + 1));
    if (!decimal_number(whole) || whole.size() > 3 || decimals.empty() || decimals.size() > 4 ||
        decimals.find_first_not_of("0123456789") != decimals.npos)
        return {};
    decimals.resize(4, '0');
    const std::uint64_t share = std::stoull(whole + decimals);
    if (share > millionths_in_whole) return {};
    return share;
}

struct WindowWords {
    WordList names;
    std::string_view of_quota, of_rate;
};

// A rate limit has no calendar, so it gets the longest month and year.
constexpr WindowWords window_words[] = {
    {" s sec second ", "1s", "1s"},
    {" min minute ", "1m", "1m"},
    {" h hour hourly ", "1h", "1h"},
    {" d day daily ", "day", "1d"},
    {" week weekly 1w ", "week", "7d"},
    {" month monthly 1mo ", "month", "31d"},
    {" year yearly annual annually 1y ", "year", "366d"},
};

}  // namespace

// Spreadsheets round to 1.23E+17 or 1.23457E+17, and printf to 1.23457e+17. People write 1.25e6.
bool is_rounded_number(std::string_view text) {
    if (text.find('+') == text.npos) return false;
    const std::optional<DecimalParts> parts = decimal_parts(without_blanks(text));
    if (!parts || parts->exponent <= parts->fraction.size()) return false;
    constexpr std::size_t double_digits = 15, spreadsheet_decimals = 2, printf_decimals = 5;
    const std::size_t decimals = parts->fraction.find_last_not_of('0') + 1;
    return parts->exponent > double_digits || decimals == printf_decimals ||
           (decimals >= spreadsheet_decimals && text.find('E') != text.npos);
}

Result<std::uint64_t, std::string> written_number(std::string_view text) {
    if (const std::optional<std::uint64_t> plain = decimal_number(text)) return *plain;
    const std::string tidy = tidied(without_blanks(text));
    const std::optional<DecimalParts> parts = decimal_parts(tidy);
    if (!parts) return "is not a whole number";
    if (is_rounded_number(tidy))
        return "may have been rounded by a spreadsheet: write all of its digits";
    const auto& [whole, fraction, exponent, is_grouped] = *parts;
    if (!exponent && !is_grouped && fraction.size() == thousands_digits &&
        may_lead_thousands(whole)) {
        return "could mean " + whole + fraction + " or have three decimals: write only digits";
    }
    constexpr std::uint64_t exponent_max = 19;
    if (exponent > exponent_max) return "is too large";
    if (fraction.find_first_not_of('0', exponent.value_or(0)) != std::string::npos)
        return "is not a whole number";
    std::string digits = whole + fraction;
    digits.resize(whole.size() + exponent.value_or(0), '0');
    if (const std::optional<std::uint64_t> number = decimal_number(digits)) return *number;
    return "is too large";
}

std::optional<bool> written_truth(std::string_view text) {
    constexpr WordList yes =
        " 1 t true y yes x on wahr ja j verdadero si s vrai oui o vero verdadeiro sim waar sant "
        "sand sann tosi prawda tak pravda ano igaz igen dogru doğru evet истина да ✓ ✔ ";
    constexpr WordList no =
        " 0 f false n no off falsch nein falso faux non nao onwaar nee falskt falsk usann nej nei "
        "epatosi fałsz falsz nie nepravda ne hamis nem yanlıs yanlis hayır hayir ложь нет ✗ ✘ ";
    if (text == "1.0" || text == "0.0") return text == "1.0";  // from a data frame
    const std::string word = plain_word(text);
    if (is_one_of(yes, word)) return true;
    return is_one_of(no, word) ? std::optional(false) : std::nullopt;
}

std::string written_plan(std::string_view text) {
    std::string slug = tidied(text);
    for (char& c : slug)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    // An empty slug would take the plan away.
    return slug.empty() ? std::string(text) : slug;
}

bool says_unrestricted(std::string_view text) {
    constexpr WordList words =
        " unlimited unrestricted nolimit infinite infinity inf ∞ any all na unbegrenzt ilimitado ";
    // A spreadsheet's #N/A is a failed look-up.
    if (text.empty() || is_digit(text.front()) || text.find('#') != text.npos) return false;
    return text == "-" || text == "*" || is_one_of(words, plain_word(text));
}

bool says_no_limit(std::string_view text) {
    return text == "-1" || text == "-1.0" || says_unrestricted(text);
}

std::optional<JsonValue> written_window(std::string_view text, LimitForm form) {
    text = without_blanks(text);
    // Case counts here, because 1M often means a month.
    if (parse_duration(text)) return json_text(std::string(text));
    const std::string word = case_folded(text);
    if (word == "never") return JsonValue{};
    for (const WindowWords& window : window_words) {
        if (is_one_of(window.names, word))
            return json_text(
                std::string(form == LimitForm::rate ? window.of_rate : window.of_quota));
    }
    return {};
}

JsonValue written_named_window(std::string_view text, const JsonValue& limit) {
    const LimitForm form = text_at(limit, "kind") == "rate" ? LimitForm::rate : LimitForm::quota;
    const JsonValue window = written_window(text, form).value_or(json_text(std::string(text)));
    return window.kind == JsonKind::null ? json_text("never") : window;
}

Result<JsonValue, std::string> written_limit(std::string_view text, LimitForm form) {
    if (says_no_limit(without_blanks(text))) return JsonValue{};
    const std::size_t slash = text.find('/');
    const std::uint64_t units = TRY(written_number(text.substr(0, slash)));
    JsonValue limit = json_object();
    add_member(limit, "limit", json_number(units));
    if (slash == text.npos) return limit;
    std::string_view window = text.substr(slash + 1);
    if (const std::size_t at = window.find('@'); form == LimitForm::quota && at != window.npos) {
        JsonValue anchor = TRY(written_time(window.substr(at + 1)));
        add_member(limit, "anchor", std::move(anchor));
        window = window.substr(0, at);
    }
    add_member(limit, "window",
               written_window(window, form).value_or(json_text(std::string(window))));
    return limit;
}

Result<std::uint64_t, std::string> written_overdraft(std::string_view text, std::uint64_t limit) {
    if (!text.ends_with('%')) return written_number(text);
    const std::optional<std::uint64_t> share = percent_in_millionths(text);
    if (!share) return "is not 0% to 100% with up to four decimals";
    if (limit == 0) return "is a percentage, and needs a limit beside it";
    const std::uint64_t whole = std::min(limit, quota_limit_max);
    // In two parts, because the product could overflow.
    const std::uint64_t units =
        whole / millionths_in_whole * *share +
        (whole % millionths_in_whole * *share + millionths_in_whole - 1) / millionths_in_whole;
    return std::min(units, overdraft_max);
}

}}  // namespace keyledger::http
