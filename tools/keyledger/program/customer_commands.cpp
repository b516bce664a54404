// `keyledger customers ...` and `keyledger statements list`.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/customers.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/usage/statements.hpp"

namespace keyledger { inline namespace tools {

namespace customer_commands {

constexpr CommandFlag workspace{"workspace", "SLUG", "Workspace of the customer", true};
constexpr CommandFlag workspace_of_all{"workspace", "SLUG", "Workspace of the customers", true};
constexpr CommandFlag if_match{"if-match", "REVISION",
                               "Proceed only if the customer is still at this revision"};
constexpr CommandFlag excel{
    "excel", "", "CSV for Excel: tab-separated, UTF-16, with owners like 007 kept as text"};
constexpr CommandFlag strict{"strict", "", "After any warning, print nothing and exit with 5"};

constexpr CommandFlag set_flags[] = {
    workspace,
    {"name", "TEXT", "Display name"},
    {"plan", "SLUG", "Plan from now on"},
    {"next-plan", "SLUG", "Plan from the end of the billing period on"},
    {"billing-anchor", "DATE", "A first day of the billing period, such as 2026-03-17"},
    {"rate-limit", "N/WINDOW", "Maximum checks of all their keys per time window, such as 300/1m"},
    {"quota", "N[/WINDOW]", "Usage limit of all their keys; N alone keeps the plan's window"},
    time_zone_flag,
    anchor_flag,
    {"overage", overage_flag.value,
     "Units that they may use beyond the quota, to be billed; 0 is a hard limit, and '' returns to "
     "the plan's"},
    overdraft_flag,
    quota_lease_flag,
    named_limit_flag,
    repeatable({"overage-cap", "METER=UNITS",
                "Their cap, which they can change, or unlimited; yours is the quota's overage"}),
    {"metadata", "JSON", "JSON object with your own data"},
    {"expires-at", "TIME", "When all their keys stop working, such as 14d for a trial"},
    fields_file_flag,
    if_match,
};
constexpr CommandFlag adopt_flags[] = {
    workspace_of_all,
    {"dry-run", "",
     "Show what would happen, and change nothing; docs/contributing/imports.md explains the codes "
     "of warnings"},
    repeatable({"owner", "TEXT", "Only this owner; repeatable"}),
    {"merge-limits", "", "Let keys with equal limits but separate counters share one allowance"},
    {"ignore-expiry", "", "Also adopt owners whose keys all expire"},
    {"yes", "", "Don't ask for confirmation"},
};
constexpr CommandFlag get_flags[] = {workspace, as_of_flag};
constexpr CommandFlag list_flags[] = {
    workspace_of_all,
    {"status", "LIST", "Only these statuses: active, suspended, expired or closed"},
    {"plan", "SLUG", "Only customers with this plan"},
    {"search", "TEXT", "Only customers with this text in their name, owner or ID"},
    {"quota-used", "PERCENT", "Only customers who have used at least this much of their quota"},
    {"refused", "", "Only customers with a key that is being denied"},
    as_of_flag,
    {"order", "ORDER", "oldest, newest, name or quota; -name and -quota descend [oldest]"},
    {"health", "", "Also show the health of each customer"},
    {"counts", "", "Show only how many customers match, and how many need attention"},
};
constexpr CommandFlag suspend_flags[] = {workspace, if_match};
constexpr CommandFlag resume_flags[] = {workspace, if_match, no_wait_flag};
constexpr CommandFlag close_flags[] = {
    workspace, if_match, {"yes", "", "Skip the confirmation; required without a terminal"}};
constexpr CommandFlag credit_flags[] = {
    workspace,
    {"units", "NUMBER", "Quota units to add; a negative number undoes a credit", true},
    credited_meter_flag,
    no_wait_flag};
constexpr CommandFlag charge_flags[] = {
    workspace, cost_flag("Units to bill; optional with --meter"), meter_units_flag};
constexpr CommandFlag refund_flags[] = {
    workspace, cost_flag("Units to give back; optional with --meter"), meter_units_flag};
constexpr CommandFlag events_flags[] = {
    workspace,
    {"uses", "", "Include usage, charges and refunds"},
    {"order", "oldest|newest", "Sort order: which come first [oldest]"},
};
constexpr CommandFlag checks_flags[] = {workspace, denied_checks_flag, checks_since_flag,
                                        checks_limit_flag};
constexpr CommandFlag portal_flags[] = {
    workspace,
    {"person", "TEXT", "Who opens the portal, for the history of the keys"},
    {"rights", "LIST",
     "Any of create, rotate, revoke, caps, origins; '' only looks [all but origins]"},
    {"scopes", "LIST", "Scopes that their keys can have [all]"},
    {"environments", "LIST", "Environments that their keys can have [all]"},
    {"keys-max", "N", "How many working keys they can have"},
    {"expires-in", "DURATION", "How long the session lasts, from 1m to 1h [30m]"},
    fields_file_flag,
    {"quiet", "", "Print only the URL"},
};
constexpr CommandFlag own_statement_flags[] = {
    workspace,
    {"period", "PERIOD", "Only this one: last, current, or a date or time in it"},
    excel,
    strict};
constexpr CommandFlag statement_flags[] = {
    workspace_of_all,
    only_once({"owner", "TEXT", "Only the statements of this customer"}),
    {"period", "PERIOD", "last, current, or a date or time in the period [last]"},
    {"ended-after", "TIME", "Instead, every final statement that ended after this time"},
    excel,
    strict,
};

constexpr CommandRow rows[] = {
    {.run = via_api<set_named_customer>,
     .words = "customers set",
     .summary = "Create or update a customer",
     .about = "OWNER is your own ID of the customer, and every key with that owner is theirs.\n"
              "It merges the flags into an existing customer: fields that you leave out stay\n"
              "as they are, and '' clears one, but only - removes the plan. It is safe to repeat,\n"
              "and reopens a closed customer.\n",
     .example = "keyledger customers set cus_42 --workspace acme --name Globex --plan free\n",
     .flags = set_flags,
     .argument = "OWNER",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<adopt_owners>,
     .words = "customers adopt",
     .summary = "Make customers of the owners of existing keys",
     .about = "Keeps limits, balances, credits and suspensions, and is safe to repeat. It names\n"
              "each ambiguous owner, leaves them unchanged, and then exits with 5.\n",
     .example = "keyledger customers adopt --workspace acme --dry-run\n",
     .flags = adopt_flags,
     .client = ClientUse::changes},
    {.run = via_api<list_all_customers>,
     .words = "customers list",
     .summary = "List customers",
     .about = "`keys list --owner OWNER` lists the keys of one.\n",
     .example = "keyledger customers list --workspace acme --status active --plan pro\n",
     .flags = list_flags,
     .client = ClientUse::lists,
     .uses_default_workspace = true},
    {.run = via_api<get_named_customer>,
     .words = "customers get",
     .summary = "Show a customer with their limits and balance",
     .example = "keyledger customers get cus_42 --workspace acme\n",
     .flags = get_flags,
     .argument = "OWNER",
     .client = ClientUse::reads,
     .uses_default_workspace = true},
    {.run = via_api<update_named_customer>,
     .words = "customers update",
     .summary = "Update a customer, or move them to another plan",
     .about = "Like `customers set`, but it neither creates nor reopens a customer.\n",
     .example = "keyledger customers update cus_42 --workspace acme --plan pro\n"
                "keyledger customers update cus_42 --workspace acme --next-plan free\n",
     .flags = set_flags,
     .argument = "OWNER",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<suspend_named_customer>,
     .words = "customers suspend",
     .summary = "Deny all keys of a customer until they are resumed",
     .example = "keyledger customers suspend cus_42 --workspace acme --reason 'invoice 118'\n",
     .flags = suspend_flags,
     .argument = "OWNER",
     .client = ClientUse::commands},
    {.run = via_api<resume_named_customer>,
     .words = "customers resume",
     .summary = "Re-enable a suspended customer",
     .about = "Keys that were suspended individually stay suspended.\n",
     .example = "keyledger customers resume cus_42 --workspace acme\n",
     .flags = resume_flags,
     .argument = "OWNER",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<close_named_customer>,
     .words = "customers close",
     .summary = "Close a customer, and revoke their keys",
     .about = "Also ends their portal sessions and billing period. Their statements remain.\n",
     .example = "keyledger customers close cus_42 --workspace acme --yes\n",
     .flags = close_flags,
     .argument = "OWNER",
     .client = ClientUse::commands},
    {.run = via_api<credit_named_customer>,
     .words = "customers credit",
     .summary = "Add credits to a customer's quota",
     .about = "Credits are spent once the limit is used up, and carry over to later periods.\n",
     .example = "keyledger customers credit cus_42 --workspace acme --units 5000 --idempotency-key "
                "order-7\n",
     .flags = credit_flags,
     .argument = "OWNER",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<charge_named_customer>,
     .words = "customers charge",
     .summary = "Charge a customer for finished work",
     .about = "Use the job's ID as --idempotency-key, so that a retry doesn't charge twice.\n",
     .example =
         "keyledger customers charge cus_42 --workspace acme --cost 10 --idempotency-key job-7\n",
     .flags = charge_flags,
     .argument = "OWNER",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<refund_named_customer>,
     .words = "customers refund",
     .summary = "Take used units off a customer's bill",
     .about = "Gives back at most what they have used; `refunded` says how much that was.\n"
              "In JSON, that is only the cost, and `meters` has the units of meters.\n"
              "Use --idempotency-key, so that a retry doesn't refund twice.\n",
     .example =
         "keyledger customers refund cus_42 --workspace acme --cost 10 --idempotency-key job-7\n",
     .flags = refund_flags,
     .argument = "OWNER",
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<list_customer_history>,
     .words = "customers events",
     .summary = "Show the history of a customer",
     .example = "keyledger customers events cus_42 --workspace acme\n",
     .flags = events_flags,
     .argument = "OWNER",
     .client = ClientUse::lists,
     .uses_default_workspace = true},
    {.run = via_api<list_customer_checks>,
     .words = "customers checks",
     .summary = "List the recent checks of all of a customer's keys",
     .about = "Like `keys checks`. A key counts for the time in which it belonged to the\n"
              "customer. The list includes the charges and refunds to the customer itself.\n",
     .example = "keyledger customers checks cus_42 --workspace acme\n"
                "keyledger customers checks cus_42 --workspace acme --denied --since -1d -o csv\n",
     .flags = checks_flags,
     .argument = "OWNER",
     .client = ClientUse::reads,
     .more_outputs = csv_output,
     .uses_default_workspace = true},
    {.run = via_api<open_customer_portal>,
     .words = "customers portal",
     .summary = "Open a portal session, and show its link",
     .about = "Anyone who has the link can manage the customer's keys until the session ends.\n"
              "Needs the scope portal:write or keys:write.\n",
     .example = "keyledger customers portal ada --workspace acme --environments live --scopes "
                "a:read --keys-max 5\n",
     .flags = portal_flags,
     .argument = "OWNER",
     .client = ClientUse::reads,
     .uses_default_workspace = true},
    {.run = via_api<print_customer_statements>,
     .words = "customers statements",
     .summary = "List a customer's statements, newest first",
     .example = "keyledger customers statements cus_42 --workspace acme\n",
     .flags = own_statement_flags,
     .argument = "OWNER",
     .client = ClientUse::reads,
     .more_outputs = csv_output,
     .uses_default_workspace = true},
    {.run = via_api<print_all_statements>,
     .words = "statements list",
     .summary = "Print every customer's statement for a billing period",
     .about =
         "Each customer has their own period. Prints nothing unless all statements have\n"
         "arrived. Warns if any is not final, or may lack checks.\n\n"
         "Bill from the `lines` of -o json: each line's fromPlan + overage at its plan's\n"
         "price, or only its overage if a fee covers the plan. `lines` has no meters: bill\n"
         "those from `meterLines` in the same way. Without `lines`, bill cost + adjustments,\n"
         "and deduct prepaid and trial units yourself.\n\n"
         "CSV adds up all plans, including free trials, and the table's COST also includes\n"
         "prepaid units. CSV has the totals in fromPlan, fromCredits and overage, and those of\n"
         "adjustments in adjustmentsFromPlan, adjustmentsFromCredits and adjustmentsOverage.\n"
         "It appends eight columns for each meter, from meters.NAME.cost to\n"
         "meters.NAME.adjustmentsOverage.\n",
     .example =
         "keyledger statements list --workspace acme --ended-after 2026-12-01 --strict -o json\n"
         "keyledger statements list --workspace acme --period current\n",
     .flags = statement_flags,
     .client = ClientUse::reads,
     .more_outputs = csv_output,
     .uses_default_workspace = true},
};

}  // namespace customer_commands

std::span<const CommandRow> customer_command_rows() {
    return customer_commands::rows;
}

}}  // namespace keyledger::tools
