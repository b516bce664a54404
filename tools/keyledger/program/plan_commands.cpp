// `keyledger plans ...`.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace plan_commands {

constexpr CommandFlag workspace = only_once({"workspace", "SLUG", "Workspace of the plan", true});
constexpr CommandFlag name = {"name", "TEXT", "Display name [the slug]"};
constexpr CommandFlag rate = {"rate-limit", "N/WINDOW",
                              "Maximum checks of each key or account, such as 300/1m"};
constexpr CommandFlag key_rate = {"key-rate-limit", "N/WINDOW",
                                  "Maximum checks of each of a customer's keys, such as 300/1m"};
constexpr CommandFlag quota = {"quota", "N[/WINDOW]",
                               "Usage limit of each key or account, such as 10000/month"};
constexpr CommandFlag scopes =
    overridable({"scopes", "LIST", "The most that keys under the plan can do, comma-separated"});
constexpr CommandFlag if_match = {"if-match", "REVISION",
                                  "Proceed only if the plan is still at this revision"};

constexpr CommandFlag create_flags[] = {workspace,
                                        name,
                                        rate,
                                        key_rate,
                                        quota,
                                        time_zone_flag,
                                        anchor_flag,
                                        overage_flag,
                                        overdraft_flag,
                                        quota_lease_flag,
                                        named_limit_flag,
                                        scopes,
                                        fields_file_flag};
constexpr CommandFlag list_flags[] = {workspace};
constexpr CommandFlag get_flags[] = {workspace, as_of_flag};
constexpr CommandFlag update_flags[] = {workspace,
                                        name,
                                        rate,
                                        key_rate,
                                        quota,
                                        time_zone_flag,
                                        anchor_flag,
                                        overage_flag,
                                        overdraft_flag,
                                        quota_lease_flag,
                                        named_limit_flag,
                                        scopes,
                                        fields_file_flag,
                                        if_match};
constexpr CommandFlag delete_flags[] = {
    workspace, {"yes", "", "Skip the confirmation; required without a terminal"}, if_match};

constexpr CommandRow rows[] = {
    {.run = via_api<create_limit_plan>,
     .words = "plans create",
     .summary = "Create a plan: limits for many keys or accounts",
     .about =
         "Give it to a key or an account with --plan. Each has its own counters.\n"
         "A plan with overage or named limits is only for customers.\n"
         "Each named limit needs kind, meter, limit and window.\n"
         "A rate can add per=key and except=METER+METER, and a quota overage, overdraft, timeZone\n"
         "and anchor: --named-limit daily:kind=quota,meter=emails,limit=100,window=day\n",
     .example =
         "keyledger plans create team --workspace acme --quota 50000/month --overage unlimited\n"
         "keyledger plans create pro --workspace acme --rate-limit 300/1m --quota 10000/month "
         "--overdraft 1%\n",
     .flags = create_flags,
     .argument = "SLUG",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<list_limit_plans>,
     .words = "plans list",
     .summary = "List plans, and how many keys and accounts have each",
     .example = "keyledger plans list --workspace acme\n",
     .flags = list_flags,
     .client = ClientUse::lists,
     .uses_default_workspace = true},
    {.run = via_api<get_limit_plan>,
     .words = "plans get",
     .summary = "Show a plan, now or at an earlier time",
     .example = "keyledger plans get pro --workspace acme --as-of -30d\n",
     .flags = get_flags,
     .argument = "SLUG",
     .client = ClientUse::reads,
     .uses_default_workspace = true},
    {.run = via_api<update_limit_plan>,
     .words = "plans update",
     .summary = "Change a plan for all its keys and accounts",
     .about =
         "Fields that you leave out stay as they are, and so does what was used. These\n"
         "remove a limit: --quota unlimited, --scopes -, --named-limit daily: or daily:overage=.\n",
     .example = "keyledger plans update pro --workspace acme --quota 20000\n",
     .flags = update_flags,
     .argument = "SLUG",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<delete_limit_plan>,
     .words = "plans delete",
     .summary = "Delete a plan that is not in use",
     .about = "`keys list --plan` and `accounts list --plan` show what still uses it.\n",
     .example = "keyledger plans delete pro --workspace acme --yes\n",
     .flags = delete_flags,
     .argument = "SLUG",
     .client = ClientUse::commands},
    {.run = via_api<list_limit_plan_events>,
     .words = "plans events",
     .summary = "Show the history of a plan",
     .example = "keyledger plans events pro --workspace acme\n",
     .flags = list_flags,
     .argument = "SLUG",
     .client = ClientUse::lists,
     .uses_default_workspace = true},
};

}  // namespace plan_commands

std::span<const CommandRow> plan_command_rows() {
    return plan_commands::rows;
}

}}  // namespace keyledger::tools
