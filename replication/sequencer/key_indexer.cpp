#include "replication/sequencer/key_indexer.hpp"

#include "ledger/base/thread_pace.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>

namespace keyledger { inline namespace replication {
namespace {

void keep_keys_indexed(const Tables& tables, const Clock& clock, const std::stop_token& stop) {
    begin_thread("keys", Pace::patient);
    const auto now = [&] { return std::max(clock.now(), tables.ledger_time()); };
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    while (!stop.stop_requested()) {
        for (const WorkspaceEntry& workspace : tables.workspaces()) {
            StatusTree::Tally pass{.now = now()};
            while (!stop.stop_requested() && !update_key_indexes(tables, workspace, pass))
                give_way();
        }
        stopped.wait_for(lock, stop, std::chrono::seconds(1), [] { return false; });
    }
}

}  // namespace

KeyIndexer::KeyIndexer(const Tables& tables, const Clock& clock)
    : thread_([&tables, &clock](const std::stop_token& stop) {
          keep_keys_indexed(tables, clock, stop);
      }) {}

}}  // namespace keyledger::replication
