#include "tools/keyledger/cli/command_line.hpp"

#include "tools/keyledger/cli/token_inspect.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/settings/settings_table.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <regex>
#include <sstream>

namespace keyledger::command_line_test {
namespace {

using Texts = std::vector<std::string>;

CommandLine line_of(const Texts& arguments) {
    const ParsedCommandLine parsed = parse_command_line(commands_table(), arguments);
    INFO(parsed.problem);
    REQUIRE(parsed.exit_code == ExitCode::success);
    return parsed.line;
}

std::string problem_of(const Texts& arguments, ExitCode expected) {
    const ParsedCommandLine parsed = parse_command_line(commands_table(), arguments);
    CHECK(parsed.exit_code == expected);
    return parsed.problem;
}

Texts values_of(const CommandLine& line, std::string_view flag) {
    for (const FlagValue& given : line.settings) {
        if (given.flag == flag) return given.values;
    }
    return {};
}

TEST_CASE("no two commands have the same words or the same function") {
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        CHECK(find_command(commands_table(), row.words) == &row);
        const auto runs_the_same = [&](const CommandRow& other) { return &other.run == &row.run; };
        CHECK(std::ranges::count_if(commands_table(), runs_the_same) == 1);
    }
    CHECK(find_command(commands_table(), "keys") == nullptr);
}

TEST_CASE("every command is found by its words") {
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        Texts words{std::string(row.words)};
        if (const std::size_t space = row.words.find(' '); space != std::string_view::npos) {
            words = {std::string(row.words.substr(0, space)),
                     std::string(row.words.substr(space + 1))};
        }
        words.push_back("--help");
        const CommandLine help = line_of(words);
        CHECK(help.command->words == "help");
        CHECK(help.arguments == Texts{std::string(row.words)});
    }
}

// As many as it needs, and a value for each flag that it can't do without.
Texts words_of(const CommandRow& row) {
    Texts words;
    std::string word;
    for (std::istringstream rest{std::string(row.words)}; rest >> word;) words.push_back(word);
    for (std::istringstream rest{std::string(row.argument)}; rest >> word;) {
        if (!word.starts_with('[')) words.emplace_back("x");
    }
    for (const CommandFlag& flag : flags_of(row)) {
        if (flag.is_needed) words.insert(words.end(), {"--" + std::string(flag.name), "x"});
    }
    return words;
}

TEST_CASE("every command can be given with what it needs, and without any of it can't") {
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        const Texts words = words_of(row);
        CHECK(line_of(words).command == &row);
        for (const CommandFlag& flag : flags_of(row)) {
            if (!flag.is_needed) continue;
            Texts less = words;
            const auto at = std::find(less.begin(), less.end(), "--" + std::string(flag.name));
            less.erase(at, at + 2);
            CHECK(problem_of(less, ExitCode::usage).find("is missing") != std::string::npos);
        }
        if (row.argument.empty() || row.argument.starts_with('[')) continue;
        Texts less = words;
        less.erase(std::find(less.begin(), less.end(), "x"));
        CHECK(problem_of(less, ExitCode::usage).find("is missing") != std::string::npos);
    }
}

bool matches(std::string_view text, const std::string& pattern) {
    static std::map<std::string, std::regex> compiled;
    const std::regex& expression = compiled.try_emplace(pattern, pattern).first->second;
    return std::regex_search(std::string(text), expression);
}

TEST_CASE("every command follows the convention") {
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        CHECK(matches(row.words, "^[a-z-]+( [a-z-]+)?$"));
        const std::size_t space = row.words.find(' ');
        if (space == std::string_view::npos) continue;
        const std::string_view noun = row.words.substr(0, space);
        CHECK(find_command(commands_table(), noun) == nullptr);
        if (!noun.ends_with('s') && noun != "people") {
            CHECK(
                matches(noun, "^(archive|audit|cluster|config|identity|ledger|retention|usage)$"));
            continue;
        }
        CHECK_FALSE(matches(row.words, " (show|view|new|add|open|change|edit|remove|create-)"));
        if (matches(row.words, " (get|update|delete|set)$")) CHECK_FALSE(row.argument.empty());
        if (row.words.ends_with(" list")) CHECK(row.argument.empty());
        CHECK_FALSE(takes_flag(row, "slug"));
        CHECK_FALSE(takes_flag(row, "id"));
    }
}

TEST_CASE("backup is short for backups create, but only in the place of a command") {
    CHECK(line_of({"backup", "--to", "backup"}).command->words == "backups create");
    CHECK(line_of({"--no-verify", "backup", "--to", "backup"}).value("to") == "backup");
    CHECK(line_of({"help", "backup"}).arguments == Texts{"backups", "create"});
    CHECK(line_of({"workspaces", "get", "backup"}).arguments == Texts{"backup"});
    CHECK(problem_of({"backup", "list", "--to", "x"}, ExitCode::usage).contains("argument list"));
}

TEST_CASE("a noun without its verb runs no command") {
    for (const Texts& words : {Texts{"events"}, Texts{"events", "--follow"},
                               Texts{"statements", "--workspace", "acme"}})
        CHECK(problem_of(words, ExitCode::usage) == "keyledger: no command given");
}

TEST_CASE("the overview names every noun on one screen") {
    const std::string overview = *help_text(commands_table(), "");
    CHECK(std::ranges::count(overview, '\n') < 24);
    CHECK_FALSE(matches(overview, ".{81}"));
    for (const CommandRow& row : commands_table()) {
        const std::string noun(row.words.substr(0, row.words.find(' ')));
        INFO(noun);
        if (noun != "help") CHECK(matches(overview, "[ ,] " + noun + "(,|\n|  )"));
    }
}

TEST_CASE("the default workspace is no filter, and reaches no destructive command or audit") {
    const CommandTable table = commands_table();
    for (const CommandRow& row : table) {
        INFO(row.words);
        Texts words = words_of(row);
        const auto flag = std::ranges::find(words, "--workspace");
        const bool is_needed = flag != words.end();
        if (is_needed) {
            CHECK(parse_command_line(table, words, "acme").line.value("workspace") == "x");
            words.erase(flag, flag + 2);
        }
        const bool is_used = parse_command_line(table, words, "acme").line.has("workspace");
        const bool is_grave =
            matches(row.words, "revoke|suspend|close|delete|import|adopt|access|audit|reviews");
        CHECK(is_used == ((is_needed && !is_grave) || row.words == "keys create"));
    }
    for (const char* like : {"--like", "--like-ids-file", "--like-owner"}) {
        const Texts words{"keys", "create", like, "x"};
        CHECK_FALSE(parse_command_line(table, words, "acme").line.has("workspace"));
    }
}

TEST_CASE("every flag of a command's own is read, a switch without a value") {
    for (const CommandRow& row : commands_table()) {
        Texts words = words_of(row);
        for (const CommandFlag& flag : flags_of(row))
            if (flag.is_needed) words.resize(words.size() - 2);
        for (const CommandFlag& flag : flags_of(row)) {
            words.push_back("--" + std::string(flag.name));
            if (!flag.value.empty()) words.push_back("-24h");  // a value may begin with a dash
        }
        const CommandLine line = line_of(words);
        for (const CommandFlag& flag : flags_of(row)) {
            INFO(row.words << " --" << flag.name);
            CHECK(line.value(std::string(flag.name)) == (flag.value.empty() ? "true" : "-24h"));
        }
    }
}

TEST_CASE("no flag of any command drops one of two values silently") {
    for (const CommandRow& row : commands_table()) {
        for (const CommandFlag& flag : flags_of(row)) {
            if (flag.value.empty()) continue;
            const std::string name(flag.name);
            INFO(row.words << " --" << name);
            Texts words = words_of(row);
            words.insert(words.end(), {"--" + name, "a", "--" + name, "b"});
            const ParsedCommandLine parsed = parse_command_line({&row, 1}, words);
            if (flag.repeated == Repeated::is_kept) {
                CHECK(std::ranges::count(parsed.line.values(name), "a") == 1);
            } else if (flag.repeated == Repeated::is_joined) {
                CHECK(parsed.line.value(name).value_or("").ends_with("a,b"));
            } else {
                CHECK(parsed.problem.empty() != parsed.warnings.empty());
                CHECK(flag.help.find("repeatable") == flag.help.npos);
            }
        }
    }
}

TEST_CASE("a switch of a command takes no value, not even a no") {
    CHECK(problem_of({"tokens", "revoke", "--yes=false"}, ExitCode::usage) ==
          "--yes: takes no value");
    CHECK(problem_of({"events", "list", "--follow=1"}, ExitCode::usage) ==
          "--follow: takes no value");
}

TEST_CASE("a flag with a letter goes by it too") {
    CHECK(line_of({"workspaces", "list", "-o", "json"}).value("output") == "json");
    CHECK(line_of({"workspaces", "list", "--output=table"}).value("output") == "table");
}

TEST_CASE("a flag before the command is taken if it has no value, and else explained") {
    const CommandLine line = line_of({"--curl", "keys", "list", "--workspace", "w"});
    CHECK(line.has("curl"));
    CHECK(line.value("workspace") == "w");
    CHECK(problem_of({"--workspace=w", "keys", "list"}, ExitCode::usage) ==
          "keyledger: --workspace belongs after the command: keyledger keys list --workspace SLUG");
}

TEST_CASE("two arguments can be given where a command takes two") {
    CHECK(line_of({"audit", "report", "key", "a"}).arguments == Texts{"key", "a"});
    CHECK(problem_of({"audit", "report", "key", "a", "b"}, ExitCode::usage)
              .find("unexpected argument b;") != std::string::npos);
}

TEST_CASE("more arguments than a command takes are refused") {
    CHECK(line_of({"keys", "revoke", "a", "b", "c"}).arguments == Texts{"a", "b", "c"});
    CHECK(line_of({"keys", "import", "-", "--workspace", "w"}).arguments == Texts{"-"});
    CHECK(problem_of({"keys", "get", "a", "b"}, ExitCode::usage).find("unexpected argument b;") !=
          std::string::npos);
}

TEST_CASE("an unknown flag of a command is told, with what was meant") {
    CHECK(problem_of({"keys", "get", "a", "--as-off", "1"}, ExitCode::usage) ==
          "keyledger keys get: unknown argument --as-off; did you mean --as-of?");
    CHECK(problem_of({"keys", "get", "a", "--zzzzzz"}, ExitCode::usage)
              .starts_with("keyledger keys get: unknown argument --zzzzzz; see `keyledger help"));
}

TEST_CASE("flags of settings go to the settings as they stand") {
    const CommandLine line = line_of({"serve", "--data", "d", "--listen=127.0.0.1:1", "--listen",
                                      "unix:/a", "--dev", "--plain-http=false"});
    CHECK(line.command->words == "serve");
    CHECK(values_of(line, "data") == Texts{"d"});
    CHECK(values_of(line, "listen") == Texts{"127.0.0.1:1", "unix:/a"});
    CHECK(values_of(line, "dev") == Texts{"true"});
    CHECK(values_of(line, "plain-http") == Texts{"false"});
    CHECK(line.settings.size() == 4);
}

TEST_CASE("an unknown flag goes to the settings too, which know what to say") {
    const CommandLine line = line_of({"serve", "--lisen", "127.0.0.1:1", "--dev"});
    const LoadedSettings loaded = load_settings({line.settings, {}}, SettingsUse::serve);
    CHECK(loaded.problems == Texts{"--lisen: unknown setting; did you mean --listen?"});
    CHECK(loaded.exit_code == ExitCode::configuration);
}

TEST_CASE("a flag of another command is unknown") {
    const CommandLine line = line_of({"init", "--data", "d", "--dev"});
    CHECK(load_settings({line.settings, {}}, SettingsUse::init).problems ==
          Texts{"--dev: unknown setting"});
}

TEST_CASE("a flag without its value is refused") {
    CHECK(problem_of({"serve", "--data"}, ExitCode::configuration) == "--data: needs a value");
    CHECK(problem_of({"tokens", "inspect", "--file"}, ExitCode::usage) == "--file: needs a value");
}

TEST_CASE("a command line that makes no sense is refused") {
    CHECK(problem_of({}, ExitCode::usage) == "keyledger: no command given");
    CHECK(problem_of({"config"}, ExitCode::usage) == "keyledger: no command given");
    CHECK(problem_of({"srve"}, ExitCode::usage) ==
          "keyledger: unknown command: srve; did you mean serve?");
    CHECK(problem_of({"config", "chekc"}, ExitCode::usage) ==
          "keyledger: unknown command: chekc; did you mean check?");
    CHECK(problem_of({"serve", "now"}, ExitCode::usage) ==
          "keyledger serve: unknown argument now; see `keyledger help serve`");
    CHECK(problem_of({"serve", "init"}, ExitCode::usage)
              .starts_with("keyledger serve: unknown argument init;"));
    CHECK(problem_of({"serve", "--", "x"}, ExitCode::usage)
              .starts_with("keyledger serve: unknown argument x;"));
    CHECK(problem_of({"version", "--loud"}, ExitCode::usage)
              .starts_with("keyledger version: unknown argument --loud;"));
    CHECK(problem_of({"ser\nready"}, ExitCode::usage).find('\n') == std::string::npos);
}

TEST_CASE("a token as an argument is refused, and not repeated") {
    const std::string said = problem_of({"tokens", "inspect", "hr_live_secret"}, ExitCode::usage);
    CHECK(said.find("never pass a token") != std::string::npos);
    CHECK(said.find("secret") == std::string::npos);
}

TEST_CASE("what has the shape of a token is refused wherever it stands, and not repeated") {
    const std::string token = "hr_live_Ab12Cd34_0123456789abcdefghijABCDEFGHIJ011SU0xF";
    for (const Texts& words :
         {Texts{"keys", "get", token}, Texts{"keys", "revoke", "a", token},
          Texts{"keys", "list", "--workspace", token}, Texts{"verify", token},
          Texts{"verify", "hr_live_secret"}, Texts{"tokens", "revoke", "x"},
          Texts{"version", token}, Texts{"keys", "get", "a", "--owner", token}, Texts{token},
          Texts{"--token", token}, Texts{"keys", token}, Texts{"serve", "--data", token},
          Texts{"serve", "--signing-key", "PRIVATE+KEY+log+00+AA"},
          Texts{"audit", "verify", "--data", "d", "--key", "PRIVATE+KEY+log+00+AA"}}) {
        INFO(words.front());
        const std::string said = problem_of(words, ExitCode::usage);
        CHECK(said.find("never pass a token") != std::string::npos);
        CHECK(said.find(words.back()) == std::string::npos);
    }
    for (const Texts& words :
         {Texts{"--token=" + token}, Texts{"--token=" + token, "keys", "list"},
          Texts{"keys", "--token=" + token, "list", "--workspace", "w"},
          Texts{"keys", "get", "a", "--token=" + token}, Texts{"serve", "--token=" + token}}) {
        const std::string said = problem_of(words, ExitCode::usage);
        CHECK(said.find("never pass a token") != std::string::npos);
        CHECK(said.find(token) == std::string::npos);
    }
}

TEST_CASE("the value of an unknown flag is not repeated, whatever it looks like") {
    const std::string secret = "hunter2";
    for (const Texts& words :
         {Texts{"--token=" + secret}, Texts{"--token", secret}, Texts{"-t" + secret},
          Texts{"-t=" + secret}, Texts{"keys", "--token=" + secret},
          Texts{"keys", "get", "a", "--token=" + secret}, Texts{"keys", "get", "a", "-t" + secret},
          Texts{"keys", "get", "a", "--token", secret},
          Texts{"tokens", "revoke", "--yes=" + secret},
          Texts{"--token=" + secret, "keys", "get", "a"}, Texts{"--version=" + secret}}) {
        INFO(words.front());
        const std::string said = problem_of(words, ExitCode::usage);
        CHECK_FALSE(said.empty());
        CHECK(said.find(secret) == std::string::npos);
    }
    const LoadedSettings loaded = load_settings(
        {line_of({"serve", "--token=" + secret, "--dev"}).settings, {}}, SettingsUse::serve);
    REQUIRE(loaded.problems.size() == 1);
    CHECK(loaded.problems.front().find(secret) == std::string::npos);
}

TEST_CASE("help and version have flags as well") {
    CHECK(line_of({"--help"}).command->words == "help");
    CHECK(line_of({"-h"}).arguments == Texts{});
    CHECK(line_of({"--version"}).command->words == "version");
    CHECK(line_of({"config", "--help"}).arguments == Texts{"config"});
    CHECK(line_of({"help", "tokens", "inspect"}).arguments == Texts{"tokens", "inspect"});
}

TEST_CASE("help names every command, and every flag of a command") {
    const std::string all = all_commands_help(commands_table());
    for (const CommandRow& row : commands_table()) {
        INFO(row.words);
        CHECK(all.find("  " + std::string(row.words) + " ") != std::string::npos);
        const std::optional<std::string> help = help_text(commands_table(), row.words);
        REQUIRE(help);
        CHECK(help->find("usage: keyledger " + std::string(row.words)) != std::string::npos);
        CHECK(help->find("Examples:\n") != std::string::npos);
        if (!row.settings) continue;
        for (const SettingRow& setting : settings_table()) {
            if (!has_flag(setting, *row.settings)) continue;
            CHECK(help->find("  --" + flag_of(setting)) != std::string::npos);
        }
    }
    CHECK(help_text(commands_table(), "doctor")->find("--tls-cert") != std::string::npos);
    CHECK(help_text(commands_table(), "doctor")->find("--listen") == std::string::npos);
    CHECK(help_text(commands_table(), "keys resume")->find("--force") == std::string::npos);
    CHECK(help_text(commands_table(), "config")->find("config check") != std::string::npos);
    CHECK_FALSE(help_text(commands_table(), "nothing"));
    CHECK_FALSE(help_text(commands_table(), "conf"));
}

TEST_CASE("help lists the everyday flags of a command first") {
    const auto everyday = [](std::string_view words) {
        const std::string help = *help_text(commands_table(), words);
        const std::size_t begin = help.find("\nFlags:\n");
        return help.substr(begin, help.find("\nMore flags:\n") - begin);
    };
    CHECK(matches(everyday("keys create"), "\n  --name "));
    CHECK_FALSE(matches(everyday("keys create"), "\n  --(like|as-of|overdraft|url)"));
    CHECK(matches(everyday("serve"), "\n  --listen "));
    CHECK_FALSE(matches(everyday("serve"), "\n  --(rebuild|witness)"));
    // A command's first example overrules the list of rare flags.
    const CommandRow& row = *find_command(commands_table(), "plans create");
    CommandRow tuned = row;
    tuned.example = "keyledger plans create a --overdraft 1%\n";
    CHECK_FALSE(is_everyday_flag(row, overdraft_flag));
    CHECK(is_everyday_flag(tuned, overdraft_flag));
}

TEST_CASE("help fits a terminal of 100 columns") {
    for (const CommandRow& row : commands_table()) {
        std::string text = *help_text(commands_table(), row.words);
        for (std::size_t end; (end = text.find('\n')) != std::string::npos;
             text.erase(0, end + 1)) {
            INFO(text.substr(0, end));
            CHECK(end <= 100);
        }
    }
}

TEST_CASE("every example in the help is a command line that can be read") {
    for (const CommandRow& row : commands_table()) {
        std::string examples(row.example);
        for (std::size_t end; (end = examples.find('\n')) != std::string::npos;
             examples.erase(0, end + 1)) {
            std::string example = examples.substr(0, end);
            INFO(example);
            example = example.substr(0, example.find_first_of("<>", example.find("keyledger")));
            example = example.substr(0, example.find(')'));
            example = example.substr(std::min(example.find("keyledger") + 9, example.size()));
            Texts words;
            std::size_t begin = 0;
            while ((begin = example.find_first_not_of(' ', begin)) != std::string::npos) {
                const bool is_quoted = example[begin] == '\'';
                if (is_quoted) ++begin;
                const std::size_t stop =
                    std::min(example.find(is_quoted ? '\'' : ' ', begin), example.size());
                words.push_back(example.substr(begin, stop - begin));
                begin = stop + (is_quoted ? 1 : 0);
            }
            if (words.empty()) continue;
            const CommandLine line = line_of(words);
            CHECK(line.command == &row);
        }
    }
}

TEST_CASE("completion knows every command and flag") {
    const std::string script = bash_completion(commands_table());
    for (const char* const word :
         {"serve", "\"config check\"", "--limits-queue-max", "inspect", "bash"}) {
        INFO(word);
        CHECK(script.find(word) != std::string::npos);
    }
}

// The checksum was computed by zlib's crc32 outside this program.
const std::string good_token = "hr_live_Ab12Cd34_0123456789abcdefghijABCDEFGHIJ011SU0xF";

TEST_CASE("a token says its prefix, tag and hint, and that its checksum holds") {
    const TokenReport report = inspect(" " + good_token + "\r\n");
    CHECK(report.is_whole);
    CHECK(report.text == "prefix    hr\ntag       live\nhint      Ab12Cd34\nchecksum  correct\n");
}

TEST_CASE("a token with one wrong character is shown, with a checksum that does not hold") {
    // From the first character of its random part on, to the last of the checksum.
    for (std::size_t at = good_token.size() - 38; at < good_token.size(); ++at) {
        std::string token = good_token;
        token[at] = token[at] == 'x' ? 'y' : 'x';
        INFO(token);
        const TokenReport report = inspect(token);
        CHECK_FALSE(report.is_whole);
        CHECK(report.text.starts_with(
            "prefix    hr\ntag       live\nhint      Ab12Cd34\nchecksum  wrong: "));
    }
}

TEST_CASE("what has not the shape of a token has no report") {
    for (const std::string& text : {std::string(), std::string("\n"), std::string("hr_live"),
                                    good_token + "0", good_token.substr(0, good_token.size() - 1),
                                    "hr__" + good_token, std::string(5000, '_')}) {
        INFO(text);
        const TokenReport report = inspect(text);
        CHECK_FALSE(report.is_whole);
        CHECK(report.text.empty());
    }
}

}  // namespace
}  // namespace keyledger::command_line_test
