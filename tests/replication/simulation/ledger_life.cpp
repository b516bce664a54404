#include "tests/replication/simulation/ledger_life.hpp"

#include "tests/replication/simulation/ledger_clients.hpp"
#include "tests/replication/simulation/ledger_counters.hpp"
#include "tests/replication/simulation/ledger_operators.hpp"
#include "tests/replication/simulation/random_faults.hpp"

#include <vector>

namespace keyledger {

namespace {

constexpr Millis mended_at_most{20'000};
constexpr std::size_t clients_count = 6, counters_count = 2;

class Life {
public:
    explicit Life(const LedgerLifeSettings& settings)
        : settings_(settings),
          cluster_(settings.cluster),
          clients_(cluster_, clients_count),
          counters_(cluster_, counters_count, settings.cluster.mutation),
          operators_(cluster_),
          faults_(cluster_, settings.voters, settings.members_change) {}

    LedgerLife run() {
        cluster_.add_voters(settings_.voters);
        faults_.begin();
        clients_.start();
        counters_.start();
        operators_.start();
        cluster_.run_for(settings_.length);
        end();
        return {.violation = cluster_.history().violation(),
                .events = cluster_.history().size(),
                .answered = clients_.answered(),
                .unknown = clients_.unknown(),
                .replayed = clients_.replayed(),
                .shared_checks = cluster_.history().shared_checks(),
                .snapshots = cluster_.snapshots_taken(),
                .recoveries_tried = operators_.tried(),
                .recoveries_refused = operators_.refused(),
                .trace = cluster_.trace(),
                .endured = faults_.endured()};
    }

private:
    void end() {
        faults_.end();
        clients_.stop();
        counters_.stop();
        operators_.stop();
        const auto is_over = [this] {
            return clients_.all_answered() && counters_.all_told() && cluster_.is_whole();
        };
        if (!cluster_.run_until(is_over, mended_at_most))
            return cluster_.history().violated("not whole 20 s after all was mended");
        std::vector<const EventLog*> logs;
        for (const RaftMember& member : cluster_.members(*cluster_.leader()))
            logs.push_back(&cluster_.log(member.node));
        counters_.check();
        cluster_.history().check_rules();
        cluster_.history().check_rows(logs);
    }

    LedgerLifeSettings settings_;
    LedgerCluster cluster_;
    LedgerClients clients_;
    LedgerCounters counters_;
    LedgerOperators operators_;
    RandomFaults<LedgerCluster> faults_;
};

}  // namespace

LedgerLife live_ledger(const LedgerLifeSettings& settings) {
    return Life(settings).run();
}

}  // namespace keyledger
