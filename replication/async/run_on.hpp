#pragma once
// Runs a coroutine or a function on another thread, and waits for it by the rules of reply.hpp.
//
// Never await `co_spawn` for this. Asio 1.81 would pass a cancellation to the other thread through
// a pointer that may dangle by then, and would unwind work that doesn't expect it.

#include "replication/async/reply.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>

#include <utility>

namespace keyledger { inline namespace replication {

// `work` always runs to its end. Its exception, if any, is thrown to the caller.
template <class Value, class T>
void spawn_for_reply(const boost::asio::any_io_executor& executor,
                     boost::asio::awaitable<Value> work, Reply<T> reply) {
    auto ended = [reply = std::move(reply)](std::exception_ptr thrown, auto... result) {
        if (thrown) return reply.fail(std::move(thrown));
        reply(std::move(result)...);
    };
    boost::asio::co_spawn(executor, std::move(work), std::move(ended));
}

template <class T>
boost::asio::awaitable<T> run_on(boost::asio::any_io_executor executor,
                                 boost::asio::awaitable<T> work) {
    return await_reply<T>(
        [executor = std::move(executor), work = std::move(work)](Reply<T> reply) mutable {
            spawn_for_reply(executor, std::move(work), std::move(reply));
        });
}

// Like await_reply, but `begin` is called on the executor's thread.
template <class T = std::monostate, class Executor, class Begin>
boost::asio::awaitable<T> await_reply_from(Executor executor, Begin begin) {
    return await_reply<T>([executor = std::move(executor),
                           begin = std::move(begin)](Reply<T> reply) mutable {
        boost::asio::post(executor, [there = std::move(begin), reply = std::move(reply)]() mutable {
            there(std::move(reply));
        });
    });
}

}}  // namespace keyledger::replication
