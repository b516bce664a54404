#include "projections/history/secret_use_search.hpp"

#include "projections/indexes/index_rows.hpp"
#include "projections/replay/replay.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace keyledger::secret_use_search_test {
namespace {

using namespace std::chrono_literals;

// The last valid use of each version of each key, from all events up to one.
using LastUses = std::map<std::pair<KeyId, std::uint32_t>, Timestamp>;

void add_uses(LastUses& uses, const Event& event) {
    const auto* used = get_if<KeysUsed>(&event.body);
    if (!used) return;
    for (const UseRow& row : used->rows) {
        if (row.outcome != Outcome::valid) continue;
        Timestamp& last = uses.try_emplace({row.key, row.secret_version}, row.last).first->second;
        last = std::max(last, row.last);
    }
}

SecretTimes expected_times(const LastUses& uses, const KeyState& key) {
    SecretTimes times;
    for (const Secret& secret : key.secrets) {
        const auto found = uses.find({key.id, secret.version});
        times.push_back(found == uses.end() ? std::nullopt : std::optional(found->second));
    }
    return times;
}

Submission used(std::uint64_t flush, std::uint32_t version, Timestamp time,
                Outcome outcome = Outcome::valid) {
    UseRow row;
    row.key = key_id(1);
    row.secret_version = version;
    row.outcome = outcome;
    row.count = 1;
    row.first = row.last = time;
    return asked(RecordUses{{.node = 7, .boot = 1, .number = flush}, {row}});
}

Submission rotated(std::uint32_t digest) {
    return asked(RotateKey{key_id(1), digest_of(digest), "hint", 24h});
}

}  // namespace

TEST_CASE("the last use of each secret is known as of every event, and now") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory live(seed);
    live.steps(80);
    const History history(live.log, live.tables.use_tail());
    const SecretUses& known = live.tables.secret_uses();
    LastUses uses;
    std::size_t with_several = 0;
    for (std::uint64_t seq = 0; seq < live.log.next_seq(); ++seq) {
        add_uses(uses, history.event(seq)->event);
        for (const KeyId& id : live.keys) {
            const auto past = history.key_at(id, seq);
            if (!past) continue;
            SecretUseSearch search(history, known, *past, seq);
            while (search.go_on()) continue;
            REQUIRE(search.times() == expected_times(uses, past->state));
            with_several += past->state.secrets.size() > 1 ? 1 : 0;
        }
    }
    CHECK(with_several > 0);
    for (const KeyEntry& entry : live.tables.keys())
        REQUIRE(known.times(entry.state(), entry.use()) == expected_times(uses, entry.state()));
}

TEST_CASE("an old secret's use is found behind very many uses of the new one") {
    RandomHistory live(1);
    live.commit({asked(new_key(1, "w0"))});
    const Timestamp first = live.clock.now();
    live.commit({used(1, 1, first), rotated(20)});
    for (std::uint64_t flush = 2; flush < 2 * History::uses_read_max; ++flush) {
        live.clock.advance(1s);
        live.commit({used(flush, 2, live.clock.now())});
    }
    const std::uint64_t then = live.log.next_seq() - 1;
    const Timestamp last = live.clock.now();
    const History history(live.log, live.tables.use_tail());
    const SecretUses& known = live.tables.secret_uses();
    // Nobody has used it since: no event need be read.
    CHECK(secret_times_as_of(history, known, *history.key_at(key_id(1), then), then) ==
          SecretTimes{first, last});
    live.commit({used(9999, 1, last), used(10'000, 2, last)});
    const PastKey past = *history.key_at(key_id(1), then);
    SecretUseSearch search(history, known, past, then);
    while (search.go_on()) continue;
    CHECK(search.times() == SecretTimes{first, last});
    CHECK(secret_times_as_of(history, known, past, then) == SecretTimes{std::nullopt, last});
}

TEST_CASE("denials are no uses, however many there are") {
    RandomHistory live(1);
    live.commit({asked(new_key(1, "w0"))});
    const Timestamp first = live.clock.now();
    live.commit({used(1, 1, first)});
    for (std::uint64_t flush = 2; flush < History::uses_read_max + 10; ++flush) {
        live.clock.advance(1s);
        live.commit({used(flush, 1, live.clock.now(), Outcome::suspended)});
    }
    const std::uint64_t then = live.log.next_seq() - 1;
    live.commit({used(9999, 1, live.clock.now())});
    const History history(live.log, live.tables.use_tail());
    const PastKey past = *history.key_at(key_id(1), then);
    CHECK_FALSE(past.use.last_used_at);
    SecretUseSearch search(history, live.tables.secret_uses(), past, then);
    while (search.go_on()) continue;
    CHECK(search.times() == SecretTimes{first});
}

TEST_CASE("a key remembers the uses of as many secrets as it has") {
    RandomHistory live(1);
    live.commit({asked(new_key(1, "w0"))});
    for (std::uint32_t version = 1; version <= secrets_kept_max + 5; ++version) {
        live.commit({used(version, version, live.clock.now()), rotated(1000 + version)});
        live.clock.advance(1s);
    }
    const auto uses = live.tables.secret_uses().of(key_id(1));
    REQUIRE(uses);
    CHECK(uses->size() == secrets_kept_max);
    const KeyEntry& entry = *live.tables.find_key(key_id(1));
    const SecretTimes times = live.tables.secret_uses().times(entry.state(), entry.use());
    CHECK(times.size() == secrets_kept_max);
    CHECK(std::ranges::count(times, std::optional<Timestamp>()) == 1);  // the newest
}

}  // namespace keyledger::secret_use_search_test
