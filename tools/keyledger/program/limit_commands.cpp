// `keyledger accounts ...`, and the commands of `keys` that concern a quota's balance.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace limit_commands {

constexpr CommandFlag charge_flags[] = {
    cost_flag("Quota units to take; optional with --meter"),
    meter_units_flag,
};
constexpr CommandFlag credit_flags[] = {
    {"units", "NUMBER", "Quota units to add; a negative number takes credits back", true},
    credited_meter_flag,
    no_wait_flag,
};
constexpr CommandFlag refund_flags[] = {
    cost_flag("Quota units to give back; optional with --meter"),
    meter_units_flag,
};

constexpr CommandFlag name = {"name", "TEXT", "Display name, such as the customer's"};
constexpr CommandFlag owner = {"owner", "TEXT", "The customer, as your portal sessions name them"};
constexpr CommandFlag metadata = {"metadata", "JSON", "JSON object with your own data"};
constexpr CommandFlag plan = {"plan", "SLUG", "Plan whose limits apply where it has none itself"};
constexpr CommandFlag billing_anchor = {
    "billing-anchor", "DATE", "A first day of the plan's calendar window, such as 2026-03-17"};
constexpr CommandFlag rate = {"rate-limit", "N/WINDOW",
                              "Maximum checks of all its keys per time window, such as 300/1m"};
constexpr CommandFlag quota = {"quota", "N[/WINDOW]",
                               "Usage limit of all its keys, such as 10000/month or 10000/30d"};
constexpr CommandFlag if_match = {"if-match", "REVISION",
                                  "Proceed only if the account is still at this revision"};

constexpr CommandFlag create_flags[] = {
    {"workspace", "SLUG", "Workspace of the new account", true},
    name,
    {"environment", "NAME", "Environment, such as live"},
    owner,
    metadata,
    plan,
    billing_anchor,
    rate,
    quota,
    time_zone_flag,
    anchor_flag,
    overdraft_flag,
    quota_lease_flag,
    fields_file_flag,
    {"quiet", "", "Print only the account's ID"},
    no_wait_flag,
};
constexpr CommandFlag update_flags[] = {
    name,    owner,          metadata,    plan,           billing_anchor,   rate,
    quota,   time_zone_flag, anchor_flag, overdraft_flag, quota_lease_flag, fields_file_flag,
    if_match};
constexpr CommandFlag get_flags[] = {as_of_flag};
constexpr CommandFlag suspend_flags[] = {if_match};
constexpr CommandFlag close_flags[] = {
    if_match, {"yes", "", "Skip the confirmation; required without a terminal"}};
constexpr CommandFlag resume_flags[] = {if_match, no_wait_flag};
constexpr CommandFlag list_flags[] = {
    {"workspace", "SLUG", "Workspace of the accounts", true},
    {"environment", "NAME", "Only this environment"},
    {"owner", "TEXT", "Only this owner"},
    {"plan", "SLUG", "Only accounts with this plan"},
    {"status", "LIST", "Only this status: active or suspended"},
    {"search", "TEXT", "Only accounts with this text in their name, owner or ID"},
    {"quota-used", "PERCENT", "Only accounts that have used at least this much of their quota"},
    {"refused", "", "Only accounts with a key that is being denied"},
    as_of_flag,
    {"order", "ORDER", "oldest, newest, name or quota; -name and -quota descend [oldest]"},
    {"health", "", "Also show the health of each account"},
    {"counts", "", "Show only how many accounts match, and how many need attention"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<charge_key_quota>,
     .words = "keys charge",
     .summary = "Take the cost of finished work from a key's quota",
     .about =
         "Takes from the quota of the key and of its account, even if that leaves a debt; checks\n"
         "are then denied until the window ends or credits cover it. KEY can also be an account.\n"
         "Use the job's ID as --idempotency-key, so that a retry doesn't charge twice.\n",
     .example =
         "keyledger keys charge key_01J00000000000000000000000 --cost 10 --idempotency-key job-7\n",
     .flags = charge_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<refund_key_quota>,
     .words = "keys refund",
     .summary = "Give used units back to a key's quota",
     .about =
         "Takes units off the bill, but no more than the key has used; `refunded` says how\n"
         "many. Units of the current window also return to the quotas of the key and its\n"
         "account.\n\n"
         "An account gets back only what was charged to its own ID. Use --idempotency-key, so\n"
         "that a retry doesn't refund twice. In JSON, `refunded` is only the cost, and\n"
         "`meters` has the units of meters.\n",
     .example = "keyledger keys refund key_01J00000000000000000000000 --cost 10 --idempotency-key "
                "undo-7\n",
     .flags = refund_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<credit_key_quota>,
     .words = "keys credit",
     .summary = "Add credits to a key's quota",
     .about = "Credits are spent once the window's limit is used up, and carry over to later\n"
              "windows. The limit stays the same. KEY can also be an account; it needs a quota.\n"
              "For a prepaid key, set --quota 0 and add credits.\n",
     .example = "keyledger keys credit key_01J00000000000000000000000 --units 5000 "
                "--idempotency-key order-118\n",
     .flags = credit_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<list_key_leases>,
     .words = "keys leases",
     .summary = "List the quota units that nodes hold or have lost",
     .about =
         "A crashed node's units are lost once it has restarted, or was forgotten or removed.\n"
         "KEY can also be an account.\n",
     .example = "keyledger keys leases key_01J00000000000000000000000\n",
     .argument = "KEY",
     .client = ClientUse::reads,
     .more_outputs = csv_output},
    {.run = via_api<reclaim_key_quota>,
     .words = "keys reclaim",
     .summary = "Give lost units back to a leased quota",
     .about =
         "Gives back the unused units that `keys leases` lists as lost. It is safe to repeat.\n",
     .example = "keyledger keys reclaim key_01J00000000000000000000000\n",
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<create_shared_account>,
     .words = "accounts create",
     .summary = "Create an account, whose keys share limits",
     .about = "Add keys to it with --account of `keys create` or `keys update`. An account has no\n"
              "token. Its ID works with `keys charge`, `refund`, `credit`, `events` and `usage`.\n",
     .example = "keyledger accounts create --workspace acme --name Globex --environment live "
                "--quota 10000/month\n",
     .flags = create_flags,
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<list_shared_accounts>,
     .words = "accounts list",
     .summary = "List accounts",
     .about = "`keys list --account ID` lists the keys of one.\n",
     .example = "keyledger accounts list --workspace acme --search globex\n",
     .flags = list_flags,
     .client = ClientUse::lists,
     .uses_default_workspace = true},
    {.run = via_api<get_shared_account>,
     .words = "accounts get",
     .summary = "Show an account, now or at an earlier time",
     .example = "keyledger accounts get key_01J00000000000000000000000\n",
     .flags = get_flags,
     .argument = "ACCOUNT",
     .client = ClientUse::reads},
    {.run = via_api<update_shared_account>,
     .words = "accounts update",
     .summary = "Update an account, or move it to another plan",
     .about =
         "Fields that you leave out stay as they are, and so does what was used. The account's "
         "own\n"
         "limits override those of its plan: remove them with the value `unlimited`.\n"
         "Also needs keys:read; without it, give the account's ID to `keys update`.\n",
     .example = "keyledger accounts update key_01J00000000000000000000000 --plan pro\n",
     .flags = update_flags,
     .argument = "ACCOUNT",
     .client = ClientUse::commands},
    {.run = via_api<suspend_shared_account>,
     .words = "accounts suspend",
     .summary = "Deny all keys of an account until it is resumed",
     .about = "Also needs keys:read; without it, give the account's ID to `keys suspend`.\n",
     .example =
         "keyledger accounts suspend key_01J00000000000000000000000 --reason 'invoice 118'\n",
     .flags = suspend_flags,
     .argument = "ACCOUNT",
     .client = ClientUse::commands},
    {.run = via_api<resume_shared_account>,
     .words = "accounts resume",
     .summary = "Re-enable a suspended account",
     .about = "Keys that were suspended individually stay suspended.\n"
              "Also needs keys:read; without it, give the account's ID to `keys resume`.\n",
     .example = "keyledger accounts resume key_01J00000000000000000000000\n",
     .flags = resume_flags,
     .argument = "ACCOUNT",
     .client = ClientUse::commands},
    {.run = via_api<close_shared_account>,
     .words = "accounts close",
     .summary = "Close an account, and revoke its keys",
     .about = "Its usage remains, and its plan can then be deleted.\n",
     .example = "keyledger accounts close key_01J00000000000000000000000 --yes\n",
     .flags = close_flags,
     .argument = "ACCOUNT",
     .client = ClientUse::commands},
};

}  // namespace limit_commands

std::span<const CommandRow> limit_command_rows() {
    return limit_commands::rows;
}

}}  // namespace keyledger::tools
