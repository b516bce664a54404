#include "http/hashes/hash_pool.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

namespace keyledger { namespace {

void wait_for_slow_hash(HashPool& pool, const Digest& job, bool hangs_up) {
    namespace asio = boost::asio;
    asio::cancellation_signal signal;
    asio::io_context io{1};
    const auto ended = [](const std::exception_ptr& thrown) { CHECK_FALSE(thrown); };
    asio::co_spawn(io, pool.wait(job, HashPool::Time::max()),
                   asio::bind_cancellation_slot(signal.slot(), ended));
    io.poll();
    if (hangs_up && !io.stopped()) signal.emit(asio::cancellation_type::terminal);
    io.run();
}

TEST_CASE("a slow hash outlives a caller that hangs up, and wakes the next one") {
    const HashRecipe recipe{.scheme = HashScheme::pbkdf2_sha256,
                            .cost = 100'000,
                            .output_bytes = 32,
                            .salt = "salt",
                            .prefix = "old_"};
    std::vector<HashAttempt> attempts;
    attempts.push_back({.hash = {recipe}, .input = Token("old_token")});
    HashPool pool;
    const HashAnswer queued = pool.ask(std::move(attempts));
    REQUIRE(queued.kind == HashAnswer::Kind::queued);
    for (const bool hangs_up : {true, false}) wait_for_slow_hash(pool, queued.job, hangs_up);
    CHECK(pool.hashes_computed() == 1);
}

}}  // namespace keyledger
