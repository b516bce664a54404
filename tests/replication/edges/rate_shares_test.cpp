// Light edges and their leader share one rate limit, with messages that are late or lost.

#include "replication/edges/rate_shares.hpp"

#include "replication/edges/rate_pools.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <list>
#include <map>
#include <set>

namespace keyledger::rate_shares_test {
namespace {

using namespace std::chrono_literals;
using Kind = RatePlace::Kind;

const RateId limited_key{};
constexpr Duration default_lease = 2s;

struct Edge {
    RateCell cell;
    RateShares shares;
    std::optional<RateDraw> asked;
    std::optional<RateGrant> granted;
    std::vector<Timestamp> unreported;
};

struct Fleet {
    struct Window {
        std::size_t allowed = 0;
        std::set<std::uint64_t> leaders;
    };

    RateLimit limit;
    Timestamp now{std::chrono::days(20'000) - 2s};
    std::uint64_t term = 1;
    std::optional<RatePools> pools{term};
    RateCell recorded;
    std::list<Edge> edges;
    std::map<std::int64_t, Window> windows;

    Fleet(RateLimit rate, std::size_t count) : limit(rate), edges(count) {
        advance(0ms);
        advance(2s);
    }

    Window& window() { return windows[window_index(now, limit.window)]; }
    void advance(Duration by) {
        now += by;
        for (Edge& edge : edges) edge.shares.note_edges(edges.size(), default_lease, now);
        window().leaders.insert(term);
    }
    void report(Edge& edge) {
        for (const Timestamp time : std::exchange(edge.unreported, {}))
            recorded.add(1, limit, time);
    }
    void start_edge() {
        for (Edge& edge : edges) report(edge);
        edges.emplace_back().cell.restore(recorded.bits());
        advance(0ms);
    }
    void stop_edge() {
        report(edges.front());
        edges.pop_front();
        advance(0ms);
    }
    void elect() {
        pools.emplace(++term);
        advance(0ms);
    }
    RatePlace take(Edge& edge) { return edge.shares.take({limited_key, edge.cell, limit}, now); }
    Kind check(Edge& edge) {
        const RatePlace place = take(edge);
        if (place.kind == Kind::late) {
            windows[window_index(now, limit.window) - 1].allowed += 1;
        } else if (place.is_taken()) {
            window().allowed += 1;
            edge.unreported.push_back(now);
        }
        return place.kind;
    }
    // Moves the edge's draw one step: it is sent, decided, or answered.
    void step(Edge& edge, std::uint32_t waiting, bool is_lost = false) {
        if (!edge.asked) {
            edge.asked = edge.shares.draw(limited_key, waiting, now);
        } else if (!edge.granted && !is_lost) {
            edge.granted = pools->draw(*edge.asked, limit, recorded, now);
            windows[edge.asked->window].leaders.insert(term);  // that window may be over
        } else {
            edge.shares.settle(*edge.asked, is_lost ? std::nullopt : edge.granted, now);
            edge.asked.reset();
            edge.granted.reset();
        }
    }
    void round_trip(Edge& edge, std::uint32_t waiting) {
        for (int i = 0; i < 3; ++i) step(edge, waiting);
    }
    // Checks until a denial, or until the window has allowed so many. Returns the round trips.
    int drain(Edge& edge, std::size_t until = SIZE_MAX) {
        int round_trips = 0;
        for (Kind kind = Kind::own; kind != Kind::denied && window().allowed < until;) {
            kind = check(edge);
            if (kind != Kind::must_draw) continue;
            round_trip(edge, 1);
            round_trips += 1;
        }
        return round_trips;
    }
};

}  // namespace

TEST_CASE("one busy edge gets exactly the limit, in few round trips") {
    const auto limit = GENERATE(0U, 1U, 50U, 10'000U);
    const auto edges = GENERATE(1U, 2U, 100U);
    Fleet fleet({limit, 1s}, edges);
    for (int window = 0; window < 2; ++window) {
        CHECK(fleet.drain(fleet.edges.front()) <= (edges == 1 && limit < 30 ? 0 : 25));
        CHECK(fleet.window().allowed == limit);
        fleet.advance(1s);
    }
}

TEST_CASE("no fleet allows more than twice the limit, even while it grows") {
    const auto limit = GENERATE(1U, 5U, 29U, 30U, 100U, 10'000U);
    Fleet fleet({limit, 1s}, GENERATE(1U, 2U, 6U, 50U));
    for (std::uint64_t count = fleet.edges.size() + 1; count <= 100; ++count)
        fleet.edges.emplace_back().shares.note_edges(count, default_lease, fleet.now);
    // The newest edge has the least to tell the pool.
    fleet.edges.reverse();
    for (Edge& edge : fleet.edges) fleet.drain(edge);
    CHECK(fleet.window().allowed >= limit);
    CHECK(fleet.window().allowed <= 2 * limit);
}

TEST_CASE("a small limit can be used up across more edges than it has places") {
    Fleet fleet({5, 1min}, 6);
    for (std::size_t checks = 1; checks <= 5; ++checks) {
        Edge& edge = *std::next(fleet.edges.begin(), static_cast<int>(checks));
        fleet.drain(edge, checks);
        CHECK(edge.shares.due(fleet.now).empty());
        CHECK(fleet.window().allowed == checks);
    }
}

TEST_CASE("a first check needs no draw, even at a new edge") {
    Fleet fleet(GENERATE(RateLimit{100, 1s}, RateLimit{600, 1min}), 6);
    fleet.start_edge();
    for (Edge& edge : fleet.edges) {
        CHECK(fleet.check(edge) == Kind::own);
        CHECK(edge.shares.due(fleet.now).empty());
    }
}

TEST_CASE("steady checks at one far edge pass their share without waiting") {
    const auto [limit, apart] = GENERATE(table<std::uint32_t, int>({{600, 1}, {600, 4}, {60, 16}}));
    Fleet fleet({limit, 1min}, 6);
    Edge& edge = fleet.edges.front();
    for (int tick = 0; tick < 1000; ++tick) {
        if (tick % apart == 0) REQUIRE(fleet.take(edge).is_taken());
        fleet.step(edge, 0);
        fleet.advance(125ms);
    }
}

TEST_CASE("a customer within the limit is never refused, whenever a far edge loses the leader") {
    const auto [limit, apart] =
        GENERATE(table<std::uint32_t, int>({{1, 250}, {5, 50}, {10, 25}, {10, 21}, {100, 3}}));
    const int stall = GENERATE(range(2000, 2250, budget(40, 10)));
    CAPTURE(limit, apart, stall);
    Fleet fleet({limit, 1s}, 6);
    Edge& edge = fleet.edges.front();
    std::map<int, std::pair<RateDraw, RateGrant>> answers;  // by the tick of their arrival
    std::uint32_t waiting = 0;
    for (int tick = 0; tick < 3000; ++tick, fleet.advance(5ms)) {
        if (const auto answer = answers.extract(tick < stall ? tick : -1))
            edge.shares.settle(answer.mapped().first, answer.mapped().second, fleet.now);
        if (!answers.empty() && tick > answers.begin()->first + 40) edge.shares.set_cut_off(true);
        std::size_t checks =
            std::min<std::size_t>(waiting, edge.shares.answerable(limited_key, fleet.now));
        waiting -= static_cast<std::uint32_t>(checks);
        for (checks += tick % apart == 0 ? 1U : 0U; checks > 0; --checks) {
            const Kind kind = fleet.check(edge);
            CAPTURE(tick);
            REQUIRE(kind != Kind::denied);
            if (kind == Kind::must_draw) ++waiting;
        }
        if (const auto asked = edge.shares.draw(limited_key, waiting, fleet.now))
            answers[tick + 50] = {
                *asked, fleet.pools->draw(*asked, fleet.limit, fleet.recorded, fleet.now)};
    }
    CHECK(waiting == 0);
}

TEST_CASE("a cut-off edge allows exactly the limit") {
    Fleet fleet({100, 1s}, 6);
    fleet.edges.front().shares.set_cut_off(true);
    CHECK(fleet.drain(fleet.edges.front()) == 0);
    CHECK(fleet.window().allowed == 100);
}

TEST_CASE("places that lie idle at one edge go to another") {
    Fleet fleet({1000, 1h}, 100);
    fleet.drain(fleet.edges.front(), 300);
    fleet.drain(fleet.edges.back());
    REQUIRE(fleet.window().allowed < 1000);
    fleet.advance(1s);
    REQUIRE(fleet.edges.front().shares.due(fleet.now).size() == 1);
    fleet.round_trip(fleet.edges.front(), 0);
    fleet.advance(2s);
    fleet.drain(fleet.edges.back());
    CHECK(fleet.window().allowed == 1000 + 10);
}

TEST_CASE("a new leader continues from the recorded checks") {
    Fleet fleet({1000, 1h}, 100);
    fleet.drain(fleet.edges.front(), 900);
    fleet.report(fleet.edges.front());
    fleet.elect();
    fleet.drain(fleet.edges.back());
    CHECK(fleet.window().allowed == 1000 + 10);
}

TEST_CASE("a share grows only in a later window than the one in which edges left") {
    Fleet fleet({100, 1min}, 10);
    while (fleet.edges.size() > 1) fleet.stop_edge();
    for (const std::size_t share : {10U, 67U}) {
        fleet.advance(59s);
        for (int i = 0; i < 200; ++i) fleet.check(fleet.edges.front());
        CHECK(fleet.window().allowed == share);
    }
}

TEST_CASE("edges that start during a burst keep the bound before the others know of them") {
    Fleet fleet({50, 1h}, 1);
    for (std::uint64_t count = 2; count <= 20; ++count)
        fleet.edges.emplace_back().shares.note_edges(count, default_lease, fleet.now);
    for (int round = 0; round < 2; ++round) {
        for (Edge& edge : fleet.edges) fleet.drain(edge);
        CHECK(fleet.window().allowed >= 50);
        CHECK(fleet.window().allowed <= 100);
        fleet.advance(5s);
    }
}

TEST_CASE("new edges keep the bound for as long as a lease can hide them from the others") {
    const Duration lease = GENERATE(2s, 20s, 60s);
    const auto limit = GENERATE(50U, 10'000U);
    Fleet fleet({limit, 1h}, 1);
    for (std::uint64_t count = 2; count <= 4; ++count)
        fleet.edges.emplace_back().shares.note_edges(count, lease, fleet.now);
    fleet.now += lease - 1ms;
    // Each edge still has the number from its first lease.
    std::uint64_t known = 0;
    for (Edge& edge : fleet.edges) edge.shares.note_edges(++known, lease, fleet.now);
    fleet.edges.reverse();
    for (Edge& edge : fleet.edges) fleet.drain(edge);
    CHECK(fleet.window().allowed >= limit);
    CHECK(fleet.window().allowed <= 2 * limit);
}

TEST_CASE("a new edge gets its whole share after one lease") {
    const Duration lease = GENERATE(2s, 20s);
    Fleet fleet({300, 1h}, 1);
    Edge& edge = fleet.edges.emplace_back();
    edge.shares.note_edges(2, lease, fleet.now);
    for (const auto& [passed, share] : {std::pair{lease - 1ms, 10U}, {1ms, 100U}}) {
        fleet.now += passed;
        edge.shares.note_edges(2, lease, fleet.now);
        for (int i = 0; i < 300; ++i) fleet.check(edge);
        CHECK(fleet.window().allowed == share);
    }
}

TEST_CASE("a new edge allows the whole limit if its last grant overtakes an earlier one") {
    Fleet fleet({20, 1h}, 1);
    fleet.start_edge();
    Edge& edge = fleet.edges.back();
    REQUIRE(fleet.check(edge) == Kind::must_draw);
    std::list<std::pair<RateDraw, RateGrant>> newest_first;
    for (const std::uint32_t waiting : {5U, 20U}) {
        const RateDraw asked = edge.shares.draw(limited_key, waiting, fleet.now).value();
        newest_first.emplace_front(
            asked, fleet.pools->draw(asked, fleet.limit, fleet.recorded, fleet.now));
    }
    REQUIRE(newest_first.front().second.left == 0);
    for (const auto& [asked, grant] : newest_first) edge.shares.settle(asked, grant, fleet.now);
    fleet.drain(edge);
    CHECK(fleet.window().allowed == 20);
}

TEST_CASE("the leader hands out nothing for a window that is not current") {
    Fleet fleet({100, 1min}, 1);
    const auto current = static_cast<std::uint32_t>(window_index(fleet.now, 1min));
    for (const std::uint32_t window : {0U, current - 2, current, current + 1, UINT32_MAX}) {
        const RateDraw asked{.length = 1min, .window = window, .needed = UINT32_MAX};
        const RateGrant grant = fleet.pools->draw(asked, fleet.limit, fleet.recorded, fleet.now);
        CHECK(grant.places == (window == current ? 100 : 0));
    }
}

TEST_CASE("no schedule allows more than the shares and one limit for each leader") {
    const std::uint64_t seed = test_seed() + GENERATE(range(0U, budget(15U, 3000U)));
    INFO(seed);
    std::mt19937_64 engine(seed);
    const auto up_to = [&](std::size_t most) {
        return static_cast<std::uint32_t>(draw<std::uint64_t>(engine, 0, most));
    };
    Fleet fleet({1 + up_to(200), seed % 2 == 0 ? 1s : 20s}, 1 + up_to(11));
    for (int step = 0; step < 2000; ++step) {
        Edge& edge = *std::next(fleet.edges.begin(), up_to(fleet.edges.size() - 1));
        const std::uint32_t action = up_to(99);
        if (action < 35) {
            for (std::uint32_t i = up_to(20); i > 0; --i) fleet.check(edge);
        } else if (action < 85) {
            fleet.step(edge, up_to(1) * up_to(30), up_to(9) == 0);
        } else if (action < 89) {
            if (const RatePlace place = fleet.take(edge); place.is_taken())
                edge.shares.give_back({limited_key, edge.cell, fleet.limit}, place, fleet.now);
        } else if (action < 94) {
            fleet.advance(fleet.limit.window * up_to(20) / 100);
            edge.shares.due(fleet.now);
        } else if (action < 99 && seed % 3 == 0) {
            fleet.edges.size() > 1 && up_to(1) == 0 ? fleet.stop_edge() : fleet.start_edge();
        } else if (action == 99 && seed % 5 == 0) {
            fleet.elect();
        }
    }
    for (const auto& [index, window] : fleet.windows)
        REQUIRE(window.allowed <= (1 + window.leaders.size()) * fleet.limit.limit);
}

TEST_CASE("a heavy check takes the rest of the share and draws only what it lacks") {
    Fleet fleet({90, 1h}, 1);
    Edge& edge = fleet.edges.front();
    const auto meter = [&](std::uint32_t weight) {
        return RateMeter{limited_key, edge.cell, fleet.limit, weight};
    };
    const auto take = [&](std::uint32_t weight) {
        return edge.shares.take(meter(weight), fleet.now);
    };
    CHECK(take(91).kind == Kind::denied);
    CHECK(take(20).kind == Kind::own);
    CHECK(take(70).kind == Kind::must_draw);
    CHECK(edge.shares.answerable(limited_key, fleet.now) == 40);
    fleet.round_trip(edge, 30);
    const RatePlace place = take(70);
    CHECK(place.drawn == 30);
    CHECK(take(1).kind == Kind::denied);
    CHECK(take(0).is_taken());
    edge.shares.give_back(meter(70), place, fleet.now);
    CHECK(take(70).kind == Kind::drawn);
}

}  // namespace keyledger::rate_shares_test
