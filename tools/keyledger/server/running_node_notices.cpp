// How a running node finds and sends notices (declared in running_node.hpp).

#include "http/client/server_url.hpp"
#include "tools/keyledger/server/running_node.hpp"

#include <charconv>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

// `address` is "HOST:PORT", or the URL of an API.
void add_listener(std::vector<OwnListener>& listeners, const std::string& address) {
    const bool is_url = address.find("://") != std::string::npos;
    const std::optional<ServerUrl> url = parse_server_url(is_url ? address : "http://" + address);
    if (!url || url->scheme == UrlScheme::unix_socket) return;
    OwnListener listener{url->host, 0};
    std::from_chars(url->port.data(), url->port.data() + url->port.size(), listener.port);
    if (listener.host == "0.0.0.0" || listener.host == "::") listener.host.clear();
    listeners.push_back(std::move(listener));
}

std::vector<OwnListener> listeners_here(const Settings& settings,
                                        const std::vector<std::uint16_t>& ports) {
    std::vector<OwnListener> listeners;
    for (std::size_t i = 0; i < settings.listen.size(); ++i) {
        Endpoint bound = settings.listen[i];
        bound.port = ports[i];
        if (bound.unix_path.empty()) add_listener(listeners, to_text(bound));
    }
    add_listener(listeners, settings.cluster.peer_listen);
    add_listener(listeners, settings.cluster.api_address);
    return listeners;
}

}  // namespace

std::string RunningNode::prepare_notices(const std::vector<std::uint16_t>& ports) {
    application_.set_github_keys(settings_.leaks.github_keys, logger_);
    application_.set_self_revocation(settings_.leaks.self_revocation);
    SenderSettings sending;
    sending.rules.allowed_networks = settings_.notices.allowed_networks;
    sending.rules.own_listeners = [this, here = listeners_here(settings_, ports)] {
        std::vector<OwnListener> listeners = here;
        const auto nodes = tables_.nodes();
        for (const auto& [id, node] : *nodes) {
            if (node.removed) continue;
            add_listener(listeners, node.api);
            add_listener(listeners, node.peer);
        }
        return listeners;
    };
    sending.authority = settings_.notices.ca;
    sending.leads = [this] { return member_->leads(); };
    sending.is_current = [this] { return static_cast<const Cluster&>(*member_).is_current(); };
    sending.on_fault = end_for_fault_;
    webhooks_ = std::make_unique<WebhookSender>(tables_, history_, sequencer_, keys_,
                                                system_clock(), logger_, std::move(sending));
    application_.set_webhook_sender(*webhooks_);
    return webhooks_->prepare();
}

// Both wait until this node leads.
void RunningNode::begin_notices() {
    webhooks_->start();
    const Cluster& cluster = *member_;
    notices_ = std::make_unique<NoticeRaiser>(
        tables_, history_, sequencer_, member_->ledger_clock(),
        [&cluster] { return cluster.leads() && cluster.is_current(); }, end_for_fault_);
}

void RunningNode::end_notices() {
    notices_.reset();
    if (webhooks_) webhooks_->stop();
}

WebhookStatuses RunningNode::webhook_statuses() const {
    return webhooks_ ? *webhooks_->statuses() : WebhookStatuses{};
}

}}  // namespace keyledger::tools
