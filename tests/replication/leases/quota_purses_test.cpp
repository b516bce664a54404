// Nodes that spend leased quotas, as they see the ledger: late, and with words that are lost.

#include "replication/leases/quota_purses.hpp"

#include "ledger/stored/event_codec.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/test_boot_clock.hpp"

#include <catch2/catch.hpp>

#include <deque>
#include <map>
#include <memory>
#include <optional>

namespace keyledger::quota_purses_test {
namespace {

using namespace std::chrono_literals;

struct World {
    RandomHistory ledger{1};
    TestBootClock boot_clock;

    explicit World(QuotaLimit quota) {
        ledger.commit({asked(CreateWorkspace{document("leasing")})});
        CreateKey key = new_key(1, "leasing");
        key.settings.quota = quota;
        ledger.commit({asked(key)});
    }
    void advance(Duration by) {
        ledger.clock.advance(by);
        boot_clock.advance(by);
    }
    std::uint64_t remaining() const {
        const KeyEntry& key = *ledger.tables.find_key(key_id(1));
        return quota_leasable(*key.state().settings.quota, key.use(), ledger.clock.now());
    }
    void change(std::optional<QuotaLimit> quota) {
        ChangeKey command{.key = key_id(1),
                          .changed = 1U << static_cast<unsigned>(Setting::quota),
                          .settings = {}};
        command.settings.quota = quota;
        ledger.commit({asked(command)});
    }
};

class Node : public ReadLeaseHolder {
public:
    bool is_stale = false;
    ReadLease read_lease() const override { return {}; }
    bool is_current(ReadLease) const override { return !is_stale; }
    std::optional<Duration> age(ReadLease) const override { return {}; }

    Node(World& world, std::uint64_t id) : world_(world), id_(id) { start(); }

    // All that it held before is forgotten.
    void start() {
        boot_ += 1;
        words_.clear();
        const LedgerStarted started{.node = id_, .boot = boot_, .version = "1"};
        world_.ledger.commit({asked(RecordStart{started})});
        tables_ = std::make_unique<Tables>();
        tables_->set_own_run({id_, boot_});
        purses_ = std::make_unique<QuotaPurses>(world_.boot_clock);
        purses_->watch(this);
        show(UINT64_MAX);
    }
    // So many more events.
    void show(std::uint64_t events) {
        for (; events > 0 && tables_->next_seq() < world_.ledger.log.next_seq(); --events) {
            const auto stored = world_.ledger.log.read(tables_->next_seq());
            tables_->apply(*decode(stored->leaf, stored->personal), leaf_hash(stored->leaf));
        }
        tables_->publish();
    }
    void tend() {
        for (Command& word : purses_->tend(*tables_, world_.ledger.clock.now()))
            words_.push_back(std::move(word));
    }
    // The oldest word; without an answer it is said again.
    void say(bool is_answered = true) {
        if (words_.empty()) return;
        world_.ledger.commit({asked(words_.front())});
        if (!is_answered) return;
        const auto* lease = get_if<LeaseQuota>(&words_.front());
        purses_->said(lease ? lease->key : get<ReturnQuota>(words_.front()).key);
        words_.pop_front();
    }
    void say_all() {
        while (!words_.empty()) say();
        show(UINT64_MAX);
    }
    void stop() {
        for (Command& word : purses_->close(*tables_)) words_.push_back(std::move(word));
        say_all();
    }
    std::optional<std::uint64_t> pay(std::uint64_t cost = 1) {
        const KeyEntry& key = *tables_->find_key(key_id(1));
        const KeyState state = key.state();
        if (!state.settings.quota) return {};
        return purses_->pay(key, state, cost, world_.ledger.clock.now());
    }
    // Asks for a lease as checks make it do, and gets it.
    void lease(std::uint64_t demand) {
        for (std::uint64_t i = 0; i < demand; ++i) pay();
        tend();
        say_all();
        tend();
    }

private:
    World& world_;
    const std::uint64_t id_;
    std::uint64_t boot_ = 0;
    std::unique_ptr<Tables> tables_;
    std::unique_ptr<QuotaPurses> purses_;
    std::deque<Command> words_;
};

const QuotaLimit thousand{.limit = 1000, .window = {}, .lease = true};
const QuotaLimit million{.limit = 1'000'000, .window = {}, .lease = true};

}  // namespace

TEST_CASE("checks are paid from a lease once they have shown that they want one") {
    World world(million);
    Node node(world, 7);
    CHECK(!node.pay());
    node.lease(20);
    CHECK(world.remaining() == million.limit - 42);
    for (std::uint64_t left = 42; left > 0; --left) REQUIRE(node.pay() == left - 1);
    CHECK(!node.pay());
    CHECK(world.remaining() == million.limit - 42);
    node.stop();
    CHECK(world.remaining() == million.limit - 42);
}

TEST_CASE("a slow key is leased from its first check on, until a minute after its last") {
    const int seconds_apart = GENERATE(1, 15);
    World world(thousand);
    Node node(world, 7);
    node.lease(1);
    const auto idle = [&](int seconds) {
        for (int i = 0; i < seconds; ++i) {
            world.advance(1s);
            node.lease(0);
        }
    };
    idle(50);
    for (int i = 0; i < 30; ++i) {
        REQUIRE(node.pay());
        idle(seconds_apart);
    }
    idle(60);
    CHECK(world.remaining() == 970);
}

TEST_CASE("idle holders return their units when the quota runs low") {
    World world(thousand);
    std::deque<Node> nodes;
    for (std::uint64_t id = 1; id <= 10; ++id) nodes.emplace_back(world, id).lease(1);
    REQUIRE(world.remaining() == 900);
    world.ledger.commit({asked(use_of(digest_of(1), 900))});
    world.advance(250ms);
    for (Node& node : nodes) node.show(UINT64_MAX);
    for (Node& node : nodes) node.lease(0);
    CHECK(world.remaining() == 100);
}

TEST_CASE("a holder stops at nine tenths of its time, counted from before it asked") {
    World world(thousand);
    Node node(world, 7);
    for (int i = 0; i < 20; ++i) node.pay();
    node.tend();
    world.advance(500ms);
    node.say_all();
    node.tend();
    CHECK(node.pay());
    world.advance(53'499ms);
    CHECK(node.pay());
    world.advance(1ms);
    CHECK(!node.pay());
    node.tend();
    node.say_all();
    CHECK(world.remaining() == 998);
}

TEST_CASE("a large lease is given back when its checks stop, unless its holder is stale") {
    World world(million);
    Node node(world, 7);
    node.lease(60);
    node.is_stale = true;
    world.advance(10min);
    node.lease(0);
    CHECK(node.pay() == 119U);
    node.is_stale = false;
    node.lease(0);
    CHECK(world.remaining() == million.limit - 1);
    node.lease(60);
    CHECK(world.remaining() < million.limit - 100);
    world.advance(1s);
    node.tend();
    world.advance(1s);
    node.lease(0);
    CHECK(world.remaining() == million.limit - 1);
}

TEST_CASE("a change of windows loses no unit, even while an ask is on its way") {
    World world(thousand);
    Node node(world, 7);
    node.lease(20);
    REQUIRE(node.pay(8) == 2U);
    node.tend();
    world.change(QuotaLimit{.limit = 1000, .window = 24h, .lease = true});
    world.change(QuotaLimit{.limit = 1000, .window = 48h, .lease = true});
    node.say_all();
    node.tend();
    node.say(false);
    node.stop();
    CHECK(world.remaining() == 992);
}

TEST_CASE("a lease is not spent for a key that has changed") {
    World world(thousand);
    Node node(world, 7);
    node.lease(20);
    world.change(QuotaLimit{.limit = 1001, .window = {}, .lease = true});
    CHECK(node.pay());
    node.show(UINT64_MAX);
    CHECK(!node.pay());
    node.tend();
    node.say_all();
    CHECK(world.remaining() == 1000);
}

TEST_CASE("a lease that was given back before it was seen is not spent") {
    World world(thousand);
    Node node(world, 7);
    for (int i = 0; i < 20; ++i) node.pay();
    node.tend();
    node.say();
    world.advance(2s);  // the lease is in the ledger, and not shown
    node.tend();
    node.stop();
    CHECK(world.remaining() == 1000);
    CHECK(!node.pay());
    node.tend();
    CHECK(!node.pay());
}

TEST_CASE("a node that ends without a word leaves its units spent, and never overshoots") {
    World world(thousand);
    Node node(world, 7);
    node.lease(50);
    const std::uint64_t left = world.remaining();
    CHECK(left < 1000);
    CHECK(node.pay());
    node.start();
    CHECK(!node.pay());
    node.stop();
    CHECK(world.remaining() == left);
}

// Every accepted check is held to the limit of the moment at which it is accepted.
TEST_CASE("no schedule overshoots a quota, and without a crash all of it comes back") {
    const std::uint64_t seed = test_seed() + GENERATE(range(0U, budget(12U, 500U)));
    INFO(seed);
    std::mt19937_64 engine(seed);
    const auto up_to = [&](std::uint64_t most) { return draw<std::uint64_t>(engine, 0, most); };
    QuotaLimit quota = thousand;
    if (seed % 2 == 1) quota.window = 30s;
    World world(quota);
    std::deque<Node> nodes;
    for (std::uint64_t id = 1; id <= 3; ++id) nodes.emplace_back(world, id);
    std::map<std::int64_t, std::uint64_t> spent;  // by window
    bool is_lost = false;
    const auto accepted = [&](std::uint64_t cost) {
        const Timestamp now = world.ledger.clock.now();
        std::uint64_t& sum = spent[quota.window ? window_index(now, *quota.window) : 0];
        sum += cost;
        REQUIRE((cost == 0 || sum <= quota.limit));
    };
    for (int step = 0; step < 3000; ++step) {
        Node& node = nodes[up_to(2)];
        switch (up_to(seed % 3 == 0 ? 60 : 57)) {
            case 0:
            case 1:
            case 2:
            case 3:
                node.tend();
                break;
            case 4:
            case 5:
            case 6:
                node.say(up_to(3) > 0);
                break;
            case 7:
            case 8:
            case 9:
            case 10:
                node.show(up_to(4));
                break;
            case 11:
            case 12:
                world.advance(Duration(static_cast<std::int64_t>(up_to(400))));
                break;
            case 13:
                if (up_to(9) == 0)
                    world.advance(Duration(static_cast<std::int64_t>(up_to(40'000))));
                break;
            case 14: {
                UseKey use = use_of(digest_of(1), up_to(5));
                const std::uint64_t before = world.remaining();
                world.ledger.commit({asked(use)});
                accepted(before - world.remaining());
                break;
            }
            case 58:
                node.start();
                is_lost = true;
                break;
            case 59:
            case 60: {
                // Answered once all nodes show it.
                if (up_to(9) > 0) break;
                if (up_to(1) == 0) {
                    world.change(std::nullopt);
                    spent.clear();
                }
                quota.limit = 1000 + up_to(500);
                world.change(quota);
                for (Node& each : nodes) each.show(UINT64_MAX);
                is_lost = true;
                break;
            }
            default: {
                const std::uint64_t cost = up_to(3);
                if (up_to(99) == 0) node.is_stale = up_to(3) == 0;
                if (const auto held = node.pay(cost)) {
                    accepted(cost);
                    REQUIRE(*held + cost <= quota.limit / 100);
                }
            }
        }
    }
    for (Node& node : nodes) node.stop();
    const std::int64_t window =
        quota.window ? window_index(world.ledger.clock.now(), *quota.window) : 0;
    if (!is_lost) CHECK(world.remaining() == quota.limit - spent[window]);
}

}  // namespace keyledger::quota_purses_test
