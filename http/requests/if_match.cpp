#include "http/requests/if_match.hpp"

#include "http/wire/allowed_characters.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <string_view>

namespace keyledger { inline namespace http {
namespace {

struct EntityTag {
    bool weak = false;
    std::string_view text;  // between the quotes
};

// Cuts the next tag off the list, with the comma behind it. Nothing if none stands there.
std::optional<EntityTag> next_tag(std::string_view& list) {
    EntityTag tag;
    tag.weak = list.starts_with("W/");
    if (tag.weak) list.remove_prefix(2);
    const std::size_t end = list.starts_with('"') ? list.find('"', 1) : list.npos;
    if (end == list.npos) return std::nullopt;
    tag.text = list.substr(1, end - 1);
    list = trimmed(list.substr(end + 1));
    if (!list.empty() && !list.starts_with(',')) return std::nullopt;
    return tag;
}

std::optional<std::uint64_t> revision_of(const EntityTag& tag) {
    std::uint64_t revision = 0;
    const char* const end = tag.text.data() + tag.text.size();
    const auto [stop, error] = std::from_chars(tag.text.data(), end, revision);
    if (tag.weak || error != std::errc{} || stop != end) return std::nullopt;
    return revision;
}

// Adds what the list names; false if it is malformed or names nothing.
bool read_list(std::string_view list, IfMatch& condition) {
    bool named = false;
    for (;;) {
        // A list may have empty elements.
        while (list.starts_with(',')) list = trimmed(list.substr(1));
        if (list.empty()) return named;
        const std::optional<EntityTag> tag = next_tag(list);
        if (!tag) return false;
        named = true;
        if (const auto revision = revision_of(*tag)) condition.revisions.push_back(*revision);
    }
}

}  // namespace

bool IfMatch::allows(std::uint64_t revision) const {
    return any || std::ranges::find(revisions, revision) != revisions.end();
}

std::uint64_t IfMatch::revision_for(std::optional<std::uint64_t> current) const {
    assert(!revisions.empty());
    return current && allows(*current) ? *current : revisions.front();
}

std::optional<IfMatch> parse_if_match(const Request& request) {
    IfMatch condition;
    const std::size_t fields = header_count(request, "If-Match");
    if (fields == 0 || (fields == 1 && header(request, "If-Match") == "*")) return condition;
    condition.any = false;
    for (const Header& field : request.headers) {
        if (!equal_ignoring_case(field.name, "If-Match")) continue;
        if (!read_list(field.value, condition)) return std::nullopt;
    }
    return condition;
}

}}  // namespace keyledger::http
