#include "replication/sequencer/key_indexer.hpp"

#include "ledger/base/thread_pace.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace replication {

KeyIndexer::KeyIndexer(const Tables& tables, const Clock& clock) {
    thread_.start([this, &tables, &clock] {
        for (const WorkspaceEntry& workspace : tables.workspaces()) {
            StatusTree::Tally pass{.now = std::max(clock.now(), tables.ledger_time())};
            while (!thread_.is_stopping() && !update_key_indexes(tables, workspace, pass))
                give_way();
        }
        return std::chrono::seconds(1);
    });
}

}}  // namespace keyledger::replication
