#pragma once
// A blocking client of HTTP/1.1 that keeps its connection: one call after the other, on one thread.

#include "http/client/http_call.hpp"
#include "http/client/proxy_rules.hpp"
#include "http/client/server_url.hpp"
#include "ledger/base/result.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

class ClientConnection;

inline constexpr std::size_t answer_bytes_max = 256u * 1024 * 1024;

// What one call may take.
struct CallLimits {
    std::size_t body_bytes = answer_bytes_max;  // that are kept in the answer
    // From the first wait to the last byte. Nothing: as long as something comes now and then.
    std::optional<std::chrono::milliseconds> time;
};

// How long to wait before repeating a call: what Retry-After asks for, within these bounds.
std::chrono::milliseconds retry_pause(const HttpAnswer& answer, std::chrono::milliseconds least,
                                      std::chrono::milliseconds most = std::chrono::minutes(1));

class HttpClient {
public:
    // `url` is the operator's choice, so no address rules apply.
    // `authority` is a PEM file of certificates to trust in place of the system's; may be empty.
    HttpClient(ServerUrl url, std::string authority);
    ~HttpClient();
    HttpClient(const HttpClient&) = delete;
    HttpClient& operator=(const HttpClient&) = delete;

    // Opens a connection if there is none, or if the server closed the idle one. Repeats a call
    // only if it is idempotent: a GET or PUT, one with an Idempotency-Key, or one that says so.
    HttpAnswer call(const HttpCall& call, const CallLimits& limits = {});

    // Gives the body of a 2xx piece by piece to `take`, which returns false to stop; any other
    // body stands in the answer.
    using Take = std::function<bool(std::string_view)>;
    HttpAnswer stream(const HttpCall& call, const Take& take, const CallLimits& limits = {});

    // Trusts the system's certificates beside those of the authority's file.
    void trust_system_too() { trusts_system_ = true; }
    // Whatever certificate the server has: for who tells it nothing, and judges its answers.
    void trust_anybody() { trusts_anybody_ = true; }
    // The option that a message recommends if a certificate is not trusted.
    void name_authority_option(std::string_view name) { authority_option_ = name; }
    // Applies only to https, where the certificate shows that the proxy has reached the right host.
    void use_proxy(const ProxyRules& proxy) { proxy_ = proxy; }
    // From here on Ctrl-C (and SIGTERM) ends the waits instead of the program.
    void stop_on_interrupt();
    // Ends the call that runs, and all later ones. Any thread.
    void interrupt();
    bool interrupted() const;
    // Returns at once when interrupted.
    void pause(std::chrono::milliseconds length);
    const ServerUrl& url() const { return url_; }

private:
    struct Waits;

    HttpAnswer attempt(const std::string& request, const Take& take, std::size_t body_bytes_max,
                       bool& nothing_came);
    Result<void, std::string> connect();
    Result<void, std::string> write(std::string_view bytes);

    ServerUrl url_;
    ProxyRules proxy_;
    std::string authority_;
    std::string authority_option_ = "--ca or KEYLEDGER_CA";
    bool trusts_system_ = authority_.empty();
    bool trusts_anybody_ = false;
    std::unique_ptr<Waits> waits_;
    std::unique_ptr<ClientConnection> link_;
    bool has_answered_ = false;  // the server, and be it once
};

}}  // namespace keyledger::http
