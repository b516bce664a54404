// Units of a quota that nodes may spend without asking: counted when they are given, and back once.

#include "ledger/decide/decide.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <random>

namespace keyledger::decide_quotas_test {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t node = 7, other = 8, boot = 3;

CreateKey leased_key(std::uint64_t limit, std::optional<Duration> window = {}) {
    CreateKey command = new_key(1);
    command.settings.quota = QuotaLimit{.limit = limit, .window = window, .lease = true};
    return command;
}

Draft started(std::uint64_t of, std::uint64_t in = boot) {
    return {.workspace = std::string(system_slug),
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = LedgerStarted{
                .node = of, .boot = in, .version = version_with_format("1", ledger_format_newest)}};
}

Submission lease(std::uint64_t units, std::uint64_t number = 1, std::uint64_t of = node) {
    return asked(LeaseQuota{key_id(1), {of, boot, number}, units});
}

Submission give_back(std::uint64_t spent, std::uint64_t number = 1, std::uint64_t of = node) {
    return asked(ReturnQuota{key_id(1), {of, boot, number}, spent});
}

QuotaLeased leased(std::uint64_t units, std::uint64_t number = 1, Timestamp now = noon) {
    return {.of_key = key_id(1),
            .holder = {node, boot, number},
            .units = units,
            .until = now + quota_lease_time,
            .window = 0,
            .key_revision = 1};
}

QuotaReturned returned(std::uint64_t units, std::uint64_t spent, std::uint64_t number = 1) {
    return {.of_key = key_id(1), .holder = {node, boot, number}, .units = units, .spent = spent};
}

Submission changed(std::optional<QuotaLimit> quota) {
    ChangeKey command{
        .key = key_id(1), .changed = 1U << static_cast<unsigned>(Setting::quota), .settings = {}};
    command.settings.quota = quota;
    return asked(command);
}

// A key, and two nodes that run.
Given ledger_with(const CreateKey& key) {
    return Given({made(document("acme")), made(key), started(node), started(other)});
}

// What a check of the key could still spend from the ledger.
std::int64_t remaining(Given& ledger, Timestamp now = noon) {
    UseKey use;
    use.digest = digest_of(1);
    use.cost = 0;
    return ledger.when(asked(use), now).result()->use.remaining(Limit::quota);
}

}  // namespace

TEST_CASE("leased units count as spent at once, and those that were not spent come back") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    CHECK(remaining(ledger) == 900);
    ledger.when(give_back(30)).then(returned(70, 30));
    CHECK(remaining(ledger) == 970);
}

TEST_CASE("units come back once") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    ledger.when(give_back(30)).then(returned(70, 30));
    ledger.when(give_back(30)).then_nothing();
    CHECK(remaining(ledger) == 970);
}

TEST_CASE("no more comes back than was leased, whatever the holder says") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    ledger.when(give_back(UINT64_MAX)).then(returned(0, 100));
    CHECK(remaining(ledger) == 900);
}

TEST_CASE("units come back from their holder alone") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    ledger.when(give_back(0, 1, other)).then_nothing();
    ledger.when(asked(ReturnQuota{key_id(1), {node, boot + 1, 1}, 0})).then_nothing();
    ledger.when(asked(ReturnQuota{key_id(2), {node, boot, 1}, 0})).then_nothing();
    CHECK(remaining(ledger) == 900);
}

TEST_CASE("a node is given its share of what is left, and none of what is too little") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(5000)).then(leased(500));
    CHECK(remaining(ledger) == 500);
    ledger.when(lease(5000, 1, other));
    CHECK(remaining(ledger) == 500 - 500 / 4);
    CHECK(quota_share(1000, 3) == 166);
    CHECK(quota_share(60, 3) == quota_lease_units_min);
    CHECK(quota_share(59, 3) == 0);
    CHECK(quota_share(0, 0) == 0);
}

TEST_CASE("a holder that asks again gets more to what it has") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    ledger.when(lease(50, 2)).then(leased(50, 2));
    CHECK(remaining(ledger) == 850);
    ledger.when(give_back(120, 2)).then(returned(30, 120, 2));
    CHECK(remaining(ledger) == 880);
}

TEST_CASE("a repeated ask gives nothing more") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100, 2)).then(leased(100, 2));
    ledger.when(lease(100, 2)).then_nothing();
    ledger.when(lease(100, 1)).then_nothing();
    CHECK(remaining(ledger) == 900);
}

TEST_CASE("a return speaks of all asks before it, granted or not, and of none after it") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100, 2)).then(leased(100, 2));
    ledger.when(give_back(10, 1)).then_nothing();
    ledger.when(give_back(10, 3)).then(returned(90, 10, 3));
}

TEST_CASE("who does not run is given nothing") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100, 1, 9)).then_nothing();
    ledger.when(asked(LeaseQuota{key_id(1), {node, boot - 1, 1}, 100})).then_nothing();
    ledger.when(asked(RecordStop{{.node = node, .boot = boot}})).then(LedgerStopped{node, boot});
    ledger.when(lease(100)).then_nothing();
}

TEST_CASE("only an active key with a quota that asks for it is leased") {
    CreateKey plain = leased_key(1000);
    plain.settings.quota->lease = false;
    ledger_with(plain).when(lease(100)).then_nothing();
    ledger_with(new_key(1)).when(lease(100)).then_nothing();
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(asked(LeaseQuota{key_id(2), {node, boot, 1}, 100})).then_nothing();
    ledger.when(asked(SuspendKey{key_id(1)})).then(KeySuspended{key_id(1)});
    ledger.when(lease(100)).then_nothing();
}

TEST_CASE("what a node held when it ended without a word stays spent") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    ledger.and_given(noon, started(node, boot + 1));
    QuotaLeased next = leased(200);
    next.holder.boot = boot + 1;
    ledger.when(asked(LeaseQuota{key_id(1), next.holder, 200})).then(next);
    CHECK(remaining(ledger) == 700);
    ledger.when(give_back(0)).then_nothing();
    QuotaReturned whole = returned(200, 0);
    whole.holder.boot = boot + 1;
    ledger.when(asked(ReturnQuota{key_id(1), whole.holder, 0})).then(whole);
    CHECK(remaining(ledger) == 900);
}

TEST_CASE("a lease ends with its window, and gives nothing back to the next") {
    Given ledger = ledger_with(leased_key(1000, 1h));
    const Timestamp late = noon + 1h - 4s;
    QuotaLeased expected = leased(100, 1, late);
    expected.until = noon + 1h;
    expected.window = window_index(late, 1h);
    ledger.when(lease(100), late).then(expected);
    CHECK(remaining(ledger, late) == 900);
    const Timestamp next = noon + 1h;
    CHECK(remaining(ledger, next) == 1000);
    // It is given back before another is given.
    ledger.when(lease(100, 2), next).then_nothing();
    ledger.when(give_back(5, 2), next).then(returned(0, 5, 2));
    CHECK(remaining(ledger, next) == 1000);
}

TEST_CASE("a lease is for the key as it was") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    ledger.and_given(noon, of_key(1, KeyScoped{key_id(1), {"leads:read"}, {}}));
    ledger.when(lease(100, 2)).then_nothing();
    ledger.when(give_back(40, 2)).then(returned(60, 40, 2));
    QuotaLeased next = leased(100, 3);
    next.key_revision = 2;
    ledger.when(lease(100, 3)).then(next);
}

TEST_CASE("a changed limit counts what was leased, until it is given back") {
    Given ledger = ledger_with(leased_key(2000));
    ledger.when(lease(500)).then(leased(500));
    REQUIRE(ledger.when(changed(QuotaLimit{1000, {}, true})).result());
    CHECK(remaining(ledger) == 500);
    ledger.when(give_back(100)).then(returned(400, 100));
    CHECK(remaining(ledger) == 900);
}

TEST_CASE("a quota that begins anew takes nothing back from before") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(500)).then(leased(500));
    REQUIRE(ledger.when(changed(std::nullopt)).result());
    REQUIRE(ledger.when(changed(QuotaLimit{1000, {}, true})).result());
    UseKey use;
    use.digest = digest_of(1);
    use.cost = 600;
    CHECK(ledger.when(asked(use)).result()->use.outcome == Outcome::valid);
    ledger.when(give_back(0)).then_nothing();
    CHECK(remaining(ledger) == 400);
}

TEST_CASE("uses that a flush tells of are counted, and take nothing from the quota again") {
    Given ledger = ledger_with(leased_key(1000));
    ledger.when(lease(100)).then(leased(100));
    UseRow row;
    row.key = key_id(1);
    row.count = 4;
    row.cost = 40;
    row.first = row.last = noon;
    REQUIRE(ledger.when(asked(RecordUses{{node, boot, 1}, {row}})).result()->events.size() == 1);
    CHECK(remaining(ledger) == 900);
    ledger.when(give_back(40)).then(returned(60, 40));
    CHECK(remaining(ledger) == 960);
}

// Holders that spend only what they were given.
TEST_CASE("however leases are asked for, given back and told of again, no quota is overshot") {
    const std::uint32_t seed = GENERATE(range(0U, 40U));
    INFO(seed);
    std::mt19937_64 engine(seed);
    const auto up_to = [&](std::uint64_t most) { return draw<std::uint64_t>(engine, 0, most); };
    Given ledger = ledger_with(leased_key(1000));
    struct Holder {
        std::uint64_t number = 0, units = 0, spent = 0;
    };
    std::map<std::uint64_t, Holder> holders{{node, {}}, {other, {}}};
    std::uint64_t spent = 0;
    for (int step = 0; step < 300; ++step) {
        const std::uint64_t of = up_to(1) == 0 ? node : other;
        Holder& holder = holders[of];
        switch (up_to(4)) {
            case 0: {
                const auto then = ledger.when(lease(up_to(200), ++holder.number, of));
                for (const Draft& event : then.result()->events)
                    holder.units += get<QuotaLeased>(event.body).units;
                break;
            }
            case 1: {  // said once or twice
                for (std::uint64_t times = 1 + up_to(1); times > 0; --times)
                    REQUIRE(ledger.when(give_back(holder.spent, holder.number, of)).result());
                holder.units = holder.spent = 0;
                break;
            }
            case 2: {
                UseKey use;
                use.digest = digest_of(1);
                use.cost = up_to(20);
                if (ledger.when(asked(use)).result()->use.outcome == Outcome::valid)
                    spent += use.cost;
                break;
            }
            default: {
                const std::uint64_t cost = up_to(holder.units - holder.spent);
                holder.spent += cost;
                spent += cost;
            }
        }
        REQUIRE(spent <= 1000);
        REQUIRE(static_cast<std::int64_t>(spent) + remaining(ledger) <= 1000);
    }
}

}  // namespace keyledger::decide_quotas_test
