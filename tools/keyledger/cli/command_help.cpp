// What `keyledger help` says (declared in command_line.hpp).

#include "http/text/wording.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/settings/settings_table.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t left_column = 34;
constexpr std::size_t right_column = 64;

// What is too wide for its column goes on in the next line.
std::string two_columns(std::string left, std::string_view right) {
    const std::string indent(left_column, ' ');
    left.insert(0, "  ");
    if (left.size() + 2 > left_column) {
        left += "\n" + indent;
    } else {
        left.resize(left_column, ' ');
    }
    while (right.size() > right_column) {
        const std::size_t space = right.rfind(' ', right_column);
        if (space == std::string_view::npos) break;
        left += std::string(right.substr(0, space)) + "\n" + indent;
        right.remove_prefix(space + 1);
    }
    return left + std::string(right) + "\n";
}

std::string flag_text(std::string_view name, std::string_view value, char letter = 0) {
    std::string text = letter ? std::string("-") + letter + ", " : std::string();
    text += "--" + std::string(name);
    if (!value.empty()) text += " " + std::string(value);
    return text;
}

// These serve recovery, scripts, tuning or unusual setups, whichever command has them.
constexpr std::string_view rare_flags =
    "--like --like-ids-file --like-owner --as-of --not-before --trust --old-hash --time-zone "
    "--anchor --billing-anchor --overdraft --quota-lease --units --resource-scopes --on-stale "
    "--stale-for --derived-tokens --token-from --secret --derived --durable --include-instants "
    "--encoding --hash-skips-prefix --units-per-dollar --exported-at --batch-size --end-widened "
    "--end-rules --upstream-key --edges-gone --accept-gap --allow-removed --no-verify "
    "--signing-key --credentials-command --if-match --force --no-wait --idempotency-key --curl "
    "--url --ca --token-file --recover";

bool names_flag(std::string_view text, std::string_view name) {
    const std::string flag = "--" + std::string(name);
    const std::string words = std::string(text) + " ";
    return std::ranges::any_of(std::string_view(" =\n"),
                               [&](char end) { return words.find(flag + end) != words.npos; });
}

struct FlagSections {
    std::string everyday, more;
};

// A server has dozens of settings, so only those in the command's examples come first.
void add_settings_help(const CommandRow& row, FlagSections& out) {
    Settings defaults;
    for (const SettingRow& setting : settings_table()) {
        if (!has_flag(setting, *row.settings)) continue;
        const std::string value = plain_text(setting.field(defaults));
        std::string help(setting.help);
        if (!setting.value.empty() && !value.empty()) help += " [" + value + "]";
        const std::string name = flag_of(setting);
        const bool is_everyday = names_flag(row.example, name) && !names_flag(rare_flags, name);
        (is_everyday ? out.everyday : out.more) +=
            two_columns(flag_text(name, setting.value), help);
    }
}

constexpr std::string_view settings_note =
    "\n"
    "Most settings can also be set in the environment (--log-level is KEYLEDGER_LOG_LEVEL) or "
    "in\n"
    "the --config file; `keyledger config table` lists all names. Flags override the "
    "environment,\n"
    "and the environment overrides the file.\n";

std::string command_line_of(const CommandRow& row) {
    return two_columns(std::string(row.words), row.summary);
}

// One screen of 24 lines and 80 columns. A test checks that it names every noun.
constexpr std::string_view program_overview =
    R"(usage: keyledger NOUN VERB [ID] [FLAGS]     Try it: keyledger serve --dev --demo

  keys         Create, list, rotate and revoke API keys
  customers    Manage customers, their balances and their portal
  plans        Define rate limits and quotas
  workspaces   Keep products or tenants apart
  usage        Export and rank usage
  statements   Print what to bill each customer
  events       List, follow and forward the ledger's events
  webhooks     Notify your systems of changes
  verify       Check a token
  serve        Start the server

More on keys:  explain, tokens, leaks, accounts
Signing in:    login, logout, whoami, console, people, workloads, identity
Auditing:      audit, access, reviews, retention, archive, erase, erasures
Setting up:    init, config, apply, completion, version
Operating:     doctor, health, backups, restore, recover, ledger
Scaling:       cluster, edges, edge-groups

Set KEYLEDGER_URL, and sign in with `keyledger login` or KEYLEDGER_TOKEN.
`keyledger help NOUN [VERB]` has details; `help --all` lists every command.
)";

// The verbs of a noun. Empty if it has none.
std::string noun_help(CommandTable table, std::string_view noun) {
    const std::string prefix = std::string(noun) + " ";
    std::string lines;
    for (const CommandRow& row : table)
        if (row.words.starts_with(prefix)) lines += command_line_of(row);
    return lines.empty() ? lines : "Commands:\n" + lines;
}

std::string command_help(const CommandRow& row) {
    std::string out =
        "keyledger " + std::string(row.words) + ": " + std::string(row.summary) + "\n\n";
    out += "usage: keyledger " + std::string(row.words);
    const std::vector<CommandFlag> flags = flags_of(row);
    for (const CommandFlag& flag : flags) {
        if (flag.is_needed) out += " " + flag_text(flag.name, flag.value);
    }
    if (row.settings || !flags.empty()) out += " [FLAGS]";
    if (!row.argument.empty()) out += " " + std::string(row.argument);
    out += "\n";
    if (!row.about.empty()) out += "\n" + std::string(row.about);
    out += "\nExamples:\n";
    for (std::string_view rest = row.example; !rest.empty();) {
        const std::size_t end = rest.find('\n') + 1;
        out += "  " + std::string(rest.substr(0, end));
        rest.remove_prefix(end);
    }
    FlagSections sections;
    for (const CommandFlag& flag : flags) {
        std::string help(flag.help);
        if (flag.name == "workspace" && row.uses_default_workspace)
            help += " [KEYLEDGER_WORKSPACE]";
        if (flag.name == "output" && help.starts_with("json, ndjson or table")) {
            std::vector<std::string> outputs = outputs_of(row);
            outputs.pop_back();
            help.replace(0, help.find(" or table"), joined(outputs, ", "));
        }
        (is_everyday_flag(row, flag) ? sections.everyday : sections.more) +=
            two_columns(flag_text(flag.name, flag.value, flag.letter), help);
    }
    if (row.settings) add_settings_help(row, sections);
    if (sections.everyday.empty()) sections.everyday.swap(sections.more);
    if (!sections.everyday.empty()) out += "\nFlags:\n" + sections.everyday;
    if (!sections.more.empty()) out += "\nMore flags:\n" + sections.more;
    if (row.settings) out += settings_note;
    return out;
}

}  // namespace

bool is_everyday_flag(const CommandRow& row, const CommandFlag& flag) {
    // The first example is the command's usual use, so it overrules the list.
    const std::string_view usual = row.example.substr(0, row.example.find('\n'));
    return flag.is_needed || names_flag(usual, flag.name) || !names_flag(rare_flags, flag.name);
}

std::optional<std::string> help_text(CommandTable table, std::string_view words) {
    if (words.empty()) return std::string(program_overview);
    if (const CommandRow* row = find_command(table, words)) return command_help(*row);
    const std::string verbs = noun_help(table, words);
    if (verbs.empty()) return std::nullopt;
    return "usage: keyledger " + std::string(words) + " VERB [FLAGS]\n\n" + verbs;
}

std::string all_commands_help(CommandTable table) {
    std::vector<std::string> lines;
    for (const CommandRow& row : table) lines.push_back(command_line_of(row));
    std::ranges::sort(lines);
    std::string out = "Commands:\n";
    for (const std::string& line : lines) out += line;
    out += "\n`backup` is short for `backups create`.\n\nExit codes:";
    for (const auto& [code, what] : exit_code_meanings) {
        out += code == 0 ? " " : code == 6 ? ",\n" : ", ";
        out += std::to_string(code) + " " + std::string(what);
    }
    return out + ".\n";
}

}}  // namespace keyledger::tools
