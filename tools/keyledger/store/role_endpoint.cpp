#include "tools/keyledger/store/role_endpoint.hpp"

#include "http/client/http_client.hpp"
#include "tools/keyledger/input/command_proxy.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/store/s3_answers.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <pugixml.hpp>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t role_bytes_max = std::size_t{64} * 1024;
constexpr std::chrono::seconds role_time_max{15};

Failure role_mistake(std::string what) {
    return {std::move(what), ExitCode::configuration};
}

// Keeps the path and query exactly as written.
bool read_role_url(std::string_view url, RoleEndpoint& endpoint) {
    if (!url.starts_with("http://") && !url.starts_with("https://")) return false;
    const std::size_t end = std::min(url.find_first_of("/?", url.find("://") + 3), url.size());
    const std::optional<ServerUrl> server = parse_server_url(url.substr(0, end));
    if (!server || std::ranges::any_of(url, [](char c) { return c <= ' ' || c > '~'; }))
        return false;
    endpoint.server = *server;
    url.remove_prefix(end);
    endpoint.call.target = std::string(url.starts_with('/') ? "" : "/").append(url);
    return true;
}

// Loopback, and the agents of ECS and EKS: traffic to these doesn't leave the machine.
bool is_local_agent(const std::string& host) {
    std::array<unsigned char, 4> ipv4{};
    if (::inet_pton(AF_INET, host.c_str(), ipv4.data()) == 1 && ipv4[0] == 127) return true;
    return host == "localhost" || host == "::1" || host == "169.254.170.2" ||
           host == "169.254.170.23" || host == "fd00:ec2::23";
}

Result<void, Failure> read_web_identity(const StoreVariables& variable, RoleEndpoint& endpoint) {
    const std::string role = variable("AWS_ROLE_ARN"), session = variable("AWS_ROLE_SESSION_NAME");
    if (role.empty()) return role_mistake("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN");
    std::string url = variable("AWS_ENDPOINT_URL_STS");
    if (url.empty()) url = variable("AWS_ENDPOINT_URL");
    if (url.empty()) {
        const std::string region = TRY(store_region(variable));
        url = amazon_endpoint("sts", region);
    }
    if (!read_role_url(url, endpoint))
        return role_mistake("AWS_ENDPOINT_URL_STS must be http[s]://HOST[:PORT][/PATH]");
    endpoint.kind = RoleEndpoint::Kind::web_identity;
    endpoint.call.method = "POST";
    endpoint.call.headers = {{"Content-Type", "application/x-www-form-urlencoded"}};
    endpoint.call.body =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=" + url_encoded(role) +
        "&RoleSessionName=" + url_encoded(session.empty() ? "keyledger" : session);
    return {};
}

Failure role_refusal(const HttpAnswer& answer, const std::string& token) {
    if (answer.status == 0) return {answer.problem, ExitCode::unavailable};
    pugi::xml_document document;
    document.load_buffer(answer.body.data(), answer.body.size());
    const pugi::xml_node error = document.child("ErrorResponse").child("Error");
    const std::string code = error.child_value("Code");
    // The agents explain an error in plain text or JSON. Any other body may hold credentials.
    std::string reason = code.empty() ? answer.body : code + ": " + error.child_value("Message");
    if (answer.status < 400) reason.clear();
    if (!token.empty()) reason = reason.substr(0, reason.find(token));
    reason = printable_part(trimmed_token(reason));
    // STS answers 400 when it is busy, or can't fetch the keys of the token's issuer.
    const bool may_pass = answer.status == 408 || answer.status == 429 || answer.status >= 500 ||
                          code == "Throttling" || code == "IDPCommunicationError" ||
                          code == "InvalidIdentityToken";
    return {"it answered " + std::to_string(answer.status) +
                (reason.empty() ? "" : " (" + reason + ")"),
            may_pass ? ExitCode::unavailable : ExitCode::not_authorised};
}

}  // namespace

Result<std::optional<RoleEndpoint>, Failure> find_role_endpoint(const StoreVariables& variable) {
    RoleEndpoint endpoint{.token_file = variable("AWS_WEB_IDENTITY_TOKEN_FILE"),
                          .authority = variable("AWS_CA_BUNDLE")};
    if (!endpoint.token_file.empty()) {
        TRY(read_web_identity(variable, endpoint));
        return std::optional(std::move(endpoint));
    }
    const std::string path = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    const std::string url = variable("AWS_CONTAINER_CREDENTIALS_FULL_URI");
    if (path.empty() && url.empty()) return std::optional<RoleEndpoint>();
    if (!path.empty()) {
        if (!path.starts_with('/') || !read_role_url("http://169.254.170.2" + path, endpoint))
            return role_mistake("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI must be a path");
    } else if (!read_role_url(url, endpoint) || (endpoint.server.scheme == UrlScheme::http &&
                                                 !is_local_agent(endpoint.server.host))) {
        return role_mistake(
            "AWS_CONTAINER_CREDENTIALS_FULL_URI must be an https URL, or an http URL of loopback "
            "or of the ECS or EKS agent");
    }
    endpoint.call.headers = {{"Accept", "application/json"}};
    endpoint.token_file = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    endpoint.token = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
    return std::optional(std::move(endpoint));
}

Result<std::string, Failure> ask_role_endpoint(const RoleEndpoint& endpoint) {
    const bool is_sts = endpoint.kind == RoleEndpoint::Kind::web_identity;
    std::string token = endpoint.token;
    // Kubernetes replaces the token before it expires, so each request reads the file again.
    if (!endpoint.token_file.empty()) {
        const std::string name =
            is_sts ? "AWS_WEB_IDENTITY_TOKEN_FILE" : "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
        const FileText file = read_file(endpoint.token_file, role_bytes_max);
        if (!file.problem.empty()) return role_mistake(name + " can't be read: " + file.problem);
        token = trimmed_token(file.text);
        if (token.empty()) return role_mistake(name + " names an empty file");
    }
    if (std::ranges::any_of(token, [](char c) { return c < ' ' || c > '~'; }))
        return role_mistake("the token must be one line of ASCII");
    HttpCall call = endpoint.call;
    if (is_sts)
        call.body += "&WebIdentityToken=" + url_encoded(token);
    else if (!token.empty())
        call.headers.push_back({"Authorization", token});
    HttpClient client(endpoint.server, endpoint.authority);
    client.name_authority_option("AWS_CA_BUNDLE");
    const auto proxy = command_proxy();
    if (!proxy) return role_mistake(proxy.error());
    if (is_sts) client.use_proxy(*proxy);
    HttpAnswer answer = client.call(call, {role_bytes_max, role_time_max});
    if (answer.status != 200) return role_refusal(answer, token);
    return std::move(answer.body);
}

}}  // namespace keyledger::tools
