#include "ledger/rules/key_fields.hpp"

#include "ledger/policy/key_change.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/node_formats.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace keyledger {
namespace {

KeySettings settings_with_only(std::uint32_t which) {
    KeySettings settings;
    for_each_field([&](const auto& field) {
        if (!field.is_in(which)) return;
        auto& value = field.of(settings);
        if constexpr (requires { value.emplace(); })
            value.emplace();
        else
            value.resize(1);
    });
    // Any origin but a web page's needs a newer format than the field does.
    for (std::string& origin : settings.allowed_origins) origin = "https://example.com";
    return settings;
}

template <class Text>
std::vector<const void*> addresses_by_row(const BasicKeySettings<Text>& settings) {
    std::vector<const void*> addresses;
    for_each_field([&](const auto& field) { addresses.push_back(&field.of(settings)); });
    return addresses;
}

}  // namespace

TEST_CASE("the table of fields names the members in their order, under distinct names") {
    const KeySettings of_key;
    const StatedSettings of_event;
    CHECK(std::ranges::is_sorted(addresses_by_row(of_key)));
    CHECK(std::ranges::is_sorted(addresses_by_row(of_event)));
    std::set<std::string_view> names{""}, flags{""};
    for (const FieldFacts& field : field_facts) {
        CHECK(names.insert(field.name).second);
        CHECK(flags.insert(field.flag).second == !field.is_managed);
    }
}

TEST_CASE("each field is stated, compared and changed on its own") {
    const KeySettings full = settings_with_only(all_settings);
    for (const FieldFacts& field : field_facts) {
        INFO(field.name);
        const std::uint32_t bit = bit_of(field.setting);
        const KeySettings one = settings_with_only(bit);
        CHECK(present_settings(stated(one)) == bit);
        CHECK(difference({}, one).changed == bit);
        CHECK(changed_settings({}, difference({}, full, bit)) == one);
        CHECK(changed_settings(full, difference(one, {})) == settings_with_only(~bit));
    }
}

TEST_CASE("setting or clearing a field needs the format in its row") {
    for (const FieldFacts& field : field_facts) {
        INFO(field.name);
        const KeySettings one = settings_with_only(bit_of(field.setting));
        KeyCreated created;
        created.settings = stated(one);
        CHECK(format_of(EventBody(created)) == field.format);
        for (const KeyChanged& changed : {difference({}, one), difference(one, {})})
            CHECK(format_of(changed) == std::max(field.format, field.change_format));
    }
}

TEST_CASE("an erasure can clear only personal fields") {
    KeySettings settings = settings_with_only(all_settings);
    evolve(settings, ErasedKey{.key = {}, .lost = all_settings});
    CHECK(settings == settings_with_only(~personal_settings));
}

}  // namespace keyledger
