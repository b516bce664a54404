#include "http/notices/deliveries.hpp"

#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <functional>
#include <set>

namespace keyledger { namespace {

using namespace std::chrono_literals;
using MessageSeqs = std::vector<std::uint64_t>;

// Drives Deliveries as a WebhookChannel does, in simulated time. The messages are 1 to `written`.
struct SimulatedWebhook {
    static constexpr std::uint64_t ping = 0;

    void run_for(Duration time) {
        const Duration tick = time > 1h ? 1min : 1s;
        for (const auto end = now + time; now < end;) {
            begin_what_is_due();
            now = under_way.empty() ? now + tick : under_way.begin()->first;
            if (!under_way.empty()) answer(under_way.extract(under_way.begin()).mapped());
        }
    }

    // A new leader goes on from that statement; what was under way never arrives.
    void fail_over(std::uint64_t cursor, const MessageSeqs& aside) {
        std::map<std::uint64_t, Timestamp> times;
        for (const std::uint64_t seq : aside) times[seq] = {};
        deliveries = Deliveries(cursor, times, now);
        under_way.clear();
    }

    void begin_what_is_due() {
        while (const auto retry = deliveries.take_retry(now))
            under_way.emplace(now + latency(), retry->is_ping ? ping : retry->seq);
        while (deliveries.takes_new() && deliveries.read() < written) {
            deliveries.begin(deliveries.read() + 1, {});
            under_way.emplace(now + latency(), deliveries.read());
        }
        for (const std::uint64_t seq : deliveries.take_given_up()) given_up.push_back(seq);
        if (under_way.size() > messages_under_way_max) FAIL("too many are under way");
    }

    void answer(std::uint64_t seq) {
        ++calls;
        const bool is_taken = takes(seq);
        if (seq == ping) return deliveries.end_ping(is_taken);
        if (is_taken && !arrived.insert(seq).second) ++repeats;
        deliveries.end(seq, {.error = is_taken ? SendError::none : SendError::bad_status}, now);
    }

    bool is_done() const {
        return deliveries.cursor() == written && deliveries.undelivered().empty();
    }

    std::uint64_t written = 0;
    std::function<bool(std::uint64_t)> takes;
    std::function<Duration()> latency = [] { return 20ms; };

    Deliveries::Time now{};
    Deliveries deliveries{0, {}, now};
    std::multimap<Deliveries::Time, std::uint64_t> under_way;  // by when they are answered
    std::set<std::uint64_t> arrived;
    MessageSeqs given_up;
    std::uint64_t calls = 0, repeats = 0;
};

TEST_CASE("the cursor waits for the oldest message that is under way") {
    Deliveries deliveries(10, {}, {});
    deliveries.begin(12, {});
    deliveries.begin(15, {});
    deliveries.pass(20);
    deliveries.end(15, {.error = SendError::timeout}, {});
    CHECK(deliveries.cursor() == 11);
    CHECK(deliveries.aside().empty());
    deliveries.end(12, {}, {});
    CHECK(deliveries.cursor() == 20);
    CHECK(deliveries.aside() == MessageSeqs{15});
}

TEST_CASE("a message that fails is retried after 5 s, 1 min, 10 min, then every 15 min") {
    const std::size_t failures = GENERATE(2U, 5U);
    SimulatedWebhook webhook;
    std::vector<std::int64_t> pauses;
    std::optional<Deliveries::Time> last;
    webhook.written = 1;
    webhook.takes = [&](std::uint64_t seq) {
        if (seq == webhook.ping) return false;
        if (last) pauses.push_back((webhook.now - *last) / 1s);
        last = webhook.now;
        return pauses.size() == failures;
    };
    webhook.run_for(1h);
    std::vector<std::int64_t> expected{5, 60, 600, 900, 900};
    expected.resize(failures);
    CHECK(pauses == expected);
    CHECK(webhook.is_done());
}

TEST_CASE("one bad message delays no other, and is given up after 3 days") {
    SimulatedWebhook webhook;
    webhook.written = 1000;
    webhook.takes = [](std::uint64_t seq) { return seq != 3; };
    webhook.run_for(3s);
    CHECK(webhook.arrived.size() == 999);
    CHECK(webhook.deliveries.cursor() == 1000);
    webhook.run_for(message_retried_for - 2min);
    CHECK(webhook.deliveries.aside() == MessageSeqs{3});
    webhook.run_for(35min);
    CHECK(webhook.given_up == MessageSeqs{3});
    CHECK(webhook.is_done());
}

TEST_CASE("250 bad messages hold up nothing, and 251 only until they are given up") {
    const std::uint64_t bad = messages_aside_max + GENERATE(0U, 1U);
    SimulatedWebhook webhook;
    webhook.written = 300;
    webhook.takes = [&](std::uint64_t seq) { return seq == webhook.ping || seq > bad; };
    webhook.run_for(1h);
    CHECK(webhook.deliveries.aside().size() == messages_aside_max);
    CHECK(webhook.deliveries.is_blocked() == (bad > messages_aside_max));
    CHECK(webhook.deliveries.cursor() == (bad > messages_aside_max ? messages_aside_max : 300));
    if (!webhook.deliveries.is_blocked()) return;
    webhook.run_for(message_retried_for);
    CHECK(webhook.given_up.size() == bad);
    CHECK(webhook.arrived.size() == 300 - bad);
    CHECK(webhook.is_done());
}

TEST_CASE("a good message is retried although more bad ones come before it than end a round") {
    SimulatedWebhook webhook;
    webhook.written = 100;
    webhook.takes = [](std::uint64_t) { return false; };
    webhook.run_for(2s);
    webhook.takes = [&](std::uint64_t seq) { return seq == webhook.ping || seq == 100; };
    webhook.run_for(10s);
    CHECK(webhook.arrived.contains(100));
}

TEST_CASE("10,000 messages arrive, once each, at an endpoint that refuses every second call") {
    SimulatedWebhook webhook;
    webhook.written = 10'000;
    webhook.calls = GENERATE(0U, 1U);
    webhook.takes = [&](std::uint64_t) { return webhook.calls % 2 == 0; };
    webhook.run_for(10min);
    CHECK(webhook.arrived.size() == 10'000);
    CHECK(webhook.repeats == 0);
}

TEST_CASE("an outage of 4 days costs few calls, and no message") {
    SimulatedWebhook webhook;
    webhook.written = GENERATE(1U, 1000U);
    webhook.takes = [](std::uint64_t) { return false; };
    webhook.run_for(std::chrono::days(4));
    CHECK(webhook.calls < 4000);
    webhook.takes = [](std::uint64_t) { return true; };
    const bool is_tested = webhook.written == 1;
    if (is_tested) webhook.deliveries.retry_now(webhook.now);
    webhook.run_for(is_tested ? 10s : 16min);
    CHECK(webhook.given_up.empty());
    CHECK(webhook.arrived.size() == webhook.written);
    CHECK(webhook.is_done());
}

TEST_CASE("a retry whose event is gone is given up, and its round goes on") {
    Deliveries deliveries(9, {{4, {}}, {6, {}}}, {});
    deliveries.give_up(deliveries.take_retry({}).value().seq);
    CHECK(deliveries.take_retry({}).value().seq == 6);
    CHECK(deliveries.under_way() == 1);
    CHECK(deliveries.take_given_up() == MessageSeqs{4});
}

TEST_CASE("every message arrives, whenever leaders change and whichever statements are lost") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    SimulatedWebhook webhook;
    int percent_taken = 0;
    webhook.takes = [&](std::uint64_t) { return draw(engine, 0, 99) < percent_taken; };
    webhook.latency = [&] { return Duration(draw(engine, 1, draw(engine, 0, 50) ? 50 : 15'000)); };
    std::uint64_t cursor = 0;
    MessageSeqs aside;
    for (int step = 0; step < 400; ++step) {
        if (draw(engine, 0, 9) == 0) percent_taken = 50 * draw(engine, 0, 2);
        webhook.written += draw<std::uint64_t>(engine, 0, 60);
        webhook.run_for(Duration(draw(engine, 1, draw(engine, 0, 3) ? 500 : 60'000)));
        if (draw(engine, 0, 2) == 0) {
            REQUIRE(webhook.deliveries.cursor() >= cursor);
            cursor = webhook.deliveries.cursor();
            aside = webhook.deliveries.aside();
            REQUIRE(aside.size() <= messages_aside_max);
        }
        if (draw(engine, 0, 9) == 0) webhook.fail_over(cursor, aside);
    }
    percent_taken = 100;
    webhook.run_for(1h);
    CHECK(webhook.arrived.size() == webhook.written);
    CHECK(webhook.is_done());
}

}}  // namespace keyledger
