// Cases of the light edges' leases that need an exact clock or a hostile message.

#include "replication/edges/edge_lease.hpp"

#include "replication/edges/edge_clock.hpp"
#include "replication/edges/lease_messages.hpp"
#include "replication/leases/edge_books.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

namespace keyledger::edge_lease_test {

using namespace std::chrono_literals;

struct SetClock final : BootClock {
    BootTime time{1h};
    BootTime now() const override { return time; }
};

struct OneEdge {
    SetClock clock;
    SeededRandom random{1};
    bool is_foreign = false;
    EdgeLease lease{clock, random, [this](const FeedHead&) { return is_foreign; }};

    static EdgeAnswer grant(std::uint64_t seq) {
        return {.verdict = LeaseVerdict::granted, .head = {seq}, .ledger_seq = 50, .length = 1s};
    }
};

TEST_CASE_METHOD(OneEdge, "an edge's lease needs its head, and lasts as long as the leader says") {
    const auto asked = lease.renew();
    clock.time += 300ms;
    lease.answered(asked, grant(7));
    clock.time += 699ms;
    CHECK_FALSE(lease.is_current());
    CHECK(lease.lag() == 699ms);
    CHECK(lease.caught_up_with() == 0);
    lease.reached({7});
    CHECK(lease.is_current());
    CHECK(lease.lag() == 0ms);
    CHECK(lease.ledger_seq() == 50);
    CHECK(lease.caught_up_with() == asked.number);
    clock.time += 1ms;
    CHECK_FALSE(lease.is_current());
    CHECK(lease.age(lease.read_lease()) == 1s);
}

TEST_CASE_METHOD(OneEdge, "an edge uses no lease of another history") {
    lease.answered(lease.renew(), grant(7));
    is_foreign = true;
    lease.reached({9});
    CHECK_FALSE(lease.is_current());
    is_foreign = false;
    lease.answered(lease.renew(), grant(8));
    CHECK(lease.has_diverged());
    CHECK_FALSE(lease.is_current());
}

TEST_CASE_METHOD(OneEdge, "giving up a lease also ends it for a check that is running") {
    lease.answered(lease.renew(), grant(0));
    const ReadLease read = lease.read_lease();
    REQUIRE(lease.is_current(read));
    lease.give_up();
    CHECK_FALSE(lease.is_current(read));
}

struct OneLeader {
    static constexpr EdgeGroupId group{{1}};
    static constexpr EdgeRunId run{5, 1};
    BootTime now{1h};
    Edges edges;
    EdgeBooks books{LeaseSettings{}};
    std::uint64_t head = 0, tickets = 0;

    OneLeader() {
        edges.groups[group] = {.id = group, .workspaces = {"shop"}};
        edges.running[run.edge] = {.edge = run.edge, .boot = run.boot, .group = group};
        books.know(std::make_shared<const Edges>(edges), now);
        books.lead(now);
    }
    LeaseVerdict ask(LeaseStep step = LeaseStep::renew) {
        books.hear(run, {.step = step, .reached = {head}}, ++tickets, now);
        return books.verdict(run, books.confirm(books.begin_round()).contains(tickets));
    }
    EdgeWait revoke(std::string_view workspace = "shop") {
        books.know_head(group, ++head, now);
        return books.begin_wait(workspace, now);
    }
    bool is_over(const EdgeWait& wait) {
        books.settle(now);
        return books.is_over(wait, now);
    }
};

TEST_CASE_METHOD(OneLeader, "a change waits only for edges that hold its workspace and answer") {
    const EdgeWait wait = revoke();
    CHECK(is_over(revoke("other")));
    CHECK_FALSE(is_over(revoke("system")));
    CHECK_FALSE(is_over(wait));
    ask(LeaseStep::confirm);
    CHECK(is_over(wait));
    ask(LeaseStep::stop);
    CHECK(is_over(revoke()));
}

TEST_CASE_METHOD(OneLeader, "a light edge that stays late is slow, and returns if it keeps up") {
    for (int late = 0; late < 5; ++late) {
        REQUIRE(ask() == LeaseVerdict::granted);
        revoke();
        now += 1500ms;
    }
    CHECK(ask() == LeaseVerdict::slow);
    CHECK(books.statuses(now).at(run.edge).state == EdgeState::slow);
    now += 600ms;
    CHECK(is_over(revoke()));
    for (const BootTime end = now + 2 * LeaseBook::probation_time; now < end; now += 500ms) ask();
    CHECK(ask() == LeaseVerdict::granted);
}

TEST_CASE_METHOD(OneLeader, "a new leader counts an edge's silence from its election") {
    now += 10min;
    CHECK(books.silent_for(10min, now) == std::vector{run});
    books.follow();
    CHECK(books.silent_for(10min, now).empty());
    books.lead(now);
    CHECK(books.silent_for(10min, now + 9min).empty());
}

TEST_CASE_METHOD(OneLeader, "an edge that takes none of its leases is not current") {
    const auto ask_for_a_while = [this](std::initializer_list<LeaseStep> steps) {
        for (const BootTime end = now + 3s; now < end; now += 500ms)
            for (const LeaseStep step : steps)
                books.hear(run, {.step = step, .is_urgent = true}, ++tickets, now);
        return books.statuses(now).at(run.edge);
    };
    const EdgeStatus status = ask_for_a_while({LeaseStep::look, LeaseStep::renew});
    CHECK(status.state == EdgeState::slow);
    CHECK(status.renewals_fail);
    ask();
    CHECK(books.statuses(now).at(run.edge).state == EdgeState::current);
}

TEST_CASE_METHOD(OneLeader, "a silent edge is kept for the longest staleFor that it may know") {
    books.follow();
    books.know_stale_for([](const EdgeGroup&) { return Duration(1h); });
    books.know_stale_for([](const EdgeGroup&) { return Duration(15min); });
    books.lead(now);
    CHECK(books.silent_for(10min, now + 1h).empty());
    CHECK(books.silent_for(10min, now + 61min) == std::vector{run});
    ask();
    CHECK(books.silent_for(10min, now + 15min).empty());
    CHECK(books.silent_for(10min, now + 16min) == std::vector{run});
    CHECK(books.silent_for(20min, now + 16min).empty());
}

TEST_CASE("an edge with a wrong wall clock is never behind the leader's time") {
    const Timestamp leaders = system_clock().now() + GENERATE(-24h, 24h);
    EdgeClock clock(system_clock());
    const EdgeClock::Uptime answered = EdgeClock::uptime();
    clock.follow(answered - 200ms, leaders, leaders, answered);
    CHECK(clock.now() >= leaders + 200ms);
    CHECK(clock.now() < leaders + 1h);
}

TEST_CASE("a lease counts only as the ledger's key has signed it") {
    SeededRandom random(1);
    const SignerKey key = SignerKey::generate("log", random);
    const std::vector keys{key.verifier()};
    LeaseReply reply{.nonce = {1}, .group = {{2}}, .run = {3, 4}, .answer = OneEdge::grant(7)};
    const std::string text = lease_reply_text(reply);
    const auto open = [&](const SignerKey& signer) {
        return open_lease_reply(to_text(SignedNote{lease_reply_text(reply), {signer.sign(text)}}),
                                keys);
    };
    CHECK(open(key) == reply);
    CHECK_FALSE(open(SignerKey::generate("log", random)));
    reply.answer.length = 1h;
    CHECK_FALSE(open(key));
}

TEST_CASE("a lease request of another version, step or length is refused") {
    const LeaseRequest request{.nonce = {9}, .ask = {LeaseStep::renew, {7, {1}}, 80ms, true}};
    const std::string bytes = encode_lease_request(request);
    CHECK(decode_lease_request(bytes) == request);
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK_FALSE(decode_lease_request(bytes.substr(0, size)));
    CHECK_FALSE(decode_lease_request(bytes + "x"));
    CHECK_FALSE(decode_lease_request("\2" + bytes.substr(1)));
    CHECK_FALSE(decode_lease_request("\1\7" + bytes.substr(2)));
}

}  // namespace keyledger::edge_lease_test
