#include "replication/async/reply_state.hpp"

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/defer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <deque>
#include <future>
#include <mutex>
#include <optional>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

// The suspended coroutines of one io_context. They never leave its thread: other threads know only
// their places, and call only `wake`.
class ReplyState::Waiters {
public:
    using Coroutine = asio::async_result<asio::use_awaitable_t<>, void()>::handler_type;

    explicit Waiters(asio::any_io_executor executor) : executor_(std::move(executor)) {}

    std::size_t add(Coroutine coroutine) {
        if (free_.empty()) {
            free_.push_back(coroutines_.size());
            coroutines_.emplace_back();
        }
        const std::size_t place = free_.back();
        free_.pop_back();
        coroutines_[place].emplace(std::move(coroutine));
        return place;
    }

    void wake(std::size_t place) {
        post([this, place] { resume(place); });
    }

    // Each coroutine resumes in a handler of its own, so that an exception loses none of the
    // others.
    void wake(std::vector<std::size_t> places) {
        post([this, places = std::move(places)] {
            for (const std::size_t place : places)
                asio::defer(executor_, [this, place] { resume(place); });
        });
    }

    void close() {
        {
            const std::scoped_lock lock(mutex_);
            executor_ = nullptr;
        }
        coroutines_.clear();
    }

private:
    template <class Handler>
    void post(Handler handler) {
        const std::scoped_lock lock(mutex_);
        if (executor_) asio::post(executor_, std::move(handler));
    }

    void resume(std::size_t place) {
        Coroutine coroutine = std::move(*coroutines_[place]);
        coroutines_[place].reset();
        free_.push_back(place);
        coroutine();
    }

    std::mutex mutex_;  // keeps the context from ending during a post
    asio::any_io_executor executor_;
    std::deque<std::optional<Coroutine>> coroutines_;
    std::vector<std::size_t> free_;
};

// Ties the waiters to the lifetime of their io_context.
class ReplyState::Service final : public asio::execution_context::service {
public:
    static inline asio::execution_context::id id;

    explicit Service(asio::execution_context& context) : service(context) {}

    static const std::shared_ptr<Waiters>& waiters_of(const asio::any_io_executor& executor) {
        auto& self = asio::use_service<Service>(asio::query(executor, asio::execution::context));
        if (!self.waiters_) self.waiters_ = std::make_shared<Waiters>(executor);
        return self.waiters_;
    }

private:
    void shutdown() override {
        if (waiters_) waiters_->close();
    }

    std::shared_ptr<Waiters> waiters_;
};

asio::awaitable<void> ReplyState::suspend(const std::function<void()>& start, OnCancel on_cancel) {
    const auto initiate = [this, &start, on_cancel](Waiters::Coroutine coroutine) {
        if (auto slot = asio::get_associated_cancellation_slot(coroutine); slot.is_connected()) {
            slot.assign([this, on_cancel](asio::cancellation_type) {
                is_abandoned_ = true;
                if (on_cancel == OnCancel::give_up) give_up();
            });
        }
        waiters_ = Service::waiters_of(coroutine.get_executor());
        place_ = waiters_->add(std::move(coroutine));
        start();
    };
    return asio::async_initiate<const asio::use_awaitable_t<>, void()>(initiate,
                                                                       asio::use_awaitable);
}

struct ReplyState::Sleeper {
    std::promise<void> alarm;
    std::future<void> woken = alarm.get_future();
};

void ReplyState::expect_thread() {
    sleeper_ = std::make_shared<Sleeper>();
}

void ReplyState::block() const {
    sleeper_->woken.wait();
}

bool ReplyState::block_for(std::chrono::milliseconds time) const {
    return sleeper_->woken.wait_for(time) == std::future_status::ready;
}

void ReplyState::throw_failure() const {
    if (thrown_) std::rethrow_exception(thrown_);
    throw boost::system::system_error(asio::error::operation_aborted);
}

void ReplyState::wake() {
    if (sleeper_) return sleeper_->alarm.set_value();
    waiters_->wake(place_);
}

void ReplyState::wake_all(std::vector<std::shared_ptr<ReplyState>>& states) {
    while (!states.empty()) {
        const std::shared_ptr<Waiters> waiters = states.front()->waiters_;
        if (!waiters) {
            states.front()->wake();
            states.erase(states.begin());
            continue;
        }
        std::vector<std::size_t> places;
        for (const auto& state : states)
            if (state->waiters_ == waiters) places.push_back(state->place_);
        std::erase_if(states, [&](const auto& state) { return state->waiters_ == waiters; });
        waiters->wake(std::move(places));
    }
}

void ReplyState::fail(std::exception_ptr thrown) {
    if (!claim()) return;
    thrown_ = std::move(thrown);
    wake();
}

void ReplyState::give_up() {
    is_abandoned_ = true;
    if (claim()) wake();
}

// NOLINTNEXTLINE(bugprone-exception-escape): only bad_alloc, after which a request would hang.
void ReplyState::remove_sender() noexcept {
    if (--senders_ == 0 && claim()) wake();
}

}}  // namespace keyledger::replication
