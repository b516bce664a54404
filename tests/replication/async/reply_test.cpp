#include "replication/async/reply.hpp"

#include "replication/async/run_on.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <catch2/catch.hpp>

#include <stdexcept>
#include <string>
#include <thread>

namespace keyledger::reply_test {
namespace {

namespace asio = boost::asio;
using Steady = std::chrono::steady_clock;
using Kept = std::optional<Reply<std::string>>;

// A request on a thread of its own, which the test runs by hand.
struct Asker {
    explicit Asker(asio::awaitable<std::string> request) {
        const auto ended = [this](const std::exception_ptr& thrown, std::string result) {
            try {
                if (thrown) std::rethrow_exception(thrown);
                outcome = std::move(result);
            } catch (const boost::system::system_error& error) {
                outcome = error.code() == asio::error::operation_aborted ? "aborted" : "failed";
            } catch (const std::exception& error) {
                outcome = error.what();
            }
        };
        asio::co_spawn(io, std::move(request), asio::bind_cancellation_slot(signal.slot(), ended));
        io.poll();
    }
    void hang_up() { signal.emit(asio::cancellation_type::terminal); }
    std::string poll() {
        io.poll();
        return outcome;
    }
    std::string finish() {
        io.run();
        return outcome;
    }

    std::string outcome = "waiting";
    asio::cancellation_signal signal;
    asio::io_context io{1};
};

asio::awaitable<std::string> keep(Kept& kept) {
    return await_reply<std::string>([&kept](Reply<std::string> reply) { kept = std::move(reply); });
}

asio::awaitable<std::string> keep_both(Kept& first, Kept& second) {
    co_await keep(first);
    co_return co_await keep(second);
}

asio::awaitable<std::string> listen(std::optional<Reply<>>& kept, Steady::time_point deadline) {
    const std::function<void(Reply<>)> subscribe = [&](Reply<> reply) { kept = std::move(reply); };
    co_await await_signal(deadline, subscribe);
    co_return "woken";
}

asio::awaitable<std::string> append_later(std::string& text) {
    if (text.empty()) throw std::runtime_error("no text");
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer timer(executor, std::chrono::microseconds(1));
    co_await timer.async_wait(asio::use_awaitable);
    co_return text += "!";
}

asio::awaitable<std::string> lend(asio::any_io_executor worker, std::string text) {
    auto working = run_on(std::move(worker), append_later(text));
    co_return co_await std::move(working);
}

}  // namespace

TEST_CASE("only the first reply counts") {
    Kept reply;
    Asker asker(keep(reply));
    (*reply)("first");
    (*reply)("second");
    CHECK(asker.outcome == "waiting");
    CHECK(asker.poll() == "first");
}

TEST_CASE("a caller that hangs up waits for its work, and starts no more") {
    Kept first, second;
    Asker asker(keep_both(first, second));
    CHECK_FALSE(first->is_abandoned());
    asker.hang_up();
    CHECK(asker.poll() == "waiting");
    CHECK(first->is_abandoned());
    (*first)("late");
    CHECK(asker.poll() == "aborted");
    CHECK_FALSE(second);
}

TEST_CASE("dropping the last copy of a reply aborts the wait") {
    Kept reply;
    Asker asker(keep(reply));
    Kept copy = reply;
    reply.reset();
    CHECK(asker.poll() == "waiting");
    copy.reset();
    CHECK(asker.poll() == "aborted");
}

TEST_CASE("a context destroys its waiting coroutines, and a later reply does no harm") {
    Kept reply;
    const auto held = std::make_shared<int>();
    {
        const Asker asker(await_reply<std::string>(
            [&reply, held](Reply<std::string> given) { reply = std::move(given); }));
        CHECK(held.use_count() > 1);
    }
    CHECK(held.use_count() == 1);
    (*reply)("late");
}

TEST_CASE("a batch holds its replies back, and gives each caller its own") {
    Kept first, second;
    Asker one(keep(first)), other(keep(second));
    ReplyBatch batch;
    batch.add(*first, "a");
    batch.add(*second, "b");
    first.reset();
    CHECK(one.poll() == "waiting");
    batch.send();
    CHECK(one.poll() == "a");
    CHECK(other.poll() == "b");
}

TEST_CASE("a caller that throws takes no other of its batch with it") {
    Kept first, second;
    Asker asker(keep(second));
    asio::co_spawn(asker.io, keep(first), [](const std::exception_ptr&, const std::string& text) {
        throw std::runtime_error(text);
    });
    asker.poll();
    ReplyBatch batch;
    batch.add(*first, "a");
    batch.add(*second, "b");
    batch.send();
    CHECK_THROWS_WITH(asker.poll(), "a");
    CHECK(asker.poll() == "b");
}

TEST_CASE("a wait for a signal ends with the signal, the deadline or a hang-up") {
    const std::string cause = GENERATE("signal", "deadline", "hang-up");
    std::optional<Reply<>> reply;
    Asker asker(listen(reply, cause == "deadline" ? Steady::now() : Steady::time_point::max()));
    if (cause == "signal") (*reply)();
    if (cause == "hang-up") asker.hang_up();
    CHECK(asker.finish() == "woken");
    CHECK(reply->is_abandoned());
    (*reply)();
}

TEST_CASE("work on another thread may borrow from a caller that hangs up") {
    asio::thread_pool worker(1);
    for (int round = 0; round < 500; ++round) {
        const std::string text = std::string(40, 'x') + std::to_string(round);
        Asker asker(lend(worker.get_executor(), text));
        asker.hang_up();
        REQUIRE(asker.finish() == text + "!");
    }
}

TEST_CASE("an exception of the work is thrown to its caller") {
    asio::io_context worker(1);
    Asker asker(lend(worker.get_executor(), ""));
    worker.run();
    CHECK(asker.poll() == "no text");
}

TEST_CASE("a blocked thread gets the first reply of another thread") {
    BlockingWait<std::string> answer;
    const std::jthread worker([reply = answer.reply()] {
        reply("first");
        reply("second");
    });
    CHECK(answer.take() == "first");
}

TEST_CASE("a blocked thread learns that the work has failed or was dropped") {
    BlockingWait failed, dropped;
    failed.reply().fail(std::make_exception_ptr(std::runtime_error("no text")));
    CHECK_THROWS_WITH(failed.take(), "no text");
    dropped.reply();
    CHECK_THROWS_AS(dropped.take(), boost::system::system_error);
}

TEST_CASE("a reply may come after a blocked thread has given up") {
    Kept kept;
    {
        const BlockingWait<std::string> answer;
        kept = answer.reply();
        CHECK_FALSE(answer.wait_for(std::chrono::milliseconds(1)));
    }
    (*kept)("late");
}

TEST_CASE("a batch wakes a blocked thread only when it is sent") {
    BlockingWait<int> answer;
    ReplyBatch batch;
    batch.add(answer.reply(), 7);
    CHECK_FALSE(answer.wait_for({}));
    batch.send();
    CHECK(answer.take() == 7);
}

}  // namespace keyledger::reply_test
