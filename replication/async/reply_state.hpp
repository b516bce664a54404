#pragma once
// The part of a Reply that doesn't depend on the result's type. Use it through reply.hpp.

#include <boost/asio/awaitable.hpp>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <exception>
#include <functional>
#include <memory>
#include <vector>

namespace keyledger { inline namespace replication {

class ReplyState {
public:
    enum class OnCancel : bool { keep_waiting, give_up };

    // Calls `start` once the caller is suspended, so a caller that is already cancelled starts
    // nothing. All other methods are for the time after that.
    boost::asio::awaitable<void> suspend(const std::function<void()>& start, OnCancel on_cancel);
    [[noreturn]] void throw_failure() const;

    // For a thread that blocks instead: `expect_thread` takes the place of `suspend`.
    void expect_thread();
    void block() const;
    bool block_for(std::chrono::milliseconds time) const;

    // Returns true to the first caller only, who must then wake the waiting side.
    bool claim() { return !is_claimed_.exchange(true); }
    void wake();
    static void wake_all(std::vector<std::shared_ptr<ReplyState>>& states);  // and clears them
    void fail(std::exception_ptr thrown);
    void give_up();
    bool is_abandoned() const { return is_abandoned_; }

    void add_sender() { ++senders_; }
    void remove_sender() noexcept;

private:
    class Waiters;
    class Service;
    struct Sleeper;

    std::shared_ptr<Waiters> waiters_;
    std::size_t place_ = 0;             // among the waiters
    std::shared_ptr<Sleeper> sleeper_;  // instead of the waiters
    std::exception_ptr thrown_;
    std::atomic<std::size_t> senders_ = 0;
    std::atomic<bool> is_claimed_ = false, is_abandoned_ = false;
};

}}  // namespace keyledger::replication
