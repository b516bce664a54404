#include "http/text/key_members.hpp"

#include "http/import/import_columns.hpp"
#include "http/reports/key_reports.hpp"
#include "tools/keyledger/api/api_failure.hpp"
#include "tools/keyledger/api/request_body.hpp"
#include "tools/keyledger/program/commands_table.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger::key_members_test {

TEST_CASE("the flag of each field sets its member, and errors in the member name the flag") {
    for (const KeyMember& member : key_members) {
        const std::string name(member.name), flag = "--" + std::string(member.flag);
        INFO(name);
        const std::string value = member.form == MemberForm::json ? "{}" : "5/1h";
        const ParsedCommandLine parsed =
            parse_command_line(commands_table(), {"keys", "update", "key", flag, value});
        REQUIRE(parsed.problem.empty());
        RequestBody body(parsed.line);
        body.key_settings();
        CHECK(body.problem().empty());
        CHECK(body.text().starts_with("{\"" + name + "\":"));
        CHECK(flag_at(parsed.line, "/" + name) == flag);
        CHECK(takes_flag(*find_command(commands_table(), "keys create"), member.flag) ==
              (member.setting != Setting::trust));
    }
}

TEST_CASE("each field is imported from a column of its own name") {
    for (const KeyMember& member : key_members)
        if (member.setting != Setting::trust)
            CHECK(field_text(use_of_column(member.name)) == member.name);
}

TEST_CASE("the inventory has every field but the metadata") {
    const JsonValue item = inventory_item(json_object(), {});
    for (const KeyMember& member : key_members) {
        INFO(member.name);
        CHECK((item.find(member.name) == nullptr) == (member.setting == Setting::metadata));
    }
}

TEST_CASE("fields that a list lacks are appended to it") {
    const auto names = with_other_fields({"id", "owner"});
    REQUIRE(names.size() == key_members.size() + 1);
    CHECK(names[0] == "id");
    CHECK(names[1] == "owner");
    CHECK(names[2] == "name");
}

}  // namespace keyledger::key_members_test
