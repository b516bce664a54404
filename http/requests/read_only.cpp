#include "http/requests/read_only.hpp"

#include "ledger/base/time.hpp"

#include <algorithm>
#include <charconv>

namespace keyledger { inline namespace http {
namespace {

const JsonValue null;

const JsonValue& member_or_null(const JsonValue& object, std::string_view name) {
    const JsonValue* member = object.find(name);
    return member ? *member : null;
}

bool has_members_of(const JsonValue& left, const JsonValue& right) {
    return std::ranges::all_of(right.items, [&](const JsonValue& member) {
        return says_the_same(member_or_null(left, member.name), member);
    });
}

bool is_same_text(const std::string& left, const std::string& right) {
    if (left == right) return true;
    const std::optional<Timestamp> time = parse_rfc3339(left);
    return time && time == parse_rfc3339(right);
}

// 3, 3.0 and 3e0.
bool is_same_number(std::string_view left, std::string_view right) {
    const auto read = [](std::string_view text) {
        double number = 0;
        std::from_chars(text.data(), text.data() + text.size(), number);
        return number;
    };
    return left == right || read(left) == read(right);
}

}  // namespace

bool says_the_same(const JsonValue& left, const JsonValue& right) {
    if (left.kind != right.kind) return false;
    switch (left.kind) {
        case JsonKind::null:
            return true;
        case JsonKind::boolean:
            return left.truth == right.truth;
        case JsonKind::number:
            return is_same_number(left.text, right.text);
        case JsonKind::string:
            return is_same_text(left.text, right.text);
        case JsonKind::array:
            return std::ranges::is_permutation(left.items, right.items, says_the_same);
        case JsonKind::object:
            return has_members_of(left, right) && has_members_of(right, left);
    }
    return false;
}

void take_read_only(JsonValue& body, const JsonValue& current,
                    std::span<const ReadOnlyMember> members, const JsonField& place) {
    for (const ReadOnlyMember& member : members) {
        const JsonValue* value = body.find(member.name);
        if (!value) continue;
        if (!says_the_same(*value, member_or_null(current, member.name))) {
            std::vector<std::string> arguments;
            if (!member.instead.empty()) arguments.emplace_back(member.instead);
            place.member(member.name).refuse(member.problem, std::move(arguments));
        }
        std::erase_if(body.items, [&](const JsonValue& item) { return item.name == member.name; });
    }
}

std::optional<std::uint64_t> take_revision(JsonValue& body, FaultList& faults) {
    constexpr std::string_view name = "revision";
    const JsonField root(body, faults);
    const auto revision = root.member(name).unless_null().whole_number(0, UINT64_MAX);
    std::erase_if(body.items, [&](const JsonValue& item) { return item.name == name; });
    return revision;
}

}}  // namespace keyledger::http
