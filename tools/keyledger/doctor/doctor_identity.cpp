#include "tools/keyledger/doctor/doctor_identity.hpp"

#include "http/text/json_build.hpp"
#include "http/text/json_view.hpp"
#include "tools/keyledger/api/api_failure.hpp"
#include "tools/keyledger/doctor/doctor_probe.hpp"
#include "tools/keyledger/input/client_secret.hpp"

namespace keyledger { inline namespace tools {

namespace {

// The server may wait for several calls to providers.
constexpr CallLimits provider_probe_limits{.time = std::chrono::seconds(60)};

JsonValue probed_object(const HttpAnswer& answer) {
    return answer.status == 200 ? parse_answer(answer.body).value_or(JsonValue{}) : JsonValue{};
}

std::vector<Finding> judge_provider_test(const HttpAnswer& answer) {
    const JsonValue report = probed_object(answer);
    std::vector<Finding> findings;
    for (const JsonValue& check : items_at(report, "checks")) {
        const JsonValue* const ok = check.find("ok");
        const bool has_passed = ok && ok->truth;
        // Userinfo is listed only if it is down, and passes if sign-ins work without it.
        if (has_passed && text_at(check, "check") != "userinfo") continue;
        findings.push_back({has_passed ? Health::warn : Health::fail,
                            "sign-on",
                            text_at(check, "issuer") + ", " + text_at(check, "check") + ": " +
                                text_at(check, "detail"),
                            {}});
    }
    for (const JsonValue& warning : items_at(report, "warnings"))
        findings.push_back({Health::warn, "workloads", warning.text,
                            "change the claims with `keyledger keys update ID --trust JSON`"});
    if (!findings.empty()) return findings;
    if (const JsonValue* ok = report.find("ok"); ok && ok->truth)
        return {{Health::ok, "sign-on", "all identity providers passed their checks", {}}};
    return {{Health::warn, "sign-on", "not checked: " + failure_lines(answer).front(),
             "run `keyledger identity test`"}};
}

}  // namespace

std::vector<Finding> look_at_identity_files(const Settings& settings) {
    const std::string& path = settings.identity.client_secret_file;
    if (path.empty()) return {};
    const auto file = read_client_secret_file(path);
    if (!file)
        return {{Health::fail, "client secret", path + " " + file.error(),
                 "single sign-on fails while this node leads"}};
    if (file->issuer.empty())
        return {{Health::warn, "client secret",
                 "until the first sign-in, it is sent to any issuer that sso.issuer names",
                 "add the issuer's URL as the second line of " + path}};
    return {{Health::ok, "client secret", "only " + file->issuer + " gets it", {}}};
}

std::vector<Finding> look_at_own_session(HttpClient& client, Credential& credential) {
    if (!credential.is_session()) return {};
    const HttpAnswer answer =
        credential.send(client, {"GET", "/v1/session", {}, {}}, {}, provider_probe_limits);
    if (answer.status != 200)
        return {{credential.workload() ? Health::fail : Health::warn, "session",
                 failure_lines(answer).front(), answer.status == 401 ? credential.advice() : ""}};
    const JsonValue session = probed_object(answer);
    return {
        {Health::ok,
         "session",
         "signed in as " + text_at(session, "person") + " until " + text_at(session, "expiresAt"),
         {}}};
}

std::vector<Finding> look_at_providers(HttpClient& client, Credential& credential) {
    const std::string token = credential.token();
    const JsonValue document =
        token.empty() ? JsonValue{} : probed_object(probe(client, "/v1/identity", token));
    if (!document.find("revision")) {
        if (text_at(probed_object(probe(client, "/v1/sso")), "url").empty()) return {};
        return {{Health::ok, "sign-on", "not checked: this needs a token with the scope *", {}}};
    }
    std::vector<Finding> findings;
    if (member_at(document, "sso.issuer") || !items_at(document, "issuers").empty())
        findings = judge_provider_test(
            credential.send(client, {"POST", "/v1/sso:test", {}, {}}, {}, provider_probe_limits));
    for (const JsonValue& id : items_at(document, "breakGlass")) {
        const HttpAnswer key = probe(client, "/v1/keys/" + url_encoded(id.text), token);
        const std::string status = text_at(probed_object(key), "status");
        if (!status.empty() && status != "active")
            findings.push_back({Health::warn, "break-glass", id.text + " is " + status,
                                "replace it in the identity document's breakGlass"});
    }
    return findings;
}

}}  // namespace keyledger::tools
