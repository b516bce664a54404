// Completion for fish (declared in command_line.hpp).

#include "http/text/wording.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/cli/completion_parts.hpp"

namespace keyledger { inline namespace tools {

namespace {

std::string fish_quoted(std::string_view text) {
    std::string out = "'";
    for (const char c : text) {
        if (c == '\'' || c == '\\') out += '\\';
        out += c;
    }
    return out + "'";
}

// Where the words before are just these, one of the next ones is offered.
std::string words_where(CommandTable table, const std::string& before) {
    std::string out;
    for (const CompletedWord& next : words_after(table, before)) {
        out += "complete -c keyledger -n '__keyledger_after " + before + "' -a " + next.word;
        if (!next.help.empty()) out += " -d " + fish_quoted(next.help);
        out += "\n";
    }
    return out;
}

std::string fish_server_names(std::string_view kind) {
    return " -a '(__keyledger_names " + std::string(kind) + ")'";
}

std::string flag_where(const std::string& condition, const CompletedFlag& flag) {
    std::string out = "complete -c keyledger -n '" + condition + "' -l " + flag.name;
    if (flag.letter) out += std::string(" -s ") + flag.letter;
    if (!flag.value.empty()) out += names_file(flag) ? " -r -F" : " -x";
    if (!flag.words.empty()) out += " -a " + fish_quoted(joined(flag.words));
    if (!flag.names.empty()) out += fish_server_names(flag.names);
    return out + " -d " + fish_quoted(flag.help) + "\n";
}

}  // namespace

std::string fish_completion(CommandTable table) {
    std::string out =
        "# Completion of keyledger for fish.\n"
        "function __keyledger_words\n"
        "    set -l words (commandline -opc)\n"
        "    set -e words[1]\n"
        "    if test \"$words[1]\" = help\n"
        "        set -e words[1]\n"
        "    end\n"
        "    string join ' ' -- $words\n"
        "end\n"
        "function __keyledger_after\n"
        "    test \"$(__keyledger_words)\" = \"$argv\"\n"
        "end\n"
        "function __keyledger_runs\n"
        "    string match -q -- \"$argv *\" \"$(__keyledger_words) \"\n"
        "end\n"
        "function __keyledger_names\n"
        "    commandline -p | command keyledger completion fish --names $argv 2>/dev/null\n"
        "end\n"
        "complete -c keyledger -f\n" +
        words_where(table, "");
    for (const std::string& group : command_groups(table)) out += words_where(table, group);
    for (const CommandRow& row : table) {
        const std::string condition = "__keyledger_runs " + std::string(row.words);
        for (const CompletedFlag& flag : completed_flags(row)) out += flag_where(condition, flag);
        if (!row.argument_words.empty())
            out += "complete -c keyledger -n '" + condition + "' -a " +
                   fish_quoted(row.argument_words) + "\n";
        if (const std::string_view names = argument_names(row); !names.empty())
            out += "complete -c keyledger -n '" + condition + "'" + fish_server_names(names) + "\n";
    }
    return out;
}

}}  // namespace keyledger::tools
