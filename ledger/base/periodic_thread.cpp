#include "ledger/base/periodic_thread.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {

void PeriodicThread::start(std::function<Next()> step, Pause delay) {
    thread_ = std::thread([this, step = std::move(step), delay] {
        begin_thread(name_, pace_);
        Next next = delay > Pause::zero() ? Next(delay) : step();
        while (next && wait_for_turn(*next)) next = step();
    });
}

bool PeriodicThread::wait_for_turn(Pause pause) {
    std::unique_lock lock(mutex_);
    if (pause > Pause::zero())
        changed_.wait_for(lock, pause, [this] { return is_stopping_ || is_woken_; });
    is_woken_ = false;
    return !is_stopping_;
}

void PeriodicThread::wake() {
    const std::scoped_lock lock(mutex_);
    is_woken_ = true;
    changed_.notify_one();
}

void PeriodicThread::request_stop() {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
    changed_.notify_one();
}

bool PeriodicThread::stop() {
    if (!thread_.joinable()) return false;
    request_stop();
    thread_.join();
    return true;
}

bool PeriodicThread::is_stopping() const {
    const std::scoped_lock lock(mutex_);
    return is_stopping_;
}

bool PeriodicThread::sleep(Pause length) {
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, length, [this] { return is_stopping_; });
}

}}  // namespace keyledger::ledger
