#pragma once
// Signals are for the main thread: a thread inherits the mask of who makes it.

#include <pthread.h>

#include <csignal>

namespace keyledger { inline namespace replication {

// While it lives, threads are made that take no signals.
class SignalsBlocked {
public:
    SignalsBlocked() {
        sigset_t all;
        sigfillset(&all);
        pthread_sigmask(SIG_SETMASK, &all, &before_);
    }
    ~SignalsBlocked() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
    SignalsBlocked(const SignalsBlocked&) = delete;
    SignalsBlocked& operator=(const SignalsBlocked&) = delete;

private:
    sigset_t before_;
};

}}  // namespace keyledger::replication
