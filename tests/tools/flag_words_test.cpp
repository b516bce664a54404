// These properties go through the command table, so they cover every new command and flag.

#include "tests/support/randomness.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/settings/settings_table.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <set>
#include <sstream>

namespace keyledger::flag_words_test { namespace {

using Words = std::vector<std::string>;

struct Flag {
    std::string name;
    std::string spelling;
    bool takes_value;
};

std::vector<Flag> all_flags(const CommandRow& row) {
    std::vector<Flag> flags;
    for (const CommandFlag& flag : flags_of(row)) {
        const std::string name(flag.name);
        flags.push_back({name, "--" + name, !flag.value.empty()});
        if (flag.letter != 0) flags.push_back({name, {'-', flag.letter}, !flag.value.empty()});
    }
    for (const SettingRow& setting : settings_table()) {
        if (row.settings && has_flag(setting, *row.settings))
            flags.push_back({flag_of(setting), "--" + flag_of(setting), !setting.value.empty()});
    }
    return flags;
}

// Parses the command with these flags, followed by its required arguments.
ParsedCommandLine parse(const CommandRow& row, const Words& flags) {
    Words words;
    std::string word;
    for (std::istringstream rest{std::string(row.words)}; rest >> word;) words.push_back(word);
    words.insert(words.end(), flags.begin(), flags.end());
    for (std::istringstream rest{std::string(row.argument)}; rest >> word;) {
        if (!word.starts_with('[')) words.emplace_back("argument");
    }
    return parse_command_line({&row, 1}, words);
}

ParsedCommandLine parse(const Words& words) {
    return parse_command_line(commands_table(), words);
}

std::map<std::string, Words> values_in(const CommandLine& line) {
    std::map<std::string, Words> values = line.flags;
    for (const FlagValue& setting : line.settings) values[setting.flag] = setting.values;
    return values;
}

// Gives the command all its flags, one of them with an empty value.
void check_empty_value(const CommandRow& row, const Flag& empty) {
    Words words;
    std::map<std::string, Words> expected{{empty.name, {""}}};
    for (const Flag& flag : all_flags(row)) {
        if (flag.spelling == empty.spelling) words.push_back(flag.spelling + "=");
        if (!expected.emplace(flag.name, Words{flag.takes_value ? "-7d" : "true"}).second) continue;
        words.push_back(flag.spelling);
        if (flag.takes_value) words.emplace_back("-7d");
    }
    const ParsedCommandLine parsed = parse(row, words);
    CHECK((parsed.problem.empty() || parsed.problem.contains("--" + empty.name + ": is empty")));
    CHECK(values_in(parsed.line) == expected);
    for (const std::string& argument : parsed.line.arguments) CHECK(argument == "argument");
}

TEST_CASE("an empty value of any flag leaves all other flags and arguments as they are") {
    std::set<std::string> tried;
    for (const CommandRow& row : commands_table()) {
        std::vector<Flag> flags = all_flags(row);
        std::erase_if(flags, [](const Flag& flag) { return !flag.takes_value; });
        for (const Flag& flag : flags) {
            // A short run tries each spelling once, and the flag nearest to a command's arguments.
            const bool is_sampled = tried.insert(flag.spelling).second || &flag == &flags.back();
            if (!budget(is_sampled, true)) continue;
            INFO(row.words << " " << flag.spelling);
            check_empty_value(row, flag);
        }
    }
}

TEST_CASE("a missing value of any flag is refused before any other flag") {
    for (const CommandRow& row : commands_table()) {
        const std::vector<Flag> flags = all_flags(row);
        const Flag* first = nullptr;
        for (const Flag& flag : flags) {
            if (!flag.takes_value) continue;
            if (!first) first = &flag;
            for (const Flag& other : flags) {
                // A short run has each flag in both places, but not each pair.
                if (!budget(&flag == first || &other == first, true)) continue;
                const std::string next = other.spelling + (other.takes_value ? "=x" : "");
                const ParsedCommandLine parsed = parse(row, {flag.spelling, next});
                if (parsed.exit_code != ExitCode::usage ||
                    !parsed.problem.starts_with(flag.spelling + ": needs a value"))
                    FAIL(row.words << " " << flag.spelling << " " << next);
            }
        }
    }
}

TEST_CASE("an empty value turns no switch of any command on") {
    for (const CommandRow& row : commands_table()) {
        for (const CommandFlag& flag : flags_of(row)) {
            if (!flag.value.empty()) continue;
            const std::string name = "--" + std::string(flag.name);
            CHECK(parse(row, {name + "="}).problem == name + ": takes no value");
        }
    }
    for (const char* early : {"--yes=", "--yes=false"})
        CHECK(parse({early, "keys", "revoke", "k"}).problem == "--yes: takes no value");
    CHECK(parse({"serve", "--plain-http="}).problem.starts_with("--plain-http: is empty"));
}

TEST_CASE("an empty value lifts no limit of a key, and the message names the word that does") {
    const std::map<std::string, std::string> removing{
        {"quota", "unlimited"},  {"rate-limit", "unlimited"},
        {"expires-at", "never"}, {"not-before", "none"},
        {"allowed-ips", "any"},  {"allowed-origin", "any"},
        {"owner", "-"},          {"plan", "-"},
        {"account", "-"},        {"resource", "-"}};
    for (const auto& [name, word] : removing) {
        const std::string flag = "--" + name;
        INFO(flag);
        for (const char* empty : {"", " ", ","}) {
            CHECK(parse({"keys", "update", "k", flag, empty}).problem.ends_with(flag + " " + word));
            CHECK(parse({"keys", "create", flag, empty}).exit_code == ExitCode::usage);
        }
        const ParsedCommandLine removed = parse({"keys", "update", "k", flag, word});
        CHECK(removed.problem.empty());
        CHECK(removed.line.value(name) == "");
    }
    CHECK(parse({"keys", "list", "--workspace=w", "--owner=-"}).line.value("owner") == "-");
    CHECK(parse({"customers", "update", "c", "--workspace=w", "--quota="}).problem.empty());
}

TEST_CASE("minutes that look like months are refused where minutes make no sense") {
    CHECK(parse({"keys", "list", "--workspace=w", "--unused-since", "-6m"})
              .problem.contains("counts minutes"));
    CHECK(parse({"keys", "update", "k", "--quota=1000/1m"}).problem.contains("counts minutes"));
    CHECK(parse({"keys", "update", "k", "--quota=1000/60s", "--rate-limit=5/1m"}).problem.empty());
    CHECK(parse({"keys", "list", "--workspace=w", "--used-since", "-6m"}).problem.empty());
}

TEST_CASE("short flags, global flags and those of other commands are not taken as values") {
    for (const char* next :
         {"-h", "--help", "--version", "-o", "-ojson", "-f=secret", "--dryrun", "--data=secret"}) {
        INFO(next);
        const ParsedCommandLine parsed = parse({"keys", "revoke", "k", "--reason", next});
        CHECK(parsed.exit_code == ExitCode::usage);
        CHECK(parsed.problem.find("secret") == std::string::npos);
    }
}

TEST_CASE("-f is --file, as kubectl spells it") {
    for (const Words& words : {Words{"apply", "-f", "a=b"}, Words{"apply", "-f=a=b"},
                               Words{"apply", "-fa=b"}, Words{"workspaces", "create", "-f", "a=b"}})
        CHECK(parse(words).line.value("file") == "a=b");
    CHECK(parse({"apply", "-f", "-", "--file", "b"}).line.flags.at("file") == Words{"-", "b"});
    for (const char* file : {"-f", "-f=b", "-fb"})
        CHECK(parse({"apply", "-f", "a", "--reason", file}).exit_code == ExitCode::usage);
}

TEST_CASE("a value may be empty, begin with a dash, or end with an equals sign") {
    for (const std::string value :
         {"", "-", "--", "-7d", "-owner", "--dry-run was fine", "YQ==", "list"}) {
        INFO(value);
        for (const CommandLine& line : {parse({"erase", "--reason", value, "--dry-run"}).line,
                                        parse({"erase", "--reason=" + value, "--dry-run"}).line}) {
            CHECK(line.value("reason") == value);
            CHECK(line.has("dry-run"));
        }
    }
    CHECK(parse({"erase", "--reason=--dry-run"}).line.value("reason") == "--dry-run");
}

TEST_CASE("the words after two dashes stay as they are") {
    const Words words{"keys", "revoke", "--reason=", "--", "--owner=", "--owner", "--yes"};
    CHECK(parse(words).line.arguments == Words{"--owner=", "--owner", "--yes"});
}

}}  // namespace keyledger::flag_words_test
