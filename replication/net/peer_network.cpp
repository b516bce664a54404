#include "replication/net/peer_network.hpp"

#include "ledger/base/thread_pace.hpp"
#include "replication/net/peer_dialer.hpp"
#include "replication/net/peer_door.hpp"
#include "replication/net/signals_blocked.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <openssl/ssl.h>

#include <cassert>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

bool wants_tls(const PeerSettings& settings) {
    return !settings.certificate.empty() || !settings.key.empty() || !settings.authority.empty();
}

// One context for both sides of a link. Whose certificate the authority signed belongs to the
// cluster, whatever name stands in it.
TlsLoaded load_peer_tls(const PeerSettings& settings) {
    if (settings.certificate.empty() || settings.key.empty() || settings.authority.empty())
        return {nullptr, "peers: peer_cert, peer_key and peer_ca must be set together"};
    TlsContext context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
    if (context == nullptr) return {nullptr, tls_error("TLS")};
    SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    // Each link is a whole handshake, so that who lost its certificate can't come back on a ticket.
    SSL_CTX_set_num_tickets(context.get(), 0);
    std::string error = use_identity(*context, settings.certificate, settings.key);
    if (error.empty()) error = use_authority(*context, "authority", settings.authority);
    if (!error.empty()) return {nullptr, "peers: " + error};
    return {std::move(context), {}};
}

}  // namespace

class PeerNetwork::Links {
public:
    Links(PeerSettings settings, PeerReceiver& receiver, spdlog::logger& log)
        : hub_(std::move(settings), log), door_(hub_, receiver) {
        hub_.entered = [this](NodeId node) {
            if (const auto dialer = dialer_of(node)) dialer->hurry();
        };
    }

    std::string start();
    std::uint16_t port() const { return door_.port(); }
    void stop();
    std::string reload_certificates();
    std::vector<CertificateInUse> certificates() const;
    void know(const std::vector<PeerAddress>& peers);
    void set_entry(std::function<bool(NodeId)> may_enter);
    void set_ledger_format(std::uint32_t format) { hub_.ledger_format = format; }
    void set_left_behind(std::function<void(std::uint32_t)> left_behind) {
        asio::post(hub_.io, [this, left_behind = std::move(left_behind)] {
            hub_.left_behind = left_behind;
        });
    }
    bool say(NodeId to, PeerFrame notice);
    void ask(NodeId to, PeerQuestion question);
    // Null: nobody that this node knows, or it does not run. A dialer is held by the network's
    // thread alone, which looks after it; any thread may hold its outbox.
    std::shared_ptr<PeerDialer> dialer_of(NodeId node) const;
    std::shared_ptr<PeerOutbox> outbox_of(NodeId node) const;
    std::string problem_with(NodeId node) const;
    bool is_turned_away() const { return hub_.turned_away; }
    std::optional<PeerAddress> stranger() const { return hub_.stranger(); }
    Counts counts() const;

private:
    enum class State : std::uint8_t { made, running, stopped };

    void run();
    void end_all();
    void note_certificates(const ssl_ctx_st& context);

    PeerHub hub_;
    PeerDoor door_;
    std::thread thread_;

    // Guarded by the mutex.
    mutable std::mutex mutex_;
    std::map<NodeId, std::shared_ptr<PeerDialer>> dialers_;
    State state_ = State::made;
    std::vector<CertificateInUse> certificates_;
};

std::string PeerNetwork::Links::start() {
    const PeerSettings& settings = hub_.settings;
    assert(settings.node != no_node);
    assert(settings.cluster_id.size() <= cluster_id_bytes_max);
    assert(settings.address.size() <= peer_address_bytes_max);
    if (wants_tls(settings)) {
        TlsLoaded loaded = load_peer_tls(settings);
        if (!loaded.context) return loaded.error;
        note_certificates(*loaded.context);
        hub_.tls = std::move(loaded.context);
    }
    std::string error = door_.open();
    if (!error.empty()) return error;
    const std::lock_guard lock(mutex_);
    assert(state_ == State::made);
    state_ = State::running;
    hub_.start_sweep();
    door_.start();
    for (const auto& [node, dialer] : dialers_) dialer->start();
    const SignalsBlocked blocked;
    thread_ = std::thread(&Links::run, this);
    return {};
}

void PeerNetwork::Links::run() {
    begin_thread("peers");
    const auto guard = asio::make_work_guard(hub_.io);
    hub_.io.run();
    // Whoever waited for what end_all() ended is told so.
    hub_.io.restart();
    hub_.io.poll();
}

void PeerNetwork::Links::stop() {
    {
        const std::lock_guard lock(mutex_);
        if (std::exchange(state_, State::stopped) != State::running) return;
    }
    assert(std::this_thread::get_id() != thread_.get_id());
    asio::post(hub_.io, [this] { end_all(); });
    thread_.join();
}

// Nobody changes the dialers any more.
void PeerNetwork::Links::end_all() {
    door_.close();
    for (const auto& [node, dialer] : dialers_) dialer->end();
    hub_.io.stop();
}

std::string PeerNetwork::Links::reload_certificates() {
    if (!wants_tls(hub_.settings)) return {};
    TlsLoaded loaded = load_peer_tls(hub_.settings);
    if (!loaded.context) return loaded.error;
    note_certificates(*loaded.context);
    asio::post(hub_.io, [this, context = std::move(loaded.context)] { hub_.tls = context; });
    return {};
}

void PeerNetwork::Links::note_certificates(const ssl_ctx_st& context) {
    auto found = certificates_of(context, CertificateUse::peer, CertificateUse::peer_authority);
    const std::lock_guard lock(mutex_);
    certificates_ = std::move(found);
}

std::vector<CertificateInUse> PeerNetwork::Links::certificates() const {
    const std::lock_guard lock(mutex_);
    return certificates_;
}

void PeerNetwork::Links::set_entry(std::function<bool(NodeId)> may_enter) {
    asio::post(hub_.io, [this, may_enter = std::move(may_enter)] {
        hub_.may_enter = may_enter;
        door_.check_entries();
    });
}

void PeerNetwork::Links::know(const std::vector<PeerAddress>& peers) {
    const std::lock_guard lock(mutex_);
    if (state_ == State::stopped) return;
    auto before = std::exchange(dialers_, {});
    for (const PeerAddress& peer : peers) {
        if (peer.node == hub_.settings.node || dialers_.contains(peer.node)) continue;
        const auto known = before.find(peer.node);
        if (known != before.end() && known->second->peer() == peer) {
            dialers_.insert(before.extract(known));
            continue;
        }
        const auto dialer = std::make_shared<PeerDialer>(hub_, peer);
        dialers_.emplace(peer.node, dialer);
        if (state_ == State::running) asio::post(hub_.io, [dialer] { dialer->start(); });
    }
    // Moved, so that it is destroyed there too: the sweep may be looking at it.
    for (auto& [node, dialer] : before)
        asio::post(hub_.io, [dialer = std::move(dialer)] { dialer->end(); });
    if (state_ == State::running) asio::post(hub_.io, [this] { door_.check_entries(); });
}

std::shared_ptr<PeerDialer> PeerNetwork::Links::dialer_of(NodeId node) const {
    const std::lock_guard lock(mutex_);
    const auto found = dialers_.find(node);
    return state_ == State::running && found != dialers_.end() ? found->second : nullptr;
}

std::shared_ptr<PeerOutbox> PeerNetwork::Links::outbox_of(NodeId node) const {
    const std::lock_guard lock(mutex_);
    const auto found = dialers_.find(node);
    return state_ == State::running && found != dialers_.end() ? found->second->outbox() : nullptr;
}

// Within the lock, since a dialer is held by the network's thread alone.
std::string PeerNetwork::Links::problem_with(NodeId node) const {
    const std::lock_guard lock(mutex_);
    const auto found = dialers_.find(node);
    return found == dialers_.end() ? std::string() : found->second->problem();
}

bool PeerNetwork::Links::say(NodeId to, PeerFrame notice) {
    const auto outbox = outbox_of(to);
    if (outbox) return outbox->say(std::move(notice));
    ++hub_.counters.lost;
    return false;
}

void PeerNetwork::Links::ask(NodeId to, PeerQuestion question) {
    const auto outbox = outbox_of(to);
    if (outbox && outbox->ask(question)) return;
    std::unique_lock lock(mutex_);
    if (state_ == State::running) {
        asio::post(hub_.io,
                   [answered = std::move(question.answered)] { answered(PeerFailure::not_sent); });
        return;
    }
    lock.unlock();
    question.answered(PeerFailure::not_sent);
}

PeerNetwork::Counts PeerNetwork::Links::counts() const {
    const PeerCounters& counters = hub_.counters;
    return {.links = counters.links,
            .frames_sent = counters.frames_sent,
            .frames_received = counters.frames_received,
            .bytes_sent = counters.bytes_sent,
            .bytes_received = counters.bytes_received,
            .lost = counters.lost};
}

PeerNetwork::PeerNetwork(PeerSettings settings, PeerReceiver& receiver, spdlog::logger& log)
    : links_(std::make_unique<Links>(std::move(settings), receiver, log)) {}

PeerNetwork::~PeerNetwork() {
    stop();
}

std::string PeerNetwork::start() {
    return links_->start();
}

std::uint16_t PeerNetwork::port() const {
    return links_->port();
}

void PeerNetwork::stop() {
    links_->stop();
}

std::string PeerNetwork::reload_certificates() {
    return links_->reload_certificates();
}

std::vector<CertificateInUse> PeerNetwork::certificates() const {
    return links_->certificates();
}

void PeerNetwork::know(const std::vector<PeerAddress>& peers) {
    links_->know(peers);
}

void PeerNetwork::set_entry(std::function<bool(NodeId)> may_enter) {
    links_->set_entry(std::move(may_enter));
}

void PeerNetwork::set_ledger_format(std::uint32_t format) {
    links_->set_ledger_format(format);
}

void PeerNetwork::set_left_behind(std::function<void(std::uint32_t)> left_behind) {
    links_->set_left_behind(std::move(left_behind));
}

bool PeerNetwork::say(NodeId to, PeerSubject subject, std::string bytes) {
    return links_->say(to, {.kind = PeerFrameKind::notice,
                            .subject = subject,
                            .number = 0,
                            .payload = std::move(bytes)});
}

void PeerNetwork::ask(NodeId to, PeerSubject subject, std::string question,
                      std::chrono::milliseconds deadline,
                      std::function<void(PeerAnswer)> answered) {
    links_->ask(to, {.subject = subject,
                     .bytes = std::move(question),
                     .deadline = std::chrono::steady_clock::now() + deadline,
                     .answered = std::move(answered)});
}

void PeerNetwork::ask_now(NodeId to, PeerSubject subject, std::string question,
                          std::chrono::milliseconds deadline,
                          std::function<void(PeerAnswer)> answered) {
    links_->ask(to, {.subject = subject,
                     .bytes = std::move(question),
                     .deadline = std::chrono::steady_clock::now() + deadline,
                     .answered = std::move(answered),
                     .waits_for_link = false});
}

bool PeerNetwork::is_linked(NodeId node) const {
    const auto outbox = links_->outbox_of(node);
    return outbox && outbox->is_linked();
}

std::string PeerNetwork::problem_with(NodeId node) const {
    return links_->problem_with(node);
}

bool PeerNetwork::is_turned_away() const {
    return links_->is_turned_away();
}

std::optional<PeerAddress> PeerNetwork::stranger() const {
    return links_->stranger();
}

PeerNetwork::Counts PeerNetwork::counts() const {
    return links_->counts();
}

}}  // namespace keyledger::replication
