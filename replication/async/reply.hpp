#pragma once
// The one way in which a coroutine or a thread waits for another thread or for a callback.
//
// Cancelling a coroutine never ends its wait for work: it only marks the reply as abandoned. The
// coroutine resumes when the work has replied or dropped the reply, so its frame and its request
// outlive the work. The result travels in state that both sides own.
//
// The waiting coroutine's io_context must run on one thread. Destroying that context destroys the
// coroutine, so stop the threads that borrow from it first. A reply after that has no effect.

#include "replication/async/reply_state.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

// The working side of a wait. Any thread may copy and call it, and the first call counts. If the
// last copy is destroyed without a call, the waiting side gets operation_aborted.
template <class T = std::monostate>
class Reply {
public:
    struct State : ReplyState {
        std::optional<T> result;
    };

    explicit Reply(std::shared_ptr<State> state) : state_(std::move(state)) {
        state_->add_sender();
    }
    Reply(const Reply& other) : Reply(other.state_) {}
    Reply(Reply&&) noexcept = default;
    Reply& operator=(const Reply&) = delete;
    Reply& operator=(Reply&& other) noexcept {
        Reply taken(std::move(other));
        state_.swap(taken.state_);
        return *this;
    }
    ~Reply() {
        if (state_) state_->remove_sender();
    }

    // After this call, the work must not touch anything that it has borrowed.
    void operator()(T result = {}) const {
        if (store(std::move(result))) state_->wake();
    }
    void fail(std::exception_ptr thrown) const { state_->fail(std::move(thrown)); }

    // Nobody needs the result any more, so work that hasn't begun can be dropped.
    bool is_abandoned() const { return state_->is_abandoned(); }

private:
    friend class ReplyBatch;

    bool store(T&& result) const {
        if (!state_->claim()) return false;
        state_->result.emplace(std::move(result));
        return true;
    }

    std::shared_ptr<State> state_;
};

// Holds replies back until `send`, which wakes each waiting thread only once. Not thread-safe.
class ReplyBatch {
public:
    template <class T>
    void add(const Reply<T>& reply, std::type_identity_t<T> result) {
        if (reply.store(std::move(result))) states_.push_back(reply.state_);
    }
    void send() { ReplyState::wake_all(states_); }

private:
    std::vector<std::shared_ptr<ReplyState>> states_;
};

// Calls `begin` with a Reply<T>, and resumes on the caller's thread with the result.
template <class T = std::monostate, class Begin>
boost::asio::awaitable<T> await_reply(Begin begin) {
    const auto state = std::make_shared<typename Reply<T>::State>();
    const std::function<void()> start = [&] { begin(Reply<T>(state)); };
    co_await state->suspend(start, ReplyState::OnCancel::keep_waiting);
    if (!state->result) state->throw_failure();
    co_return std::move(*state->result);
}

// Waits for a signal instead of work, and so also ends at the deadline or when it is cancelled.
// `subscribe` must hand on nothing but the reply. The caller then checks its condition again.
boost::asio::awaitable<void> await_signal(std::chrono::steady_clock::time_point deadline,
                                          const std::function<void(Reply<>)>& subscribe);

// The waiting side for a thread that may block. It must not be the thread that does the work.
// Work may borrow from that thread only if it waits without a time limit.
template <class T = std::monostate>
class BlockingWait {
public:
    BlockingWait() { state_->expect_thread(); }

    // Call this once, before any wait.
    Reply<T> reply() const { return Reply<T>(state_); }

    // Both end when the work has replied, failed or dropped the reply.
    void wait() const { state_->block(); }
    bool wait_for(std::chrono::milliseconds time) const { return state_->block_for(time); }

    // Waits, and then returns the result or throws like await_reply. Call this at most once.
    T take() {
        wait();
        if (!state_->result) state_->throw_failure();
        return std::move(*state_->result);
    }

private:
    using State = typename Reply<T>::State;
    std::shared_ptr<State> state_ = std::make_shared<State>();
};

}}  // namespace keyledger::replication
