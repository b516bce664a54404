// `keyledger help --man` (declared in command_line.hpp): a page for man(1), in the macros of
// man(7).

#include "ledger/base/version.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/settings/settings_table.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

// As it stands, wherever in a line: roff would take some of it for its own.
std::string escaped(std::string_view text) {
    std::string out;
    for (const char c : text) {
        if (c == '\\') {
            out += "\\e";
        } else if (c == '-') {
            out += "\\-";
        } else {
            out += c;
        }
    }
    return out;
}

// Whole lines: one that begins with a dot or an apostrophe would be a request.
std::string lines_of(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const std::size_t end = text.find('\n');
        const std::string_view line = text.substr(0, end);
        if (line.starts_with('.') || line.starts_with('\'')) out += "\\&";
        out += escaped(line) + "\n";
        text.remove_prefix(end == text.npos ? text.size() : end + 1);
    }
    return out;
}

std::string flag_entry(const CommandFlag& flag) {
    std::string out = ".TP\n";
    if (flag.letter) out += std::string("\\fB\\-") + flag.letter + "\\fR, ";
    out += "\\fB\\-\\-" + escaped(flag.name) + "\\fR";
    if (!flag.value.empty()) out += " \\fI" + escaped(flag.value) + "\\fR";
    return out + "\n" + lines_of(flag.help);
}

bool is_same(const CommandFlag& one, const CommandFlag& other) {
    return one.name == other.name && one.value == other.value && one.help == other.help;
}

bool has(const std::vector<CommandFlag>& flags, const CommandFlag& flag) {
    return std::ranges::any_of(flags, [&](const CommandFlag& one) { return is_same(one, flag); });
}

// Those that a command shares with others stand once, in a section of their own.
std::vector<CommandFlag> shared_flags(CommandTable table) {
    std::vector<CommandFlag> shared;
    for (const CommandRow& row : table) {
        const std::vector<CommandFlag> own(row.flags.begin(), row.flags.end());
        for (const CommandFlag& flag : flags_of(row))
            if (!has(own, flag) && !has(shared, flag)) shared.push_back(flag);
    }
    return shared;
}

std::string command_entry(const CommandRow& row) {
    std::string out = ".SS keyledger " + escaped(row.words);
    if (!row.argument.empty()) out += " " + escaped(row.argument);
    out += "\n" + escaped(row.summary) + ".\n";
    if (!row.about.empty()) out += ".PP\n" + lines_of(row.about);
    std::string more;
    for (const CommandFlag& flag : row.flags)
        (is_everyday_flag(row, flag) ? out : more) += flag_entry(flag);
    out += more;
    if (row.settings) out += ".PP\nIts other flags are settings; see \\fBSETTINGS\\fR.\n";
    return out + ".PP\n.EX\n" + lines_of(row.example) + ".EE\n";
}

std::string setting_entry(const SettingRow& setting) {
    Settings defaults;
    const Field field = setting.field(defaults);
    std::string out = ".TP\n\\fB\\-\\-" + escaped(flag_of(setting)) + "\\fR";
    if (!setting.value.empty()) out += " \\fI" + escaped(setting.value) + "\\fR";
    if (setting.place == SettingPlace::anywhere)
        out += ", \\fB" + escaped(setting.name) + "\\fR in the file";
    if (setting.place != SettingPlace::flag) out += ", \\fB" + variable_of(setting) + "\\fR";
    out += "\n" + escaped(setting.help) + ".\n";
    const std::string value = plain_text(field);
    if (!setting.value.empty())
        out += "Takes " + escaped(type_text(field)) +
               (value.empty() ? ".\n" : "; the default is " + escaped(value) + ".\n");
    return out;
}

}  // namespace

std::string man_page(CommandTable table) {
    const std::string version = program_version();
    std::string out = ".TH KEYLEDGER 1 \"\" \"keyledger " + version +
                      "\" \"keyledger\"\n"
                      ".SH NAME\n"
                      "keyledger \\- server that issues, checks and revokes API keys\n"
                      ".SH SYNOPSIS\n"
                      "\\fBkeyledger\\fR \\fICOMMAND\\fR [\\fIFLAGS\\fR]\n"
                      ".SH DESCRIPTION\n"
                      "keyledger creates API keys, checks them for a gateway or an application, "
                      "limits, rotates and revokes them.\n"
                      "Every change and every use is in a ledger whose integrity can be verified.\n"
                      "The same program is the server and its client.\n"
                      ".PP\n"
                      "Try it out with a ledger that lasts as long as the server:\n"
                      ".PP\n.EX\nkeyledger serve \\-\\-dev \\-\\-demo\n.EE\n"
                      ".SH COMMANDS\n";
    for (const CommandRow& row : table) out += command_entry(row);
    out +=
        ".SH COMMON FLAGS\nOf commands that ask a server, each as far as it makes sense there.\n";
    for (const CommandFlag& flag : shared_flags(table)) out += flag_entry(flag);
    out +=
        ".SH SETTINGS\n"
        "Each can be a flag, an environment variable, or stand in the TOML file of "
        "\\fB\\-\\-config\\fR.\n"
        "Flags win over variables, and these over the file.\n"
        "\\fBkeyledger config check\\fR says what holds, and where each value is from.\n";
    for (const SettingRow& setting : settings_table()) out += setting_entry(setting);
    out += ".SH ENVIRONMENT\n";
    for (const auto& [name, what] : {std::pair("URL", "The server that commands ask."),
                                     std::pair("TOKEN", "The token of whoever asks."),
                                     std::pair("WORKSPACE",
                                               "The default of --workspace, for the "
                                               "commands whose --help says so."),
                                     std::pair("CA", "A PEM file of whom to trust for https.")})
        out += std::string(".TP\n\\fBKEYLEDGER_") + name + "\\fR\n" + what + "\n";
    out += ".SH EXIT STATUS\n";
    for (const auto& [code, what] : exit_code_meanings)
        out += ".TP\n" + std::to_string(code) + "\n" + lines_of(what);
    return out +
           ".SH FILES\n"
           ".TP\n\\fI/etc/keyledger/keyledger.toml\\fR\nThe settings of the service.\n"
           ".TP\n\\fI/var/lib/keyledger\\fR\nIts ledger.\n";
}

}}  // namespace keyledger::tools
