#include "projections/tables/key_search.hpp"

#include "ledger/base/unicode.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <thread>
#include <vector>

namespace keyledger::key_search_test {
namespace {

using Places = std::vector<std::size_t>;
using std::chrono::days;

// Two of them are the same owner.
constexpr std::array<const char*, 5> owners{"", "ana", "bob", "jos\u00e9", " jose\u0301"};

ChangeKey given_to(const KeyId& key, std::string owner) {
    ChangeKey change{.key = key, .changed = 1U << unsigned(Setting::owner), .settings = {}};
    change.settings.owner = std::move(owner);
    return change;
}

void add_plain_keys(RandomHistory& history, std::uint32_t count) {
    ImportKeys import{.workspace = "w0", .keys = {}};
    const auto first = static_cast<std::uint32_t>(2'000'000 + history.keys.size());
    for (std::uint32_t i = 0; i < count; ++i) import.keys.push_back(new_key(first + i, "w0"));
    history.commit({asked(import)});
}

Places candidates(const Tables& tables, const WorkspaceEntry& workspace, const KeyQuery& query) {
    Places places;
    std::optional<std::size_t> position = query.order == KeyOrder::oldest ? 0 : ~std::size_t{0};
    while (position) {
        KeySearch search(tables, workspace, query, *position);
        while (const auto place = search.next()) places.push_back(*place);
        position = search.rest();
    }
    if (query.order == KeyOrder::newest) std::ranges::reverse(places);
    return places;
}

KeyCounts counted(const WorkspaceEntry& workspace, Timestamp now) {
    StatusTree::Tally tally{.now = now};
    while (!workspace.statuses.count_on(tally, 100)) continue;
    return tally.counts;
}

KeyCounts scanned_counts(const WorkspaceEntry& workspace, Timestamp now) {
    KeyCounts counts;
    for (const KeyEntry* entry : workspace.keys) {
        const KeyState key = entry->state();
        const KeyStatus status = status_of(key, now);
        if (status == KeyStatus::suspended) ++counts.suspended;
        if (status == KeyStatus::expired) ++counts.expired;
        if (status == KeyStatus::revoked) ++counts.revoked;
        if (status == KeyStatus::pending) ++counts.pending;
        if (status != KeyStatus::active) continue;
        ++counts.active;
        if (key.settings.expires_at && *key.settings.expires_at < now + days(7)) ++counts.expiring;
        if (entry->use().last_used_at.value_or(key.created_at) < now - days(90)) ++counts.unused;
    }
    return counts;
}

KeyQuery any_query(std::mt19937_64& engine, Timestamp now) {
    KeyQuery query{.moment = {.now = now, .at = now}};
    const auto sometimes = [&] { return draw(engine, 0, 3) == 0; };
    for (int status = 0; status < 5; ++status)
        if (sometimes()) query.status.statuses.push_back(static_cast<KeyStatus>(status));
    if (sometimes()) query.terms = {owner_term(tidied(owners.at(draw(engine, 0U, 4U))))};
    if (sometimes()) query.status.unused_since = now - days(draw(engine, 0, 100));
    if (sometimes()) query.status.rotated_before = now - days(draw(engine, 0, 100));
    if (sometimes()) query.status.expires_before = now + days(draw(engine, 0, 30));
    if (sometimes()) query.moment.at -= days(draw(engine, 0, 100));
    if (draw(engine, 0, 1) == 0) query.order = KeyOrder::newest;
    return query;
}

Places scanned(const WorkspaceEntry& workspace, const KeyQuery& query) {
    Places places;
    for (std::size_t place = 0; place < workspace.keys.size(); ++place) {
        const KeyState key = workspace.keys[place]->state();
        if (query.status.matches(key, workspace.keys[place]->use(), query.moment.at) &&
            (query.terms.empty() || query.terms[0].values[0] == tidied(key.settings.owner)))
            places.push_back(place);
    }
    return places;
}

}  // namespace

TEST_CASE("searches and counts agree with a scan while keys change and the clock moves") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    RandomHistory history(seed);
    for (int round = 0; round < 30; ++round) {
        add_plain_keys(history, draw(engine, 1U, 80U));
        history.commit({asked(given_to(history.keys.back(), owners.at(draw(engine, 0U, 4U))))});
        history.steps(8);
        history.clock.advance(days(draw(engine, 0, 15)));
        const Timestamp now = history.clock.now() + days(draw(engine, -10, 10));
        for (const WorkspaceEntry& workspace : history.tables.workspaces()) {
            for (int i = 0; i < 3; ++i) {
                const KeyQuery query = any_query(engine, now);
                const Places found = candidates(history.tables, workspace, query);
                REQUIRE(std::ranges::adjacent_find(found, std::greater_equal()) == found.end());
                REQUIRE(std::ranges::includes(found, scanned(workspace, query)));
            }
            REQUIRE(counted(workspace, now) == scanned_counts(workspace, now));
        }
    }
}

TEST_CASE("a rare key is found in one search, and a count reads only what has changed") {
    RandomHistory history(1);
    const WorkspaceEntry& workspace = history.tables.workspace("w0");
    const Timestamp now = history.clock.now();
    // The tree is exactly full before it gets another level.
    add_plain_keys(history, 1024);
    CHECK(counted(workspace, now).active == 1024);
    add_plain_keys(history, 3400);
    CHECK(counted(workspace, now).active == 4424);
    history.commit(
        {asked(given_to(history.keys[4300], "ana")), asked(RevokeKey{history.keys[4300]})});
    StatusTree::Tally tally{.now = now + days(1)};
    CHECK(workspace.statuses.count_on(tally, keys_per_block));
    CHECK(tally.counts == KeyCounts{.active = 4423, .revoked = 1});
    for (KeyQuery query : {KeyQuery{.status = {.statuses = {KeyStatus::revoked}}},
                           KeyQuery{.terms = {owner_term("ana")}}}) {
        query.moment = {.now = now, .at = now};
        KeySearch search(history.tables, workspace, query, 0);
        CHECK(search.next() == 4300U);
        CHECK_FALSE(search.next());
        CHECK_FALSE(search.rest());
    }
}

TEST_CASE("counts change at the exact millisecond, in both directions") {
    RandomHistory history(1);
    const Timestamp made = history.clock.now();
    CreateKey key = new_key(1, "w0");
    key.settings.not_before = made + days(1);
    key.settings.expires_at = made + days(100);
    history.commit({asked(key)});
    const WorkspaceEntry& workspace = history.tables.workspace("w0");
    for (const int day : {1, 90, 93, 100}) {
        for (const int offset : {-1, 0, 1, 0, -1}) {
            const Timestamp now = made + days(day) + Duration(offset);
            CHECK(counted(workspace, now) == scanned_counts(workspace, now));
        }
    }
}

TEST_CASE("a search of the past finds a key whose expiry is cleared after the search began") {
    RandomHistory history(1);
    const Tables& tables = history.tables;
    const Timestamp now = history.clock.now();
    CreateKey key = new_key(1, "w0");
    key.settings.expires_at = now + days(1);
    history.commit({asked(key)});
    const WorkspaceEntry& workspace = tables.workspace("w0");
    KeyQuery query{.status = {.expires_before = now + days(2)},
                   .moment = {.now = now, .at = now, .seq = tables.applied()},
                   .is_past = true};
    REQUIRE(tables.former_values().read_on(history.log, tables) == FormerValues::Reading::complete);
    add_former_values(tables, workspace, tables.applied(), query);
    history.commit({asked(ChangeKey{
        .key = history.keys.back(), .changed = bit_of(Setting::expires_at), .settings = {}})});
    REQUIRE_FALSE(workspace.keys[0]->state().settings.expires_at);
    CHECK(candidates(tables, workspace, query) == Places{0});
}

TEST_CASE("no change is missed by an index that another thread is reading") {
    RandomHistory history(1);
    add_plain_keys(history, 300);
    const WorkspaceEntry& workspace = history.tables.workspace("w0");
    const Timestamp now = history.clock.now();
    const KeyQuery query{.status = {.statuses = {KeyStatus::suspended}},
                         .terms = {owner_term("ana")},
                         .moment = {.now = now, .at = now}};
    std::atomic<std::size_t> changed{0}, missed{0};
    std::thread reader([&] {
        for (std::size_t known = 0; known < 150;) {
            known = changed.load();
            const ReadGuard reading = history.tables.read();
            if (candidates(history.tables, workspace, query).size() < known) ++missed;
            if (counted(workspace, now).suspended < known) ++missed;
        }
    });
    for (; changed < 150; ++changed) {
        const KeyId key = history.keys[2 * changed];
        history.commit({asked(given_to(key, "ana")), asked(SuspendKey{key})});
        add_plain_keys(history, 1);
    }
    reader.join();
    CHECK(missed == 0);
    CHECK(candidates(history.tables, workspace, query) == scanned(workspace, query));
}

}  // namespace keyledger::key_search_test
