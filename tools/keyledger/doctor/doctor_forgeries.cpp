#include "tools/keyledger/doctor/doctor_forgeries.hpp"

#include "http/text/json_build.hpp"
#include "tools/keyledger/api/api.hpp"

#include <chrono>

namespace keyledger { inline namespace tools {
namespace {

// The server reads an event for every session that it has ever opened.
constexpr std::chrono::seconds forgery_search_deadline{30};

Finding unchecked_admin_keys(const HttpAnswer& answer) {
    if (exit_code_of(answer.status) == ExitCode::not_authorised)
        return {Health::warn, "admin keys", "not checked",
                "use a token with keys:read for all workspaces"};
    return {Health::warn, "admin keys", "not checked: " + failure_lines(answer).front(), {}};
}

}  // namespace

std::vector<Finding> look_for_forged_keys(HttpClient& client, const std::string& token) {
    if (token.empty()) return {{Health::ok, "admin keys", "not checked: this needs a token", {}}};
    HttpCall call;
    call.target =
        "/v1/workspaces/system/keys?forged=true&status=active,pending,suspended,expired&limit=1000";
    call.headers.push_back({"Authorization", "Bearer " + token});
    const HttpAnswer answer = client.call(call, {.time = forgery_search_deadline});
    const std::optional<JsonValue> page = parse_answer(answer.body);
    if (answer.status != 200 || !page) return {unchecked_admin_keys(answer)};
    std::vector<Finding> findings;
    for (const JsonValue& key : items_at(*page, "items")) {
        const std::string id = text_at(key, "id");
        findings.push_back({Health::fail, "admin keys",
                            id + " (" + text_at(key, "name") +
                                ") is a forged session, or was created or changed through one",
                            "see `keyledger keys events " + id + "`, then revoke it"});
    }
    if (findings.empty()) findings.push_back({Health::ok, "admin keys", "no forged session", {}});
    return findings;
}

}}  // namespace keyledger::tools
