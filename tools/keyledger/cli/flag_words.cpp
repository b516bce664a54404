#include "tools/keyledger/cli/flag_words.hpp"

#include "tools/keyledger/settings/settings_table.hpp"

#include <algorithm>
#include <map>

namespace keyledger { inline namespace tools {
namespace {

enum class FlagForm { with_value, plain_switch, setting_switch };

// The keys are spellings, such as "--output" and "-o".
using FlagForms = std::map<std::string, FlagForm>;

FlagForms flag_forms_of(const CommandRow& row) {
    FlagForms forms;
    for (const CommandFlag& flag : flags_of(row)) {
        const FlagForm form = flag.value.empty() ? FlagForm::plain_switch : FlagForm::with_value;
        forms.emplace("--" + std::string(flag.name), form);
        if (flag.letter != 0) forms.emplace(std::string{'-', flag.letter}, form);
    }
    if (!row.settings) return forms;
    for (const SettingRow& setting : settings_table()) {
        if (!has_flag(setting, *row.settings)) continue;
        forms.emplace("--" + flag_of(setting),
                      setting.value.empty() ? FlagForm::setting_switch : FlagForm::with_value);
    }
    return forms;
}

std::string without_flag_value(const std::string& word) {
    return word.substr(0, word.find('='));
}

// Mistyped flags and those of other commands count too: `--reason --dryrun` must not run the
// command for real. Other words with one dash, such as `-7d` or `-owner`, are values.
bool looks_like_flag(CommandTable table, const FlagForms& own, const std::string& word) {
    const std::string name = without_flag_value(word);
    if (name.starts_with("--")) return name.size() > 2 && !name.contains(' ');
    if (own.contains(name) || name == "-h" || name == "-f") return true;
    if (name.starts_with("-f")) return own.contains("-f");  // as in -fplans.yaml
    return name.starts_with("-o") && std::ranges::any_of(table, [&](const CommandRow& row) {
               return std::ranges::contains(outputs_of(row), name.substr(2));
           });
}

bool begins_a_command(CommandTable table, const std::string& words) {
    const std::string noun = words + " ";
    return std::ranges::any_of(table, [&](const CommandRow& row) {
        return row.words == words || row.words.starts_with(noun);
    });
}

std::string missing_value_problem(const std::string& flag) {
    const std::string problem = flag + ": needs a value, but is followed by a flag";
    if (!flag.starts_with("--")) return problem + "; nothing was done";
    return problem + "; nothing was done. If that is the value, write " + flag + "=VALUE";
}

}  // namespace

Result<std::vector<std::string>, std::string> pair_flags_with_values(
    CommandTable table, const std::vector<std::string>& words) {
    std::vector<std::string> paired;
    std::string command;
    FlagForms forms;
    auto next = words.begin();
    while (next != words.end() && *next != "--") {
        const std::string& word = *next++;
        paired.push_back(word);
        const std::string name = without_flag_value(word);
        const auto flag = forms.find(name);
        if (flag == forms.end()) {
            const std::string longer = command.empty() ? word : command + " " + word;
            if (word.find(' ') != std::string::npos || !begins_a_command(table, longer)) continue;
            command = longer;
            if (const CommandRow* row = find_command(table, command)) forms = flag_forms_of(*row);
        } else if (word == name + "=") {
            if (flag->second == FlagForm::plain_switch) return name + ": takes no value";
            if (flag->second == FlagForm::setting_switch)
                return name + ": is empty; write true or false";
            paired.back() = name;
            paired.emplace_back();
        } else if (word != name && !name.starts_with("--")) {
            // kubectl accepts -f=FILE, of which CLI11 would keep the equals sign.
            paired.back() = name;
            paired.push_back(word.substr(name.size() + 1));
        } else if (word == name && flag->second == FlagForm::with_value && next != words.end()) {
            const std::string& value = *next++;
            if (looks_like_flag(table, forms, value)) return missing_value_problem(name);
            paired.push_back(value);
        }
    }
    paired.insert(paired.end(), next, words.end());
    return paired;
}

}}  // namespace keyledger::tools
