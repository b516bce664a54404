#include "http/door/recorded_read.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t read_filter_bytes_max = 1000;

// What pages differ in, and what the event has members for.
constexpr std::array<std::string_view, 9> left_out{"from", "limit", "cursor", "since",    "until",
                                                   "asOf", "at",    "key",    "workspace"};
// A filter can never be erased, so the values of all other parameters are hidden, also of new ones.
// clang-format off
constexpr auto impersonal = std::to_array<std::string_view>(
    {"account", "actor", "checks", "counts", "covers", "environment", "expiresBefore", "follow",
     "forged", "format", "order", "origin", "personal", "progress", "proof", "resource",
     "rotatedBefore", "scope", "scopes", "secret", "sessions", "status", "type", "unusedSince",
     "uses", "fullAccess", "hasAccount", "neverExpires", "overLifetime", "refused", "denied",
     "useUnknownSince", "ageUnknownSince", "countOnly"});
// clang-format on

// So many letters, digits and underscores in a row may be a credential in the wrong place: an event
// keeps what it says for ever. An id of a key has 30.
constexpr std::size_t run_max = 31;

bool may_hide_a_token(std::string_view value) {
    std::size_t run = 0;
    for (const char character : value) {
        const bool goes_on =
            character == '_' || std::isalnum(static_cast<unsigned char>(character)) != 0;
        run = goes_on ? run + 1 : 0;
        if (run > run_max) return true;
    }
    return false;
}

std::string filter_of(const QueryReader& query) {
    std::vector<std::pair<std::string, std::string>> parameters = query.parameters();
    std::ranges::sort(parameters);
    std::string filter;
    for (const auto& [name, value] : parameters) {
        if (std::ranges::find(left_out, name) != left_out.end()) continue;
        if (!filter.empty()) filter += '&';
        const bool is_hidden = std::ranges::find(impersonal, name) == impersonal.end() ||
                               value.find('@') != value.npos || may_hide_a_token(value);
        filter += name + '=' + (is_hidden ? "*" : value);
    }
    if (filter.size() > read_filter_bytes_max) filter = "other";
    return filter;
}

}  // namespace

HistoryRead recorded_read(const Tables& tables, const QueryReader& query, const HistoryView& view) {
    HistoryRead read;
    read.route = view.route;
    read.of_key = view.of_key;
    read.filter = filter_of(query);
    read.from = view.from;
    read.until = view.until;
    read.events = view.events;
    // An unknown slug could be anything, such as a token pasted by mistake.
    const ReadGuard reading = tables.read();
    if (tables.find_workspace(view.of_workspace)) read.of_workspace = view.of_workspace;
    return read;
}

}}  // namespace keyledger::http
