#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/cli/completion_parts.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/settings/settings_table.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace keyledger::completion_test { namespace {

// As roff has it, where a hyphen is a minus.
std::string in_roff(std::string text) {
    for (std::size_t at = 0; (at = text.find('-', at)) != text.npos; at += 2) text.insert(at, "\\");
    return text;
}

std::string last_word(const CommandRow& row) {
    return std::string(row.words.substr(row.words.rfind(' ') + 1));
}

TEST_CASE("the scripts of all shells know every command and flag") {
    const std::string bash = bash_completion(commands_table()),
                      zsh = zsh_completion(commands_table()),
                      fish = fish_completion(commands_table());
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        CHECK(bash.find("\"" + std::string(row.words)) != bash.npos);
        CHECK(zsh.find(" '" + last_word(row) + ":") != zsh.npos);
        CHECK(fish.find(" -a " + last_word(row) + " -d ") != fish.npos);
        for (const CompletedFlag& flag : completed_flags(row)) {
            INFO(flag.name);
            CHECK(bash.find("--" + flag.name) != bash.npos);
            CHECK(zsh.find("'*--" + flag.name) != zsh.npos);
            std::string condition = "__keyledger_runs " + std::string(row.words);
            for (const CommandRow& below : commands_table())
                if (below.words.starts_with(std::string(row.words) + " "))
                    condition += "; and not __keyledger_runs " + std::string(below.words);
            CHECK(fish.find("'" + condition + "' -l " + flag.name) != fish.npos);
        }
    }
}

TEST_CASE("a flag whose value is one of some words has these") {
    const auto flags = completed_flags(*find_command(commands_table(), "serve"));
    const auto level = std::ranges::find(flags, "log-level", &CompletedFlag::name);
    REQUIRE(level != flags.end());
    CHECK(std::ranges::count(level->words, "warning") == 1);
    const auto data = std::ranges::find(flags, "data", &CompletedFlag::name);
    REQUIRE(data != flags.end());
    CHECK(names_file(*data));
}

TEST_CASE("the manual has every command, flag and setting") {
    const std::string page = man_page(commands_table());
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        CHECK(page.find(".SS keyledger " + in_roff(std::string(row.words))) != page.npos);
        for (const CommandFlag& flag : flags_of(row))
            CHECK(page.find("\\-\\-" + in_roff(std::string(flag.name)) + "\\fR") != page.npos);
    }
    for (const SettingRow& setting : settings_table()) {
        INFO(setting.name);
        CHECK(page.find("\\fB\\-\\-" + in_roff(flag_of(setting)) + "\\fR") != page.npos);
    }
}

}}  // namespace keyledger::completion_test
