#include "tests/support/net/test_node.hpp"

#include "projections/replay/replay.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "tests/support/given.hpp"
#include "tests/support/rocksdb_directory.hpp"

#include <boost/asio/post.hpp>
#include <spdlog/sinks/null_sink.h>
#include <spdlog/spdlog.h>

#include <future>
#include <stdexcept>
#include <utility>

namespace keyledger {

namespace asio = boost::asio;

namespace {

constexpr std::size_t threads = 2;
constexpr const char* log_directory = "ledger";

[[noreturn]] void end_for(const LogFault& fault) {
    throw std::runtime_error(fault.what);
}

std::shared_ptr<const HeldKeys> signing_keys() {
    SeededRandom random(3);
    return held_keys(std::make_shared<const SigningKeys>(
        SigningKeys{SignerKey::generate("log.example/test", random), {}}));
}

CheckpointPlaces places_in(const TemporaryDirectory& directory) {
    return {.file = directory.file("checkpoint"), .copy = {}, .on_copy_fault = end_for};
}

SequencerSettings sequencer_settings(std::uint64_t id) {
    SequencerSettings settings;
    settings.node = id;
    settings.flush_interval = Duration(20);
    return settings;
}

ServerSettings server_settings() {
    ServerSettings settings;
    settings.endpoints = {{.host = "127.0.0.1", .port = 0, .unix_path = {}, .tls = {}}};
    settings.threads = threads;
    settings.sessions.sweep = std::chrono::milliseconds(10);
    return settings;
}

TrustSettings loopback() {
    return {.trusted_networks = {*parse_range("127.0.0.0/8")}, .trusted_proxies = {}};
}

}  // namespace

asio::awaitable<CommitLog::Committed> SendingCommitLog::commit(GrowingBatch& batch) {
    if (!leads) co_return CommitOutcome::dropped;
    if (batch.events().empty()) co_return CommitOutcome::committed;
    const SentBatch sent{batch.batch(), batch.events()};
    receive(sent);
    if (send) send(sent);
    co_return CommitOutcome::committed;
}

asio::awaitable<Result<void, LogFault>> SendingCommitLog::write(Work work) {
    co_return work();
}

void SendingCommitLog::receive(const SentBatch& sent) {
    if (const auto appended = log_.append(sent.batch); !appended) end_for(appended.error());
    applier_.show(sent.events);
}

TestNode::Begun TestNode::begin() {
    Begun begun{std::make_shared<TemporaryDirectory>(), {}, {}};
    const auto log = open_log(begun.directory->file(log_directory), Mode::create);
    const Bootstrapped made =
        begin_ledger(*log, system_clock(), system_random(), {document("acme")});
    begun.root = made->token.text();
    return begun;
}

TestNode::Begun TestNode::copy_of(TestNode& leader) {
    Begun begun{std::make_shared<TemporaryDirectory>(), leader.root,
                std::make_shared<std::vector<SentBatch>>()};
    leader.there([&] {
        const auto copied = leader.log_->copy_files(begun.directory->file(log_directory));
        if (!copied) end_for(copied.error());
        leader.commit_log_.send = [missed = begun.missed](const SentBatch& sent) {
            missed->push_back(sent);
        };
    });
    return begun;
}

TestNode::TestNode(const Begun& begun, std::uint64_t id)
    : root(begun.root),
      directory_(begun.directory),
      logger_(std::make_shared<spdlog::logger>("test",
                                               std::make_shared<spdlog::sinks::null_sink_mt>())),
      log_(open_log(directory_->file(log_directory))),
      keys_(signing_keys()),
      missed_(begun.missed),
      restored_(!problem_of(restore(*log_, tables, Rebuild::if_needed))),
      uses(threads, UsageDetail::folded),
      applier_(*log_, tables, signal),
      commit_log_(*log_, applier_),
      sequencer(context_, *log_, commit_log_, tables, uses, system_clock(), system_random(),
                *logger_, end_for, sequencer_settings(id)),
      signer_(*log_, tables, keys_, system_clock(), places_in(*directory_), {}, end_for),
      sealer_(*log_, tables, sequencer, std::chrono::hours(1), end_for),
      history_(*log_, tables.use_tail()),
      checker(tables, &history_, uses, sequencer.purses(), system_clock(), threads),
      trust_(loopback()),
      portals_(checker, keys_),
      authenticator_(checker, trust_, committer_, portals_),
      old_hashes_(tables, rehasher_),
      data_(checker, trust_, authenticator_, committer_, old_hashes_, threads),
      admin_door_(tables, history_, sequencer, authenticator_, checker, system_random(),
                  history_thread_, old_hashes_),
      application(tables, signal, data_, admin_door_,
                  {.log = *log_, .signer = signer_, .sealer = sealer_, .keys = keys_},
                  {.log = log_.get(),
                   .directory = directory_->path(),
                   .signer = signer_,
                   .keys = keys_,
                   .thread = history_thread_,
                   .on_fault = end_for,
                   .is_whole = false},
                  portals_, {}),
      server(server_settings(), application, *logger_),
      door(server, application, sequencer, cluster, [this] { return data_.receipt_key_text(); },
           *logger_) {
    REQUIRE(restored_);
    cluster.told.cluster_id = "test";
    cluster.told.self = NodeId{id};
    cluster.told.leader = NodeId{1};
    application.set_cluster(cluster);
    committer_.set_forwarder(forwarder_);
    const Started started = server.start();
    REQUIRE(started);
    port_ = started.ports.front();
}

TestNode::TestNode() : TestNode(begin(), 1) {
    std::promise<void> started;
    sequencer.start([&started] { started.set_value(); });
    thread_ = std::thread([this] { context_.run(); });
    started.get_future().wait();
}

TestNode::TestNode(TestNode& leader) : TestNode(copy_of(leader), 2) {
    leader_ = &leader;
    commit_log_.leads = false;
    cluster.leading = false;
    cluster.link = [&leader](std::string question, std::function<void(Passed)> answered) {
        leader.door.answer(
            std::move(question),
            [answered = std::move(answered)](std::string answer) { answered(std::move(answer)); });
    };
    sequencer.start([] {});
    thread_ = std::thread([this] { context_.run(); });
    leader.there([&] {
        for (const SentBatch& sent : *missed_) receive(sent);
        leader.commit_log_.send = [this](const SentBatch& sent) { receive(sent); };
    });
}

// The server goes before the ledger thread, which may still be handing it answers. One that does
// not lead can't say that it stops.
TestNode::~TestNode() {
    if (leader_) leader_->there([this] { leader_->commit_log_.send = {}; });
    signal.stop();
    door.stop(test_patience);
    server.stop();
    history_thread_.stop();
    admin_door_.revocation_thread().stop();
    if (leader_) {
        context_.stop();
    } else {
        sequencer.stop();
    }
    thread_.join();
}

void TestNode::there(const std::function<void()>& work) {
    std::promise<void> done;
    asio::post(context_, [&] {
        work();
        done.set_value();
    });
    done.get_future().wait();
}

void TestNode::receive(const SentBatch& sent) {
    asio::post(context_, [this, sent] {
        if (holds_) {
            held_.push_back(sent);
        } else {
            commit_log_.receive(sent);
        }
    });
}

void TestNode::hold() {
    there([this] { holds_ = true; });
}

void TestNode::release() {
    there([this] {
        holds_ = false;
        for (const SentBatch& sent : std::exchange(held_, {})) commit_log_.receive(sent);
    });
}

Answer TestNode::ask(const std::string& method_and_path, const std::string& body,
                     const std::string& headers) const {
    return ask_bare(method_and_path, body, "Authorization: Bearer " + root + "\r\n" + headers);
}

Answer TestNode::ask_bare(const std::string& method_and_path, const std::string& body,
                          const std::string& headers) const {
    std::string request = method_and_path + " HTTP/1.1\r\nHost: a\r\n" + headers;
    if (!body.empty()) {
        request +=
            "Content-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) +
            "\r\n";
    }
    return HttpClient(port_).ask(request + "\r\n" + body);
}

std::string TestNode::make_key(const std::string& workspace, const std::string& members) const {
    const Answer made = ask("POST /v1/workspaces/" + workspace + "/keys", "{" + members + "}");
    REQUIRE(made.status == 201);
    const std::string before = R"("token":")";
    const std::size_t begin = made.body.find(before) + before.size();
    return made.body.substr(begin, made.body.find('"', begin) - begin);
}

}  // namespace keyledger
