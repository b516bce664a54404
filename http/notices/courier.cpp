#include "http/notices/courier.hpp"

#include "http/client/client_messages.hpp"
#include "http/notices/address_rules.hpp"
#include "http/notices/signature.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <optional>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds attempt_time_max{15};

std::string signed_request(const Parcel& parcel, const WebhookUrl& url, Timestamp now) {
    HttpCall call;
    call.method = "POST";
    call.target = url.target;
    call.headers = signature_headers(parcel.credentials.secrets, parcel.id, now, parcel.body);
    call.headers.push_back({"Content-Type", "application/json"});
    for (const HttpHeader& header : parcel.credentials.headers) call.headers.push_back(header);
    call.body = parcel.body;
    std::string problem;  // the user's headers were checked when they were set
    return request_text(url.server, call, problem);
}

}  // namespace

asio::awaitable<Attempt> Courier::send(Parcel parcel) {
    const Timestamp time = clock_.now();
    const auto begun = std::chrono::steady_clock::now();
    const Connector::Outcome outcome = co_await deliver(parcel);
    const auto took = std::chrono::ceil<Duration>(std::chrono::steady_clock::now() - begun);
    Attempt attempt{outcome.error, outcome.status, time, took, outcome.cause, outcome.retry_after};
    co_return attempt;
}

void Courier::cancel() {
    resolver_.cancel();
    connector_.cancel();
}

asio::awaitable<Connector::Outcome> Courier::deliver(const Parcel& parcel) {
    const auto deadline = std::chrono::steady_clock::now() + attempt_time_max;
    Connector::Outcome outcome{SendError::address_not_allowed, 0, false};
    if (rules_.is_trial_copy) {
        outcome.cause = "this is a trial copy, which calls no webhooks";
        co_return outcome;
    }
    const std::optional<WebhookUrl> url = parse_webhook_url(without_headers(parcel.url));
    if (!url) co_return outcome;
    const std::string request = signed_request(parcel, *url, clock_.now());
    outcome = co_await call(*url, request, deadline);
    co_return outcome;
}

asio::awaitable<Connector::Outcome> Courier::call(const WebhookUrl& url, const std::string& request,
                                                  std::chrono::steady_clock::time_point deadline) {
    Connector::Outcome outcome{SendError::address_not_allowed, 0, false};
    if (!has_allowed_port(url)) co_return outcome;
    std::vector<SendPath> paths;
    outcome.error = co_await find_paths(url, paths);
    if (outcome.error == SendError::proxy_failed)
        outcome.cause = "the proxy's name can't be resolved";
    const auto open = std::ranges::find_if(
        paths, [&](const SendPath& path) { return connector_.has_idle(path); });
    if (open != paths.end()) std::rotate(paths.begin(), open, paths.end());
    for (const SendPath& path : paths) {
        outcome = co_await connector_.post(path, request, deadline);
        if (outcome.was_connected || std::chrono::steady_clock::now() >= deadline) break;
    }
    co_return outcome;
}

asio::awaitable<SendError> Courier::find_paths(const WebhookUrl& url,
                                               std::vector<SendPath>& paths) {
    const std::string& name = url.server.host;
    // Only with TLS: the certificate then shows that the proxy has reached the right host.
    const bool goes_by_name = url.has_tls() && rules_.proxy.resolves(name);
    std::string host = name;
    std::vector<Address> addresses = co_await resolver_.resolve(std::move(host));
    const std::size_t resolved = addresses.size();
    if (resolved == 0 && !goes_by_name) co_return SendError::name_not_resolved;
    if (resolved > 0 && name == "127.0.0.1" && url.port == rules_.demo_port) {
        paths.push_back({url.server, addresses.front(), url.port});
        co_return SendError::none;
    }
    std::erase_if(addresses, [&](const Address& address) {
        return !may_call(address, url.has_tls(), rules_.allowed_networks);
    });
    co_await drop_own_listeners(addresses, url.port);
    std::vector<std::string> tunnelled;
    for (const Address& address : addresses) {
        if (rules_.proxy.carries(name, address))
            tunnelled.push_back(ledger::to_text(address));
        else
            paths.push_back({url.server, address, url.port});
    }
    // The proxy may choose any address of a name, so all that are known must be allowed.
    if (goes_by_name && tunnelled.size() == resolved) tunnelled.assign(1, name);
    if (tunnelled.empty()) co_return SendError::address_not_allowed;
    co_await add_tunnels(url, tunnelled, paths);
    co_return SendError::proxy_failed;
}

// The proxy's own address needs no permission: the operator has chosen it.
asio::awaitable<void> Courier::add_tunnels(const WebhookUrl& url,
                                           const std::vector<std::string>& hosts,
                                           std::vector<SendPath>& paths) {
    const ProxyRules& proxy = rules_.proxy;
    if (!proxy.server) co_return;
    const std::uint16_t port = port_number_of(*proxy.server);
    std::string name = proxy.server->host;
    const std::vector<Address> addresses = co_await resolver_.resolve(std::move(name));
    for (const std::string& host : hosts)
        for (const Address& address : addresses)
            paths.push_back({url.server, address, port, proxy.tunnel_request(host, url.port)});
}

// The cluster trusts callers by their address: it must not be made to call itself.
asio::awaitable<void> Courier::drop_own_listeners(std::vector<Address>& addresses,
                                                  std::uint16_t port) {
    const std::vector<OwnListener> listeners = rules_.own_listeners();
    for (const OwnListener& listener : listeners) {
        if (listener.port != port || addresses.empty()) continue;
        std::vector<Address> taken;
        std::string host = listener.host;
        if (!host.empty()) taken = co_await resolver_.resolve(std::move(host));
        std::erase_if(addresses, [&](const Address& address) {
            return listener.host.empty() ? resolver_.is_own(address)
                                         : std::ranges::find(taken, address) != taken.end();
        });
    }
}

}}  // namespace keyledger::http
