#pragma once
// Notices that a node which should have joined has a ledger of its own, as after `init` on every
// machine. Such a node would call the cluster's keys unknown, so it must not be ready.
//
// Only a node without other members asks. The members of a cluster must not all stop because the
// one node that their `join` names was set up anew. No answer changes nothing, because the first
// node of a cluster may have `join` too, and then finds nobody or itself.

#include "ledger/base/periodic_thread.hpp"
#include "ledger/log/event_log.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <spdlog/fwd.h>

#include <functional>
#include <optional>

namespace keyledger { inline namespace tools {

class JoinWatch {
public:
    // Asks once before it returns, and then on a thread of its own. `tell` gets each change of
    // whether `join` leads to another ledger. The arguments outlive it.
    JoinWatch(const Settings& settings, const EventLog& log, std::function<void(bool)> tell,
              spdlog::logger& logger);

private:
    std::optional<bool> leads_to_other_ledger() const;
    PeriodicThread::Next step();

    const Settings& settings_;
    const EventLog& log_;
    std::function<void(bool)> tell_;
    spdlog::logger& logger_;
    std::optional<bool> is_other_;  // as of the last answer
    PeriodicThread thread_{"join", Pace::patient};
};

}}  // namespace keyledger::tools
