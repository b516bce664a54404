#include "tools/keyledger/server/running_edge.hpp"

#include "http/client/client_tls.hpp"
#include "http/metrics_page.hpp"
#include "ledger/base/thread_pace.hpp"
#include "replication/async/run_on.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/server/serve_process.hpp"
#include "tools/keyledger/server/serve_settings.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

namespace asio = boost::asio;

// Also waits for the handlers that were queued before.
void run_and_wait(asio::io_context& context, std::function<void()> work) {
    BlockingWait ended;
    asio::post(context, [work = std::move(work), reply = ended.reply()] {
        try {
            work();
            reply();
        } catch (...) {
            reply.fail(std::current_exception());
        }
    });
    ended.take();
}

BlockingWait<> begin_to_stop(asio::io_context& context, LightEdge& edge) {
    BlockingWait stopped;
    spawn_for_reply(context.get_executor(), edge.stop(), stopped.reply());
    return stopped;
}

void wait_for_running_handlers(Server& server) {
    for (std::size_t thread = 0; thread < server.thread_count(); ++thread)
        run_and_wait(server.io_context(thread), [] {});
}

}  // namespace

struct RunningEdge::Run {
    Run(RunningEdge& owner, EdgeIdentity identity)
        : edge(owner.process_, std::move(identity), owner.server_->thread_count()),
          application(edge, owner.bodies_, owner.settings_.limits.body_bytes_max,
                      [this, &owner] { return owner.metrics(edge); }) {}

    LightEdge edge;
    EdgeApplication application;
    std::size_t refusals_seen = 0;
};

RunningEdge::RunningEdge(const Settings& settings, EdgeSettings edge, spdlog::logger& logger)
    : settings_(settings),
      logger_(logger),
      process_{.settings = std::move(edge),
               .executor = context_.get_executor(),
               .logger = logger,
               .on_change = wake_main_thread,
               .keys = UpstreamKeys(parse_verifier_key(settings.upstream.key).value())},
      bodies_(settings.limits.bodies_bytes_max),
      server_(std::make_unique<Server>(server_settings(settings), door_, logger)),
      upstream_thread_([this] {
          begin_thread("upstream", Pace::busy);
          const auto working = asio::make_work_guard(context_);
          context_.run();
      }) {}

// NOLINTNEXTLINE(bugprone-exception-escape): only bad_alloc, and the process is ending anyway.
RunningEdge::~RunningEdge() {
    server_->stop();
    for (Run* const run : {serving_.get(), loading_.get()})
        if (run) begin_to_stop(context_, run->edge).wait();
    context_.stop();
    upstream_thread_.join();
    // Calls of requests that the server has cut off must be destroyed before it and the runs.
    context_.shutdown();
}

Result<void, std::string> RunningEdge::read_credentials() {
    const UpstreamFlags& upstream = settings_.upstream;
    const FileText token = read_token_file(upstream.token_file);
    if (!token.problem.empty()) return "--upstream-token-file: " + token.problem;
    const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
    if (token.text.empty() || !std::ranges::all_of(token.text, is_visible))
        return upstream.token_file + " must contain the token of an edge group, and nothing else";
    TlsLoaded tls;
    if (std::ranges::count(process_.settings.urls, UrlScheme::https, &ServerUrl::scheme) > 0)
        tls = client_tls(upstream.ca, upstream.ca.empty());
    if (!tls.error.empty()) return "--upstream-ca: " + tls.error;
    process_.credentials.store(
        std::make_shared<const UpstreamCredentials>(UpstreamCredentials{token.text, tls.context}));
    return {};
}

std::string RunningEdge::reload_files() {
    const auto read = read_credentials();
    if (read)
        logger_.info("upstream_credentials_reloaded");
    else
        logger_.error("upstream_credentials_not_reloaded what=\"{}\"", read.error());
    return server_->reload_certificates();
}

Result<void, Failure> RunningEdge::begin() {
    if (const auto read = read_credentials(); !read)
        return Failure{read.error(), ExitCode::configuration};
    if (const auto fault = process_.keys.load(settings_.data + "/upstream.keys"))
        return Failure{fault->what};
    const Started listening = server_->start();
    if (!listening) return Failure{listening.error};
    ports_ = listening.ports;
    return load_next_run();
}

Result<void, Failure> RunningEdge::load_next_run() {
    next_load_ = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    auto opened = open_edge_identity(settings_.data);
    if (!opened) return Failure{opened.error().what + "; an empty directory starts a new edge"};
    auto& identity = *opened;
    if (const auto fault = begin_next_run(identity)) return Failure{fault->what};
    if (!settings_.upstream.edge_name.empty()) identity.name = settings_.upstream.edge_name;
    logger_.info("edge_loading edge={} run={}", identity.edge, identity.boot);
    loading_ = std::make_unique<Run>(*this, std::move(identity));
    run_and_wait(context_, [this] { loading_->edge.load(serving_ != nullptr); });
    return {};
}

// No request may use the run any more. Its sockets and timers belong to the upstream thread.
void RunningEdge::retire(std::unique_ptr<Run>& run) {
    begin_to_stop(context_, run->edge).take();
    run_and_wait(context_, [&run] { run.reset(); });
}

// The old run reports after its last check, and ends before the new one asks for a lease.
void RunningEdge::switch_runs() {
    door_.open(loading_->application);
    if (serving_) {
        wait_for_running_handlers(*server_);
        serving_->application.wait_until_idle();
        wait_for_running_handlers(*server_);
        retire(serving_);
    }
    serving_ = std::move(loading_);
    run_and_wait(context_, [this] { serving_->edge.begin(); });
    give_back_memory();
}

// A voter that lags may not know a new token or key yet, so one refusal proves nothing. An edge
// that has been ready never gives up: it may still have reports to send.
Result<void, Failure> RunningEdge::judge_refusals(Run& run) {
    const std::size_t refusals = run.edge.standing().refusals;
    if (std::exchange(run.refusals_seen, refusals) >= refusals) return {};
    // A rotated secret replaces the file without a signal. If it is unreadable, the old one stays.
    (void)read_credentials();
    if (was_ready_ || refusals < settings_.upstream.urls.size() + 2) return {};
    if (run.edge.standing().refusal == FeedFailure::wrong_key)
        return Failure{
            "--upstream-key is not the key of the ledger at --upstream; compare it with "
            "GET /v1/ledger/key. If they are equal, a restore has undone a rotation: delete "
            "upstream.keys in the edge's data directory",
            ExitCode::configuration};
    return Failure{"the token in " + settings_.upstream.token_file +
                       " was refused: it must be the current token of an edge group, not an admin "
                       "key or a join token",
                   ExitCode::configuration};
}

Result<void, Failure> RunningEdge::keep_up() {
    if (loading_ && loading_->edge.standing().must_reload) retire(loading_);
    if (loading_ && loading_->edge.standing().may_begin) switch_runs();
    for (Run* const run : {serving_.get(), loading_.get()})
        if (run) TRY(judge_refusals(*run));
    const bool needs_run = !loading_ && (!serving_ || serving_->edge.standing().must_reload);
    if (needs_run && std::chrono::steady_clock::now() >= next_load_) {
        if (const auto loaded = load_next_run(); !loaded)
            logger_.error("edge_not_reloaded what=\"{}\"", loaded.error().what);
    }
    if (!was_ready_ && serving_ && serving_->edge.standing().had_lease) {
        was_ready_ = true;
        print_all("ready " + address_of(settings_, ports_) + "\n");
        logger_.info("serving addresses={} seq={} keys={}", addresses_of(settings_, ports_),
                     serving_->edge.seq(), serving_->edge.tables().keys_count());
    }
    return {};
}

bool RunningEdge::announce_end() {
    if (serving_) serving_->application.set_stopping();
    return was_ready_;
}

std::string RunningEdge::metrics(const LightEdge& edge) const {
    return edge_metrics_page({.checker = edge.checker(),
                              .slow_hashes = edge.slow_hashes(),
                              .holds_lease = edge.lease().is_current(),
                              .has_mismatch = edge.standing().has_mismatch,
                              .mismatches = process_.mismatches,
                              .feed_lag = edge.lease().feed_lag(),
                              .proved_seq = edge.feed().proved_seq(),
                              .unreported_checks = edge.unreported_checks(),
                              .transport = server_->counts(),
                              .certificates = certificates(),
                              .reserved_body_bytes = bodies_.used()});
}

}}  // namespace keyledger::tools
