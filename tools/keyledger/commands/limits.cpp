// `keyledger accounts ...`, `keys charge` and `keys credit`.

#include "tools/keyledger/commands/commands.hpp"

#include <string>

namespace keyledger { inline namespace tools {

namespace {

constexpr Column account_columns[] = {
    {"ID", "id"},       {"ENVIRONMENT", "environment"}, {"RATE LIMIT", "rateLimit"},
    {"QUOTA", "quota"}, {"RESETS", "quota.resetsAt"},   {"NAME", "name"},
};

std::string accounts_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/accounts";
}

// `amount` names both the flag and the member of the body.
ExitCode change_balance(Api& api, const std::string& action, const std::string& amount,
                        Promised promised) {
    RequestBody body(api.line());
    body.number(amount, amount);
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const std::string path = "/v1/keys/" + url_encoded(api.line().arguments.front()) + ":" + action;
    const HttpCall call = api.call("POST", path, body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask(call);
    const Understood result = api.understand(answer, promised);
    if (!result.value) return result.exit_code;
    // The answer to a repeat looks like the first one, as if the balance had changed again.
    if (answer.header("Idempotent-Replayed") == "true") {
        api.fail("this " + action + " was already made with the same --idempotency-key",
                 ExitCode::success);
    }
    return api.show(*result.value);
}

}  // namespace

ExitCode charge_key_quota(Api& api) {
    return change_balance(api, "charge", "cost", {"keyId", "cost"});
}

ExitCode credit_key_quota(Api& api) {
    return change_balance(api, "credit", "units", {"id"});
}

ExitCode create_shared_account(Api& api) {
    RequestBody body(api.line());
    body.start_from_file();
    body.text("name", "name");  // --curl shows it first
    body.text("environment", "environment");
    body.key_settings();
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return api.show(api.call("POST", accounts_path(api), body.text()), {"id"});
}

ExitCode list_shared_accounts(Api& api) {
    const Parameters parameters = parameters_of(
        api.line(),
        {{"environment", "environment"}, {"search", "q"}, {"as-of", "asOf"}, {"order", "order"}});
    return api.list(accounts_path(api), parameters, account_columns);
}

}}  // namespace keyledger::tools
