#include "tools/keyledger/cli/command_line.hpp"

#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/proof/signed_note.hpp"
#include "tools/keyledger/cli/completion_parts.hpp"
#include "tools/keyledger/cli/flag_values.hpp"
#include "tools/keyledger/cli/flag_warnings.hpp"
#include "tools/keyledger/cli/flag_words.hpp"
#include "tools/keyledger/cli/habitual_verbs.hpp"
#include "tools/keyledger/cli/token_inspect.hpp"
#include "tools/keyledger/settings/settings_table.hpp"
#include "tools/keyledger/terminal/nearest.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr CommandFlag connection_flags[] = {
    {"url", "URL", "Server URL or unix:/PATH; overrides KEYLEDGER_URL [http://127.0.0.1:8470]"},
    {"ca", "FILE",
     "CA certificates (PEM) to trust instead of the system's; overrides KEYLEDGER_CA"},
    {"token-file", "FILE",
     "File with your own token, instead of KEYLEDGER_TOKEN; - reads standard input"},
};
constexpr CommandFlag answer_flags[] = {
    {.name = "output",
     .value = "FORMAT",
     .help = "json, ndjson or table [table on a terminal; otherwise json, or ndjson for lists]",
     .letter = 'o'},
    {"curl", "",
     "Print the equivalent curl command without running it, with $KEYLEDGER_TOKEN in place of your "
     "token"},
};
constexpr CommandFlag list_flags[] = {
    {"limit", "NUMBER", "Maximum number of results [all]"},
};
constexpr CommandFlag change_flags[] = {
    {"reason", "TEXT", "Reason for the change, recorded in the event"},
};
constexpr CommandFlag command_flags[] = {
    {"idempotency-key", "TEXT",
     "Makes retries safe: a repeat with the same value within 24 hours changes nothing"},
};

void append_flags(std::vector<CommandFlag>& out, std::span<const CommandFlag> flags) {
    out.insert(out.end(), flags.begin(), flags.end());
}

// One command within CLI11's tree, and what it will be asked for.
struct Leaf {
    const CommandRow* row;
    CLI::App* app;
    std::vector<std::pair<std::string, CLI::Option*>> settings;
    std::vector<std::pair<std::string, CLI::Option*>> flags;
    std::vector<std::string> arguments;
    std::vector<CommandFlag> own_flags = {};
};

CLI::Option* add_flag(CLI::App& app, const std::string& name, std::string_view value,
                      char letter = 0) {
    const std::string names = (letter ? std::string("-") + letter + "," : "") + "--" + name;
    if (value.empty()) return app.add_flag(names);
    return app.add_option(names)->expected(1)->take_all();
}

// "tokens inspect": a command within a command.
CLI::App* app_for(CLI::App& root, std::string_view words) {
    const std::size_t space = words.find(' ');
    const std::string first(words.substr(0, space));
    const std::vector<CLI::App*> known =
        root.get_subcommands([&first](const CLI::App* app) { return app->get_name() == first; });
    CLI::App* const app = known.empty() ? root.add_subcommand(first) : known.front();
    return space == std::string_view::npos ? app : app_for(*app, words.substr(space + 1));
}

// Building the whole tree would slow every start. So a command that the arguments don't mention
// gets only its name, which is enough to suggest it.
std::vector<Leaf> add_commands(CommandTable table, const std::vector<std::string>& arguments,
                               CLI::App& root) {
    const std::string typed = joined(arguments, " ");
    const auto is_typed = [&typed](std::string_view word) {
        return typed.find(word) != std::string::npos;
    };
    std::vector<Leaf> leaves;
    leaves.reserve(table.size());  // arguments are bound by address
    for (const CommandRow& row : table) {
        const std::string_view first = row.words.substr(0, row.words.find(' '));
        const std::string_view last = row.words.substr(row.words.rfind(' ') + 1);
        CLI::App* const app = app_for(root, is_typed(first) ? row.words : first);
        if (!is_typed(first) || !is_typed(last)) continue;
        Leaf& leaf = leaves.emplace_back(Leaf{&row, app, {}, {}, {}});
        leaf.own_flags = flags_of(row);
        for (const CommandFlag& flag : leaf.own_flags) {
            const std::string name(flag.name);
            leaf.flags.emplace_back(name, add_flag(*leaf.app, name, flag.value, flag.letter));
            if (flag.value.empty()) leaf.flags.back().second->disable_flag_override();
        }
        if (!row.argument.empty()) leaf.app->add_option("arguments", leaf.arguments);
        // Otherwise CLI11 would read "[a]" as a list, and so as the owner "a".
        if (row.argument == "OWNER") leaf.app->get_option("arguments")->allow_extra_args(false);
        if (!row.settings) continue;
        for (const SettingRow& setting : settings_table()) {
            if (!has_flag(setting, *row.settings)) continue;
            const std::string name = flag_of(setting);
            leaf.settings.emplace_back(name, add_flag(*leaf.app, name, setting.value));
        }
    }
    return leaves;
}

std::string words_of(const CLI::App* app) {
    if (!app->get_parent()) return {};
    const std::string before = words_of(app->get_parent());
    return before.empty() ? app->get_name() : before + " " + app->get_name();
}

ParsedCommandLine usage(std::string problem) {
    return {.line = {}, .problem = std::move(problem), .exit_code = ExitCode::usage};
}

ParsedCommandLine help_about(CommandTable table, std::string words) {
    CommandLine line;
    line.command = find_command(table, "help");
    if (!words.empty()) line.arguments.push_back(std::move(words));
    return {.line = std::move(line), .problem = {}, .exit_code = ExitCode::success};
}

constexpr std::string_view secret_given =
    ": never pass a token or signing key as an argument, because all users of this machine can see "
    "it; use a file, standard input or KEYLEDGER_TOKEN";

// A token, also one that was mistyped, or the key that signs; also as the value in "--flag=value".
bool is_secret(const std::string& text) {
    const std::size_t equals = text.starts_with('-') ? text.find('=') : text.npos;
    const std::string value = equals == text.npos ? text : text.substr(equals + 1);
    return !inspect(value).text.empty() || value.starts_with(signing_key_prefix);
}

bool any_is_secret(const std::vector<std::string>& texts) {
    return std::any_of(texts.begin(), texts.end(), is_secret);
}

// What CLI11 did not know, as it may be repeated: of a flag its name, since its value may be a
// secret that has no shape.
std::string shown_part(const std::string& text) {
    if (text.starts_with("--")) return text.substr(0, text.find('='));
    return text.starts_with('-') ? text.substr(0, 2) : text;
}

// No command at all, or one that there is not.
ParsedCommandLine unknown_command(CommandTable table, const CLI::App& group) {
    const std::string before = words_of(&group);
    const std::string see =
        "; `keyledger help" + (before.empty() ? before : " " + before) + "` lists the commands";
    const std::vector<std::string> rest = group.remaining();
    if (any_is_secret(rest)) return usage("keyledger" + std::string(secret_given));
    if (rest.empty() || (!before.empty() && rest.front().starts_with('-'))) {
        ParsedCommandLine parsed = usage("keyledger: no command given");
        parsed.help = help_text(table, before).value_or("");
        return parsed;
    }
    const std::string word = shown_part(rest.front());
    std::vector<std::string> known;
    for (const CompletedWord& next : words_after(table, before)) known.push_back(next.word);
    const std::string unknown = "keyledger: unknown command: " + log_value(word);
    if (find_command(table, word))
        return usage(unknown + "; did you mean `keyledger " + word + "`?");
    if (const CommandRow* meant = command_for_habit(table, before, word)) {
        const std::string words(meant->words);
        ParsedCommandLine parsed = usage(unknown + "; did you mean `keyledger " + words + "`?");
        parsed.help = "  " + words + "    " + std::string(meant->summary) + "\n";
        return parsed;
    }
    const std::string suggestion = did_you_mean(word, known);
    if (!suggestion.empty() || before.empty())
        return usage(unknown + (suggestion.empty() ? see : suggestion));
    ParsedCommandLine parsed = usage(unknown);
    parsed.help = help_text(table, before).value_or("");
    return parsed;
}

// The command's own flag, where it was given before the command: behind it, it would be known.
const CommandFlag* flag_before_command(const Leaf& leaf, const std::string& text) {
    if (!text.starts_with("--")) return nullptr;
    const auto found =
        std::ranges::find(leaf.own_flags, text.substr(2, text.find('=') - 2), &CommandFlag::name);
    return found == leaf.own_flags.end() ? nullptr : &*found;
}

// A flag may have a command of its own in the same group, as --scopes has `keys scopes`.
std::string advice_on_flag(CommandTable table, const std::string& words, const std::string& name) {
    const std::string group = words.substr(0, words.find(' ') + 1);
    const CommandRow* const own = group.empty() ? nullptr : find_command(table, group + name);
    if (!own || !takes_flag(*own, name)) return "; see `keyledger help " + words + "`";
    return "; did you mean `keyledger " + std::string(own->words) + "`?";
}

// What CLI11 did not know. A flag that is unknown goes to the settings where the command has any:
// they say what is wrong with it, as with every other source.
std::string take_unknown(CommandTable table, const CLI::App& root, const Leaf& leaf,
                         CommandLine& line) {
    bool behind_unknown_flag = false;
    const std::string words(leaf.row->words);
    for (const std::string& text : root.remaining(true)) {
        if (text == "--" && !leaf.arguments.empty()) continue;  // it only ends the flags
        const bool is_flag = text.size() > 2 && text.starts_with("--");
        const CommandFlag* const early = flag_before_command(leaf, text);
        if (early && early->value.empty()) {
            const std::string name = shown_part(text);
            if (text != name && text != name + "=true") return name + ": takes no value";
            line.flags[std::string(early->name)] = {"true"};
        } else if (early) {
            return "keyledger: " + shown_part(text) + " belongs after the command: keyledger " +
                   words + " " + shown_part(text) + " " + std::string(early->value);
        } else if (is_flag && leaf.row->settings) {
            const std::string name = shown_part(text).substr(2);
            line.settings.push_back({name, {}});
            behind_unknown_flag = true;
        } else if (behind_unknown_flag) {
            continue;  // most likely the unknown flag's value
        } else {
            std::vector<std::string> known;
            for (const auto& [name, option] : leaf.flags) known.push_back(name);
            const std::string name = is_flag ? shown_part(text).substr(2) : "";
            const std::string suggestion = did_you_mean(name, known, "--");
            return "keyledger " + words + ": unknown argument " + log_value(shown_part(text)) +
                   (is_flag && !suggestion.empty() ? suggestion
                                                   : advice_on_flag(table, words, name));
        }
    }
    return {};
}

// A secret stands somewhere, or what is most likely one.
bool has_secret(const CLI::App& root, const Leaf& leaf, const CommandLine& line) {
    const auto in_flag = [](const auto& flag) { return any_is_secret(flag.second); };
    const auto in_setting = [](const FlagValue& given) { return any_is_secret(given.values); };
    const std::vector<std::string> unknown = root.remaining(true);
    // A word after an unknown flag is probably its value: take_unknown then names only the flag.
    const auto first = std::ranges::find_if(unknown, [&leaf](const std::string& text) {
        const CommandFlag* const early = flag_before_command(leaf, text);
        return text != "--" && !(early && early->value.empty());
    });
    if (leaf.row->reads_token && first != unknown.end() && !first->starts_with('-')) return true;
    return any_is_secret(line.arguments) ||
           std::any_of(line.flags.begin(), line.flags.end(), in_flag) ||
           std::any_of(line.settings.begin(), line.settings.end(), in_setting) ||
           any_is_secret(unknown);
}

// "NEW" is the argument 1 of "OLD NEW". Empty behind the last.
std::string_view argument_at(std::string_view arguments, std::size_t place) {
    for (; place > 0 && !arguments.empty(); --place)
        arguments.remove_prefix(std::min(arguments.find(' '), arguments.size() - 1) + 1);
    return arguments.substr(0, arguments.find(' '));
}

// What is missing, or too much.
std::string fault_of_line(const CommandRow& row, const CommandLine& line) {
    const std::string before = "keyledger " + std::string(row.words);
    const std::vector<std::string>& given = line.arguments;
    const std::string see = "; see `keyledger help " + std::string(row.words) + "`";
    const bool may_be_many = row.argument.find("...") != row.argument.npos;
    const auto blanks = std::count(row.argument.begin(), row.argument.end(), ' ');
    const std::size_t given_max = static_cast<std::size_t>(blanks) + 1;
    const std::string_view missing = argument_at(row.argument, given.size());
    if (!missing.empty() && !missing.starts_with('[')) {
        return before + ": " + std::string(missing) + " is missing" + see;
    }
    if (given.size() > given_max && !may_be_many) {
        return before + ": unexpected argument " + log_value(given[given_max]) + see;
    }
    for (const CommandFlag& flag : flags_of(row)) {
        if (!flag.is_needed || line.has(std::string(flag.name))) continue;
        if (line.has(std::string(flag.unless))) continue;
        return before + ": --" + std::string(flag.name) + " is missing" + see;
    }
    return {};
}

// The messages leave the values out, because a URL may hold a secret.
void settle_repeated_flags(const Leaf& leaf, ParsedCommandLine& parsed) {
    for (const CommandFlag& flag : leaf.own_flags) {
        const auto found = parsed.line.flags.find(std::string(flag.name));
        if (found == parsed.line.flags.end()) continue;
        std::vector<std::string>& values = found->second;
        if (std::ranges::adjacent_find(values, std::ranges::not_equal_to()) == values.end())
            continue;
        const std::string command = "keyledger " + std::string(leaf.row->words) + ": ";
        const std::string fact =
            "--" + found->first + " is given " + std::to_string(values.size()) + " times";
        switch (flag.repeated) {
            case Repeated::overrides:
                parsed.warnings.push_back(command + "warning: " + fact + "; only the last counts");
                break;
            case Repeated::is_refused:
                parsed.problem = command + fact + ", but takes one value; nothing was done";
                return;
            case Repeated::is_joined:
                std::erase(values, "");
                values = {joined(values, ",")};
                break;
            case Repeated::is_kept:
                break;
        }
    }
}

void add_default_workspace(CommandLine& line, std::string_view workspace) {
    // With these flags, --workspace would move the new key or select the keys to copy.
    const bool copies = line.has("like") || line.has("like-ids-file") || line.has("like-owner");
    if (workspace.empty() || !line.command->uses_default_workspace || copies) return;
    if (!line.has("workspace")) line.flags["workspace"].emplace_back(workspace);
}

void add_line_warnings(ParsedCommandLine& parsed, const std::vector<std::string>& warnings) {
    if (!parsed.problem.empty()) return;
    const std::string command = "keyledger " + std::string(parsed.line.command->words);
    for (const std::string& warning : warnings)
        parsed.warnings.push_back(command + ": warning: " + warning);
}

ParsedCommandLine line_of(CommandTable table, const CLI::App& root, const Leaf& leaf,
                          std::string_view default_workspace) {
    ParsedCommandLine parsed;
    CommandLine& line = parsed.line;
    line.command = leaf.row;
    line.arguments = leaf.arguments;
    for (const auto& [name, option] : leaf.settings) {
        if (option->count() > 0) line.settings.push_back({name, option->results()});
    }
    for (const auto& [name, option] : leaf.flags) {
        if (option->count() > 0) line.flags[name] = option->results();
    }
    add_default_workspace(line, default_workspace);
    if (has_secret(root, leaf, line)) {
        const std::string command = "keyledger " + std::string(leaf.row->words);
        const bool reads_file = std::ranges::count(leaf.own_flags, "file", &CommandFlag::name) > 0;
        return usage(command + std::string(secret_given) +
                     (reads_file ? "; to name a file, use --file FILE" : ""));
    }
    parsed.problem = take_unknown(table, root, leaf, line);
    if (parsed.problem.empty()) parsed.problem = fault_of_line(*leaf.row, line);
    if (!default_workspace.empty() &&
        parsed.problem.find("--workspace is missing") != std::string::npos)
        parsed.help = "For safety, this command ignores KEYLEDGER_WORKSPACE.\n";
    if (parsed.problem.empty()) settle_repeated_flags(leaf, parsed);
    add_line_warnings(parsed, flag_warnings(line));
    if (parsed.problem.empty()) parsed.problem = normalize_flag_values(line);
    if (!parsed.problem.empty()) parsed.exit_code = ExitCode::usage;
    return parsed;
}

const CLI::App& innermost(const CLI::App& app) {
    const std::vector<CLI::App*> inner = app.get_subcommands();
    return inner.empty() ? app : innermost(*inner.front());
}

// CLI11 begins its messages with the option's name, and may go on with what was given; a setting's
// flag is a matter of configuration.
ParsedCommandLine faulty_flag(CommandTable table, const CLI::ParseError& error,
                              const CLI::App& app) {
    const std::string what = error.what();
    const std::string flag = what.substr(0, what.find_first_of(": "));
    if (what.ends_with("disallowed flag override")) return usage("--" + flag + ": takes no value");
    if (!flag.starts_with("--")) return usage("keyledger: " + what);
    ParsedCommandLine parsed = usage(flag + ": needs a value");
    const CommandRow* const row = find_command(table, words_of(&app));
    if (row && row->settings) parsed.exit_code = ExitCode::configuration;
    return parsed;
}

// The shipped unit and the chart run `keyledger backup`.
std::vector<std::string> with_backup_expanded(std::vector<std::string> words) {
    const auto command = std::ranges::find_if(
        words, [](const std::string& word) { return word != "help" && !word.starts_with('-'); });
    if (command != words.end() && *command == "backup") {
        *command = "create";
        words.insert(command, "backups");
    }
    return words;
}

}  // namespace

const CommandRow* find_command(CommandTable table, std::string_view words) {
    const auto found = std::ranges::find(table, words, &CommandRow::words);
    return found == table.end() ? nullptr : &*found;
}

std::vector<CommandFlag> flags_of(const CommandRow& row) {
    std::vector<CommandFlag> out(row.flags.begin(), row.flags.end());
    const ClientUse use = row.client;
    if (use == ClientUse::none) return out;
    if (use == ClientUse::lists) append_flags(out, list_flags);
    if (use == ClientUse::changes || use == ClientUse::commands) append_flags(out, change_flags);
    if (use == ClientUse::commands) append_flags(out, command_flags);
    if (use != ClientUse::reaches) append_flags(out, answer_flags);
    append_flags(out, connection_flags);
    return out;
}

std::vector<std::string> outputs_of(const CommandRow& row) {
    std::vector<std::string> outputs{"json", "ndjson"};
    if (row.client == ClientUse::lists) outputs.emplace_back("csv");
    for (const std::string_view output : row.more_outputs) outputs.emplace_back(output);
    outputs.emplace_back("table");
    return outputs;
}

bool takes_flag(const CommandRow& row, std::string_view name) {
    return std::ranges::count(flags_of(row), name, &CommandFlag::name) > 0;
}

std::optional<std::string> CommandLine::value(const std::string& flag) const {
    const auto found = flags.find(flag);
    if (found == flags.end() || found->second.empty()) return std::nullopt;
    return found->second.back();
}

std::span<const std::string> CommandLine::values(const std::string& flag) const {
    const auto found = flags.find(flag);
    if (found == flags.end()) return {};
    return found->second;
}

ParsedCommandLine parse_command_line(CommandTable table,
                                     const std::vector<std::string>& arguments,
                                     std::string_view default_workspace) {
    const auto paired = pair_flags_with_values(table, with_backup_expanded(arguments));
    if (!paired) return usage(paired.error());
    CLI::App root;
    root.allow_extras();
    root.require_subcommand(0, 1);
    root.set_help_flag("-h,--help");
    root.add_flag("--version")->disable_flag_override();
    const std::vector<Leaf> leaves = add_commands(table, *paired, root);
    // CLI11 reports by throwing; from here on it is a value.
    try {
        root.parse(std::vector<std::string>(paired->rbegin(), paired->rend()));
    } catch (const CLI::CallForHelp&) {
        return help_about(table, words_of(&innermost(root)));
    } catch (const CLI::ParseError& error) {
        return faulty_flag(table, error, innermost(root));
    }
    const CLI::App& chosen = innermost(root);
    for (const Leaf& leaf : leaves) {
        const bool asked_by_flag = root.count("--version") > 0 && leaf.row->words == "version";
        if (leaf.app != &chosen && !asked_by_flag) continue;
        return line_of(table, root, leaf, default_workspace);
    }
    return unknown_command(table, chosen);
}

}}  // namespace keyledger::tools
