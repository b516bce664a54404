// Commands that wait while another thread reads past usage for them.

#include "ledger/log/memory_log.hpp"
#include "ledger/log/read_watch.hpp"
#include "replication/commit/readings.hpp"
#include "replication/sequencer/history_readers.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tests/support/forwarding_log.hpp"
#include "tests/support/limit_commands.hpp"
#include "tests/support/running_sequencer.hpp"

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch.hpp>

#include <atomic>
#include <chrono>
#include <deque>
#include <future>
#include <thread>

namespace keyledger::parked_commands_test { namespace {

using namespace std::chrono_literals;

// Holds or fails the reads of all threads but the test's own, which is the ledger's.
class GatedLog final : public ForwardingLog {
public:
    using ForwardingLog::ForwardingLog;

    void rows(Family family, std::string_view from, std::string_view until,
              const std::function<bool(std::string_view, std::string_view)>& visit) const override {
        if (std::this_thread::get_id() == ledger_thread_) {
            if (family == Family::usage) ++usage_reads_by_ledger;
        } else if (fails) {
            return ReadWatch::note({"a block is damaged"});
        } else if (holds_next.exchange(false)) {
            released_.wait();
        }
        ForwardingLog::rows(family, from, until, visit);
    }
    std::optional<StoredEvent> read(std::uint64_t seq) const override {
        ++events_read;
        return ForwardingLog::read(seq);
    }
    void release() {
        if (!std::exchange(is_released_, true)) release_.set_value();
    }

    mutable std::atomic<bool> holds_next{false}, fails{false};
    mutable std::atomic<int> events_read{0};
    mutable int usage_reads_by_ledger = 0;

private:
    std::thread::id ledger_thread_ = std::this_thread::get_id();
    std::promise<void> release_;
    std::future<void> released_ = release_.get_future();
    bool is_released_ = false;
};

SetCustomer on_plan(std::string owner, std::string plan) {
    SetCustomer command{"acme", std::move(owner), bit_of(Setting::plan)};
    command.settings.plan = std::move(plan);
    return command;
}

constexpr std::uint32_t anns_key = 2, bobs_key = 3;

// Ann and Bob are on a daily plan, and each used 100 units yesterday.
struct Shop {
    explicit Shop(std::size_t queue_max = 1000) {
        fill(log, clock);
        node.emplace(
            log, clock,
            SequencerSettings{.queue_max = queue_max, .flush_interval = 24h, .history_threads = 1});
        REQUIRE(node->run_until([this] { return node->started; }));
        commit(RaiseFormat{ledger_format_newest});
        commit(CreatePlan{"acme", "daily", terms(CalendarUnit::day)});
        commit(CreatePlan{"acme", "yearly", terms(CalendarUnit::year)});
        for (const std::uint32_t number : {anns_key, bobs_key}) {
            CreateKey key = new_key(number);
            key.settings.owner = number == anns_key ? "ann" : "bob";
            commit(on_plan(key.settings.owner, "daily"));
            commit(key);
            commit(check_of(number, 100));
        }
        clock.advance(24h);
        log.usage_reads_by_ledger = 0;
    }
    Shop(const Shop&) = delete;
    Shop& operator=(const Shop&) = delete;
    ~Shop() { log.release(); }

    static constexpr std::int64_t limit = 1'000'000;
    static PlanTerms terms(CalendarUnit unit) {
        return {.name = "Plan", .quota = calendar_quota(limit, unit)};
    }

    Receipt commit(Command command) { return node->receipt_of(asked(std::move(command))); }
    // What the key's customer has used of its quota after a check.
    std::int64_t used(std::uint32_t key, std::uint64_t cost = 0) {
        return limit - commit(check_of(key, cost)).use.remaining(Limit::account_quota);
    }
    void wait_until_held() {
        REQUIRE(node->run_until([this] { return !log.holds_next; }));
    }
    Answer held(Submission submission) {
        log.holds_next = true;
        Answer answer = node->submit(std::move(submission));
        wait_until_held();
        return answer;
    }
    Submitted result_of(const Answer& answer) {
        REQUIRE(node->run_until([&] { return answer->has_value(); }));
        return **answer;
    }
    Receipt released(const Answer& answer) {
        CHECK_FALSE(answer->has_value());
        log.release();
        return std::get<Receipt>(result_of(answer));
    }
    void make_anns_next_plan_due() {
        SetCustomer command{"acme", "ann", bit_of(Setting::next_plan)};
        command.settings.next_plan = "yearly";
        commit(command);
        clock.advance(31 * 24h);
    }
    Answer send(const CheckBatch& batch) {
        auto answer = std::make_shared<std::optional<Submitted>>();
        boost::asio::co_spawn(
            node->context, node->sequencer->submit_checks(sent.emplace_back(batch)),
            [answer](const std::exception_ptr&, Submitted result) { *answer = std::move(result); });
        return answer;
    }
    std::vector<EdgeVerdict> check_both() {
        const Answer answer =
            send({.tag = {0, ++batches}, .uses = {check_of(anns_key, 1), check_of(bobs_key, 1)}});
        return std::get<Receipt>(result_of(answer)).checks.verdicts;
    }
    EdgeVerdict check_until_anns_is_decided() {
        EdgeVerdict verdict;
        REQUIRE(node->run_until([&] {
            verdict = check_both().front();
            return verdict.kind == VerdictKind::decided;
        }));
        return verdict;
    }

    MemoryLog stored;
    GatedLog log{stored};
    TestClock clock{std::chrono::sys_days(2027y / 3 / 10) + 12h};
    std::deque<CheckBatch> sent;
    std::optional<RunningSequencer> node;
    std::uint64_t batches = 0;
};

TEST_CASE("checks and refunds commit while a change of plan is read, and it counts them") {
    Shop shop;
    const Answer change = shop.held(asked(on_plan("ann", "yearly")));
    CHECK(shop.used(bobs_key, 5) == 5);
    CHECK(shop.used(anns_key, 30) == 30);
    shop.commit(RefundKey{key_id(anns_key), 10});
    CHECK(shop.used(anns_key) == 20);
    shop.released(change);
    CHECK(shop.used(anns_key) == 120);
    CHECK(shop.log.usage_reads_by_ledger == 0);
}

TEST_CASE("a plan's edit gets through although every batch has a check of its customer") {
    Shop shop;
    const Answer edit =
        shop.node->submit(asked(ChangePlan{"acme", "daily", Shop::terms(CalendarUnit::year), 1}));
    std::int64_t checks = 0;
    REQUIRE(shop.node->run_until([&] {
        shop.used(anns_key, 1);
        ++checks;
        return edit->has_value();
    }));
    CHECK(shop.used(anns_key) == 100 + checks);
    CHECK(shop.used(bobs_key) == 100);
    CHECK(shop.log.usage_reads_by_ledger == 0);
}

TEST_CASE("a waiting change of plan doesn't undo a later change or closing") {
    Shop shop;
    const Tables& tables = shop.node->tables;
    const KeyEntry& ann = *tables.find_customer(tables.workspace("acme"), "ann");
    const bool closes = GENERATE(false, true);
    const Answer first = shop.held(asked(on_plan("ann", "yearly")));
    const Answer second =
        shop.node->submit(closes ? asked(CloseAccount{ann.id}) : asked(on_plan("ann", "daily")));
    shop.commit(on_plan("bob", "daily"));
    CHECK(shop.used(anns_key, 5) == 5);
    const Receipt later = shop.released(second);
    CHECK(std::get<Receipt>(shop.result_of(first)).seq < later.seq);
    const KeyState state = ann.state();
    CHECK(state.is_closed() == closes);
    if (!closes) CHECK(state.settings.plan == "daily");
}

TEST_CASE("readers take later rounds first, and equal ones in order") {
    std::promise<void> queued, done;
    const std::future<void> all_queued = queued.get_future(), all_done = done.get_future();
    std::string order;
    HistoryReaders readers(1);
    readers.run(ReadLane::refunds, 3, [&] { all_queued.wait(); });
    readers.run(ReadLane::refunds, 1, [&] { order += 'b'; });
    readers.run(ReadLane::refunds, 1, [&] { order += 'c'; });
    readers.run(ReadLane::refunds, 2, [&] { order += 'a'; });
    readers.run(ReadLane::refunds, 0, [&] { done.set_value(); });
    queued.set_value();
    all_done.wait();
    CHECK(order == "abc");
}

TEST_CASE("a plan's edit recounts a customer who joined it in the same batch") {
    Shop shop;
    shop.commit(CreatePlan{"acme", "other", Shop::terms(CalendarUnit::day)});
    shop.used(anns_key, 5);
    SeededRandom random(2);
    BatchBuilder builder(shop.log, shop.node->tables, shop.clock, random);
    builder.clear();
    const ChangePlan edit{"acme", "other", Shop::terms(CalendarUnit::year), 1};
    REQUIRE(builder.add(asked(on_plan("ann", "other"))).has_value());
    REQUIRE(builder.add(asked(edit)).has_value());
    const PendingView& view = builder.growing().view();
    const KeyUse use = view.use(view.customer("acme", "ann")->id);
    CHECK(use.quota_spent == 105);
}

TEST_CASE("a refund that is repeated while it waits counts once") {
    Shop shop;
    shop.used(anns_key, 50);
    Submission refund = asked(RefundKey{key_id(anns_key), 10});
    refund.idempotency = Idempotency{.slot = sha256("refund")};
    const Answer first = shop.held(refund), second = shop.node->submit(refund);
    shop.node->run_ready();
    const Receipt one = shop.released(first), other = std::get<Receipt>(shop.result_of(second));
    CHECK(one.replayed != other.replayed);
    CHECK(shop.used(anns_key) == 40);
}

TEST_CASE("simultaneous refunds take each unit once") {
    Shop shop;
    for (int i = 0; i < 40; ++i) {
        shop.clock.advance(24h);
        shop.used(anns_key, 5);
    }
    std::vector<Answer> refunds(70);
    for (Answer& one : refunds) one = shop.node->submit(asked(RefundKey{key_id(anns_key), 5}));
    std::uint64_t refunded = 0;
    for (const Answer& one : refunds) {
        const std::uint64_t seq = std::get<Receipt>(shop.result_of(one)).first_seq;
        refunded += get<KeysUsed>(events_of(shop.log, seq).at(0).body).rows.at(0).refunded;
    }
    CHECK(refunded == 300);
    CHECK(shop.log.usage_reads_by_ledger == 0);
}

TEST_CASE("a run of refunds doesn't read the earlier ones again and again") {
    constexpr int refunds = 200;
    Shop shop;
    std::vector<ShownCheck> checks;
    for (int i = 0; i < refunds + 50; ++i) {
        shop.clock.advance(2ms);
        checks.push_back({shop.commit(check_of(anns_key, 1)).time});
    }
    const bool has_receipts = GENERATE(false, true);
    shop.log.events_read = 0;
    for (std::size_t i = 0; i < refunds; ++i) {
        RefundKey refund{key_id(anns_key), 1};
        if (has_receipts) refund.receipt = checks[i];
        shop.commit(refund);
    }
    CHECK(shop.log.events_read < 20 * refunds);
    CHECK(shop.used(anns_key) == 50);
}

TEST_CASE("paying a debt reads only the rows where the payment ends") {
    constexpr int charges = 600;
    Shop shop;
    shop.used(anns_key, Shop::limit);
    for (int i = 0; i < charges; ++i) {
        shop.clock.advance(1min);
        shop.commit(ChargeKey{key_id(anns_key), 2});
    }
    const Tables& tables = shop.node->tables;
    const KeyId ann = tables.find_customer(tables.workspace("acme"), "ann")->id;
    const std::uint64_t credits = GENERATE(501U, 1200U);
    shop.log.events_read = 0;
    const Receipt paid = shop.commit(CreditKey{ann, credits});
    CHECK(shop.log.events_read < charges);
    std::int64_t from_credits = 0;
    for (const Event& event : events_of(shop.log, paid.first_seq))
        if (const auto* used = get_if<KeysUsed>(&event.body))
            for (const UseRow& row : used->rows) from_credits += row.billed->from_credits;
    CHECK(from_credits == static_cast<std::int64_t>(credits));
}

TEST_CASE("a refund that was dropped takes nothing from the next") {
    Shop shop;
    shop.used(anns_key, 50);
    shop.commit(RefundKey{key_id(anns_key), 10});
    shop.node->commits.outcome = CommitOutcome::dropped;
    const Submitted dropped = shop.node->ask(asked(RefundKey{key_id(anns_key), 40}));
    CHECK(std::holds_alternative<Unavailable>(dropped));
    shop.node->commits.outcome = CommitOutcome::committed;
    shop.used(bobs_key, 1);
    shop.commit(RefundKey{key_id(anns_key), 40});
    CHECK(shop.used(anns_key) == 0);
}

TEST_CASE("a key that moves during the read leaves its units with the account that paid") {
    Shop shop;
    shop.commit(account_with(8, calendar_quota(Shop::limit, CalendarUnit::day)));
    shop.commit(account_with(9, calendar_quota(Shop::limit, CalendarUnit::day)));
    shop.commit(key_with(4, {}, key_id(8)));
    shop.commit(key_with(5, {}, key_id(9)));
    shop.used(4, 50);
    shop.used(5, 70);
    const Answer refund = shop.held(asked(RefundKey{key_id(4), 50}));
    shop.commit(set_account(4, key_id(9)));
    shop.used(4, 3);
    shop.released(refund);
    CHECK(shop.used(5) == 70);
}

TEST_CASE("a removal of details during the read makes it start again") {
    Shop shop;
    Readings readings;
    const UnitsQuestion question{.key = key_id(anns_key)};
    const std::uint64_t end = shop.log.next_seq();
    CHECK_FALSE(readings.ask(question));
    readings.read(shop.log, shop.node->tables, end);
    CHECK(readings.ask(question).value().units == 100);
    Event removal;
    removal.envelope.seq = end;
    removal.body = DetailsRemoved{};
    readings.catch_up(end + 1, [&](std::uint64_t) { return &removal; });
    CHECK_FALSE(readings.ask(question));
}

TEST_CASE("a check that waits for its next plan takes one place in its rate window") {
    Shop shop;
    ChangeKey limited = change_of(anns_key, Setting::rate_limit);
    limited.settings.rate_limit = RateLimit{1, 1h};
    shop.commit(limited);
    shop.make_anns_next_plan_due();
    const Answer before = shop.node->submit(asked(check_of(bobs_key, 2)));
    const Answer check = shop.held(asked(check_of(anns_key, 1)));
    CHECK(std::holds_alternative<Receipt>(shop.result_of(before)));
    CHECK(shop.used(bobs_key, 5) == 7);
    const UseVerdict verdict = shop.released(check).use;
    CHECK(verdict.outcome == Outcome::valid);
    CHECK(verdict.remaining(Limit::account_quota) == Shop::limit - 101);
}

TEST_CASE("a due plan leaves only its customer's checks of a batch undecided") {
    Shop shop;
    shop.make_anns_next_plan_due();
    shop.log.holds_next = true;
    for (int i = 0; i < 2; ++i) {
        const std::vector<EdgeVerdict> verdicts = shop.check_both();
        CHECK(verdicts[0].kind == VerdictKind::undecided);
        CHECK(verdicts[1].is_charged());
        shop.wait_until_held();
    }
    shop.log.release();
    CHECK(shop.check_until_anns_is_decided().use.remaining(Limit::account_quota) ==
          Shop::limit - 101);
    CHECK(shop.log.usage_reads_by_ledger == 0);
}

TEST_CASE("a debtor's withdrawn check waits for its read, and the others count once") {
    Shop shop;
    shop.used(bobs_key, 20);
    const Answer checks =
        shop.send({.tag = {0, 1}, .uses = {check_of(bobs_key, 3), check_of(anns_key, 7)}});
    const std::uint64_t event = std::get<Receipt>(shop.result_of(checks)).checks.event;
    shop.commit(ChargeKey{key_id(anns_key), Shop::limit - 5});
    CheckBatch batch{.tag = {0, 2}, .uses = {}};
    batch.withdrawals = {{{0, 1}, event, 0}, {{0, 1}, event, 1}};
    shop.log.holds_next = true;
    const Answer withdrawn = shop.send(batch);
    shop.wait_until_held();
    CHECK(shop.used(bobs_key) == 20);
    shop.released(withdrawn);
    CHECK(shop.used(bobs_key) == 20);
    CHECK(shop.used(anns_key) == Shop::limit - 5);
    CHECK(shop.log.usage_reads_by_ledger == 0);
}

TEST_CASE("a lease returns although a read fails, but then pays no debt") {
    Shop shop;
    PlanTerms leased = Shop::terms(CalendarUnit::day);
    leased.quota->lease = true;
    shop.commit(ChangePlan{"acme", "daily", leased, 1});
    const Tables& tables = shop.node->tables;
    const KeyEntry& ann = *tables.find_customer(tables.workspace("acme"), "ann");
    const LeaseTag holder{RunningSequencer::node, tables.own_run().boot, 1};
    REQUIRE(shop.commit(LeaseQuota{ann.id, holder, 100}).events == 1);
    shop.commit(ChargeKey{key_id(anns_key), Shop::limit - 90});
    const bool fails = GENERATE(false, true);
    shop.log.fails = fails;
    shop.commit(ReturnQuota{ann.id, holder, 30});
    CHECK(ann.use().credits == (fails ? -10 : 0));
    CHECK(shop.used(anns_key) == Shop::limit - 60);
}

TEST_CASE("a node's own commands stay in order behind a flush that waits") {
    Shop shop;
    shop.make_anns_next_plan_due();
    shop.log.holds_next = true;
    std::vector<std::uint64_t> recorded;
    for (const std::uint32_t key : {anns_key, bobs_key}) {
        UseRow row;
        row.key = key_id(key);
        row.first = row.last = shop.clock.now();
        row.count = row.secret_version = 1;
        const FlushTag tag{RunningSequencer::node, shop.node->tables.own_run().boot, key};
        shop.node->sequencer->submit_own(RecordUses{tag, {row}}, [&, key](const Submitted& result) {
            if (std::get<Receipt>(result).events > 0) recorded.push_back(key);
        });
    }
    shop.wait_until_held();
    CHECK(shop.used(bobs_key, 5) == 5);
    CHECK(recorded.empty());
    if (GENERATE(false, true)) {
        shop.node->commits.lead(false);
        CHECK(std::holds_alternative<Unavailable>(shop.node->ask(asked(new_key(4)))));
        shop.node->commits.lead(true);
    }
    shop.log.release();
    REQUIRE(shop.node->run_until([&] { return recorded.size() == 2; }));
    CHECK(recorded == std::vector<std::uint64_t>{anns_key, bobs_key});
}

TEST_CASE("a failed read refuses a refund or a change of plan, but no check") {
    Shop shop;
    shop.make_anns_next_plan_due();
    shop.log.fails = true;
    const std::uint64_t end = shop.log.next_seq();
    for (const Submission& one :
         {asked(RefundKey{key_id(bobs_key), 10}), asked(on_plan("bob", "yearly"))})
        CHECK(std::get<Unavailable>(shop.node->ask(one)) == Unavailable::queue_full);
    CHECK(shop.log.next_seq() == end);
    CHECK(shop.commit(check_of(anns_key, 1)).use.outcome == Outcome::valid);
    CHECK(shop.check_until_anns_is_decided().is_charged());
}

TEST_CASE("a waiting command is refused when its node stops leading") {
    Shop shop;
    const Answer change = shop.held(asked(on_plan("ann", "yearly")));
    shop.node->commits.lead(false);
    shop.node->submit(asked(new_key(4)));
    CHECK(std::get<Unavailable>(shop.result_of(change)) == Unavailable::not_leading);
    shop.log.release();
    shop.node->commits.lead(true);
    CHECK(shop.used(anns_key, 1) == 1);
}

TEST_CASE("a waiting command doesn't count a batch that was dropped") {
    Shop shop;
    const Answer change = shop.held(asked(on_plan("ann", "yearly")));
    shop.node->commits.outcome = CommitOutcome::dropped;
    CHECK(std::holds_alternative<Unavailable>(shop.node->ask(asked(check_of(anns_key, 7)))));
    shop.node->commits.outcome = CommitOutcome::committed;
    shop.released(change);
    CHECK(shop.used(anns_key) == 100);
}

TEST_CASE("a stop decides the waiting commands, and is the last event") {
    Shop shop;
    const Answer change = shop.held(asked(on_plan("ann", "yearly")));
    REQUIRE(shop.node->stop());
    CHECK(std::get<Receipt>(change->value()).events > 0);
    CHECK(holds_alternative<LedgerStopped>(events_of(shop.log).back().body));
}

TEST_CASE("waiting commands are bounded, and leave the queue to checks") {
    Shop shop(1);
    const Answer change = shop.held(asked(on_plan("ann", "yearly")));
    const Submitted second = shop.node->ask(asked(on_plan("bob", "yearly")));
    CHECK(std::get<Unavailable>(second) == Unavailable::queue_full);
    CHECK(shop.used(bobs_key, 5) == 5);
    shop.released(change);
    CHECK(shop.commit(on_plan("bob", "yearly")).events > 0);
}

}}  // namespace keyledger::parked_commands_test
