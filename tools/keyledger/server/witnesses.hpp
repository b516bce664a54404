#pragma once
// Has the checkpoints signed by outside witnesses, while this node leads.

#include "http/metrics_page.hpp"
#include "ledger/base/periodic_thread.hpp"
#include "ledger/log/event_log.hpp"
#include "replication/cluster/cosigning.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "tools/keyledger/server/witness_client.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <spdlog/fwd.h>

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace keyledger { inline namespace tools {

// As the policy names them.
OutsideWitnesses outside_witnesses(const WitnessSettings& settings);
// How far the checkpoint that readers see with these signatures may be behind the newest.
std::chrono::milliseconds witnessed_behind_max(const WitnessSettings& settings);

// Has a thread for each, so that none waits for another. All get the same checkpoint in a round:
// otherwise, not enough might sign the same one. Who is away is asked less often, and is in the log
// once when that begins and once when it ends. All parameters outlive it.
class Witnesses {
public:
    Witnesses(const WitnessSettings& settings, const EventLog& log, CheckpointSigner& signer,
              std::function<bool()> leads, spdlog::logger& logger);
    ~Witnesses();
    Witnesses(const Witnesses&) = delete;
    Witnesses& operator=(const Witnesses&) = delete;

    void start();
    // Any thread; all but the first do nothing.
    void stop();
    // Nothing while another node leads. Any thread.
    std::vector<WitnessState> states() const;

private:
    using Steady = std::chrono::steady_clock;

    struct One {
        One(WitnessSetting witness, const EventLog& log);

        WitnessClient client;       // the thread's own, and so is the next
        unsigned failed_calls = 0;  // since the last that went well
        WitnessState state;         // guarded by mutex_
        PeriodicThread thread{"witness", Pace::patient};
    };

    PeriodicThread::Next step(One& one);
    CheckpointSigner::Published checkpoint_of_round(Steady::time_point now);
    void submit(One& one, const PublishedCheckpoint& checkpoint);
    void tell_signed(One& one);
    void tell_failed(One& one, const std::string& problem);

    const Duration interval_;
    CheckpointSigner& signer_;
    const std::function<bool()> leads_;
    spdlog::logger& logger_;
    std::vector<std::unique_ptr<One>> all_;

    mutable std::mutex mutex_;                // guards all below
    CheckpointSigner::Published checkpoint_;  // of this round
    Steady::time_point round_ends_{};
};

}}  // namespace keyledger::tools
