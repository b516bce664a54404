#pragma once
// The fields of a key (ledger/rules/key_fields.hpp), as members of the API's documents.

#include "ledger/rules/key_fields.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// How a person writes a value, in a flag or in the cell of a table.
enum class MemberForm : std::uint8_t { text, json, time, list, rate, quota, resource };

template <class Row>
constexpr MemberForm member_form(const Row& field) {
    using Value = Row::Value;
    if constexpr (std::is_same_v<Value, std::string> ||
                  std::is_same_v<Value, std::optional<KeyId>>) {
        return field.is_json ? MemberForm::json : MemberForm::text;
    } else if constexpr (std::is_same_v<Value, std::optional<Timestamp>>) {
        return MemberForm::time;
    } else if constexpr (std::is_same_v<Value, std::optional<RateLimit>>) {
        return MemberForm::rate;
    } else if constexpr (std::is_same_v<Value, std::optional<QuotaLimit>> ||
                         std::is_same_v<Value, std::optional<QuotaOverride>>) {
        return MemberForm::quota;
    } else if constexpr (std::is_same_v<Value, std::optional<Resource>>) {
        return MemberForm::resource;
    } else if constexpr (std::is_same_v<Value, std::optional<WorkloadTrust>>) {
        return MemberForm::json;
    } else {
        static_assert(std::is_same_v<Value, std::vector<typename Value::value_type>>,
                      "The type of this field needs a MemberForm.");
        return MemberForm::list;
    }
}

struct KeyMember : FieldFacts {
    MemberForm form = MemberForm::text;
};

// The fields that a request can set.
inline constexpr auto key_members = [] {
    std::array<KeyMember, std::popcount(all_settings & ~managed_settings)> members{};
    std::size_t count = 0;
    for_each_field([&](const auto& field) {
        if (!field.is_managed) members.at(count++) = KeyMember{field, member_form(field)};
    });
    return members;
}();

// Returns null if no field has this name in JSON.
constexpr const KeyMember* find_key_member(std::string_view name) {
    for (const KeyMember& member : key_members)
        if (member.name == name) return &member;
    return nullptr;
}

// Appends the names of all fields that the list lacks. Released output thus keeps its order, and
// a new field needs no entry.
inline std::vector<std::string_view> with_other_fields(std::vector<std::string_view> names) {
    for (const KeyMember& member : key_members)
        if (std::ranges::count(names, member.name) == 0) names.push_back(member.name);
    return names;
}

}}  // namespace keyledger::http
