// `keyledger usage ...`.

#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/usage/billing.hpp"

namespace keyledger { inline namespace tools {

namespace usage_commands {

constexpr CommandFlag workspace{"workspace", "SLUG", "Workspace of the keys", true};
constexpr CommandFlag by{"by", "key|owner|account", "What each row adds up [key]"};
constexpr CommandFlag month{"month", "YYYY-MM", "A calendar month in UTC"};
constexpr CommandFlag since{"since", "TIME", "First day, such as 2026-11-17"};
constexpr CommandFlag until{"until", "TIME",
                            "Last day, which is included, or a time, which isn't; -1d is the start "
                            "of yesterday, so give its date to include it [today]"};
constexpr CommandFlag environment{"environment", "NAME", "Only keys of this environment"};
constexpr CommandFlag owner{"owner", "TEXT", "Only keys of this owner"};
constexpr CommandFlag account{"account", "ID", "Only keys of this account"};
constexpr CommandFlag units{"units", "all|excess",
                            "With excess, only what overdrafts allowed beyond a quota [all]"};

constexpr CommandFlag export_flags[] = {
    workspace,
    by,
    month,
    since,
    until,
    environment,
    owner,
    account,
    units,
    {"bucket", "total|1d", "One row for the whole period, or one for each day [total]"},
    {"excel", "", "CSV for Excel: tab-separated, UTF-16, with owners like 007 kept as text"},
    {"strict", "", "After any warning, print nothing and exit with 5"},
};
constexpr CommandFlag top_flags[] = {
    workspace,
    by,
    month,
    since,
    until,
    environment,
    owner,
    account,
    units,
    {"order", "COLUMN", "allowed, denied or cost; with a minus, the most come first [-allowed]"},
    {"limit", "NUMBER", "Number of rows, at most 1000 [10]"},
    {"previous", "", "Also show the period of the same length before"},
};
constexpr CommandFlag refusals_flags[] = {
    workspace,
    account,
    owner,
    {"key", "ID", "Only this key"},
    {"since", "TIME", "Only causes that have denied a check since this time [-24h]"},
};
constexpr std::string_view export_outputs[] = {"csv", "cloudevents"};

constexpr CommandRow rows[] = {
    {.run = via_api<export_usage_rows>,
     .words = "usage export",
     .summary = "Export usage by key, owner or account",
     .about = "For spreadsheets and analysis. To bill customers, use `keyledger statements list`,\n"
              "which follows their billing periods, plans and credits.\n"
              "Needs --month or --since. Days are in UTC, and the cost is after refunds.\n"
              "Prints nothing unless the whole export has arrived. Warns if the period is not\n"
              "over, had to be rounded, or may lack checks because of a UsageGap.\n\n"
              "-o cloudevents prints one io.keyledger.usage event for each row.\n",
     .example = "keyledger usage export --workspace acme --month 2026-11 --by owner -o csv\n",
     .flags = export_flags,
     .client = ClientUse::reads,
     .more_outputs = export_outputs,
     .uses_default_workspace = true},
    {.run = via_api<show_top_usage>,
     .words = "usage top",
     .summary = "Rank keys, owners or accounts by their usage",
     .about = "Covers the last seven days in UTC by default, including today.\n",
     .example = "keyledger usage top --workspace acme --by account --previous\n"
                "keyledger usage top --workspace acme --order=-denied --limit 20\n",
     .flags = top_flags,
     .client = ClientUse::reads,
     .more_outputs = csv_output,
     .uses_default_workspace = true},
    {.run = via_api<show_usage_refusals>,
     .words = "usage refusals",
     .summary = "Show why and since when a customer's checks are denied",
     .about = "Needs one of --account, --owner and --key. The most pressing cause comes first.\n",
     .example = "keyledger usage refusals --workspace acme --owner globex\n",
     .flags = refusals_flags,
     .client = ClientUse::reads,
     .more_outputs = csv_output,
     .uses_default_workspace = true},
};

}  // namespace usage_commands

std::span<const CommandRow> usage_command_rows() {
    return usage_commands::rows;
}

}}  // namespace keyledger::tools
