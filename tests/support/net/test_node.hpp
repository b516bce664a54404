#pragma once
// Whole nodes in one process, with all that answers HTTP: one that decides, and others that get its
// events.

#include "http/application.hpp"
#include "http/door/history_thread.hpp"
#include "http/forward/follower_requests.hpp"
#include "http/forward/leader.hpp"
#include "http/forward/member_route.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/server/server.hpp"
#include "ledger/base/result.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "replication/commit/applier.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "replication/commit/commit_log.hpp"
#include "replication/sequencer/head_sealer.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tests/support/net/http_client.hpp"
#include "tests/support/net/test_cluster.hpp"
#include "tests/support/temporary_directory.hpp"

#include <boost/asio/io_context.hpp>
#include <spdlog/fwd.h>

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace keyledger {

// A batch as it goes from the node that decided it to the others.
struct SentBatch {
    LogBatch batch;
    std::vector<SealedEvent> events;
};

// Lives on the ledger thread, but for `leads`.
class SendingCommitLog final : public CommitLog {
public:
    SendingCommitLog(EventLog& log, Applier& applier) : log_(log), applier_(applier) {}

    std::atomic<bool> leads{true};
    std::function<void(const SentBatch&)> send;  // set before anything is committed

    bool may_decide() const override { return leads; }
    void when_it_may_decide(std::function<void()>) override {}
    boost::asio::awaitable<Committed> commit(GrowingBatch& batch) override;
    boost::asio::awaitable<Result<void, LogFault>> write(Work work) override;
    void stop() override {}

    void receive(const SentBatch& sent);

private:
    EventLog& log_;
    Applier& applier_;
};

// Serves on a free port of the loopback, whose callers it trusts, until it is destroyed.
class TestNode {
public:
    // One that leads a new ledger, with the workspace `acme`; and one that follows it, and is
    // destroyed first. The second passes on to the first.
    TestNode();
    explicit TestNode(TestNode& leader);
    ~TestNode();
    TestNode(const TestNode&) = delete;
    TestNode& operator=(const TestNode&) = delete;

    // With the root key and a JSON body; `headers` are more lines, each with its end. "GET /path".
    Answer ask(const std::string& method_and_path, const std::string& body = {},
               const std::string& headers = {}) const;
    // The same without a key: as a service on this machine asks.
    Answer ask_bare(const std::string& method_and_path, const std::string& body = {},
                    const std::string& headers = {}) const;
    // The token of a new key; `members` go into its body.
    std::string make_key(const std::string& workspace, const std::string& members) const;

    std::uint16_t port() const { return port_; }
    HistoryThread& history_thread() { return history_thread_; }
    HistoryThread& revocation_thread() { return admin_door_.revocation_thread(); }
    EventLog& log() { return *log_; }

    // Until then it gets no more events; they wait.
    void hold();
    void release();

    TestCluster cluster;
    std::string root;  // the root key's token

private:
    struct Begun {
        std::shared_ptr<TemporaryDirectory> directory;
        std::string root;
        // What was committed after the copy was made. On the leader's ledger thread.
        std::shared_ptr<std::vector<SentBatch>> missed;
    };
    static Begun begin();
    static Begun copy_of(TestNode& leader);
    TestNode(const Begun& begun, std::uint64_t id);
    void receive(const SentBatch& sent);
    // On the ledger thread, and waits for it.
    void there(const std::function<void()>& work);

    std::shared_ptr<TemporaryDirectory> directory_;
    std::shared_ptr<spdlog::logger> logger_;
    std::unique_ptr<RocksdbLog> log_;
    LogKeys keys_;
    std::shared_ptr<std::vector<SentBatch>> missed_;
    boost::asio::io_context context_{1};

public:
    Tables tables;

private:
    bool restored_;  // what follows finds the tables filled

public:
    AppliedSignal signal{tables};
    UseBatcher uses;

private:
    Applier applier_;
    SendingCommitLog commit_log_;

public:
    Sequencer sequencer;

private:
    CheckpointSigner signer_;
    HeadSealer sealer_;
    const History history_;

public:
    const Checker checker;

private:
    const CallerTrust trust_;
    const PortalSessions portals_;
    MemberRoute route_{sequencer, cluster};
    CheckForwarder forwarder_{context_.get_executor(), route_, leader_deadline, *logger_};
    NodeCommitter committer_{sequencer};
    NodeRehasher rehasher_{sequencer};
    const Authenticator authenticator_;
    OldHashes old_hashes_;
    DataPlane data_;
    HistoryThread history_thread_;
    AdminDoor admin_door_;

public:
    Application application;
    Server server;
    FollowerRequests door;

private:
    std::uint16_t port_ = 0;
    TestNode* leader_ = nullptr;
    std::vector<SentBatch> held_;  // on the ledger thread, as the next
    bool holds_ = false;
    std::thread thread_;
};

}  // namespace keyledger
