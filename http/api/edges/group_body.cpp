#include "http/api/edges/group_body.hpp"

#include "http/requests/common_fields.hpp"
#include "ledger/rules/edges.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {
namespace {

constexpr Duration group_grace_default = std::chrono::days(1),
                   group_grace_max = std::chrono::days(30);

std::vector<std::string> read_group_workspaces(const JsonField& field) {
    std::vector<std::string> slugs;
    for (const JsonField& item : field.items(1, group_workspaces_max)) {
        std::string slug = read_slug(item);
        if (slug.empty()) continue;
        if (std::ranges::count(slugs, slug) > 0) item.refuse(FieldProblem::duplicate_item);
        slugs.push_back(std::move(slug));
    }
    return slugs;
}

std::uint32_t read_disclosed(const JsonField& field) {
    constexpr std::array settings{Setting::name, Setting::owner, Setting::metadata};
    std::uint32_t disclose = 0;
    for (const JsonField& item : field.items(0, settings.size()))
        if (const auto word = item.word({"name", "owner", "metadata"}))
            disclose |= bit_of(settings.at(*word));
    return disclose;
}

// `ask` gets the members that a new group needs and a patch doesn't.
void read_group_members(Members& members, JsonField (Members::*ask)(std::string_view),
                        GroupBody& into) {
    const JsonField name = (members.*ask)("name"), slugs = (members.*ask)("workspaces");
    if (name) into.stated.name = read_identifier(name);
    if (slugs) into.stated.workspaces = read_group_workspaces(slugs);
    if (const JsonField disclose = members.given("disclose"))
        into.stated.disclose = read_disclosed(disclose.unless_null());
    read_remarks(members, into.remarks);
}

}  // namespace

Parsed<GroupBody> parse_new_group(std::string_view body) {
    return read_body<GroupBody>(body, [](Members& members, GroupBody& into) {
        read_group_members(members, &Members::required, into);
    });
}

Parsed<GroupBody> parse_group_patch(std::string_view body) {
    return read_body<GroupBody>(body, [](Members& members, GroupBody& into) {
        members.ignore({"id", "tokenId", "olderToken", "edges", "createdAt", "changedAt"});
        read_group_members(members, &Members::given, into);
        into.revision = read_revision(members);
    });
}

Parsed<GroupBody> parse_group_rotation(std::string_view body) {
    return read_body<GroupBody>(or_empty_object(body), [](Members& members, GroupBody& into) {
        into.stated.grace =
            members.given("grace").duration({}, group_grace_max).value_or(group_grace_default);
        if (const auto ends = members.given("end").word({"older", "current"}))
            into.stated.ends = static_cast<ChangeEdgeGroup::Ends>(*ends);
        read_remarks(members, into.remarks);
    });
}

}}  // namespace keyledger::http
