#include "http/api/edges/group_body.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/rules/edges.hpp"

#include <algorithm>
#include <array>
#include <limits>

namespace keyledger { inline namespace http {
namespace {

constexpr Duration group_grace_default = std::chrono::days(1),
                   group_grace_max = std::chrono::days(30);

std::vector<std::string> read_group_workspaces(const JsonValue& value, const Place& place,
                                               FaultNotes& notes) {
    std::vector<std::string> slugs;
    const auto* const items = read_array(value, place, notes, 1, group_workspaces_max);
    for (std::size_t i = 0; items && i < items->size(); ++i) {
        const Place at(place, i);
        const auto slug = read_shaped((*items)[i], at, notes, is_slug, FieldProblem::not_a_slug);
        if (!slug) continue;
        if (std::ranges::count(slugs, *slug) > 0) notes.add(at, FieldProblem::duplicate_item);
        slugs.push_back(*slug);
    }
    return slugs;
}

std::uint32_t read_disclosed(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind == JsonKind::null) return 0;
    constexpr std::array settings{Setting::name, Setting::owner, Setting::metadata};
    std::uint32_t disclose = 0;
    const auto* const items = read_array(value, place, notes, 0, settings.size());
    for (std::size_t i = 0; items && i < items->size(); ++i) {
        const auto word = read_word((*items)[i], {place, i}, notes, {"name", "owner", "metadata"});
        if (word) disclose |= bit_of(settings.at(*word));
    }
    return disclose;
}

void read_group_members(const Members& members, FaultNotes& notes, GroupBody& into) {
    if (const JsonValue* name = members.given("name")) {
        into.stated.name =
            read_shaped(*name, members.at("name"), notes, is_name, FieldProblem::not_a_name);
    }
    if (const JsonValue* slugs = members.given("workspaces"))
        into.stated.workspaces = read_group_workspaces(*slugs, members.at("workspaces"), notes);
    if (const JsonValue* disclose = members.given("disclose"))
        into.stated.disclose = read_disclosed(*disclose, members.at("disclose"), notes);
    read_remarks(members, notes, into.remarks);
}

}  // namespace

Parsed<GroupBody> parse_new_group(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, GroupBody& into) {
        const Place root;
        const Members members(json, root, notes,
                              {"name", "workspaces", "disclose", "reason", "force"});
        members.required("name");
        members.required("workspaces");
        read_group_members(members, notes, into);
    };
    return read_body<GroupBody>(body, read);
}

Parsed<GroupBody> parse_group_patch(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, GroupBody& into) {
        const Place root;
        const Members members(json, root, notes,
                              {"name", "workspaces", "disclose", "revision", "reason", "force",
                               "id", "tokenId", "olderToken", "edges", "createdAt", "changedAt"});
        read_group_members(members, notes, into);
        if (const JsonValue* revision = members.optional("revision")) {
            into.revision = read_whole_number(*revision, members.at("revision"), notes, 0,
                                              std::numeric_limits<std::uint64_t>::max());
        }
    };
    return read_body<GroupBody>(body, read);
}

Parsed<GroupBody> parse_group_rotation(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, GroupBody& into) {
        const Place root;
        const Members members(json, root, notes, {"grace", "reason", "force"});
        std::optional<Duration> grace;
        if (const JsonValue* given = members.given("grace"))
            grace = read_duration(*given, members.at("grace"), notes, {}, group_grace_max);
        into.stated.grace = grace.value_or(group_grace_default);
        read_remarks(members, notes, into.remarks);
    };
    return read_body<GroupBody>(body.empty() ? "{}" : body, read);
}

}}  // namespace keyledger::http
