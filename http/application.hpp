#pragma once
// The server's own side of HTTP: from a request to the handler that answers it.

#include "http/admin/admin_door.hpp"
#include "http/admin/backup_handler.hpp"
#include "http/admin/cluster_handlers.hpp"
#include "http/admin/key_handlers.hpp"
#include "http/admin/portal_handlers.hpp"
#include "http/admin/session_handlers.hpp"
#include "http/admin/workspace_handlers.hpp"
#include "http/audit/audit_handlers.hpp"
#include "http/audit/ledger_handlers.hpp"
#include "http/console/page.hpp"
#include "http/leaks/leak_handlers.hpp"
#include "http/notices/webhook_handlers.hpp"
#include "http/router.hpp"
#include "http/server/service.hpp"
#include "http/verify/data_plane.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/disk/disk_level.hpp"

#include <atomic>
#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

// ?proof=true, which asks for another form of the same history.
bool asks_for_proof(const Request& request);

struct ApplicationLimits {
    std::size_t body_bytes_max = 1024 * 1024;
    std::size_t import_bytes_max = 8 * 1024 * 1024;
};

// One for all HTTP threads. What it is made of outlives it.
class Application final : public Service {
public:
    Application(const Tables& tables, AppliedSignal& signal, DataPlane& data, AdminDoor& door,
                ProofSources proofs, BackupSources backups, const PortalSessions& portals,
                ApplicationLimits limits);

    std::size_t body_bytes_max(const Request& request) const override;
    BodyAllowance allow_body(const Request& request) override;
    Later answer(const Request& request, Response& response) override;
    void refuse(TransportFault fault, const Request& request, Response& response) override;

    // Before the server starts: what /metrics shows. Called on HTTP threads.
    void set_metrics(std::function<std::string()> page) { metrics_page_ = std::move(page); }
    // Before the server starts: the log contradicts what was published of it. Reads say so in a
    // header; checks are refused, since a revocation may be among what is missing.
    void set_quarantine(std::string why) { quarantine_ = std::move(why); }
    // Before the server starts: the cluster that this node is in. What only the node that leads can
    // do is handed to it, and checks are answered where this node is current. Outlives the server's
    // threads. Without it the node is alone.
    void set_cluster(Cluster& cluster) { cluster_ = &cluster; }
    // Before the server starts: how full the disk is, for /readyz. Any thread.
    void set_disk(std::function<DiskSpace()> disk) { disk_ = std::move(disk); }
    // Before the server starts: false leaves out the web console. Its routes are then unknown.
    void set_console(bool console) { console_ = console; }
    // Before the server starts: the workspaces that GET /v1/profiles offers.
    void set_profiles(std::span<const WorkspaceDocument> profiles) {
        workspaces_.set_profiles(profiles);
    }
    // Before the server starts: where customers reach the portal, if not where it is asked for.
    void set_portal_url(std::string url) { portals_.set_url(std::move(url)); }
    // Before the server starts: who delivers notices. Outlives the server's threads.
    void set_webhook_sender(WebhookSender& sender) { webhooks_.set_sender(sender); }
    // Before the server starts: the file with GitHub's keys for leak reports; may be empty.
    void set_github_keys(const std::string& file, spdlog::logger& logger) {
        leaks_.set_github_keys(file, logger);
    }
    // Before the server starts: false leaves out /v1/revoke.
    void set_self_revocation(bool allowed) { self_revocation_ = allowed; }
    // From now on /readyz says 503: a load balancer sends no more.
    void set_stopping() { stopping_.store(true); }

private:
    // A request that could not be answered at once, and what is known of it by now.
    struct Waiting {
        Routed routed;
        Exchange exchange;
        std::optional<UseKey> use;  // what remains to be done is to commit it
    };
    Exchange exchange(const Request& request, Response& response) const;
    bool refuse_data(DataRoute route, Exchange& exchange) const;
    bool answer_proof(Action action, Exchange& exchange) const;
    bool answer_page(Action action, Exchange& exchange) const;
    void answer_portal_page(Exchange& exchange) const;
    void answer_readiness(Exchange& exchange) const;
    bool has_console() const { return console_ && !console_document.plain.empty(); }
    void answer_unrouted(const Routed& routed, Exchange& exchange) const;
    bool answer_now(Waiting& waiting) const;
    boost::asio::awaitable<void> answer_later(Waiting waiting);
    boost::asio::awaitable<void> answer_action(Action action, Exchange& exchange);
    boost::asio::awaitable<void> answer_page_later(Action action, Exchange& exchange);
    boost::asio::awaitable<bool> reach(Exchange& exchange);
    std::size_t body_bytes_max(const Routed& routed, const Request& request) const;
    bool may_send_body(const Routed& routed, const Request& request) const;
    boost::asio::awaitable<void> answer_here(Waiting& waiting);
    void finish(const Exchange& exchange) const;

    const Tables& tables_;
    AppliedSignal& signal_;
    DataPlane& data_;
    AdminDoor& door_;
    WorkspaceHandlers workspaces_;
    KeyHandlers keys_;
    AuditHandlers audit_;
    LedgerHandlers ledger_;
    BackupHandler backups_;
    ClusterHandlers nodes_;
    SessionHandlers sessions_;
    PortalHandlers portals_;
    WebhookHandlers webhooks_;
    LeakHandlers leaks_;
    ApplicationLimits limits_;
    std::function<std::string()> metrics_page_;
    std::function<DiskSpace()> disk_ = [] { return DiskSpace{}; };
    std::string quarantine_;  // empty: none
    bool console_ = true;
    bool self_revocation_ = true;
    Cluster* cluster_ = nullptr;
    std::atomic<bool> stopping_{false};
};

}}  // namespace keyledger::http
