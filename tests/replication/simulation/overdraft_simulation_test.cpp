// Full nodes and light edges spend one overdraft each, while reports and balances come late, twice
// or never.

#include "ledger/stored/event_codec.hpp"
#include "replication/edges/balance_sync.hpp"
#include "replication/sequencer/use_batcher.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <deque>
#include <map>
#include <memory>

namespace keyledger::overdraft_simulation_test {
namespace {

using namespace std::chrono_literals;

constexpr std::uint8_t customers = 3;

struct World {
    RandomHistory ledger{1};
    EdgeGroup group;
    const QuotaLimit quota;
    // By customer and window.
    std::map<std::pair<std::uint8_t, std::int64_t>, std::uint64_t> allowed;

    explicit World(QuotaLimit limit) : quota(std::move(limit)) {
        group.workspaces = {"paying"};
        ledger.commit({asked(CreateWorkspace{document("paying")})});
        for (std::uint8_t customer = 1; customer <= customers; ++customer) {
            CreateKey key = new_key(customer, "paying");
            key.settings.quota = quota;
            ledger.commit({asked(key)});
        }
    }
    Timestamp now() const { return ledger.clock.now(); }
    std::uint64_t& allowed_now(std::uint8_t customer) {
        return allowed[{customer, window_number(quota, now(), 0)}];
    }
    std::int64_t remaining(std::uint8_t customer) const {
        return quota_remaining(quota, ledger.tables.find_key(key_id(customer))->use(), now());
    }
};

class Node {
public:
    Node(World& world, std::uint64_t id, bool is_light) : world_(world), id_(id) {
        const LedgerStarted started{
            .node = id, .boot = 1, .version = version_with_format("1", ledger_format_newest)};
        world.ledger.commit({asked(RecordStart{started})});
        tables_.set_own_run({id, 1});
        apply(UINT64_MAX);
        if (is_light) sync_.emplace(tables_);
    }

    Payment::Kind check(std::uint8_t customer, std::uint64_t cost, bool is_connected) {
        const KeyEntry& key = *tables_.find_key(key_id(customer));
        std::array payers{Payer{&key, &world_.quota, nullptr, static_cast<std::int64_t>(cost)}};
        CountedUse use;
        use.key = &key;
        use.secret_version = 1;
        use.spends = true;
        use.cost = cost;
        use.time = world_.now();
        const Payment::Kind kind =
            uses_->count_if_paid(0, use, payers, is_connected ? &tables_.balances() : nullptr).kind;
        std::uint64_t& allowed = world_.allowed_now(customer);
        if (kind == Payment::Kind::used_up) REQUIRE(allowed + cost > world_.quota.limit);
        if (kind == Payment::Kind::paid) allowed += cost;
        if (kind >= Payment::Kind::running_out && is_connected) {
            const std::int64_t before = world_.remaining(customer);
            world_.ledger.commit({asked(use_of(digest_of(customer), cost))});
            allowed += static_cast<std::uint64_t>(before - world_.remaining(customer));
        }
        return kind;
    }

    void report() {
        const bool seals = !uses_->overdrafts().is_sealed();
        std::vector<UseRow> rows = uses_->take();
        if (!rows.empty()) spool_.push_back({{id_, 1, ++reports_}, std::move(rows)});
        if (seals) sealed_report_ = reports_;
    }
    void deliver(bool is_answered) {
        if (spool_.empty()) return;
        world_.ledger.commit({asked(spool_.front())});
        if (is_answered) confirmed_at_ = world_.ledger.tables.applied();
    }
    // A light edge takes the answer to its last request, and sends the next one to `voter`.
    void hear(const Tables& voter, std::uint64_t most) {
        if (sync_) {
            if (auto page = decode_balance_page(answer_)) sync_->take(*page, world_.now());
            const auto request = decode_balance_request(encode_balances(sync_->request()));
            answer_ =
                encode_balances(list_balances(voter, world_.group, *request, world_.now(), most));
        } else {
            apply(most);
        }
        if (confirmed_at_ != 0 &&
            (sync_ ? sync_->shows(confirmed_at_) : tables_.applied() >= confirmed_at_)) {
            spool_.pop_front();
            confirmed_at_ = 0;
        }
        if (reports_ - spool_.size() >= sealed_report_) uses_->overdrafts().settle();
    }
    void restart() {
        report();
        uses_ = std::make_unique<UseBatcher>(1, UsageDetail::folded);
        for (const RecordUses& left : spool_)
            uses_->overdrafts().recover(tables_, left.rows, world_.now());
    }
    void catch_up() {
        report();
        do {
            deliver(true);
            for (int i = 0; i < 2; ++i) hear(world_.ledger.tables, balance_page_keys_max);
        } while (!spool_.empty());
    }
    const Tables& tables() const { return tables_; }

private:
    void apply(std::uint64_t events) {
        for (; events > 0 && tables_.next_seq() < world_.ledger.log.next_seq(); --events) {
            const auto stored = world_.ledger.log.read(tables_.next_seq());
            tables_.apply(*decode(stored->leaf, stored->personal), leaf_hash(stored->leaf));
        }
        tables_.publish();
    }

    World& world_;
    const std::uint64_t id_;
    Tables tables_;
    std::optional<BalanceSync> sync_;
    std::string answer_;
    std::unique_ptr<UseBatcher> uses_ = std::make_unique<UseBatcher>(1, UsageDetail::folded);
    std::deque<RecordUses> spool_;
    std::uint64_t reports_ = 0, sealed_report_ = 0, confirmed_at_ = 0;
};

// The first two are full nodes.
std::deque<Node> four_nodes(World& world) {
    std::deque<Node> nodes;
    for (std::uint64_t i = 0; i < 4; ++i) nodes.emplace_back(world, 10 + i, i >= 2);
    return nodes;
}

}  // namespace

TEST_CASE("no schedule exceeds the limit plus one overdraft a node, and every unit is charged") {
    const std::uint64_t seed = test_seed() + GENERATE(range(0U, budget(12U, 500U)));
    INFO(seed);
    std::mt19937_64 engine(seed);
    const auto up_to = [&](std::uint64_t most) { return draw<std::uint64_t>(engine, 0, most); };
    QuotaLimit quota{.limit = 60, .window = {}, .overdraft = 1 + up_to(9)};
    if (seed % 2 == 1) quota.window = 20s;
    World world(quota);
    std::deque<Node> nodes = four_nodes(world);
    for (int step = 0; step < 1500; ++step) {
        Node& node = nodes[up_to(3)];
        const std::uint64_t action = up_to(30);
        if (action < 2) {
            node.report();
        } else if (action < 6) {
            node.deliver(up_to(3) > 0);
        } else if (action < 16) {
            node.hear(up_to(1) == 0 ? world.ledger.tables : nodes[up_to(1)].tables(), 1 + up_to(5));
        } else if (action < 18) {
            world.ledger.clock.advance(Duration(static_cast<std::int64_t>(up_to(900))));
        } else if (action == 18) {
            node.restart();
        } else {
            const auto customer = static_cast<std::uint8_t>(1 + up_to(customers - 1));
            node.check(customer, 1 + up_to(2), up_to(2) == 0);
            REQUIRE(world.allowed_now(customer) <= quota.limit + nodes.size() * quota.overdraft);
        }
    }
    for (Node& node : nodes) node.catch_up();
    for (Node& node : nodes) {
        node.catch_up();
        for (std::uint8_t customer = 1; customer <= customers; ++customer) {
            const KeyUse use = node.tables().find_key(key_id(customer))->use();
            CHECK(quota_remaining(quota, use, world.now()) ==
                  60 - static_cast<std::int64_t>(world.allowed_now(customer)));
        }
    }
}

TEST_CASE("steady traffic on connected nodes stops at the limit, and waits only near it") {
    const int ticks_apart = GENERATE(1, 5, 40);
    World world({.limit = 400, .window = {}, .overdraft = 20});
    std::deque<Node> nodes = four_nodes(world);
    std::size_t checks = 0, asked_early = 0;
    for (int tick = 0; checks < 450; ++tick) {
        world.ledger.clock.advance(100ms);
        if (tick % 10 < 8 && tick % 2 == 0)
            nodes[static_cast<std::size_t>(tick % 10 / 2)].catch_up();
        if (tick % ticks_apart != 0) continue;
        const Payment::Kind kind = nodes[checks++ % nodes.size()].check(1, 1, true);
        if (kind != Payment::Kind::paid && checks < 280) asked_early += 1;
    }
    CHECK(world.allowed_now(1) == 400);
    CHECK(asked_early == 0);
}

TEST_CASE("a busy voter still lists each hundredth of a limit, and the whole last overdraft") {
    World world({.limit = 1'000'000, .window = {}, .overdraft = 100});
    const KeyEntry& key = *world.ledger.tables.find_key(key_id(1));
    BalanceWatch watch;
    std::uint64_t seq = 0;
    const auto is_listed = [&](std::uint64_t spent, std::uint64_t cost) {
        KeyUse before, after;
        before.quota_spent = spent;
        after.quota_spent = spent + cost;
        watch.note_spending(key, key.state(), {}, before, after, ++seq, world.now());
        return !watch.changes_after({.seq = seq}, 1).keys.empty();
    };
    for (std::size_t i = 0; i < BalanceWatch::small_changes_max; ++i) REQUIRE(is_listed(i, 1));
    CHECK(!is_listed(3000, 1));
    CHECK(is_listed(999'950, 1));
    CHECK(is_listed(3000, 10'001));
    CHECK(watch.changes_after({}, 10).keys.size() == 1);
}

TEST_CASE("damaged lists of balances are refused or harmless") {
    World world({.limit = 60, .window = {}, .overdraft = 5});
    world.ledger.commit({asked(use_of(digest_of(1), 3)), asked(use_of(digest_of(2), 4))});
    const std::string whole =
        encode_balances(list_balances(world.ledger.tables, world.group, {}, world.now(), 1));
    REQUIRE(decode_balance_page(whole)->counts.size() == 1);
    CHECK(list_balances(world.ledger.tables, EdgeGroup{}, {.keys = {key_id(1)}}, world.now())
              .counts.empty());
    for (std::size_t size = 0; size < whole.size(); ++size)
        CHECK(!decode_balance_page(whole.substr(0, size)));
    std::mt19937_64 engine(test_seed());
    for (int i = 0; i < 2000; ++i) {
        std::string bytes = whole;
        bytes[engine() % bytes.size()] = static_cast<char>(engine());
        if (const auto page = decode_balance_page(bytes))
            REQUIRE(encode_balances(*page).size() <= bytes.size());
    }
}

}  // namespace keyledger::overdraft_simulation_test
