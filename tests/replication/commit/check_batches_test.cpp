#include "replication/commit/check_batches.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/values/ledger_format.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <string>
#include <vector>

namespace keyledger::check_batches_test {
namespace {

using namespace std::chrono_literals;

UseKey check_of(std::uint64_t cost, const std::string& idempotency_key = "") {
    UseKey use = use_of(new_key(1).digest, cost);
    use.repeat_name = idempotency_key;
    if (!idempotency_key.empty())
        use.idempotency = Idempotency{check_slot(idempotency_key), sha256(std::to_string(cost))};
    return use;
}

// It has one key, with a quota.
struct Leader {
    MemoryLog log;
    Tables tables;
    TestClock clock{noon};
    SeededRandom random{1};
    BatchBuilder builder{log, tables, clock, random};
    std::uint64_t batches = 0;
    bool commits_each = true;  // otherwise, later steps find the earlier ones in the same commit

    explicit Leader(const QuotaLimit& quota = {1000, {}}) {
        constexpr std::uint32_t format = ledger_format_oldest_written;
        builder.clear();
        CreateKey key = new_key(1);
        key.settings.quota = quota;
        for (const Command& command : std::vector<Command>{
                 RecordStart{{7, 1, version_with_format("1", format)}}, RaiseFormat{format},
                 CreateWorkspace{document(std::string(system_slug))},
                 CreateWorkspace{document("acme")}, key}) {
            Submission submission;
            submission.command = command;
            REQUIRE(builder.add(submission).has_value());
            commit();
        }
        REQUIRE(tables.formats()->agreed == format);
    }

    void commit() {
        if (!commits_each || builder.events().empty()) return;
        REQUIRE(log.append(builder.batch()).has_value());
        for (const SealedEvent& sealed : builder.events()) tables.apply(sealed.event, sealed.leaf);
        tables.publish();
        builder.clear();
    }

    CheckBatch batch_of(const std::vector<UseKey>& uses) {
        return {.sender = digest_of(3), .tag = {0, ++batches}, .uses = {uses.begin(), uses.end()}};
    }

    Receipt decide(const CheckBatch& batch) {
        Receipt receipt = CheckBatches(builder).add(batch);
        commit();
        return receipt;
    }

    void withdraw(const CheckBatch& batch, const Receipt& receipt, std::uint8_t position) {
        Withdrawal withdrawal{batch.tag, receipt.checks.event, position};
        if (const auto& use = batch.uses[position]; use && use->idempotency)
            withdrawal.slot = use->idempotency->slot;
        CheckBatch own = batch_of({});
        own.withdrawals = {withdrawal};
        decide(own);
    }

    Result<Receipt> take_back(const std::string& idempotency_key, const Receipt& receipt) {
        Submission submission;
        const KeyedCheck keyed{check_slot(idempotency_key), receipt.seq};
        submission.command = RefundKey{key_id(1), 999, ShownCheck{.keyed = keyed}};
        Result<Receipt> refund = builder.add(submission);
        commit();
        return refund;
    }

    std::uint64_t spent() { return builder.growing().view().use(key_id(1)).quota_spent; }
};

std::vector<VerdictKind> kinds_in(const Receipt& receipt) {
    std::vector<VerdictKind> kinds;
    kinds.reserve(receipt.checks.verdicts.size());
    for (const EdgeVerdict& verdict : receipt.checks.verdicts) kinds.push_back(verdict.kind);
    return kinds;
}

constexpr auto decided = VerdictKind::decided, replayed = VerdictKind::replayed;

}  // namespace

TEST_CASE("checks with idempotency keys share an event") {
    Leader leader;
    const Receipt receipt =
        leader.decide(leader.batch_of({check_of(1, "a"), check_of(2), check_of(4, "b")}));
    CHECK(receipt.events == 1);
    CHECK(leader.spent() == 7);
}

TEST_CASE("a full batch of keyed checks fits into its events") {
    Leader leader;
    std::vector<UseKey> uses;
    uses.reserve(batch_checks_max);
    for (std::size_t i = 0; i < batch_checks_max; ++i) {
        uses.push_back(check_of(1, std::to_string(i)));
        uses.back().resource = Resource{"shop", std::string(200, 'x')};
    }
    CHECK(kinds_in(leader.decide(leader.batch_of(uses))) == std::vector(uses.size(), decided));
    CHECK(kinds_in(leader.decide(leader.batch_of(uses))) == std::vector(uses.size(), replayed));
    CHECK(leader.spent() == batch_checks_max);
}

TEST_CASE("a keyed check costs once, wherever its attempts stand") {
    Leader leader;
    leader.commits_each = GENERATE(true, false);
    CheckBatch first = leader.batch_of({check_of(1, "a"), check_of(1, "a"), check_of(2, "b")});
    CHECK(kinds_in(leader.decide(first)) == std::vector{decided, replayed, decided});
    first.is_repeat = true;
    leader.decide(first);
    const Receipt retries =
        leader.decide(leader.batch_of({check_of(2, "b"), check_of(9, "a"), check_of(4, "c")}));
    CHECK(kinds_in(retries) == std::vector{replayed, VerdictKind::mismatched, decided});
    CHECK(leader.spent() == 7);
}

TEST_CASE("a withdrawal refunds its own check, once no attempt relies on it") {
    Leader leader;
    leader.commits_each = GENERATE(true, false);
    const CheckBatch first = leader.batch_of({check_of(1, "a"), check_of(2), check_of(4, "b")});
    const Receipt decision = leader.decide(first);
    const CheckBatch retry = leader.batch_of({check_of(4, "b")});
    const Receipt retried = leader.decide(retry);
    for (int twice = 0; twice < 2; ++twice) {
        leader.withdraw(first, decision, 1);
        leader.withdraw(first, decision, 2);
        CHECK(leader.spent() == 5);
    }
    leader.withdraw(retry, retried, 0);
    CHECK(leader.spent() == 1);
    const Receipt again = leader.decide(leader.batch_of({check_of(4, "b"), check_of(1, "a")}));
    CHECK(kinds_in(again) == std::vector{decided, replayed});
    CHECK(leader.spent() == 5);
}

TEST_CASE("a receipt refunds the charge that it was given for, and a retry pays again") {
    Leader leader;
    const Receipt first = leader.decide(leader.batch_of({check_of(1, "a"), check_of(4, "b")}));
    CHECK(leader.take_back("b", first).has_value());
    CHECK(leader.spent() == 1);
    const Receipt second = leader.decide(leader.batch_of({check_of(4, "b")}));
    const Result<Receipt> repeat = leader.take_back("b", first);
    CHECK((repeat && repeat->replayed));
    CHECK(leader.spent() == 5);
    CHECK(leader.take_back("b", second).has_value());
    CHECK(leader.spent() == 1);
    CHECK(leader.take_back("c", second).error().refusal == Refusal::check_not_recorded);
    leader.clock.advance(receipt_lifetime + 1ms);
    CHECK(leader.take_back("a", second).error().refusal == Refusal::receipt_expired);
}

TEST_CASE("a receipt refunds nothing until its window has counted the check") {
    Leader leader(QuotaLimit{.limit = 1000, .window = 1h});
    leader.decide(leader.batch_of({check_of(50)}));
    leader.clock.advance(1h);
    Submission refund;
    refund.command = RefundKey{key_id(1), 3, ShownCheck{.time = leader.clock.now()}};
    CHECK(leader.builder.add(refund).error().refusal == Refusal::check_not_recorded);
    leader.decide(leader.batch_of({check_of(2)}));
    CHECK(leader.builder.add(refund).error().refusal == Refusal::check_not_recorded);
    leader.decide(leader.batch_of({check_of(3)}));
    CHECK(leader.builder.add(refund).has_value());
    CHECK(leader.spent() == 2);
}

TEST_CASE("refunds and retries of one check can't go on without end") {
    Leader leader;
    leader.decide(leader.batch_of({check_of(100)}));
    int charges = 0;
    for (int round = 0; round < 40; ++round) {
        const Receipt receipt = leader.decide(leader.batch_of({check_of(1, "a")}));
        charges += kinds_in(receipt).front() == decided ? 1 : 0;
        CHECK(leader.take_back("a", receipt).has_value());
        CHECK(leader.spent() == 100);
    }
    CHECK(charges == 16);
}

}  // namespace keyledger::check_batches_test
