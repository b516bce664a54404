#include "ledger/rules/key_fields.hpp"

#include <limits>

namespace keyledger { inline namespace ledger {
namespace {

// Converts to the type of any member, so that an aggregate's members can be counted.
struct AnyMember {
    template <class Member>
    operator Member() const {
        return {};
    }
};

template <class Aggregate, class... Members>
constexpr std::size_t count_members() {
    if constexpr (requires { Aggregate{Members{}..., AnyMember{}}; })
        return count_members<Aggregate, Members..., AnyMember>();
    else
        return sizeof...(Members);
}

constexpr bool is_misplaced_row(const FieldFacts& field) {
    return field_facts.at(static_cast<std::size_t>(field.setting)).name != field.name;
}

constexpr bool has_wrong_format(const FieldFacts& field) {
    return field.format < ledger_format_oldest || field.format > ledger_format_newest ||
           (field.format > ledger_format_oldest) != field.is_in(extension_settings);
}

static_assert(count_members<KeySettings>() == settings_count, "each member needs a row");
static_assert(settings_where(is_misplaced_row) == 0, "rows are in the order of Setting");
static_assert(settings_where(has_wrong_format) == 0, "each row needs the format that added it");
static_assert(settings_count < std::numeric_limits<std::uint32_t>::digits, "a set is 32 bits");

}  // namespace

StatedSettings stated(const KeySettings& settings) {
    StatedSettings result;
    for_each_field([&](const auto& field) { field.of(result) = field.of(settings); });
    return result;
}

void assign_settings(KeySettings& settings, const StatedSettings& from, std::uint32_t which) {
    for_each_field([&](const auto& field) {
        if (field.is_in(which)) field.of(settings) = plain_value(field.of(from));
    });
}

}}  // namespace keyledger::ledger
