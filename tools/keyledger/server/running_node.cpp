#include "tools/keyledger/server/running_node.hpp"

#include "http/client/server_url.hpp"
#include "http/metrics_page.hpp"
#include "ledger/backup/backup_copy.hpp"
#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/base/version.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "projections/history/past_erasures.hpp"
#include "replication/async/reply.hpp"
#include "replication/async/run_on.hpp"
#include "replication/cluster/cosigning.hpp"
#include "replication/commit/closed_commit_log.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_engine.hpp"
#include "tools/keyledger/datadir/safeguards.hpp"
#include "tools/keyledger/datadir/trial_copy.hpp"
#include "tools/keyledger/datadir/wanted_root_key.hpp"
#include "tools/keyledger/server/secret_for_issuer.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/profiles/profile.hpp"
#include "tools/keyledger/server/clock_file.hpp"
#include "tools/keyledger/server/join.hpp"
#include "tools/keyledger/server/serve_process.hpp"
#include "tools/keyledger/server/serve_settings.hpp"
#include "tools/keyledger/server/served_directory.hpp"
#include "tools/keyledger/server/unsaid_file.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <exception>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// For other nodes' requests that run when this one stops.
constexpr std::chrono::seconds passed_deadline{10};

MemberSettings member_settings(const Settings& settings, const EventLog& log) {
    const std::uint64_t node = node_id(log).value_or(0);
    MemberSettings member;
    member.cluster_id = cluster_id(log).value_or("");
    member.self = {.node = node,
                   .peer = peer_address(settings),
                   .api = api_address(settings),
                   .edge = is_edge(log)};
    member.format_max = static_cast<std::uint32_t>(settings.format_max);
    member.lease.election_timeout = settings.cluster.election_timeout;
    member.lease.slow_after = settings.edges.slow_after;
    member.forget_edges_after = settings.edges.forget_after;
    if (!settings.cluster.peer_listen.empty())
        member.peers = peer_settings(settings, node, member.cluster_id);
    for (const std::string& at : settings.cluster.peer_at) {
        const std::size_t equals = at.find('=');
        member.moved.push_back({NodeId{std::stoull(at.substr(0, equals))}, at.substr(equals + 1)});
    }
    return member;
}

MemberSettings with_jump_guard(const Settings& settings, const EventLog& log,
                               const Tables& tables) {
    MemberSettings member = member_settings(settings, log);
    member.jump_guard = jump_guard_settings(settings.data, settings.clock_jumps);
    member.jump_guard.ledger_time = [&tables] { return tables.ledger_time(); };
    return member;
}

// What it would read next it can't read, and others let it in no more.
[[noreturn]] void end_left_behind(std::uint32_t format, const Settings& settings,
                                  spdlog::logger& logger) {
    logger.critical("not_serving what=\"{}\"", beyond_format_max(format, settings));
    logger.flush();
    std::_Exit(static_cast<int>(ExitCode::configuration));
}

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

void end_for(const LogFault& fault, spdlog::logger& logger) {
    logger.critical("ledger_failed what=\"{}\"", fault.what);
    logger.flush();
    std::_Exit(static_cast<int>(ExitCode::error));
}

RunningNode::RunningNode(const Settings& settings, ServedLedger& ledger, Tables& tables,
                         AppliedSignal& signal, Replica* replica, std::unique_ptr<Server> server,
                         DiskWatch& disk, spdlog::logger& logger)
    : settings_(settings),
      ledger_(ledger),
      threads_(server->thread_count()),
      tables_(tables),
      disk_(disk),
      logger_(logger),
      end_for_fault_([&logger](const LogFault& fault) { end_for(fault, logger); }),
      usage_index_(*ledger.opened.log, tables),
      books_(*ledger.opened.log, tables),
      history_(*ledger.opened.log, tables.use_tail(), &tables.event_index(), &usage_index_,
               &books_),
      signal_(signal),
      replica_(replica),
      uses_(threads_, settings.usage.detail),
      member_(replica ? std::make_unique<ClusterMember>(
                            ledger_context_, *ledger.opened.log, tables, *replica,
                            with_jump_guard(settings, *ledger.opened.log, tables), logger,
                            end_for_fault_)
                      : nullptr),
      closed_(replica ? nullptr : std::make_unique<ClosedCommitLog>()),
      sequencer_(ledger_context_, *ledger.opened.log,
                 member_ ? static_cast<CommitLog&>(member_->commit_log()) : *closed_, tables, uses_,
                 member_ ? member_->ledger_clock() : system_clock(), system_random(), logger,
                 end_for_fault_,
                 sequencer_settings(settings, node_id(*ledger.opened.log).value_or(0))),
      keys_(std::make_shared<const HeldKeys>(ledger.keys)),
      signer_(*ledger.opened.log, tables, keys_, system_clock(),
              checkpoint_places(settings, ledger, logger), std::move(ledger.before),
              end_for_fault_),
      sealer_(*ledger.opened.log, tables, sequencer_, settings.seal_interval, end_for_fault_),
      use_indexer_(*ledger.opened.log, tables.use_tail(), end_for_fault_),
      // The keeper is started only on a node that has a `member_`.
      retention_(
          *ledger.opened.log, tables, usage_index_, sequencer_,
          member_ ? member_->ledger_clock() : system_clock(), [this] { return member_->leads(); },
          [this](std::uint64_t seq, std::function<void(bool)> told) {
              boost::asio::post(ledger_context_, [this, seq, told = std::move(told)] {
                  member_->commit_log().forget_events(seq, told);
              });
          },
          [this] { return mark_of_backup_copy(backup_copy_path(settings_.data)); }, end_for_fault_),
      checker_(tables, &history_, uses_, sequencer_.purses(),
               member_ ? member_->check_clock() : system_clock(), threads_, nullptr,
               member_ ? &member_->clock_jumps() : nullptr),
      trust_({settings.trusted_networks, settings.trusted_proxies}),
      portals_(checker_, keys_),
      authenticator_(checker_, trust_, committer_, portals_),
      old_hashes_(tables, rehasher_),
      data_(checker_, trust_, authenticator_, committer_, old_hashes_, threads_),
      newest_backup_(settings.data),
      door_(tables, history_, sequencer_, authenticator_, checker_, system_random(),
            history_thread_, old_hashes_),
      application_(tables, signal_, data_, door_,
                   {.log = *ledger.opened.log, .signer = signer_, .sealer = sealer_, .keys = keys_},
                   backups(ledger), portals_,
                   {settings.limits.body_bytes_max, settings.limits.import_bytes_max,
                    settings.limits.bodies_bytes_max}),
      server_(std::move(server)) {
    signer_.set_policy(published_policy(keys_, tables_, outside_witnesses(settings.witness)),
                       witnessed_behind_max(settings.witness));
    sequencer_.purses().watch(member_.get());
    application_.set_console(settings.console);
    application_.set_profiles(shipped_workspaces());
    application_.set_tls(!settings.tls_cert.empty());
    application_.set_portal_url(settings.portal_url);
    // The copy's disk is examined only once, because an HTTP thread must not wait for it.
    application_.set_metrics([this, copies = can_copy_checkpoints(settings)] {
        return metrics_page({tables_,
                             checker_,
                             old_hashes_.pool.hashes_computed(),
                             sequencer_.counts(),
                             server_->counts(),
                             signer_.published()->head.size,
                             member_ == nullptr,
                             member_.get(),
                             member_ ? &member_->commit_log().sync_times() : nullptr,
                             member_ ? member_->commit_log().last_sync() : Duration(),
                             certificates(),
                             witnesses_ ? witnesses_->states() : std::vector<WitnessState>(),
                             this->disk(),
                             disk_.full_in(),
                             oldest_details(),
                             webhook_statuses(),
                             newest_backup_.time(),
                             newest_backup_.interval(),
                             application_.reserved_body_bytes(),
                             &application_.sso().counts(),
                             application_.erasing_light_edges(),
                             books_.overdue(checker_.now()),
                             books_.is_damaged(),
                             copies,
                             has_signing_key_inside(settings_),
                             settings_.dev,
                             sequencer_.check_budget().waiting()});
    });
    application_.set_disk([this] { return this->disk(); });
}

// The watch calls the ledger's log, which is gone soon.
RunningNode::~RunningNode() {
    disk_.stop();
}

std::string RunningNode::begin(const std::vector<std::uint16_t>& ports) {
    old_hashes_.peppers = TRY(read_pepper_file(settings_));
    watch_disk();
    if (!member_) {
        application_.set_quarantine(ledger_.quarantine);
        sequencer_.refuse_all();
        ledger_thread_ = std::thread([this] { run_ledger_thread(); });
        return {};
    }
    application_.set_cluster(*member_);
    route_.emplace(sequencer_, *member_);
    forwarder_.emplace(ledger_context_.get_executor(), *route_, leader_deadline, logger_);
    committer_.set_forwarder(*forwarder_);
    peer_door_ = std::make_unique<FollowerRequests>(
        *server_, application_, sequencer_, *member_, [this] { return data_.receipt_key_text(); },
        logger_);
    use_indexer_.set_is_disk_slow([this] { return member_->commit_log().is_disk_slow(); });
    signer_.set_wait_for_log([this] { member_->commit_log().wait_until_durable(); });
    signer_.set_leads([this] { return member_->leads(); });
    sealer_.set_leads([this] { return member_->leads(); });
    sealer_.set_provable([this] { return signer_.cosigned()->head.size; });
    sequencer_.set_leader([this](const Submission& said, std::function<void(bool)> told) {
        member_->tell_leader(said, std::move(told));
    });
    sequencer_.set_disks([this] { return member_->disk_room(); });
    use_indexer_.set_room([this] { return room_for_files(disk_.space()); });
    if (!settings_.witness.witnesses.empty())
        witnesses_ = std::make_unique<Witnesses>(
            settings_.witness, *ledger_.opened.log, signer_, [this] { return member_->leads(); },
            logger_);
    if (std::string problem = open_cosigner(); !problem.empty()) return problem;
    if (std::string problem = prepare_notices(ports); !problem.empty()) return problem;
    if (std::string problem = member_->start(member_hooks()); !problem.empty()) return problem;
    // A node of several must not wait for the others before it answers them.
    const bool is_alone = member_->leads();
    BlockingWait begun;
    // What was left unsaid is said before this start is.
    sequencer_.start(
        [this, reply = begun.reply()] {
            remove_unsaid_file(settings_.data);
            reply();
        },
        read_unsaid_file(settings_.data, logger_));
    state_rotation(ledger_.keys.signing.get(), *ledger_.opened.log, sequencer_);
    say_who_this_is();
    sealer_.start();
    use_indexer_.start();
    key_indexer_.emplace(tables_, *ledger_.opened.log, member_->ledger_clock());
    index_builder_.emplace(*ledger_.opened.log, tables_, usage_index_, sequencer_,
                           [this] { return room_for_files(disk_.space()); });
    retention_.start();
    forwarder_->resume(settings_.data);
    ledger_thread_ = std::thread([this] { run_beside_engines([this] { run_ledger_thread(); }); });
    if (is_alone) begun.take();
    signer_.start();
    if (witnesses_) witnesses_->start();
    begin_notices();
    bookkeeper_.emplace(books_, tables_, sequencer_, member_->ledger_clock(), *member_, logger_);
    forget_rotated_key();
    return {};
}

void RunningNode::forget_rotated_key() {
    if (member_) forget_older_key(settings_, *ledger_.opened.log, signer_, keys_, logger_);
}

// Of a node that may have others beside it; an edge signs nothing.
std::string RunningNode::open_cosigner() {
    const EventLog& log = *ledger_.opened.log;
    if (settings_.cluster.peer_listen.empty() || is_edge(log)) return {};
    auto key = own_cosigner(settings_.data, node_id(log).value_or(0));
    if (!key) return key.error().what;
    cosigner_.emplace(std::move(*key));
    signer_.set_cosigner(*cosigner_);
    return {};
}

// The ledger names this node, with the addresses that it has now and the key that it cosigns with.
void RunningNode::say_who_this_is() {
    if (settings_.cluster.peer_listen.empty()) return;
    NodeAdded self = member_settings(settings_, *ledger_.opened.log).self;
    if (cosigner_) self.cosigner = to_text(cosigner_->cosigner());
    sequencer_.submit_own(AddNode{self}, [](const Submitted&) {});
}

std::string RunningNode::log_key_for(const MemberNode& node) const {
    const auto keys = keys_.load();
    if (node.edge) return verifier_key_lines(keys->verifiers);
    return keys->signing ? signing_key_lines(*keys->signing) : std::string();
}

MemberHooks RunningNode::member_hooks() {
    return {.answer =
                [this](std::string question, std::function<void(std::string)> answered) {
                    peer_door_->answer(std::move(question), std::move(answered));
                },
            .say =
                [this](Submission said, std::function<void(bool)> told) {
                    if (is_stated_rotation(*ledger_.opened.log, said.command)) return told(true);
                    auto answer = [told = std::move(told)](const Submitted& submitted) {
                        told(!std::holds_alternative<Unavailable>(submitted));
                    };
                    sequencer_.submit_for_other(std::move(said), std::move(answer));
                },
            .checkpoint = [this] { return signer_.published()->note; },
            .checkpoints =
                [this] {
                    return CheckpointsForAll{signer_.published()->note, signer_.cosigned()->note,
                                             signer_.witnessed()->note};
                },
            .take_checkpoint =
                [this](const std::string& note) {
                    return answer_to_checkpoint(signer_, note, keys_.load()->verifiers,
                                                cosigner_ ? &*cosigner_ : nullptr,
                                                system_clock().now());
                },
            .take_cosigned =
                [this](NodeId node, const std::string& answer) {
                    const auto nodes = tables_.nodes();
                    const auto known = nodes->find(static_cast<std::uint64_t>(node));
                    const auto key =
                        known == nodes->end() ? std::nullopt : cosigner_of(known->second);
                    if (key) signer_.attach(answer, *key);
                },
            .log_key = [this](const MemberNode& node) { return log_key_for(node); },
            .lacks_log_key = [this] { return lacks_log_key(*ledger_.opened.log, *keys_.load()); },
            .take_log_key =
                [this](const std::string& lines) {
                    take_log_keys(settings_, *ledger_.opened.log, lines, signer_, keys_, logger_);
                },
            .left_behind =
                [this](std::uint32_t format) { end_left_behind(format, settings_, logger_); },
            .disk = [this] { return disk(); },
            .report = [this] { return report(); }};
}

void RunningNode::run_ledger_thread() {
    begin_thread("ledger", Pace::busy);
    try {
        ledger_context_.run();
    } catch (const std::exception& error) {
        end_for({std::string("the ledger thread: ") + error.what()}, logger_);
    }
}

void RunningNode::make_wanted_root_key() {
    const auto wanted = wanted_root_key(settings_.data);
    if (!wanted || !member_) return;
    BlockingWait<bool> is_made;
    boost::asio::post(ledger_context_, [this, wanted = *wanted, reply = is_made.reply()] {
        const bool is_there = tables_.find_key(wanted.key) != nullptr;
        if (!is_there && !asks_for_root_key_) ask_for_root_key(wanted);
        reply(is_there);
    });
    if (!is_made.take()) return;
    forget_wanted_root_key(settings_.data);
    logger_.warn("root_key_recovered key={}", to_text(wanted->key));
}

// Of who leads. What was said twice is refused the second time, since the key is there.
void RunningNode::ask_for_root_key(const WantedRootKey& wanted) {
    Submission said;
    said.command = create_root_key(wanted);
    said.reason = "requested in the data directory of node " +
                  std::to_string(node_id(*ledger_.opened.log).value_or(0)) + ", by init --recover";
    asks_for_root_key_ = true;
    if (!member_->leads())
        return member_->tell_leader(said, [this](bool) { asks_for_root_key_ = false; });
    sequencer_.submit_for_other(std::move(said), [this](const Submitted& submitted) {
        asks_for_root_key_ = false;
        if (std::holds_alternative<Rejection>(submitted))
            logger_.error("root_key_not_recovered what=\"the ledger refused it\"");
    });
}

std::string RunningNode::reload_certificates() {
    const std::string listeners = server_->reload_certificates();
    const std::string peers = member_ ? member_->reload_certificates() : std::string();
    return listeners + (listeners.empty() || peers.empty() ? "" : "; ") + peers;
}

std::vector<CertificateInUse> RunningNode::certificates() const {
    std::vector<CertificateInUse> all = server_->certificates();
    if (!member_) return all;
    for (CertificateInUse& one : member_->certificates()) all.push_back(std::move(one));
    return all;
}

void RunningNode::end() {
    announce_end();
    end_notices();
    bookkeeper_.reset();
    application_.sso().cancel();
    if (witnesses_) witnesses_->stop();
    // Others' requests are still answered until another node leads.
    if (member_) member_->hand_over();
    signal_.stop();
    if (peer_door_) peer_door_->stop(passed_deadline);
    server_->stop();
    if (member_) member_->return_lease();
    if (forwarder_) {
        const BlockingWait settled;
        spawn_for_reply(ledger_context_.get_executor(), forwarder_->stop(), settled.reply());
        settled.wait();
    }
    history_thread_.stop();
    door_.revocation_thread().stop();
    backup_thread_.stop();
    application_.stop_feeds();
    application_.jobs().stop();
    application_.sso().stop();
    index_builder_.reset();
    if (member_) retention_.stop();
    if (member_) sealer_.stop();
    if (member_) sequencer_.stop();
    ledger_thread_.join();
    if (!member_) return;
    member_->stop();
    // Who reads the directory without the Raft log misses nothing.
    if (const auto synced = replica_->sync_applied(); !synced) end_for(synced.error(), logger_);
    write_unsaid_file(settings_.data, sequencer_.take_unsaid(), logger_);
    // Over the event that says that it stopped.
    signer_.stop();
    key_indexer_.reset();
    use_indexer_.stop();
}

// A log in quarantine is open for reading alone.
void RunningNode::watch_disk() {
    RocksdbLog* const log = member_ ? ledger_.opened.log.get() : nullptr;
    const std::uint64_t kept = settings_.disk.reserve / 2;
    disk_.start([log, kept](const DiskSpace& space) {
        if (log)
            log->set_room({.free_bytes = space.free_bytes,
                           .kept_bytes = kept,
                           .is_low = space.level != DiskLevel::ok});
    });
}

BackupSources RunningNode::backups(ServedLedger& ledger) {
    BackupSources sources =
        backup_sources(settings_, ledger, keys_, signer_, backup_thread_, logger_);
    sources.disk = [this] { return disk_.space(); };
    sources.keys_count = [this] { return tables_.keys_count(); };
    sources.on_unverified = [this](std::string_view reason) {
        logger_.warn("backup_unverified what=\"{}\"", unverified_notice(reason));
    };
    sources.on_done = [this](std::optional<Duration> interval) {
        const Duration held = member_ ? member_->clock_jumps().held.load() : Duration();
        newest_backup_.note(system_clock().now() - held, interval);
    };
    return sources;
}

std::optional<Timestamp> RunningNode::oldest_details() const {
    const std::uint64_t removed_until =
        DetailsRemover::removed_until(*ledger_.opened.log, Details::uses);
    const auto first = history_.event(std::min(removed_until, tables_.applied()));
    return first ? std::optional(first->event.envelope.time) : std::nullopt;
}

// One that can't be written is tried again with the next erasure or start. Nothing is ever taken
// out: after a restore, the file may be all that is left of the later erasures.
void RunningNode::keep_erasure_list() {
    const std::uint64_t until = tables_.retention()->erased_until;
    if (settings_.checkpoint_copy.empty() || until == erasures_kept_) return;
    erasures_kept_ = until;
    const std::string file = settings_.checkpoint_copy + ".erasures";
    const std::string list = erasure_list(history_);
    const std::string saved =
        read_file(file, erasure_list_bytes_max, TextDecoder({}, BadBytes::kept)).text;
    if (const auto written = replace_file(file, merged_erasure_list(list, saved)); !written)
        logger_.error("erasures_not_saved what=\"{}\"", written.error().what);
}

void RunningNode::learn_of_backups() {
    if (!member_) return;
    const ClusterStatus cluster = member_->status();
    for (const ClusterNode& node : cluster.nodes)
        if (node.report) newest_backup_.learn(*node.report, system_clock());
}

void RunningNode::report_summary_mismatches() {
    const std::uint64_t mismatches = tables_.summary_mismatches();
    if (std::exchange(mismatches_reported_, mismatches) == mismatches) return;
    logger_.error(
        "summary_mismatch keys={} what=\"this node has counted other checks than a summary "
        "states, and removes no details; keep its data directory and report a bug\"",
        mismatches);
}

DiskSpace RunningNode::disk() const {
    DiskSpace disk = disk_.space();
    if (member_) disk.oldest_write = member_->commit_log().oldest_write();
    return disk;
}

NodeReport RunningNode::report() const {
    NodeReport report{.disk = disk(),
                      .version = program_version(),
                      .newest_backup = newest_backup_.time(),
                      .backup_interval = newest_backup_.interval(),
                      .recorded_until = sequencer_.recorded_until()};
    for (const CertificateInUse& certificate : certificates()) {
        const auto ends = std::chrono::time_point_cast<Duration>(certificate.ends);
        if (!is_authority(certificate.use))
            report.certificate_ends = std::min(report.certificate_ends.value_or(ends), ends);
    }
    return report;
}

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
    sending.rules.proxy = {.server = parse_server_url(settings_.notices.proxy),
                           .direct = settings_.notices.no_proxy,
                           .by_name = settings_.notices.proxy_by_name};
    if (!settings_.notices.proxy_credentials.empty()) {
        const FileText read = read_token_file(settings_.notices.proxy_credentials);
        if (!read.problem.empty()) return "notices.proxy_credentials: " + read.problem;
        if (read.text.find(':') == std::string::npos || read.text.find('\n') != std::string::npos)
            return "notices.proxy_credentials: the file must have one line, USER:PASSWORD";
        sending.rules.proxy.credentials = read.text;
    }
    if (std::string problem = prepare_sign_on(sending.rules); !problem.empty()) return problem;
    sending.rules.demo_port = settings_.notices.demo_port;
    sending.is_trial_copy = is_trial_copy(settings_.data);
    sending.authority = settings_.notices.ca;
    sending.leads = [this] { return member_->leads(); };
    sending.is_current = [this] { return static_cast<const Cluster&>(*member_).is_current(); };
    sending.on_fault = end_for_fault_;
    webhooks_ = std::make_unique<WebhookSender>(tables_, history_, sequencer_, keys_,
                                                system_clock(), logger_, std::move(sending));
    application_.set_webhook_sender(*webhooks_);
    return webhooks_->prepare();
}

// Providers are reached like webhooks, but with their own networks and certificate authorities.
std::string RunningNode::prepare_sign_on(CallRules rules) {
    const ProviderSettings& identity = settings_.identity;
    rules.allowed_networks = identity.allowed_networks;
    const auto read_secret = secret_for_issuer(identity.client_secret_file, tables_, history_);
    // A follower would otherwise hide this mistake until it leads. Checks must start regardless.
    const auto current = tables_.identity();
    const auto secret = read_secret(current->document.sso ? current->document.sso->issuer : "");
    if (!secret) logger_.warn("provider_unavailable what=\"{}\"", secret.error().detail);
    return application_.sso().prepare({std::move(rules), identity.ca, read_secret}, logger_);
}

// Both wait until this node leads.
void RunningNode::begin_notices() {
    webhooks_->start();
    notices_ = std::make_unique<NoticeRaiser>(
        tables_, history_, sequencer_, member_->ledger_clock(), *member_, logger_, end_for_fault_);
}

void RunningNode::end_notices() {
    notices_.reset();
    if (webhooks_) webhooks_->stop();
}

WebhookStatuses RunningNode::webhook_statuses() const {
    return webhooks_ ? *webhooks_->statuses() : WebhookStatuses{};
}

}}  // namespace keyledger::tools
