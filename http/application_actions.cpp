// From a route of administration to its handler (declared in application.hpp).

#include "http/admin/erasure_handlers.hpp"
#include "http/admin/find_tokens_handler.hpp"
#include "http/admin/key_list_handler.hpp"
#include "http/admin/retention_handlers.hpp"
#include "http/admin/usage_handler.hpp"
#include "http/application.hpp"
#include "http/audit/access_handler.hpp"
#include "http/audit/explanation_handler.hpp"
#include "http/requests/query.hpp"

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

bool asks_for_proof(const Request& request) {
    QueryReader query(request.query, {"proof"});
    return query.boolean("proof").value_or(false);
}

// One case for each action, so that the compiler notices a missing one.
// NOLINTNEXTLINE(readability-function-size)
asio::awaitable<void> Application::answer_action(Action action, Exchange& exchange) {
    switch (action) {
        case Action::create_workspace:
            return workspaces_.create(exchange);
        case Action::list_workspaces:
            return workspaces_.list(exchange);
        case Action::get_workspace:
            return workspaces_.get(exchange);
        case Action::change_workspace:
            return workspaces_.change(exchange);
        case Action::list_profiles:
            return workspaces_.list_profiles(exchange);
        case Action::create_key:
            return keys_.create(exchange);
        case Action::list_keys:
            return list_keys(door_, exchange, Listed::keys);
        case Action::import_keys:
            return keys_.import(exchange);
        case Action::revoke_keys:
            return keys_.revoke_many(exchange);
        case Action::revoke_tokens:
            return keys_.revoke_tokens(exchange);
        case Action::find_tokens:
            return find_tokens(door_, exchange);
        case Action::get_key:
            return keys_.get(exchange);
        case Action::change_key:
            return keys_.change(exchange);
        case Action::set_scopes:
            return keys_.set_scopes(exchange);
        case Action::rotate_key:
            return keys_.rotate(exchange);
        case Action::revoke_key:
            return keys_.revoke(exchange);
        case Action::retire_secrets:
            return keys_.retire(exchange);
        case Action::suspend_key:
            return keys_.suspend(exchange);
        case Action::resume_key:
            return keys_.resume(exchange);
        case Action::create_account:
            return keys_.create_account(exchange);
        case Action::list_accounts:
            return list_keys(door_, exchange, Listed::accounts);
        case Action::charge_key:
            return keys_.charge(exchange);
        case Action::credit_key:
            return keys_.credit(exchange);
        case Action::key_events:
            return asks_for_proof(exchange.request) ? ledger_.key_proof(exchange)
                                                    : audit_.key_events(exchange);
        case Action::key_usage:
            return show_usage(door_, exchange);
        case Action::workspace_usage:
            return show_workspace_usage(door_, exchange);
        case Action::explain_key:
            return explain_key(door_, exchange);
        case Action::events:
            return audit_.events(exchange);
        case Action::make_backup:
            return backups_.make(exchange);
        case Action::sign_in:
            return sessions_.create(exchange);
        case Action::show_session:
            return sessions_.show(exchange);
        case Action::sign_out:
            return sessions_.end(exchange);
        case Action::open_portal:
            return portals_.open(exchange);
        case Action::show_portal_session:
            return portals_.show(exchange);
        case Action::access:
            return list_access(door_, exchange);
        case Action::show_cluster:
            return nodes_.show(exchange);
        case Action::add_node:
            return nodes_.add(exchange);
        case Action::remove_node:
            return nodes_.remove(exchange);
        case Action::transfer_leadership:
            return nodes_.transfer(exchange);
        case Action::show_retention:
            return show_retention(door_, exchange);
        case Action::change_retention:
            return change_retention(door_, exchange);
        case Action::record_archive:
            return record_archive(door_, exchange);
        case Action::erase:
            return erase_owner(door_, portals_.sessions().erasures(), exchange);
        case Action::list_erasures:
            return list_erasures(door_, exchange);
        case Action::get_erasure:
            return show_erasure(door_, exchange);
        case Action::create_webhook:
            return webhooks_.create(exchange);
        case Action::list_webhooks:
            return webhooks_.list(exchange);
        case Action::get_webhook:
            return webhooks_.show(exchange);
        case Action::change_webhook:
            return webhooks_.change(exchange);
        case Action::remove_webhook:
            return webhooks_.remove(exchange);
        case Action::test_webhook:
            return webhooks_.test(exchange);
        case Action::report_leaks:
            return leaks_.report(exchange);
        case Action::report_github_leaks:
            return leaks_.report_from_github(exchange);
        case Action::revoke_own_token:
            return leaks_.revoke_own(exchange);
        case Action::ledger_entry:
            return ledger_.entry(exchange);
        case Action::receipt:
            return ledger_.receipt(exchange);
        case Action::tile:
            return ledger_.tile(exchange);
        case Action::ledger_checkpoint:
        case Action::witnessed_checkpoint:
        case Action::ledger_key:
        case Action::ledger_policy:
        case Action::inclusion_proof:
        case Action::consistency_proof:
        case Action::livez:
        case Action::readyz:
        case Action::metrics:
        case Action::version:
        case Action::openapi:
        case Action::console:
        case Action::portal:
            break;
    }
    return answer_page_later(action, exchange);
}

asio::awaitable<void> Application::answer_page_later(Action action, Exchange& exchange) {
    if (!answer_proof(action, exchange)) answer_page(action, exchange);
    co_return;
}

}}  // namespace keyledger::http
