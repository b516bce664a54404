#pragma once
// Waking those who wait until the tables show an event.

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <cstdint>
#include <memory>

namespace keyledger { inline namespace projections {
class Tables;
}}  // namespace keyledger::projections

namespace keyledger { inline namespace replication {

// `wait` on any thread that alone runs its io_context; `notify` on the ledger thread. `tables`
// outlives it.
class AppliedSignal {
public:
    explicit AppliedSignal(const Tables& tables);
    ~AppliedSignal();

    // True once `seq` is applied; false if that has not happened after `timeout`.
    boost::asio::awaitable<bool> wait(std::uint64_t seq, std::chrono::milliseconds timeout);
    // The same for Tables::feeds_changed_at, so that uses don't wake the edges' feeds.
    boost::asio::awaitable<bool> wait_for_feeds(std::uint64_t seq,
                                                std::chrono::milliseconds timeout);

    // After each batch that was published.
    void notify();
    // Ends all waits, those to come too: the server stops.
    void stop();
    bool stopped() const;

private:
    struct Waiter;
    struct State;
    using Progress = std::uint64_t (Tables::*)() const;
    boost::asio::awaitable<bool> wait_for(Progress progress, std::uint64_t seq,
                                          std::chrono::milliseconds timeout);

    const Tables& tables_;
    std::unique_ptr<State> state_;
};

}}  // namespace keyledger::replication
