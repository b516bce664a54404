// The older spellings of commands. Scripts use them, so none is ever removed.

#include "tools/keyledger/program/commands_table.hpp"

#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::pair<std::string_view, std::string_view> command_aliases[] = {
    {"backup", "backups create"},
    {"backup list", "backups list"},
    {"edges change-group", "edge-groups update"},
    {"edges create-group", "edge-groups create"},
    {"edges groups", "edge-groups list"},
    {"edges remove-group", "edge-groups delete"},
    {"edges rotate-token", "edge-groups rotate"},
    {"events", "events list"},
    {"identity show", "identity get"},
    {"retention show", "retention get"},
    {"reviews open", "reviews create"},
    {"reviews show", "reviews get"},
    {"statements", "statements list"},
    {"token inspect", "tokens inspect"},
    {"token new", "tokens generate"},
    {"webhooks change", "webhooks update"},
    {"webhooks remove", "webhooks delete"},
    {"webhooks show", "webhooks get"},
};

// An alias has its own row, so that its messages begin with the words that were typed.
std::vector<CommandRow> rows_with_aliases() {
    const CommandTable table = commands_table();
    std::vector<CommandRow> rows(table.begin(), table.end());
    for (const auto& [old, regular] : command_aliases) {
        CommandRow& alias = rows.emplace_back(*find_command(table, regular));
        alias.words = old;
        alias.alias_of = regular;
    }
    return rows;
}

}  // namespace

CommandTable commands_with_aliases() {
    static const std::vector<CommandRow> rows = rows_with_aliases();
    return rows;
}

}}  // namespace keyledger::tools
