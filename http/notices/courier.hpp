#pragma once
// Takes one signed message to a URL, by an address that may be called.

#include "http/notices/network.hpp"
#include "http/notices/proxy_rules.hpp"
#include "http/notices/signature.hpp"
#include "ledger/base/clock.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// Where a node of this cluster listens. An empty host is any address of this machine.
struct OwnListener {
    std::string host;
    std::uint16_t port = 0;
};

struct CourierRules {
    std::vector<AddressRange> allowed_networks;
    std::function<std::vector<OwnListener>()> own_listeners;  // asked for each message
    ProxyRules proxy{};
    std::uint16_t demo_port = 0;  // on 127.0.0.1, where the demo's own receiver listens; 0: none
    bool is_trial_copy = false;   // its webhooks belong to the real ledger, so none is called
};

struct Parcel {
    std::string url;  // as in WebhookSet
    WebhookCredentials credentials;
    std::string id, body;
};

// Lives on the sender's thread. All outlive it.
class Courier {
public:
    Courier(Resolver& resolver, Connector& connector, const Clock& clock, CourierRules rules)
        : resolver_(resolver), connector_(connector), clock_(clock), rules_(std::move(rules)) {}

    // The name is resolved once, and the addresses that were checked are the ones that are called:
    // DNS rebinding changes nothing. A proxy is given the address too, unless the operator has
    // listed the name in ProxyRules::by_name.
    boost::asio::awaitable<Attempt> send(Parcel parcel);
    // Sends any request under the same rules. The arguments must last until it returns.
    boost::asio::awaitable<Connector::Outcome> call(const WebhookUrl& url,
                                                    const std::string& request,
                                                    std::chrono::steady_clock::time_point deadline);

    // Ends all attempts, and fails those to come.
    void cancel();

private:
    boost::asio::awaitable<Connector::Outcome> deliver(const Parcel& parcel);
    // Adds the allowed paths to the URL's host. Returns the error to report if there are none.
    boost::asio::awaitable<SendError> find_paths(const WebhookUrl& url,
                                                 std::vector<SendPath>& paths);
    boost::asio::awaitable<void> add_tunnels(const WebhookUrl& url,
                                             const std::vector<std::string>& hosts,
                                             std::vector<SendPath>& paths);
    boost::asio::awaitable<void> drop_own_listeners(std::vector<Address>& addresses,
                                                    std::uint16_t port);

    Resolver& resolver_;
    Connector& connector_;
    const Clock& clock_;
    const CourierRules rules_;
};

}}  // namespace keyledger::http
