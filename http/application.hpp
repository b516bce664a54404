#pragma once
// The server's own side of HTTP: from a request to the handler that answers it.

#include "http/body_memory.hpp"
#include "http/check_service.hpp"
#include "http/handlers.hpp"
#include "http/router.hpp"
#include "http/server/body_budget.hpp"
#include "http/verify/data_plane.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/disk/disk_level.hpp"

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

struct ApplicationLimits {
    std::size_t body_bytes_max = 1024 * 1024;
    std::size_t import_bytes_max = 8 * 1024 * 1024;
    std::size_t bodies_bytes_max = std::size_t{256} * 1024 * 1024;
};

// One for all HTTP threads. What it is made of outlives it.
class Application final : public CheckService {
public:
    Application(const Tables& tables, AppliedSignal& signal, DataPlane& data, AdminDoor& door,
                ProofSources proofs, BackupSources backups, const PortalSessions& portals,
                ApplicationLimits limits);

    std::size_t body_bytes_max(const Request& request) const override;
    BodyAllowance allow_body(const Request& request) override;
    void refuse(TransportFault fault, const Request& request, Response& response) override;

    // Answers a request without authenticating or recording it. Only for a program that has the
    // ledger's files anyway. The arguments last until it resumes.
    boost::asio::awaitable<void> answer_as(const Caller& caller, const Request& request,
                                           Response& response);

    std::size_t reserved_body_bytes() const { return body_memory_.used(); }

    std::uint64_t erasing_light_edges() const { return handlers_.holdings.outstanding(); }
    // Before the server starts: what /metrics shows. Called on HTTP threads.
    void set_metrics(std::function<std::string()> page) {
        handlers_.node.metrics = std::move(page);
    }
    // Before the server starts: the log contradicts what was published of it. Reads say so in a
    // header; checks are refused, since a revocation may be among what is missing.
    void set_quarantine(std::string why) { handlers_.node.quarantine = std::move(why); }
    // Before the server starts: the cluster that this node is in. What only the node that leads can
    // do is handed to it, and checks are answered where this node is current. Outlives the server's
    // threads. Without it the node is alone.
    void set_cluster(Cluster& cluster) { cluster_ = &cluster; }
    // Before the server starts: how full the disk is, for /readyz. Any thread.
    void set_disk(std::function<DiskSpace()> disk) { handlers_.node.disk = std::move(disk); }
    // Before the server starts: false leaves out the web console. Its routes are then unknown.
    void set_console(bool console) { handlers_.node.console = console; }
    // Before the server starts: the workspaces that GET /v1/profiles offers.
    void set_profiles(std::span<const WorkspaceDocument> profiles) {
        handlers_.workspaces.set_profiles(profiles);
    }
    // Before the server starts: where customers reach the portal, if not where it is asked for.
    void set_portal_url(std::string url) { handlers_.portals.set_url(std::move(url)); }
    // Before the server starts: who delivers notices. Outlives the server's threads.
    void set_webhook_sender(WebhookSender& sender) { handlers_.webhooks.set_sender(sender); }
    // Before the server starts: the file with GitHub's keys for leak reports; may be empty.
    void set_github_keys(const std::string& file, spdlog::logger& logger) {
        handlers_.leaks.set_github_keys(file, logger);
    }
    // Before the server starts: whether its own URL begins with https.
    void set_tls(bool has_tls) {
        handlers_.tokens.set_tls(has_tls);
        handlers_.portals.set_tls(has_tls);
    }
    // Before the server starts: false leaves out /v1/revoke.
    void set_self_revocation(bool allowed) { self_revocation_ = allowed; }
    SsoHandlers& sso() { return handlers_.sso; }
    JobHandlers& jobs() { return handlers_.jobs; }
    // While its `join` leads to another ledger, a node isn't ready and refuses checks. Any thread.
    void set_stray(bool is_stray) { handlers_.node.is_stray.store(is_stray); }
    // From now on /readyz says 503: a load balancer sends no more.
    void set_stopping() { handlers_.node.stopping.store(true); }
    // After the HTTP threads have ended, and before the server is destroyed.
    void stop_feeds() { handlers_.feeds.stop(); }

private:
    DataPlane& data() override { return data_; }
    Exchange exchange(const Request& request, Response& response) const override;
    bool answer_now(OpenRequest& open) override;
    boost::asio::awaitable<void> answer_later(OpenRequest& open) override;
    boost::asio::awaitable<void> wait_until_shown(std::uint64_t seq) override;
    void finish(OpenRequest& open) const override;

    bool refuse_data(DataRoute route, Exchange& exchange) const;
    void answer_unrouted(const Routed& routed, Exchange& exchange) const;
    boost::asio::awaitable<bool> answer_elsewhere(const Route& row, Exchange& exchange);
    boost::asio::awaitable<bool> forward(const Route& row, Exchange& exchange);
    boost::asio::awaitable<void> run(const Route& row, Exchange& exchange);
    boost::asio::awaitable<bool> reach(Exchange& exchange);
    std::size_t body_bytes_max(const Routed& routed, const Request& request) const;
    std::size_t limit_of(BodyRead body) const;
    bool may_send_body(const Routed& routed, const Request& request) const;
    boost::asio::awaitable<void> answer_here(OpenRequest& open);
    void record(const Routed& routed, Exchange& exchange) const;
    void add_headers(const Exchange& exchange) const;

    const Tables& tables_;
    AppliedSignal& signal_;
    DataPlane& data_;
    const Authenticator& authenticator_;
    Handlers handlers_;
    ApplicationLimits limits_;
    BodyMemory body_memory_{limits_.bodies_bytes_max};
    BodyBudget unknown_senders_{std::size_t{32} * 1024 * 1024};
    bool self_revocation_ = true;
    Cluster* cluster_ = nullptr;
};

}}  // namespace keyledger::http
