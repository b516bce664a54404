#pragma once
// A value that one thread replaces now and then while others read it: each reader keeps what it was
// given. For what is asked seldom; what every check reads is reclaimed without a lock instead.
//
// std::atomic<std::shared_ptr> promises as much, but in GCC 16 a reader lets go of its lock in an
// order that another processor may see before the read.

#include <memory>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace ledger {

// Any thread.
template <class T>
class SharedValue {
public:
    explicit SharedValue(std::shared_ptr<const T> value = nullptr) : value_(std::move(value)) {}

    std::shared_ptr<const T> load() const {
        const std::lock_guard lock(mutex_);
        return value_;
    }

    void store(std::shared_ptr<const T> value) {
        const std::lock_guard lock(mutex_);
        value_.swap(value);  // what was there is freed by the caller, behind the lock
    }

private:
    mutable std::mutex mutex_;
    std::shared_ptr<const T> value_;
};

}}  // namespace keyledger::ledger
