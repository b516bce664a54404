#pragma once
// Calls URLs that came through the API, such as those of webhooks and identity providers, and only
// at addresses that may be called.

#include "http/client/connector.hpp"
#include "http/client/proxy_rules.hpp"
#include "http/client/webhook_url.hpp"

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

struct CallRules {
    std::vector<AddressRange> allowed_networks;
    std::function<std::vector<OwnListener>()> own_listeners;  // asked for each message
    ProxyRules proxy;
    std::uint16_t demo_port = 0;  // on 127.0.0.1, where the demo's own receiver listens; 0: none
};

// Lives on the thread of its connector, which outlives it.
class GuardedClient {
public:
    GuardedClient(Connector& connector, CallRules rules)
        : connector_(connector), rules_(std::move(rules)) {}

    // The name is resolved once, and the addresses that were checked are the ones that are called:
    // DNS rebinding changes nothing. A proxy is given the address too, unless the operator has
    // listed the name in ProxyRules::by_name. The arguments must last until it returns.
    boost::asio::awaitable<Connector::Outcome> call(const WebhookUrl& url,
                                                    const std::string& request,
                                                    std::chrono::steady_clock::time_point deadline);

    // Ends all calls, and fails those to come.
    void cancel() { connector_.cancel(); }

private:
    // Adds the allowed paths to the URL's host. Returns the error to report if there are none.
    boost::asio::awaitable<SendError> find_paths(const WebhookUrl& url,
                                                 std::vector<SendPath>& paths);
    boost::asio::awaitable<void> add_tunnels(const WebhookUrl& url,
                                             const std::vector<std::string>& hosts,
                                             std::vector<SendPath>& paths);
    boost::asio::awaitable<void> drop_own_listeners(std::vector<Address>& addresses,
                                                    std::uint16_t port);

    Connector& connector_;
    const CallRules rules_;
};

}}  // namespace keyledger::http
