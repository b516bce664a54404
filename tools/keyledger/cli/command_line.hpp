#pragma once
// The command line: which command, and with what. Commands and their flags stand in one table, from
// which reading, help and completion come.

#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// What happens if a flag is given several times, with different values.
enum class Repeated : std::uint8_t {
    overrides,  // the last one counts, with a warning: scripts append flags to their defaults
    is_refused,
    is_joined,  // with commas, into one value
    is_kept,    // the command reads CommandLine::values
};

constexpr Repeated usual_repeat(std::string_view value) {
    if (value == "LIST") return Repeated::is_joined;
    if (value == "VKEY") return Repeated::is_kept;
    return Repeated::overrides;
}

// A flag of one command that is no setting. `value` also selects its reader (flag_values.cpp).
struct CommandFlag {
    std::string_view name;   // without its dashes
    std::string_view value;  // what help calls the value; empty for a switch
    std::string_view help;
    bool is_needed = false;
    char letter = name == "file" ? 'f' : '\0';  // as in -o; 0: it has none
    Repeated repeated = usual_repeat(value);
    std::string_view unless{};  // the flag that can take the place of a needed one
};

constexpr CommandFlag with_repeat(CommandFlag flag, Repeated repeated) {
    flag.repeated = repeated;
    return flag;
}
constexpr CommandFlag repeatable(CommandFlag flag) {
    return with_repeat(flag, Repeated::is_kept);
}
// For subjects of a revocation, erasure or audit, where skipping one would be a false success.
constexpr CommandFlag only_once(CommandFlag flag) {
    return with_repeat(flag, Repeated::is_refused);
}
constexpr CommandFlag overridable(CommandFlag flag) {
    return with_repeat(flag, Repeated::overrides);
}

// What a command does with a server; the flags of that come with it (shared_flags).
enum class ClientUse : std::uint8_t {
    none,
    reaches,   // --url, --ca, --token-file
    reads,     // these, and --output, --curl
    lists,     // these, --limit, and CSV
    changes,   // those of `reads`, and --reason
    commands,  // those of `changes`, and --idempotency-key
};

struct CommandLine;

struct CommandRow {
    ExitCode (&run)(const CommandLine&);    // a reference, so that no row can lack one
    std::string_view words;                 // "keys create"
    std::string_view summary;               // a line in the list of commands
    std::string_view about{};               // what a newcomer must know, in whole lines
    std::string_view example;               // lines that can be typed
    std::optional<SettingsUse> settings{};  // its flags are those of the settings too
    std::span<const CommandFlag> flags{};   // its own
    // What help calls what follows without dashes: "KEY" is one, "[KEY]" one or none, "KEY [KEY]"
    // one or two, "OLD NEW" two, "[KEY...]" any number; empty: nothing may follow.
    std::string_view argument{};
    ClientUse client = ClientUse::none;
    std::string_view argument_words = {};  // what it may be, for completion; empty: anything
    // A stray argument of such a command may be a token, so no message repeats it.
    bool reads_token = false;
    std::span<const std::string_view> more_outputs{};  // formats beside json, ndjson and table
    // Only for commands that fail without --workspace, so that the default is never a filter. Those
    // that end access, change keys in bulk or audit always need the flag.
    bool uses_default_workspace = false;
};

// A table must have the commands `help` and `version`, and outlive the lines parsed with it.
using CommandTable = std::span<const CommandRow>;

// Returns null if no command has these words.
const CommandRow* find_command(CommandTable table, std::string_view words);
// The values that a command's --output accepts.
std::vector<std::string> outputs_of(const CommandRow& row);
// A command's own flags, then those that it shares with others.
std::vector<CommandFlag> flags_of(const CommandRow& row);
bool takes_flag(const CommandRow& row, std::string_view name);

struct CommandLine {
    const CommandRow* command = nullptr;                    // never null after a successful parse
    std::vector<FlagValue> settings;                        // flags that are settings, known or not
    std::map<std::string, std::vector<std::string>> flags;  // the command's own; a switch: {"true"}
    std::vector<std::string> arguments;

    // Of the command's own flags.
    bool has(const std::string& flag) const { return flags.contains(flag); }
    // The value that was given last, or nothing.
    std::optional<std::string> value(const std::string& flag) const;
    // All values of a repeatable flag, in their order.
    std::span<const std::string> values(const std::string& flag) const;
};

// What was asked, or why it makes no sense.
struct ParsedCommandLine {
    CommandLine line;
    std::string problem;  // empty if there is none
    ExitCode exit_code = ExitCode::success;
    std::vector<std::string> warnings{};
    std::string help{};  // whole lines that follow the problem
};

// `arguments` without the program's name. `--help` anywhere is the command `help` with the
// command's words as its argument. What has the shape of a token or of a signing key is refused
// wherever it stands, and not repeated: all users of a machine can see arguments. Nor is the value
// of a flag that is unknown. `backup` is short for `backups create`.
ParsedCommandLine parse_command_line(CommandTable table, const std::vector<std::string>& arguments,
                                     std::string_view default_workspace = {});

// Whether help lists this flag of the command before the others.
bool is_everyday_flag(const CommandRow& row, const CommandFlag& flag);

// The help of a command or a noun, or without words the overview; nothing for unknown words.
std::optional<std::string> help_text(CommandTable table, std::string_view words);

// A line for each command, and the exit codes.
std::string all_commands_help(CommandTable table);

// All commands and settings as a page for man(1).
std::string man_page(CommandTable table);

// Scripts that complete commands and flags.
std::string bash_completion(CommandTable table);
std::string zsh_completion(CommandTable table);
std::string fish_completion(CommandTable table);

}}  // namespace keyledger::tools
