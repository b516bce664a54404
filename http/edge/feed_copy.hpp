#pragma once
// Keeps a copy of the saved feed on a volume that a group's edges share, for new edges.

#include "ledger/base/periodic_thread.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/time.hpp"
#include "ledger/log/event_log.hpp"

#include <spdlog/fwd.h>

#include <atomic>
#include <string>

namespace keyledger { inline namespace http {

// It has a thread of its own, since such a volume may hang. Any thread may call it.
class FeedCopy {
public:
    // Does nothing if `copy` is empty.
    FeedCopy(std::string own, std::string copy, spdlog::logger& logger);

    // Whether the edge is current and none of its workspaces has `staleFor`.
    void set_unwanted(bool is_unwanted) { is_unwanted_ = is_unwanted; }
    // As FeedKeeper::clean_until. It stands still while the copy can't be read or replaced.
    Timestamp clean_until() const { return clean_until_; }
    bool may_hold_personal_values() const { return clean_until() != Timestamp::max(); }
    // Whether it may hold such values, and a cleaning is unfinished or nobody has replaced it since
    // the last failure. A held lock or a hanging volume reports no failure.
    bool is_stuck() const {
        return may_hold_personal_values() && (is_cleaning_ || clean_until() <= stuck_at_.load());
    }
    // Replaces the copy at once if it may hold personal values that the edge's own file has lost.
    void begin_cleaning();
    bool is_cleaning() const { return is_cleaning_; }

private:
    Result<void, LogFault> refresh();

    std::string own_, copy_, logged_problem_;
    std::atomic<bool> is_unwanted_{false}, is_cleaning_{false};
    std::atomic<Timestamp> clean_until_{Timestamp::max()};
    std::atomic<Timestamp> stuck_at_{Timestamp{}};  // `clean_until_` at the last failure
    PeriodicThread thread_{"feed-copy", Pace::busy};
};

}}  // namespace keyledger::http
