#pragma once
// A background thread that repeats one step. Each job has its own, so that none delays another.

#include "ledger/base/thread_pace.hpp"

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

namespace keyledger { inline namespace ledger {

// Declare it after the members that the step uses, because its destructor stops the thread.
class PeriodicThread {
public:
    using Pause = std::chrono::steady_clock::duration;
    // What a step returns: the pause before the next one, or nothing to end the thread.
    using Next = std::optional<Pause>;

    PeriodicThread(const char* name, Pace pace) : name_(name), pace_(pace) {}
    ~PeriodicThread() { stop(); }
    PeriodicThread(const PeriodicThread&) = delete;
    PeriodicThread& operator=(const PeriodicThread&) = delete;

    // Without a delay, the first step runs even if `stop` follows at once.
    void start(std::function<Next()> step, Pause delay = {});
    // Skips the current pause between steps, or the next one if a step is running. Any thread.
    void wake();
    void request_stop();
    // Waits for the running step. Returns false if it was never started, or is already stopped.
    bool stop();

    // For long steps. `sleep` ignores `wake`, and returns false as soon as the thread must stop.
    bool is_stopping() const;
    bool sleep(Pause length);

private:
    bool wait_for_turn(Pause pause);

    const char* const name_;
    const Pace pace_;
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    bool is_stopping_ = false, is_woken_ = false;  // guarded by mutex_
    std::thread thread_;
};

}}  // namespace keyledger::ledger
