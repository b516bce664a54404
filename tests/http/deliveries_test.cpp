#include "http/notices/deliveries.hpp"

#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <functional>
#include <set>

namespace keyledger { namespace {

using namespace std::chrono_literals;
using MessageSeqs = std::vector<std::uint64_t>;

Duration no_jitter(Duration) {
    return {};
}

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
        Deliveries::Messages messages;
        for (const std::uint64_t seq : aside) messages[seq].lane = lane_of(seq);
        deliveries = Deliveries(cursor, messages, now, no_jitter);
        under_way.clear();
    }

    void begin_new() {
        for (;;) {
            PerLane<bool> waiting;
            for (const NoticeLane lane : notice_lanes) {
                std::uint64_t read = deliveries.read(lane);
                while (read < written && lane_of(read + 1) != lane) ++read;
                deliveries.pass(lane, read);
                waiting[lane] = read < written;
            }
            const auto lane = deliveries.next_lane(waiting, now);
            if (!lane) return;
            deliveries.begin(*lane, deliveries.read(*lane) + 1, {});
            under_way.emplace(now + latency(), deliveries.read(*lane));
        }
    }

    void begin_what_is_due() {
        if (deliveries.prefers_new()) begin_new();
        while (const auto retry = deliveries.take_retry(now))
            under_way.emplace(now + latency(), retry->is_ping ? ping : retry->seq);
        begin_new();
        for (const std::uint64_t seq : deliveries.take_given_up()) given_up.push_back(seq);
        if (under_way.size() > messages_under_way_max) FAIL("too many are under way");
    }

    void answer(std::uint64_t seq) {
        ++calls;
        const bool is_taken = takes(seq);
        if (seq == ping) return deliveries.end_ping(is_taken ? Attempt{} : refusal, now);
        if (is_taken && !arrived.insert(seq).second) ++repeats;
        deliveries.end(seq, is_taken ? Attempt{} : refusal, now);
    }

    bool is_done() const {
        return deliveries.cursor() == written && deliveries.undelivered().empty();
    }

    std::uint64_t written = 0;
    std::function<bool(std::uint64_t)> takes;
    std::function<Duration()> latency = [] { return 20ms; };
    std::function<NoticeLane(std::uint64_t)> lane_of = [](auto) { return NoticeLane::routine; };
    Attempt refusal{SendError::bad_status, 500};

    Deliveries::Time now{};
    Deliveries deliveries{0, {}, now, no_jitter};
    std::multimap<Deliveries::Time, std::uint64_t> under_way;  // by when they are answered
    std::set<std::uint64_t> arrived;
    MessageSeqs given_up;
    std::uint64_t calls = 0, repeats = 0;
};

TEST_CASE("the cursor waits for the oldest message that is under way") {
    Deliveries deliveries(10, {}, {}, no_jitter);
    deliveries.begin(NoticeLane::routine, 12, {});
    deliveries.begin(NoticeLane::status, 15, {});
    for (const NoticeLane lane : notice_lanes) deliveries.pass(lane, 20);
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

TEST_CASE("an urgent message overtakes a backlog, even one that the endpoint refuses") {
    const bool takes_bulk = GENERATE(true, false);
    SimulatedWebhook webhook;
    webhook.written = 10'000;
    webhook.lane_of = [](auto seq) {
        return seq > 10'000 ? NoticeLane::status : NoticeLane::expiry;
    };
    webhook.takes = [&](std::uint64_t seq) { return takes_bulk || seq > 10'000; };
    webhook.run_for(2s);
    webhook.written += 1;
    webhook.run_for(21ms);
    CHECK(webhook.arrived.contains(10'001));
    CHECK(webhook.deliveries.cursor() < 1000);
}

TEST_CASE("a flood of urgent messages starves no other lane") {
    SimulatedWebhook webhook;
    webhook.written = 10'000;
    webhook.lane_of = [](auto seq) { return seq > 10 ? NoticeLane::status : NoticeLane::expiry; };
    webhook.takes = [](std::uint64_t) { return true; };
    webhook.run_for(1s);
    CHECK(webhook.deliveries.cursor() > 300);
}

TEST_CASE("an endpoint that asks for pauses gets one call after each, and loses nothing") {
    SimulatedWebhook webhook;
    webhook.written = 1000;
    webhook.refusal = {.error = SendError::bad_status, .status = 429, .retry_after = 120s};
    webhook.takes = [](std::uint64_t) { return false; };
    webhook.run_for(119s);
    CHECK(webhook.calls == 7);
    webhook.run_for(5min);
    CHECK(webhook.calls == 10);
    webhook.refusal.retry_after = 24h;
    webhook.run_for(std::chrono::days(4));
    CHECK(webhook.calls == 10 + 4 * 24);
    webhook.refusal.retry_after = 1s;
    webhook.takes = [&](std::uint64_t) { return webhook.calls % 20 != 0; };
    webhook.run_for(3h);
    CHECK(webhook.arrived.size() == 1000);
    CHECK(webhook.repeats == 0);
}

TEST_CASE("one message that always causes a pause doesn't stop the others") {
    SimulatedWebhook webhook;
    webhook.written = 100;
    webhook.refusal = {.error = SendError::bad_status, .status = 503, .retry_after = 1s};
    webhook.takes = [](std::uint64_t seq) { return seq != 1; };
    webhook.run_for(2min);
    CHECK(webhook.arrived.size() == 99);
}

TEST_CASE("after a 410 a new message tries again, and its success brings the others") {
    SimulatedWebhook webhook;
    webhook.written = 3;
    webhook.refusal.status = 410;
    webhook.takes = [](std::uint64_t) { return false; };
    webhook.run_for(10min);
    CHECK(webhook.calls == 3);
    CHECK(webhook.deliveries.is_gone());
    webhook.takes = [](std::uint64_t) { return true; };
    webhook.written += 1;
    webhook.run_for(1s);
    CHECK(webhook.arrived.size() == 4);
    CHECK_FALSE(webhook.deliveries.is_gone());
}

TEST_CASE("an endpoint that is gone for days gets few calls, and loses nothing") {
    SimulatedWebhook webhook;
    webhook.written = GENERATE(1U, 1000U);
    webhook.refusal.status = 410;
    webhook.takes = [](std::uint64_t) { return false; };
    webhook.run_for(std::chrono::days(5));
    CHECK(webhook.calls <= 20 + 5 * 24 * 8);
    CHECK(webhook.deliveries.is_gone());
    webhook.takes = [](std::uint64_t) { return true; };
    webhook.run_for(31min);
    CHECK(webhook.arrived.size() == webhook.written);
    CHECK(webhook.repeats == 0);
}

TEST_CASE("routine messages that get 410 don't delay an urgent one") {
    SimulatedWebhook webhook;
    webhook.written = 100;
    webhook.refusal.status = 410;
    webhook.lane_of = [](auto seq) { return seq > 100 ? NoticeLane::status : NoticeLane::routine; };
    webhook.takes = [](std::uint64_t seq) { return seq > 100; };
    webhook.run_for(10min);
    CHECK(webhook.calls == 7 + 10);
    webhook.written += 1;
    webhook.run_for(1s);
    CHECK(webhook.arrived.contains(101));
}

TEST_CASE("urgent messages that get 410 don't delay the next one, and their number is bounded") {
    SimulatedWebhook webhook;
    webhook.written = 31;
    webhook.refusal.status = 410;
    webhook.lane_of = [](auto) { return NoticeLane::status; };
    webhook.takes = [](std::uint64_t seq) { return seq == 31; };
    webhook.run_for(1s);
    CHECK(webhook.arrived.contains(31));
    webhook.written = 10'000;
    webhook.run_for(1h);
    CHECK(webhook.calls <= 2 * messages_aside_max);
}

TEST_CASE("single messages that always get 410 delay no others, and are given up") {
    SimulatedWebhook webhook;
    webhook.refusal.status = 410;
    webhook.takes = [](std::uint64_t seq) { return seq % 10 != 1; };
    for (int day = 0; day < 4; ++day) {
        webhook.written += 20;
        webhook.run_for(1s);
        CHECK(webhook.arrived.size() == webhook.written / 10 * 9);
        webhook.run_for(23h);
        CHECK_FALSE(webhook.deliveries.is_gone());
    }
    CHECK(webhook.given_up == MessageSeqs{1, 11});
}

TEST_CASE("jitter lengthens retries and pauses by up to a fifth") {
    Deliveries deliveries(0, {}, {}, [](Duration most) { return most; });
    deliveries.begin(NoticeLane::routine, 1, {});
    deliveries.end(1, {SendError::bad_status, GENERATE(429, 500)}, {});
    CHECK_FALSE(deliveries.take_retry(Deliveries::Time(5999ms)));
    CHECK(deliveries.take_retry(Deliveries::Time(6s)));
}

TEST_CASE("a retry whose event is gone is given up, and its round goes on") {
    Deliveries deliveries(9, {{4, {}}, {6, {}}}, {}, no_jitter);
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
    webhook.lane_of = [](std::uint64_t seq) { return notice_lanes[seq % 7 % 4]; };
    webhook.takes = [&](std::uint64_t) { return draw(engine, 0, 99) < percent_taken; };
    webhook.latency = [&] { return Duration(draw(engine, 1, draw(engine, 0, 50) ? 50 : 15'000)); };
    std::uint64_t cursor = 0;
    MessageSeqs aside;
    for (int step = 0; step < 400; ++step) {
        if (draw(engine, 0, 9) == 0) percent_taken = 50 * draw(engine, 0, 2);
        webhook.refusal.status = draw(engine, 0, 9) == 0 ? 429 : 500;
        webhook.written += draw<std::uint64_t>(engine, 0, 60);
        webhook.run_for(Duration(draw(engine, 1, draw(engine, 0, 3) ? 500 : 60'000)));
        if (draw(engine, 0, 2) == 0) {
            REQUIRE(webhook.deliveries.cursor() >= cursor);
            cursor = webhook.deliveries.cursor();
            aside = webhook.deliveries.aside();
            PerLane<std::size_t> counts;
            for (const std::uint64_t seq : aside) ++counts[webhook.lane_of(seq)];
            REQUIRE(std::ranges::max(counts.all) <= messages_aside_max);
        }
        if (draw(engine, 0, 9) == 0) webhook.fail_over(cursor, aside);
    }
    percent_taken = 100;
    webhook.run_for(1h);
    CHECK(webhook.arrived.size() == webhook.written);
    CHECK(webhook.is_done());
}

TEST_CASE("a retry that is put off stays aside, and comes again in the next round") {
    const Deliveries::Time start{};
    Deliveries deliveries(9, {{7, {}}}, start, no_jitter);
    for (const Deliveries::Time now : {start, start + 100h}) {
        REQUIRE(deliveries.take_retry(now).value().seq == 7);
        deliveries.put_off(7, now);
        CHECK_FALSE(deliveries.take_retry(now).has_value());
        CHECK(deliveries.under_way() == 0);
        CHECK(deliveries.aside() == MessageSeqs{7});
    }
}

}}  // namespace keyledger
