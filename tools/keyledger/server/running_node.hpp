#pragma once
// All parts of a running node, from the ledger to its listeners.

#include "http/application.hpp"
#include "http/door/admin_door.hpp"
#include "http/door/history_thread.hpp"
#include "http/forward/follower_requests.hpp"
#include "http/forward/member_route.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/notices/webhook_sender.hpp"
#include "http/server/server.hpp"
#include "replication/cluster/cluster_member.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "replication/disk/disk_watch.hpp"
#include "replication/notices/notice_raiser.hpp"
#include "replication/retention/retention_keeper.hpp"
#include "replication/sequencer/head_sealer.hpp"
#include "replication/sequencer/index_builder.hpp"
#include "replication/sequencer/key_indexer.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "replication/sequencer/use_indexer.hpp"
#include "replication/statements/bookkeeper.hpp"
#include "tools/keyledger/datadir/newest_backup.hpp"
#include "tools/keyledger/server/served_ledger.hpp"
#include "tools/keyledger/server/witnesses.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <boost/asio/io_context.hpp>
#include <spdlog/fwd.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace keyledger { inline namespace tools {

// In the order of what they depend on; they go in the opposite one. Lives on the main thread;
// `settings`, `ledger`, `tables`, `disk` and `logger` outlive it.
class RunningNode {
public:
    // `replica` is null in quarantine. `server` answers already, though not by this node's
    // application.
    RunningNode(const Settings& settings, ServedLedger& ledger, Tables& tables,
                AppliedSignal& signal, Replica* replica, std::unique_ptr<Server> server,
                DiskWatch& disk, spdlog::logger& logger);
    ~RunningNode();

    // A node that is alone begins with the start in the ledger, and signed: one that is not is no
    // start, and nothing is served before. Any other one says so when it can. Empty, or what is
    // wrong. `ports` are those that the listeners got.
    std::string begin(const std::vector<std::uint16_t>& ports);
    // For the server, once it has begun.
    Application& application() { return application_; }
    // Empty, or which certificates are wrong.
    std::string reload_certificates();
    // To be called now and then: has the root key made that is wanted by a file in the directory,
    // and removes the file once the ledger has the key. Waits for the ledger thread.
    void make_wanted_root_key();
    // The same: deletes a signing key that was rotated, once it no longer signs.
    void forget_rotated_key();
    // The same: keeps what was erased beside the copy of the checkpoint, for `restore`.
    void keep_erasure_list();
    void learn_of_backups();
    // The same: logs new differences between the summaries and this node's own counts.
    void report_summary_mismatches();
    // All that are in use, here and between nodes. Any thread.
    std::vector<CertificateInUse> certificates() const;
    // /readyz says from now on that no more is to be sent here.
    void announce_end() { application_.set_stopping(); }
    // Loses nothing: what runs is finished, and a checkpoint signed over the event that says that
    // it stopped. What nobody could be told is kept in the directory for the next start.
    void end();

private:
    void run_ledger_thread();
    void watch_disk();
    std::string prepare_notices(const std::vector<std::uint16_t>& ports);
    std::string prepare_sign_on(CallRules rules);
    void begin_notices();
    void end_notices();
    WebhookStatuses webhook_statuses() const;
    MemberHooks member_hooks();
    DiskSpace disk() const;
    NodeReport report() const;
    // When the oldest event was whose details may still be here.
    std::optional<Timestamp> oldest_details() const;
    BackupSources backups(ServedLedger& ledger);
    std::string open_cosigner();
    void say_who_this_is();
    void ask_for_root_key(const WantedRootKey& wanted);
    std::string log_key_for(const MemberNode& node) const;

    const Settings& settings_;
    const ServedLedger& ledger_;
    const std::size_t threads_;
    const Tables& tables_;
    DiskWatch& disk_;
    spdlog::logger& logger_;
    const std::function<void(const LogFault&)> end_for_fault_;
    UsageIndex usage_index_;
    OpenBooks books_;
    const History history_;
    AppliedSignal& signal_;
    Replica* const replica_;
    UseBatcher uses_;
    boost::asio::io_context ledger_context_{1};
    std::optional<SignerKey> cosigner_;      // of a voter of several, once it has begun
    std::unique_ptr<ClusterMember> member_;  // null in quarantine
    std::unique_ptr<CommitLog> closed_;      // instead of the member's then
    Sequencer sequencer_;
    LogKeys keys_;
    CheckpointSigner signer_;
    HeadSealer sealer_;
    UseIndexer use_indexer_;
    std::optional<IndexBuilder> index_builder_;
    std::optional<KeyIndexer> key_indexer_;
    RetentionKeeper retention_;
    const Checker checker_;
    const CallerTrust trust_;
    const PortalSessions portals_;
    std::optional<MemberRoute> route_;  // none in quarantine, like the next
    std::optional<CheckForwarder> forwarder_;
    NodeCommitter committer_{sequencer_};
    NodeRehasher rehasher_{sequencer_};
    const Authenticator authenticator_;
    OldHashes old_hashes_;
    DataPlane data_;
    HistoryThread history_thread_;
    // A backup reports damage in its own verdict.
    HistoryThread backup_thread_{"backup", Pace::patient, OnReadFault::go_on};
    NewestBackup newest_backup_;
    AdminDoor door_;
    Application application_;
    std::unique_ptr<WebhookSender> webhooks_;  // null in quarantine, and so is the next one
    std::unique_ptr<NoticeRaiser> notices_;
    std::optional<Bookkeeper> bookkeeper_;
    const std::unique_ptr<Server> server_;         // gone before what its threads have used
    std::unique_ptr<FollowerRequests> peer_door_;  // null in quarantine
    std::unique_ptr<Witnesses> witnesses_;         // null without any, and in quarantine
    std::thread ledger_thread_;
    bool asks_for_root_key_ = false;  // the ledger thread's own
    std::uint64_t erasures_kept_ = 0;  // before this event, in the list
    std::uint64_t mismatches_reported_ = 0;
};

// Nothing that depends on the disk can be promised any more: the next start repairs by replay.
[[noreturn]] void end_for(const LogFault& fault, spdlog::logger& logger);

}}  // namespace keyledger::tools
