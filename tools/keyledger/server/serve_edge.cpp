#include "tools/keyledger/server/serve_edge.hpp"

#include "http/client/client_tls.hpp"
#include "http/edge_application.hpp"
#include "http/front_door.hpp"
#include "http/metrics_page.hpp"
#include "http/server/server.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/log/file_owner.hpp"
#include "replication/async/run_on.hpp"
#include "tools/keyledger/datadir/directory_access.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/server/serve_process.hpp"
#include "tools/keyledger/server/serve_settings.hpp"
#include "tools/keyledger/settings/recorded_settings.hpp"
#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/failure.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <memory>
#include <thread>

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

BlockingWait<> begin_to_stop(asio::io_context& context, LightEdge& edge, bool has_successor) {
    BlockingWait stopped;
    spawn_for_reply(context.get_executor(), edge.stop(has_successor), stopped.reply());
    return stopped;
}

void wait_for_running_handlers(Server& server) {
    for (std::size_t thread = 0; thread < server.thread_count(); ++thread)
        run_and_wait(server.io_context(thread), [] {});
}

// A light edge's threads and listeners, and the succession of its runs.
//
// Lives on the main thread. When a run can't go on, the next one loads its keys beside it and then
// takes over the listeners, so that workspaces with `onStale: serve` are answered meanwhile.
class RunningEdge {
public:
    RunningEdge(const Settings& settings, EdgeSettings edge, spdlog::logger& logger);
    // Stops answering, sends the last report, and returns the lease.
    ~RunningEdge();
    RunningEdge(const RunningEdge&) = delete;
    RunningEdge& operator=(const RunningEdge&) = delete;

    Result<void, Failure> begin();
    // Acts on what the runs have reported. It fails only before the edge was ready once.
    Result<void, Failure> keep_up();
    // Makes /readyz say 503. Returns whether the edge has ever been ready.
    bool announce_end();

    // Reads the token and all certificates again. Returns the problem, if any.
    std::string reload_files();
    std::vector<CertificateInUse> certificates() const { return server_->certificates(); }

private:
    struct Run;
    struct UpstreamContext : boost::asio::io_context {
        using execution_context::shutdown;
        using io_context::io_context;
    };

    Result<void, std::string> read_credentials();
    void follow_token_file();
    Result<EdgeIdentity, LogFault> open_identity() const;
    Result<void, Failure> load_next_run();
    void start_from_disk();
    void switch_runs(bool expects_lease);
    void retire(std::unique_ptr<Run>& run);
    Result<void, Failure> judge_refusals(Run& run);
    std::string metrics(const LightEdge& edge) const;

    const Settings& settings_;
    spdlog::logger& logger_;
    UpstreamContext context_{1};
    FeedCopy feed_copy_;
    EdgeProcess process_;
    BodyMemory bodies_;
    FrontDoor door_;
    std::unique_ptr<Run> serving_, loading_;
    std::unique_ptr<Server> server_;
    std::thread upstream_thread_;
    std::vector<std::uint16_t> ports_;
    std::chrono::steady_clock::time_point next_load_{};
    bool was_ready_ = false, has_tried_disk_ = false;
    std::atomic<bool> can_start_from_disk_{false};
};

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
      feed_copy_(saved_feed_path(settings.data), settings.upstream.feed_copy, logger),
      process_{.settings = std::move(edge),
               .executor = context_.get_executor(),
               .logger = logger,
               .on_change = wake_main_thread,
               .keys = UpstreamKeys(parse_verifier_key(settings.upstream.key).value()),
               .feed_copy = feed_copy_},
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
        if (run) begin_to_stop(context_, run->edge, false).wait();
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

// A rotated secret replaces the file without a signal. Only the group's newest token is taken from
// it, so that a wrong or half-written file can't cost the edge its lease.
void RunningEdge::follow_token_file() {
    const auto used = process_.credentials.load();
    const std::string& file = settings_.upstream.token_file;
    std::error_code ignored;
    const bool is_stream = file == "-" || std::filesystem::is_other(file, ignored);
    const std::string token = is_stream ? used->token : read_token_file(file).text;
    run_and_wait(context_, [&] {
        const FeedKeeper& keeper = serving_->edge.keeper();
        can_start_from_disk_ = keeper.can_restore_with(token);
        if (token == used->token || !keeper.is_newest_token(token)) return;
        process_.credentials.store(
            std::make_shared<const UpstreamCredentials>(UpstreamCredentials{token, used->tls}));
        logger_.info("upstream_token_replaced");
    });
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
    if (const auto loaded = process_.keys.load(settings_.data + "/upstream.keys"); !loaded)
        return Failure{loaded.error().what};
    if (const auto kept = process_.restrictions.load(settings_.data); !kept)
        return Failure{kept.error().what, ExitCode::integrity};
    const Started listening = server_->start();
    if (!listening) return Failure{listening.error};
    ports_ = listening.ports;
    return load_next_run();
}

Result<EdgeIdentity, LogFault> RunningEdge::open_identity() const {
    auto opened = open_edge_identity(settings_.data);
    if (opened && !settings_.upstream.edge_name.empty())
        opened->name = settings_.upstream.edge_name;
    return opened;
}

Result<void, Failure> RunningEdge::load_next_run() {
    next_load_ = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    auto opened = open_identity();
    if (!opened) return Failure{opened.error().what + "; an empty directory starts a new edge"};
    auto& identity = *opened;
    if (const auto begun = begin_next_run(identity); !begun) return Failure{begun.error().what};
    logger_.info("edge_loading edge={} run={}", identity.edge, identity.boot);
    loading_ = std::make_unique<Run>(*this, std::move(identity));
    run_and_wait(context_, [this] { loading_->edge.load(serving_ ? &serving_->edge : nullptr); });
    return {};
}

// No request may use the run any more. Its sockets and timers belong to the upstream thread.
void RunningEdge::retire(std::unique_ptr<Run>& run) {
    begin_to_stop(context_, run->edge, true).take();
    run_and_wait(context_, [&run] { run.reset(); });
}

// The old run reports after its last check, and ends before the new one asks for a lease.
void RunningEdge::switch_runs(bool expects_lease) {
    door_.open(loading_->application);
    if (serving_) {
        wait_for_running_handlers(*server_);
        serving_->application.wait_until_idle();
        wait_for_running_handlers(*server_);
        retire(serving_);
    }
    serving_ = std::move(loading_);
    run_and_wait(context_, [&] { serving_->edge.begin(expects_lease); });
    give_back_memory();
}

// Only if no voter answers. One that refuses the token or has another key has answered, but
// a server of another ledger is no voter.
void RunningEdge::start_from_disk() {
    run_and_wait(context_, [this] {
        has_tried_disk_ = !loading_->edge.standing().met_voter &&
                          loading_->edge.feed().is_unanswered(settings_.upstream.urls.size());
    });
    if (!has_tried_disk_) return;
    std::string file = saved_feed_path(settings_.data);
    std::error_code ignored;
    if (!std::filesystem::exists(file, ignored)) {
        if (settings_.upstream.feed_copy.empty()) return;
        if (has_had_runs(settings_.data)) {
            return logger_.error(
                "saved_feed_refused file={} what=\"it is missing, and --feed-copy may lack a "
                "revocation that this edge has confirmed; only a new edge starts from the copy\"",
                log_value(file));
        }
        file = settings_.upstream.feed_copy;
    }
    // It takes the number of the loading run, which has not begun.
    auto identity = open_identity();
    if (!identity)
        return logger_.error("saved_feed_refused what={}", log_value(identity.error().what));
    auto run = std::make_unique<Run>(*this, std::move(*identity));
    Result<void, LogFault> loaded;
    run_and_wait(context_, [&] { loaded = run->edge.load_saved(file); });
    if (loaded) std::swap(run, loading_);
    retire(run);
    if (!loaded) return logger_.error("saved_feed_refused what={}", log_value(loaded.error().what));
    logger_.warn("started_from_disk file={} seq={}", log_value(file), loading_->edge.seq());
    switch_runs(false);
}

// A voter that lags may not know a new token or key yet, so one refusal proves nothing. An edge
// that has been ready never gives up: it may still have reports to send.
Result<void, Failure> RunningEdge::judge_refusals(Run& run) {
    const std::size_t refusals = run.edge.standing().refusals;
    if (std::exchange(run.refusals_seen, refusals) >= refusals) return {};
    // A refused edge can't learn which token is the newest. An unreadable file changes nothing.
    (void)read_credentials();
    if (was_ready_ || refusals < settings_.upstream.urls.size() + 2) return {};
    if (run.edge.standing().refusal == FeedFailure::wrong_key)
        return Failure{
            "--upstream-key is not the key of the ledger at --upstream; compare it with "
            "GET /v1/ledger/key. If they are equal, a restore has undone a rotation: delete "
            "upstream.keys in the edge's data directory",
            ExitCode::configuration};
    if (!run.edge.standing().met_voter)
        return Failure{
            "a server at --upstream refuses the token, and shows no checkpoint that --upstream-key "
            "has signed: it may have another ledger",
            ExitCode::configuration};
    return Failure{"the token in " + settings_.upstream.token_file +
                       " was refused: it must be the current token of an edge group, not an admin "
                       "key or a join token",
                   ExitCode::configuration};
}

Result<void, Failure> RunningEdge::keep_up() {
    if (loading_ && loading_->edge.standing().must_reload) retire(loading_);
    if (loading_ && loading_->edge.standing().may_begin)
        switch_runs(!serving_ || serving_->edge.lease().is_current());
    if (loading_ && !serving_ && !has_tried_disk_) start_from_disk();
    if (serving_) run_and_wait(context_, [this] { serving_->edge.tend(); });
    if (serving_) follow_token_file();
    for (Run* const run : {serving_.get(), loading_.get()})
        if (run) TRY(judge_refusals(*run));
    const bool needs_run = !loading_ && (!serving_ || serving_->edge.standing().must_reload);
    if (needs_run && std::chrono::steady_clock::now() >= next_load_) {
        if (const auto loaded = load_next_run(); !loaded)
            logger_.error("edge_not_reloaded what=\"{}\"", loaded.error().what);
    }
    if (!was_ready_ && serving_ &&
        (serving_->edge.standing().had_lease || serving_->edge.is_within_stale_for())) {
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
                              .reserved_body_bytes = bodies_.used(),
                              .stale_time_left = edge.stale_time_left(),
                              .can_start_from_disk = can_start_from_disk_,
                              .waiting_checks = edge.waiting_checks()});
}

Result<void, std::string> prepare_edge_directory(const std::string& data) {
    std::error_code ignored;
    if (std::filesystem::exists(data, ignored) && !std::filesystem::is_directory(data, ignored))
        return data + " is not a directory";
    if (auto why = why_no_access(data, Access::write)) return *why;
    if (holds_ledger(data) || why_inside_ledger(data))
        return data + " contains a ledger; a light edge needs a directory of its own";
    if (const auto created = make_private_directory(data); !created) return created.error().what;
    return {};
}

Result<void, Failure> run_edge(const Settings& settings, spdlog::logger& logger) {
    EdgeSettings edge{.trust = {settings.trusted_networks, settings.trusted_proxies},
                      .detail = settings.usage.detail,
                      .reports = {.interval = settings.usage.report_interval,
                                  .spool_bytes_max = settings.usage.spool_bytes_max}};
    for (const std::string& text : settings.upstream.urls)
        edge.urls.push_back(parse_api_url(text).value());
    edge.recorded = recorded_settings(settings);
    edge.queue_max = settings.limits.queue_max;
    auto peppers = read_pepper_file(settings);
    if (!peppers) return Failure{peppers.error(), ExitCode::configuration};
    edge.peppers = std::move(*peppers);
    if (const auto prepared = prepare_edge_directory(settings.data); !prepared)
        return Failure{prepared.error(), ExitCode::configuration};
    const DirectoryLock lock(settings.data);
    if (!lock.is_held())
        return Failure{settings.data + " is in use; each edge needs a directory of its own"};

    RunningEdge running(settings, std::move(edge), logger);
    TRY(running.begin());
    Result<void, Failure> outcome;
    wait_for_stop({.certificates = [&] { return running.certificates(); },
                   .reload = [&] { return running.reload_files(); },
                   .keep_up =
                       [&] {
                           outcome = running.keep_up();
                           return outcome.has_value();
                       }},
                  logger);
    if (outcome && running.announce_end()) linger(settings, logger);
    return outcome;
}

}  // namespace

ExitCode serve_edge(const Settings& settings, spdlog::logger& logger) {
    if (const auto served = run_edge(settings, logger); !served) {
        logger.critical("not_serving what=\"{}\"", served.error().what);
        return served.error().exit_code;
    }
    logger.info("stopped");
    return ExitCode::success;
}

}}  // namespace keyledger::tools
