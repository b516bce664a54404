// Completion for bash (declared in command_line.hpp).

#include "http/text/wording.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/cli/completion_parts.hpp"

#include <map>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

using Words = std::vector<std::string>;

std::string completion_flags(const CommandRow& row) {
    Words flags;
    for (const CompletedFlag& flag : completed_flags(row)) flags.push_back("--" + flag.name);
    if (!row.argument_words.empty()) flags.emplace_back(row.argument_words);
    return joined(flags);
}

std::string next_words(CommandTable table, std::string_view before) {
    Words words;
    for (CompletedWord& next : words_after(table, before)) words.push_back(std::move(next.word));
    return joined(words);
}

// The flags behind which a value stands: nothing of ours completes there.
std::string flags_with_value(const CommandRow& row) {
    Words flags;
    for (const CompletedFlag& flag : completed_flags(row)) {
        if (flag.value.empty()) continue;
        flags.push_back("--" + flag.name);
        if (flag.letter) flags.push_back(std::string("-") + flag.letter);
    }
    return joined(flags);
}

// What -o takes: a command of its own may take more.
std::string forms_of(const CommandRow& row) {
    for (const CompletedFlag& flag : completed_flags(row))
        if (flag.name == "output") return joined(flag.words);
    return {};
}

std::string branch(const std::string& pattern, const std::string& candidates) {
    return "        " + pattern + ") candidates=\"" + candidates + "\" ;;\n";
}

// The other flags whose values are certain words: these are the same for all commands.
std::string branches_of_values(CommandTable table) {
    std::map<std::string, std::string> words;
    for (const CommandRow& row : table)
        for (const CompletedFlag& flag : completed_flags(row))
            if (!flag.words.empty() && flag.name != "output")
                words.emplace("--" + flag.name, joined(flag.words));
    std::string out;
    for (const auto& [flag, candidates] : words) out += branch(flag, candidates);
    return out;
}

// Sets the variables that say where a command takes names that the server knows.
std::string server_names_of(const CommandRow& row) {
    std::map<std::string_view, Words> flags;
    for (const CompletedFlag& flag : completed_flags(row))
        if (!flag.names.empty()) flags[flag.names].push_back("--" + flag.name);
    std::string out;
    for (const auto& [kind, names] : flags)
        out += " with_" + std::string(kind) + "=\"" + joined(names) + "\"";
    if (const std::string_view kind = argument_names(row); !kind.empty())
        out += " names=" + std::string(kind);
    return out;
}

constexpr const char* bash_server_names = R"(
    [[ $COMP_CWORD -lt 3 || $current == -* || " $with_value " == *" $before "* ]] && names=
    [[ " $with_workspaces " == *" $before "* ]] && names=workspaces
    [[ " $with_plans " == *" $before "* ]] && names=plans
    if [ -n "$names" ]; then
        candidates=$("${COMP_WORDS[0]}" completion bash --names $names \
            2>/dev/null <<<"${COMP_LINE:-}")
    fi
)";

}  // namespace

// Paths complete where a flag takes a value, since bash falls back to them (-o default).
std::string bash_completion(CommandTable table) {
    std::string out =
        "# Completion of keyledger for bash.\n"
        "_keyledger() {\n"
        "    local current=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}\n"
        "    local candidates= with_value= forms= names= with_workspaces= with_plans=\n"
        "    case \"${COMP_WORDS[1]:-} ${COMP_WORDS[2]:-}\" in\n";
    for (const CommandRow& row : table) {
        const bool nested = row.words.find(' ') != std::string_view::npos;
        const std::string pattern = "\"" + std::string(row.words) + (nested ? "\"" : " \"*");
        out += "        " + pattern + ") candidates=\"" + completion_flags(row) +
               "\" with_value=\"" + flags_with_value(row) + "\" forms=\"" + forms_of(row) +
               "\"" + server_names_of(row) + " ;;\n";
    }
    out +=
        "    esac\n"
        "    if [ \"$COMP_CWORD\" -eq 1 ]; then\n"
        "        candidates=\"" +
        next_words(table, "") +
        "\"\n"
        "    elif [ \"$COMP_CWORD\" -eq 2 ] && [[ $current != -* ]]; then\n"
        "        case \"${COMP_WORDS[1]}\" in\n";
    for (const std::string& group : command_groups(table)) {
        out += "    " + branch(group, next_words(table, group));
    }
    out += "    " + branch("help", next_words(table, ""));
    out +=
        "        esac\n"
        "    elif [ \"$COMP_CWORD\" -eq 3 ] && [ \"${COMP_WORDS[1]}\" = help ]; then\n"
        "        case \"${COMP_WORDS[2]}\" in\n";
    for (const std::string& group : command_groups(table)) {
        out += "    " + branch(group, next_words(table, group));
    }
    out +=
        "        esac\n"
        "    fi\n"
        "    case \" $with_value \" in\n" +
        branch("*\" $before \"*", "") +
        "    esac\n"
        "    case $before in\n" +
        branch("-o|--output", "$forms") + branches_of_values(table) + "    esac\n" +
        bash_server_names +
        "    COMPREPLY=($(compgen -W \"$candidates\" -- \"$current\"))\n"
        "}\n"
        "complete -o default -F _keyledger keyledger\n";
    return out;
}

}}  // namespace keyledger::tools
