// `keyledger accounts ...`, and the commands of `keys` that concern a quota's balance.

#include "http/text/json_build.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/bytes.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <string>

namespace keyledger { inline namespace tools {

namespace {

constexpr Column account_columns[] = {
    {"ID", "id"},
    optional_column("HEALTH", "health.state"),
    optional_column("QUOTA %", "health.quota.percent"),
    optional_column("SUSPENDED", "suspendedAt"),
    optional_column("CLOSED", "closedAt"),
    {"ENVIRONMENT", "environment"},
    optional_column("OWNER", "owner"),
    optional_column("PLAN", "plan"),
    {"RATE LIMIT", "",
     [](const JsonValue& row) { return cell_text(limit_in_force(row, "rateLimit")); }},
    {"QUOTA", "", [](const JsonValue& row) { return cell_text(limit_in_force(row, "quota")); }},
    {"RESETS", "",
     [](const JsonValue& row) { return cell_text(limit_in_force(row, "quota.resetsAt")); }},
    {"NAME", "name"},
};

constexpr Column quota_lease_columns[] = {
    {"NODE", "node"}, {"STATE", "state"},   {"SINCE", "since"},
    {"USED", "used"}, {"UNUSED", "unused"},
};

// Accounts share their routes with keys. Given a key's ID, `accounts suspend` would succeed and
// leave the customer's other keys working.
ExitCode for_account(Api& api, ExitCode (&command)(Api&)) {
    if (api.prints_curl()) return command(api);
    const std::string& id = api.line().arguments.front();
    HttpCall call;
    call.target = "/v1/keys/" + url_encoded(id);
    const JsonValue record = TRY(api.understand(api.ask(call), {"id"}));
    if (text_at(record, "origin") == "account") return command(api);
    const std::string account = text_at(record, "account");
    return api.fail(
        id + " is a key, not an account" + (account.empty() ? "" : "; its account is " + account),
        ExitCode::usage);
}

std::string accounts_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/accounts";
}

std::string payer_path(const Api& api) {
    return "/v1/keys/" + url_encoded(api.line().arguments.front());
}

ExitCode close_named_account(Api& api) {
    return close_after_asking(api, payer_path(api));
}

// `cost` and `refunded` leave out the meters, so they would read as if nothing had happened.
std::string metered_refund_text(JsonValue result) {
    JsonValue units = *result.find("meters");
    if (number_at(result, "cost") != 0U) add_member(units, "cost", *result.find("refunded"));
    units.name = "refunded";
    std::ranges::replace(result.items, units.name, units, &JsonValue::name);
    std::erase_if(result.items,
                  [](const JsonValue& one) { return one.name == "cost" || one.name == "meters"; });
    return table_text(details_of(result), terminal_columns());
}

}  // namespace

ExitCode close_after_asking(Api& api, const std::string& path) {
    const std::string question =
        "Close " + shown_text(api.line().arguments.front()) + " and revoke all its keys?";
    if (const auto refused = refused_by_person(api, "close", question)) return *refused;
    return act_on_record(api, path, "close");
}

ExitCode change_balance(Api& api, const std::string& path, const std::string& action,
                        const std::string& amount, Promised promised) {
    RequestBody body(api.line());
    body.number(amount, amount);
    if (action != "credit")
        body.amounts("meter", "meters");
    else if (const auto meter = api.line().value("meter"))
        body.set("meter", json_text(is_utf8(*meter) ? *meter : ""));  // empty must not mean `cost`
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", path + ":" + action, body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask(call);
    const JsonValue result = TRY(api.understand(answer, promised));
    // The answer to a repeat looks like the first one, as if the balance had changed again.
    if (answer.header("Idempotent-Replayed") == "true") {
        api.fail("this " + action + " was already made with the same --idempotency-key",
                 ExitCode::success);
    }
    if (const auto earlier = decimal_number(answer.header("X-Keyledger-Refunded-Earlier"))) {
        api.fail("warning: the refund includes " + counted(*earlier, "unit", "units") +
                     " from an earlier quota window or billing period; refund only what the "
                     "failed work cost",
                 ExitCode::success);
    }
    if (action == "refund" && result.find("meters")) return api.show(result, metered_refund_text);
    return api.show(result);
}

ExitCode charge_key_quota(Api& api) {
    return change_balance(api, payer_path(api), "charge", "cost", {"keyId", "cost"});
}

ExitCode refund_key_quota(Api& api) {
    return change_balance(api, payer_path(api), "refund", "cost", {"keyId", "refunded"});
}

ExitCode credit_key_quota(Api& api) {
    return change_balance(api, payer_path(api), "credit", "units", {"id"});
}

ExitCode list_key_leases(Api& api) {
    const std::string path = "/v1/keys/" + url_encoded(api.line().arguments.front()) + "/leases";
    const HttpCall call = api.call("GET", path);
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue list = TRY(api.understand(api.ask(call), {"items", "lost"}));
    if (!api.items_of(list)) return ExitCode::error;
    ItemStream stream(api.list_format(), quota_lease_columns);
    return stream.show(items_at(list, "items")) && stream.end() ? ExitCode::success
                                                                : ExitCode::error;
}

ExitCode reclaim_key_quota(Api& api) {
    RequestBody body(api.line());
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const std::string path = "/v1/keys/" + url_encoded(api.line().arguments.front()) + ":reclaim";
    return api.show(api.call("POST", path, body.text()), {"keyId", "reclaimed"});
}

ExitCode create_shared_account(Api& api) {
    RequestBody body(api.line());
    body.start_from_file();
    body.text("name", "name");  // --curl shows it first
    body.text("environment", "environment");
    body.key_settings();
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("POST", accounts_path(api), body.text());
    if (api.prints_curl() || !api.line().has("quiet")) return api.show(call, {"id"});
    const JsonValue account = TRY(api.understand(api.ask(call), {"id"}));
    const std::string id = cell_text(account.find("id"));
    return print_all(id + "\n") ? ExitCode::success : ExitCode::error;
}

ExitCode list_shared_accounts(Api& api) {
    return list_filtered(api, accounts_path(api), account_columns);
}

ExitCode get_shared_account(Api& api) {
    return for_account(api, get_key);
}

ExitCode update_shared_account(Api& api) {
    return for_account(api, update_key);
}

ExitCode suspend_shared_account(Api& api) {
    return for_account(api, suspend_key);
}

ExitCode close_shared_account(Api& api) {
    return for_account(api, close_named_account);
}

ExitCode resume_shared_account(Api& api) {
    return for_account(api, resume_key);
}

}}  // namespace keyledger::tools
