#include "projections/tables/owner_index.hpp"

#include "ledger/base/unicode.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <thread>
#include <vector>

namespace keyledger::owner_index_test {
namespace {

// Two of them are the same owner.
constexpr std::array<const char*, 5> owners{"", "ana", "bob", "jos\u00e9", " jose\u0301"};

using Places = std::vector<std::size_t>;

CreateKey owned_key(std::uint32_t number, const std::string& workspace, std::string owner) {
    CreateKey command = new_key(number, workspace);
    command.settings.owner = std::move(owner);
    return command;
}

ChangeKey given_to(const KeyId& key, std::string owner) {
    ChangeKey change{.key = key, .changed = 1U << unsigned(Setting::owner), .settings = {}};
    change.settings.owner = std::move(owner);
    return change;
}

bool belongs_to(const KeyEntry& key, const std::string& owner) {
    return tidied(key.state().settings.owner) == owner;
}

Places scanned(const WorkspaceEntry& workspace, const std::string& owner) {
    Places places;
    for (std::size_t place = 0; place < workspace.keys.size(); ++place)
        if (belongs_to(*workspace.keys[place], owner)) places.push_back(place);
    return places;
}

// Page by page, as lists do.
Places indexed(const Tables& tables, const WorkspaceEntry& workspace, const std::string& owner,
               KeyOrder order, std::size_t page) {
    Places places;
    std::size_t position = order == KeyOrder::oldest ? 0 : workspace.keys.size();
    for (;;) {
        const Places found = tables.owners().places(workspace, owner, order, position, page);
        for (const std::size_t place : found)
            if (belongs_to(*workspace.keys[place], owner)) places.push_back(place);
        if (found.size() < page) return places;
        position = order == KeyOrder::oldest ? found.back() + 1 : found.back();
    }
}

void check_all(const Tables& tables, std::mt19937_64& engine) {
    for (const WorkspaceEntry& workspace : tables.workspaces()) {
        const auto slice = draw<std::size_t>(engine, 1, 20);
        while (!tables.owners().read_on(workspace, slice)) continue;
        for (const std::string owner : owners) {
            if (tidied(owner).empty()) continue;
            Places expected = scanned(workspace, tidied(owner));
            const auto page = draw<std::size_t>(engine, 1, 10);
            REQUIRE(indexed(tables, workspace, tidied(owner), KeyOrder::oldest, page) == expected);
            std::ranges::reverse(expected);
            REQUIRE(indexed(tables, workspace, tidied(owner), KeyOrder::newest, page) == expected);
        }
    }
}

}  // namespace

TEST_CASE("the index finds the keys that a scan finds, whoever gets them in between") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    RandomHistory history(seed);
    history.commit({asked(CreateWorkspace{document("other")})});
    const auto any_owner = [&] { return owners.at(draw<std::size_t>(engine, 0, 4)); };
    for (std::uint32_t number = 1; number <= 300; ++number) {
        history.commit(
            {asked(owned_key(number, draw(engine, 0, 3) == 0 ? "other" : "w0", any_owner()))});
        const KeyId& key = history.keys[draw<std::size_t>(engine, 0, history.keys.size() - 1)];
        history.commit({asked(given_to(key, any_owner()))});
        const std::uint32_t moment = draw(engine, 0U, 9U);
        // Some keys are read before they change, and some after it.
        if (moment == 0) history.tables.owners().read_on(*history.tables.find_workspace("w0"), 7);
        if (moment == 1) check_all(history.tables, engine);
    }
    check_all(history.tables, engine);
}

TEST_CASE("nothing is found before a workspace is read") {
    RandomHistory history(1);
    history.commit({asked(owned_key(1, "w0", "ana"))});
    const WorkspaceEntry& workspace = *history.tables.find_workspace("w0");
    const OwnerIndex& owners_of = history.tables.owners();
    CHECK(owners_of.places(workspace, "ana", KeyOrder::oldest, 0, 10).empty());
    history.commit({asked(given_to(key_id(1), "bob"))});
    CHECK(owners_of.places(workspace, "bob", KeyOrder::oldest, 0, 10).empty());
    CHECK(history.tables.owners().read_on(workspace, 10));
    CHECK(owners_of.places(workspace, "ana", KeyOrder::oldest, 0, 10).empty());
    CHECK(owners_of.places(workspace, "bob", KeyOrder::newest, ~std::size_t{0}, 10) == Places{0});
}

TEST_CASE("an owner's keys are found while others change hands") {
    RandomHistory history(1);
    constexpr std::uint32_t count = 400;
    for (std::uint32_t number = 1; number <= count; ++number)
        history.commit({asked(owned_key(number, "w0", number % 2 == 0 ? "ana" : "bob"))});
    const WorkspaceEntry& workspace = *history.tables.find_workspace("w0");
    const Places expected = scanned(workspace, "ana");
    std::atomic<bool> is_done{false};
    std::atomic<int> wrong{0};
    std::thread reader([&] {
        for (bool is_last = false; !is_last;) {
            is_last = is_done.load();
            const ReadGuard reading = history.tables.read();
            while (!history.tables.owners().read_on(workspace, 9)) continue;
            const Places found = indexed(history.tables, workspace, "ana", KeyOrder::oldest, 50);
            if (!std::ranges::includes(found, expected)) ++wrong;
        }
    });
    for (std::uint32_t number = 1; number <= count; number += 2) {
        history.commit({asked(given_to(key_id(number), "ana"))});
        history.commit({asked(given_to(key_id(number), number % 3 == 0 ? "ana " : "eve"))});
    }
    is_done.store(true);
    reader.join();
    CHECK(wrong == 0);
    CHECK(indexed(history.tables, workspace, "ana", KeyOrder::oldest, 50) ==
          scanned(workspace, "ana"));
}

}  // namespace keyledger::owner_index_test
