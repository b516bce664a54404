#include "tools/keyledger/commands/customers.hpp"

#include "tools/keyledger/api/customer_path.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/commands/commands.hpp"

#include <string>

namespace keyledger { inline namespace tools {
namespace {

// A customer can have 128 named quotas, which `customers get` shows.
std::string customer_quotas_text(const JsonValue& customer) {
    std::string text = cell_text(member_at(customer, "limits.quota"));
    const JsonValue* const named = member_at(customer, "limits.namedLimits");
    if (!named) return text;
    int shown = 0;
    for (const JsonValue& limit : named->items) {
        if (text_at(limit, "kind") != "quota") continue;
        if (++shown > 3) return text + "; ...";
        const auto part = [&](std::string_view name) { return cell_text(limit.find(name)); };
        text = text == "-" ? "" : text + "; ";
        text += part("meter") + " " + part("used") + " of " + part("limit") + "/" + part("window");
    }
    return text;
}

}  // namespace

ExitCode list_all_customers(Api& api) {
    constexpr Column columns[] = {
        {"OWNER", "owner"},
        {"STATUS", "status"},
        optional_column("HEALTH", "health.state"),
        {"PLAN", "plan"},
        optional_column("NEXT PLAN", "nextPlan"),
        {"QUOTA", "limits.quota", customer_quotas_text},
        {"PERIOD ENDS", "period.until"},
        optional_column("EXPIRES", "expiresAt"),
        {"NAME", "name"},
    };
    return list_filtered(api, all_customers_path(api), columns);
}

ExitCode set_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return put_settings(api, path);
}

ExitCode get_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    const Parameters parameters = parameters_of(api.line(), {{"as-of", "asOf"}});
    return api.show(api.call("GET", path + query_text(parameters)), {"id", "limits"});
}

ExitCode update_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return update_settings(api, path, {"id"});
}

ExitCode suspend_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return act_on_record(api, path, "suspend");
}

ExitCode resume_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return act_on_record(api, path, "resume");
}

ExitCode close_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return close_after_asking(api, path);
}

ExitCode credit_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return change_balance(api, path, "credit", "units", {"id"});
}

ExitCode charge_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return change_balance(api, path, "charge", "cost", {"keyId", "cost"});
}

ExitCode refund_named_customer(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return change_balance(api, path, "refund", "cost", {"keyId", "refunded"});
}

ExitCode open_customer_portal(Api& api) {
    const CommandLine& line = api.line();
    RequestBody body(line);
    body.start_from_file();
    body.argument("OWNER", "owner");
    body.text("person", "person");
    for (const char* list : {"rights", "scopes", "environments"}) body.words(list, list);
    body.number("keys-max", "keysMax");
    body.text("expires-in", "expiresIn");
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const std::string home = "/v1/workspaces/" + url_encoded(*line.value("workspace"));
    HttpCall call = api.call("POST", home + "/portal-sessions", body.text());
    // Behind a proxy, the server doesn't know the address at which it was reached.
    if (const ServerUrl& url = api.client().url(); url.scheme != UrlScheme::unix_socket)
        call.headers.push_back({"X-Keyledger-Url", base_url(url)});
    if (api.prints_curl()) return api.print_curl(call);
    const JsonValue session = TRY(api.understand(api.ask(call), {"url", "expiresAt"}));
    const std::string link = text_at(session, "url");
    if (line.has("quiet")) return show(link + "\n");
    // A table would cut the link to the width of the terminal.
    return api.show(session, [&link](const JsonValue& shown) {
        return link + "\nThe link works until " + text_at(shown, "expiresAt") + ".\n";
    });
}

ExitCode list_customer_history(Api& api) {
    const std::string path = TRY(named_customer_path(api));
    return list_history(api, path);
}

}}  // namespace keyledger::tools
