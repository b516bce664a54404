#pragma once
// The commands that ask a server. Each says its own mistakes on standard error, and returns what
// the program ends with; via_api (api.hpp) runs it.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ExitCode create_workspace(Api& api);
ExitCode list_workspaces(Api& api);
ExitCode get_workspace(Api& api);
ExitCode update_workspace(Api& api);

ExitCode create_key(Api& api);
// Lists or counts keys or accounts, which take the same filters.
ExitCode list_filtered(Api& api, const std::string& path, std::span<const Column> columns);
ExitCode list_keys(Api& api);
ExitCode get_key(Api& api);
ExitCode update_key(Api& api);
ExitCode set_key_scopes(Api& api);
ExitCode rotate_key(Api& api);
ExitCode retire_secrets(Api& api);
ExitCode suspend_key(Api& api);
ExitCode resume_key(Api& api);
ExitCode list_key_events(Api& api);
ExitCode list_key_checks(Api& api);
ExitCode list_customer_checks(Api& api);
ExitCode show_key_usage(Api& api);
// Keys, accounts, customers and plans share these. `path` is the URL of one of them.
ExitCode update_settings(Api& api, const std::string& path, Promised promised);
ExitCode put_settings(Api& api, const std::string& path);
// For an action whose body has only remarks.
ExitCode act_on_record(Api& api, const std::string& path, const std::string& action);
ExitCode close_after_asking(Api& api, const std::string& path);
// `amount` names both the flag and the member of the body.
ExitCode change_balance(Api& api, const std::string& path, const std::string& action,
                        const std::string& amount, Promised promised);
ExitCode list_history(Api& api, const std::string& path);

ExitCode charge_key_quota(Api& api);
ExitCode refund_key_quota(Api& api);
ExitCode credit_key_quota(Api& api);
ExitCode list_key_leases(Api& api);
ExitCode reclaim_key_quota(Api& api);
ExitCode create_shared_account(Api& api);
ExitCode list_shared_accounts(Api& api);
ExitCode get_shared_account(Api& api);
ExitCode update_shared_account(Api& api);
ExitCode suspend_shared_account(Api& api);
ExitCode close_shared_account(Api& api);
ExitCode resume_shared_account(Api& api);

ExitCode create_limit_plan(Api& api);
ExitCode list_limit_plans(Api& api);
ExitCode get_limit_plan(Api& api);
ExitCode update_limit_plan(Api& api);
ExitCode delete_limit_plan(Api& api);
ExitCode list_limit_plan_events(Api& api);

ExitCode revoke_keys(Api& api);

ExitCode verify_token(Api& api);
ExitCode show_events(Api& api);
ExitCode forward_events(Api& api);
ExitCode list_access(Api& api);
ExitCode explain_key(Api& api);
ExitCode print_console_link(Api& api);

ExitCode show_cluster(Api& api);
ExitCode upgrade_ledger(Api& api);
ExitCode add_node(Api& api);
ExitCode remove_node(Api& api);
ExitCode replace_node(Api& api);
ExitCode transfer_leadership(Api& api);

ExitCode show_retention_rule(Api& api);
ExitCode set_retention_rule(Api& api);
ExitCode confirm_events_archived(Api& api);

ExitCode erase_person(Api& api);
ExitCode list_past_erasures(Api& api);

ExitCode create_webhook(Api& api);
ExitCode list_webhooks(Api& api);
ExitCode show_webhook(Api& api);
ExitCode change_webhook(Api& api);
ExitCode rotate_webhook(Api& api);
ExitCode remove_webhook(Api& api);
ExitCode test_webhook(Api& api);

}}  // namespace keyledger::tools
