#include "tools/keyledger/cli/completion_parts.hpp"

#include "tools/keyledger/settings/settings_table.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <sstream>
#include <utility>
#include <variant>

namespace keyledger { inline namespace tools {

namespace {

using Words = std::vector<std::string>;

Words words_of(const CommandRow& row, const CommandFlag& flag) {
    if (flag.name == "output") return outputs_of(row);
    if (flag.name == "checks") return {"denied", "all", "none"};
    if (flag.name == "period" && row.words.find("statements") != row.words.npos)
        return {"last", "current"};
    if (flag.name == "status") {
        if (row.words == "accounts list") return {"active", "suspended"};
        if (row.words == "customers list") return {"active", "suspended", "expired", "closed"};
        if (row.words == "reviews list") return {"open", "signed", "cancelled"};
        return {"active", "suspended", "expired", "revoked", "pending"};
    }
    // A value such as "oldest|newest" lists its choices. Capitals are placeholders.
    const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
    if (std::ranges::any_of(flag.value, is_capital)) return {};
    Words words;
    std::istringstream choices{std::string(flag.value)};
    for (std::string word; std::getline(choices, word, '|');) words.push_back(word);
    return words;
}

std::string_view names_of_flag(const CommandRow& row, const CommandFlag& flag) {
    if (row.client == ClientUse::none) return {};
    if (flag.name == "workspace" || flag.name == "workspaces") return "workspaces";
    const bool is_plan =
        flag.name == "plan" || flag.name == "next-plan" || flag.name == "default-plan";
    return is_plan && row.words != "workspaces create" ? "plans" : "";
}

CompletedFlag completed(const SettingRow& setting) {
    CompletedFlag flag{.name = flag_of(setting),
                       .value = std::string(setting.value),
                       .help = std::string(setting.help),
                       .words = {}};
    Settings defaults;
    const Field field = setting.field(defaults);
    if (const auto* choice = std::get_if<ChoiceField>(&field))
        flag.words.assign(choice->names.begin(), choice->names.end());
    return flag;
}

}  // namespace

std::vector<CompletedWord> words_after(CommandTable table, std::string_view before) {
    std::map<std::string, std::string> found;
    for (const CommandRow& row : table) {
        const std::size_t space = row.words.find(' ');
        const bool has_two = space != std::string_view::npos;
        const std::string_view first = row.words.substr(0, space);
        if (before.empty()) {
            found.emplace(first, has_two ? std::string_view() : row.summary);
        } else if (first == before && has_two) {
            found.emplace(row.words.substr(space + 1), row.summary);
        }
    }
    std::vector<CompletedWord> words;
    words.reserve(found.size());
    for (auto& [word, help] : found) words.push_back({word, std::move(help)});
    return words;
}

Words command_groups(CommandTable table) {
    Words groups;
    for (const CompletedWord& first : words_after(table, ""))
        if (!words_after(table, first.word).empty()) groups.push_back(first.word);
    return groups;
}

std::vector<CompletedFlag> completed_flags(const CommandRow& row) {
    std::vector<CompletedFlag> flags;
    for (const CommandFlag& flag : flags_of(row)) {
        flags.push_back({.name = std::string(flag.name),
                         .letter = flag.letter,
                         .value = std::string(flag.value),
                         .help = std::string(flag.help),
                         .words = words_of(row, flag),
                         .names = names_of_flag(row, flag)});
    }
    if (row.settings) {
        for (const SettingRow& setting : settings_table())
            if (has_flag(setting, *row.settings)) flags.push_back(completed(setting));
    }
    flags.push_back({.name = "help", .value = {}, .help = "Explain this command", .words = {}});
    return flags;
}

std::string_view argument_names(const CommandRow& row) {
    if (row.argument == "WORKSPACE") return "workspaces";
    return row.words.starts_with("plans ") && row.argument == "SLUG" && row.words != "plans create"
               ? "plans"
               : "";
}

bool names_file(const CompletedFlag& flag) {
    constexpr std::array<std::string_view, 3> files{"FILE", "DIR", "PATH"};
    return std::ranges::find(files, flag.value) != files.end();
}

}}  // namespace keyledger::tools
