// Completion for zsh (declared in command_line.hpp).

#include "http/text/wording.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/cli/completion_parts.hpp"

namespace keyledger { inline namespace tools {

namespace {

// Within single quotes; `marks` have a meaning there of their own.
std::string escaped(std::string_view text, std::string_view marks) {
    std::string out;
    for (const char c : text) {
        if (c == '\'') {
            out += "'\\''";
            continue;
        }
        if (c == '\\' || marks.find(c) != marks.npos) out += '\\';
        out += c;
    }
    return out;
}

// `_describe` splits at a colon.
std::string described(const std::vector<CompletedWord>& words) {
    std::string out;
    for (const CompletedWord& next : words) {
        out += " '" + next.word;
        if (!next.help.empty()) out += ":" + escaped(next.help, "");
        out += "'";
    }
    return out;
}

// A specification of `_arguments`, which may come more than once.
std::string argument_of(const CompletedFlag& flag, const std::string& spelling) {
    std::string out = "'*" + spelling + "[" + escaped(flag.help, "[]") + "]";
    if (flag.value.empty()) return out + "'";
    out += ":" + escaped(flag.value, ":") + ":";
    if (!flag.words.empty()) out += "(" + joined(flag.words) + ")";
    if (!flag.names.empty()) out += "{_keyledger_names " + std::string(flag.names) + "}";
    if (names_file(flag)) out += "_files";
    return out + "'";
}

std::string arguments_of(const CommandRow& row) {
    std::string out = "_arguments";
    const auto add = [&out](const std::string& argument) {
        out += " \\\n                " + argument;
    };
    for (const CompletedFlag& flag : completed_flags(row)) {
        add(argument_of(flag, "--" + flag.name + (flag.value.empty() ? "" : "=")));
        if (flag.letter) add(argument_of(flag, std::string("-") + flag.letter));
    }
    if (!row.argument_words.empty())
        add("'1:" + escaped(row.argument, ":") + ":(" + std::string(row.argument_words) + ")'");
    if (const std::string names(argument_names(row)); !names.empty())
        add("'1:" + escaped(row.argument, ":") + ":{_keyledger_names " + names + "}'");
    // Without this, zsh completes nothing after an argument that it wasn't told of.
    if (!row.argument.empty()) add("'*:" + escaped(row.argument, ":") + ":()'");
    return out;
}

}  // namespace

std::string zsh_completion(CommandTable table) {
    std::string out =
        "#compdef keyledger\n"
        "# Completion of keyledger for zsh.\n"
        "_keyledger_names() {\n"
        "    compadd -- $(command keyledger completion zsh --names $1 2>/dev/null <<<$typed)\n"
        "}\n"
        "_keyledger() {\n"
        "    local -a next\n"
        "    local typed=\"${words[*]}\"\n"
        "    if [[ $words[2] = help ]] && (( CURRENT > 2 )); then\n"
        "        shift words\n"
        "        (( CURRENT-- ))\n"
        "    fi\n"
        "    case \"$CURRENT $words[2]\" in\n"
        "        '2 '*) next=(" +
        described(words_after(table, "")) + " ) ;;\n";
    for (const std::string& group : command_groups(table))
        out +=
            "        '3 " + group + "') next=(" + described(words_after(table, group)) + " ) ;;\n";
    out +=
        "    esac\n"
        "    if (( $#next )) && [[ $words[CURRENT] != -* ]]; then\n"
        "        _describe command next\n"
        "        return\n"
        "    fi\n"
        "    # _arguments takes the command for the program.\n"
        "    case \"$words[2] $words[3]\" in\n";
    for (const CommandRow& row : table) {
        const bool has_two = row.words.find(' ') != std::string_view::npos;
        const std::string pattern = "'" + std::string(row.words) + (has_two ? "'" : " '*");
        out += "        " + pattern + ")\n            shift " + (has_two ? "2" : "1") +
               " words; (( CURRENT -= " + (has_two ? "2" : "1") + " ))\n            " +
               arguments_of(row) + " ;;\n";
    }
    return out +
           "    esac\n"
           "}\n"
           "if [[ $funcstack[1] = _keyledger ]]; then _keyledger \"$@\"; "
           "else compdef _keyledger keyledger; fi\n";
}

}}  // namespace keyledger::tools
