#include "replication/sequencer/callback_batch.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <stdexcept>
#include <string>

namespace keyledger {

TEST_CASE("answers reach their thread together, in order, and none before they are sent") {
    boost::asio::io_context one{1}, other{1};
    std::string told;
    CallbackBatch answers;
    answers.add(one.get_executor(), [&] { told += 'a'; });
    answers.add(other.get_executor(), [&] { told += 'x'; });
    answers.add(one.get_executor(), [&] { told += 'b'; });
    CHECK(one.poll() == 0);
    one.restart();
    answers.send();
    CHECK(told.empty());
    // What wakes the thread, and two answers.
    CHECK(one.poll() == 3);
    CHECK(told == "ab");
    other.poll();
    CHECK(told == "abx");
    answers.send();
    one.restart();
    CHECK(one.poll() == 0);
}

TEST_CASE("an answer that throws takes no other with it") {
    boost::asio::io_context context{1};
    std::string told;
    CallbackBatch answers;
    answers.add(context.get_executor(), [] { throw std::runtime_error("no"); });
    answers.add(context.get_executor(), [&] { told += 'b'; });
    answers.send();
    CHECK_THROWS_AS(context.poll(), std::runtime_error);
    context.poll();
    CHECK(told == "b");
}

}  // namespace keyledger
