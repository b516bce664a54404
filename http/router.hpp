#pragma once
// Which handler a request is for.

#include "http/verify/data_route.hpp"
#include "http/wire/message.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// The routes of administration, health and metrics, in the order of the table in router.cpp.
enum class Action : std::uint8_t {
    create_workspace,
    list_workspaces,
    get_workspace,
    change_workspace,
    list_profiles,
    create_key,
    list_keys,
    import_keys,
    revoke_keys,
    revoke_tokens,
    find_tokens,
    get_key,
    change_key,
    set_scopes,
    rotate_key,
    revoke_key,
    retire_secrets,
    suspend_key,
    resume_key,
    create_account,
    list_accounts,
    charge_key,
    credit_key,
    key_events,
    key_usage,
    workspace_usage,
    explain_key,
    events,
    make_backup,
    sign_in,
    show_session,
    sign_out,
    show_cluster,
    add_node,
    remove_node,
    transfer_leadership,
    show_retention,
    change_retention,
    record_archive,
    erase,
    list_erasures,
    get_erasure,
    create_webhook,
    list_webhooks,
    get_webhook,
    change_webhook,
    remove_webhook,
    test_webhook,
    report_leaks,
    report_github_leaks,
    revoke_own_token,
    open_portal,
    show_portal_session,
    ledger_checkpoint,
    witnessed_checkpoint,
    ledger_key,
    ledger_policy,
    ledger_entry,
    inclusion_proof,
    consistency_proof,
    receipt,
    tile,
    access,
    livez,
    readyz,
    metrics,
    version,
    openapi,
    console,
    portal,
};

// How much of a body a route reads. The last two are read from callers without a key.
enum class BodyRead : std::uint8_t { nothing, usual, import, token_form, signed_report };

struct Routed {
    // `not_for_customers`: a route of the API, asked for through a portal that does not have it.
    enum class Kind : std::uint8_t {
        data,
        action,
        wrong_method,
        not_for_customers,
        unknown
    } kind = Kind::unknown;
    DataRoute data{};
    std::string_view rest;  // of a data route: the path behind its own part
    Action action{};
    std::vector<std::string> captures;  // of an action: the variable segments, decoded once
    BodyRead body = BodyRead::nothing;
    bool changes = false;  // the ledger or who leads: only the node that leads can do that
    std::string allow;  // of wrong_method: what Allow says
    std::string portal;  // the workspace whose portal is asked; empty: the API itself
};

// Paths are matched as raw bytes, never normalised, but for "%3A", which is a ':'. HEAD is GET
// without a body. Below "/portal/{workspace}" stand those routes of the API that customers may use.
Routed route(Method method, std::string_view path);

}}  // namespace keyledger::http
