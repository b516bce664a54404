#pragma once
// Runs a NoticeFinder on a thread of its own while this node leads.

#include "ledger/base/clock.hpp"
#include "replication/notices/notice_finder.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace keyledger { inline namespace replication {

// Starts at once, and stops when it is destroyed: before the sequencer stops. All outlive it.
// `on_fault` must not return.
class NoticeRaiser {
public:
    // `leads` is asked on its thread: whether this node leads and has all that was committed.
    NoticeRaiser(const Tables& tables, const History& history, Sequencer& sequencer,
                 const Clock& clock, std::function<bool()> leads,
                 std::function<void(const LogFault&)> on_fault);
    ~NoticeRaiser();
    NoticeRaiser(const NoticeRaiser&) = delete;
    NoticeRaiser& operator=(const NoticeRaiser&) = delete;

private:
    void run();
    bool raise(std::vector<NoticeRaised> notices);

    const Tables& tables_;
    const History& history_;
    Sequencer& sequencer_;
    const Clock& clock_;
    const std::function<bool()> leads_;
    const std::function<void(const LogFault&)> on_fault_;

    std::mutex mutex_;
    std::condition_variable wake_;
    bool stopping_ = false;  // guarded by mutex_
    std::thread thread_;
};

}}  // namespace keyledger::replication
