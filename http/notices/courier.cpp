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
    call.headers = signature_headers(ledger::view_of(parcel.secret), parcel.id, now, parcel.body);
    call.headers.push_back({"Content-Type", "application/json"});
    call.headers.push_back({"Connection", "close"});
    call.body = parcel.body;
    std::string problem;  // none of these values comes from a user
    return request_text(url.server, call, problem);
}

}  // namespace

asio::awaitable<Attempt> Courier::send(Parcel parcel) {
    const Timestamp time = clock_.now();
    const auto begun = std::chrono::steady_clock::now();
    const Connector::Outcome outcome = co_await deliver(parcel);
    const auto took = std::chrono::ceil<Duration>(std::chrono::steady_clock::now() - begun);
    co_return Attempt{outcome.error, outcome.status, time, took};
}

void Courier::cancel() {
    resolver_.cancel();
    connector_.cancel();
}

asio::awaitable<Connector::Outcome> Courier::deliver(const Parcel& parcel) {
    const auto deadline = std::chrono::steady_clock::now() + attempt_time_max;
    Connector::Outcome outcome{SendError::address_not_allowed, 0, false};
    const std::optional<WebhookUrl> url = parse_webhook_url(parcel.url);
    if (!url || !has_allowed_port(*url)) co_return outcome;
    std::string host = url->server.host;
    std::vector<Address> addresses = co_await resolver_.resolve(std::move(host));
    if (addresses.empty()) co_return Connector::Outcome{SendError::name_not_resolved, 0, false};
    std::erase_if(addresses, [&](const Address& address) {
        return !may_call(address, url->has_tls(), rules_.allowed_networks);
    });
    co_await drop_own_listeners(addresses, url->port);
    const std::string request = signed_request(parcel, *url, clock_.now());
    for (const Address& address : addresses) {
        outcome = co_await connector_.post(address, *url, request, deadline);
        if (outcome.was_connected || std::chrono::steady_clock::now() >= deadline) break;
    }
    co_return outcome;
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
