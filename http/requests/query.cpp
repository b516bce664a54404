#include "http/requests/query.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <charconv>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t segments_usual = 4;

enum class Plus : std::uint8_t { stays, is_a_blank };

int hex_digit(char character) {
    if (character >= '0' && character <= '9') return character - '0';
    if (character >= 'a' && character <= 'f') return character - 'a' + 10;
    if (character >= 'A' && character <= 'F') return character - 'A' + 10;
    return -1;
}

std::optional<std::string> decoded(std::string_view text, Plus plus) {
    std::string out;
    out.reserve(text.size());
    for (std::size_t i = 0; i < text.size(); ++i) {
        char character = text[i];
        if (character == '%') {
            const int high = i + 1 < text.size() ? hex_digit(text[i + 1]) : -1;
            const int low = i + 2 < text.size() ? hex_digit(text[i + 2]) : -1;
            if (high < 0 || low < 0) return std::nullopt;
            character = static_cast<char>(high * 16 + low);
            i += 2;
        } else if (character == '+' && plus == Plus::is_a_blank) {
            character = ' ';
        }
        if (character == '\0') return std::nullopt;
        out.push_back(character);
    }
    if (!is_utf8(out)) return std::nullopt;
    return out;
}

std::optional<std::uint64_t> parse_digits(std::string_view text) {
    std::uint64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, number);
    if (text.empty() || read.ec != std::errc() || read.ptr != end) return std::nullopt;
    return number;
}

// No moment has a blank in it: where one stands, a '+' was not escaped.
std::string with_plus(std::string text) {
    std::ranges::replace(text, ' ', '+');
    return text;
}

std::optional<AskedMoment> parse_asked(std::string_view text, Timestamp now) {
    const std::size_t sign = text.find('@');
    if (sign == std::string_view::npos) {
        const std::optional<Moment> moment = parse_moment(text, now, TimeRole::past);
        if (!moment) return std::nullopt;
        return std::visit([](const auto& one) { return AskedMoment(one); }, *moment);
    }
    const std::optional<std::uint64_t> seq = parse_digits(text.substr(0, sign));
    const auto at = parse_time(text.substr(sign + 1), now, TimeRole::past);
    if (!seq || !at) return std::nullopt;
    return JudgedEvent{*seq, *at};
}

}  // namespace

std::vector<std::string_view> segments_of(std::string_view path) {
    std::vector<std::string_view> segments;
    segments.reserve(segments_usual);
    while (!path.empty()) {
        path.remove_prefix(1);
        const std::size_t slash = path.find('/');
        segments.push_back(path.substr(0, slash));
        path = slash == std::string_view::npos ? std::string_view{} : path.substr(slash);
    }
    return segments;
}

std::optional<std::string> decoded_segment(std::string_view segment) {
    return decoded(segment, Plus::stays);
}

QueryReader::QueryReader(std::string_view query, std::initializer_list<std::string_view> known,
                         Unknown unknown) {
    while (!query.empty() && !faults_.full()) {
        const std::size_t end = std::min(query.find('&'), query.size());
        const std::string_view pair = query.substr(0, end);
        query.remove_prefix(std::min(end + 1, query.size()));
        if (pair.empty()) continue;
        const std::size_t equals = std::min(pair.find('='), pair.size());
        const std::string_view raw_value = pair.substr(std::min(equals + 1, pair.size()));
        const std::optional<std::string> name = decoded(pair.substr(0, equals), Plus::is_a_blank);
        std::optional<std::string> value = decoded(raw_value, Plus::is_a_blank);
        const bool is_known =
            name && std::ranges::find(known, std::string_view(*name)) != known.end();
        if (!is_known && unknown == Unknown::ignored) continue;
        if (!name) {
            add_fault("", FieldProblem::malformed_escape);
        } else if (!is_known) {
            add_fault(*name, FieldProblem::unknown_parameter);
        } else if (find(*name)) {
            add_fault(*name, FieldProblem::repeated_parameter);
        } else if (!value) {
            add_fault(*name, FieldProblem::malformed_escape);
        } else {
            parameters_.emplace_back(*name, *std::move(value));
            if (equals == pair.size()) bare_.push_back(*name);
        }
    }
}

const std::string* QueryReader::find(std::string_view name) const {
    const auto found = std::ranges::find_if(
        parameters_, [&](const auto& parameter) { return parameter.first == name; });
    return found == parameters_.end() ? nullptr : &found->second;
}

std::optional<std::string> QueryReader::text(std::string_view name, std::size_t characters_max) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    // A blank owner would select the keys that have none.
    if (value->empty() || (name == "owner" && tidied(*value).empty()))
        add_fault(name, FieldProblem::empty_text);
    else if (characters_in(*value) > characters_max) {
        add_fault(name, FieldProblem::too_long, {std::to_string(characters_max)});
    } else {
        return *value;
    }
    return std::nullopt;
}

std::optional<std::uint64_t> QueryReader::whole_number(std::string_view name, std::uint64_t least,
                                                       std::uint64_t greatest) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    const bool digits =
        !value->empty() && value->find_first_not_of("0123456789") == std::string::npos;
    const std::optional<std::uint64_t> number = parse_digits(*value);
    if (!digits)
        add_fault(name, FieldProblem::not_a_whole_number);
    else if (!number || *number < least || *number > greatest) {
        add_fault(name, FieldProblem::out_of_range,
                  {std::to_string(least), std::to_string(greatest)});
    } else {
        return number;
    }
    return std::nullopt;
}

std::optional<bool> QueryReader::boolean(std::string_view name) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    if (std::ranges::contains(bare_, name) || *value == "true") return true;
    if (*value == "false") return false;
    add_fault(name, FieldProblem::not_a_boolean);
    return std::nullopt;
}

std::optional<Timestamp> QueryReader::time(std::string_view name, Timestamp now, TimeRole role) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    const std::optional<Timestamp> time = parse_time(with_plus(*value), now, role);
    if (!time) add_fault(name, FieldProblem::not_a_time);
    // Six minutes in place of six months would list almost every key as one to revoke.
    if ((name == "unusedSince" || name == "rotatedBefore" || name == "expiresBefore" ||
         name.ends_with("UnknownSince")) &&
        may_mean_months(with_plus(*value))) {
        add_fault(name, FieldProblem::minutes_or_months);
        return std::nullopt;
    }
    return time;
}

std::optional<AskedMoment> QueryReader::moment(std::string_view name, Timestamp now) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    const std::optional<AskedMoment> moment = parse_asked(with_plus(*value), now);
    if (!moment) add_fault(name, FieldProblem::not_a_moment);
    return moment;
}

std::optional<std::size_t> QueryReader::word(std::string_view name,
                                             std::initializer_list<std::string_view> words) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    const auto* found = std::ranges::find(words, std::string_view(*value));
    if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
    refuse_word(name, words);
    return std::nullopt;
}

std::vector<std::size_t> QueryReader::words(std::string_view name,
                                            std::initializer_list<std::string_view> words) {
    std::vector<std::size_t> places;
    for (const std::string& item : list(name)) {
        const auto* found = std::ranges::find(words, std::string_view(item));
        if (found == words.end()) {
            refuse_word(name, words);
            return {};
        }
        places.push_back(static_cast<std::size_t>(found - words.begin()));
    }
    return places;
}

void QueryReader::refuse_word(std::string_view name,
                              std::initializer_list<std::string_view> words) {
    std::string allowed;
    for (const std::string_view one : words) {
        if (!allowed.empty()) allowed += ", ";
        allowed += one;
    }
    add_fault(name, FieldProblem::not_one_of, {std::move(allowed)});
}

std::optional<Resource> QueryReader::resource(std::string_view name) {
    const std::string* value = find(name);
    if (!value) return std::nullopt;
    const std::size_t slash = value->find('/');
    const bool is_whole =
        slash != std::string::npos && is_name(value->substr(0, slash)) && slash + 1 < value->size();
    if (!is_whole) {
        add_fault(name, FieldProblem::not_a_resource);
        return std::nullopt;
    }
    return Resource{.kind = value->substr(0, slash), .id = value->substr(slash + 1)};
}

std::vector<std::string> QueryReader::list(std::string_view name) const {
    std::vector<std::string> items;
    const std::string* value = find(name);
    if (!value) return items;
    for (std::size_t first = 0; first <= value->size();) {
        const std::size_t end = std::min(value->find(',', first), value->size());
        items.push_back(value->substr(first, end - first));
        first = end + 1;
    }
    return items;
}

std::vector<std::string> QueryReader::scopes(std::string_view name) {
    std::vector<std::string> scopes = list(name);
    if (scopes.size() > scopes_per_key_max) {
        add_fault(name, FieldProblem::too_many_items, {std::to_string(scopes_per_key_max)});
    } else if (!std::ranges::all_of(scopes, is_scope)) {
        add_fault(name, FieldProblem::not_a_scope);
    }
    return scopes;
}

void QueryReader::add_fault(std::string_view name, FieldProblem problem,
                            std::vector<std::string> arguments) {
    faults_.add(std::string(name), problem, std::move(arguments), FaultPlace::query);
}

}}  // namespace keyledger::http
