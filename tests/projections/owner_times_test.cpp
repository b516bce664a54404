#include "projections/history/owner_times.hpp"

#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { namespace {

constexpr std::uint32_t name_bit = 1, owner_bit = 2, metadata_bit = 4;

// One key, whose events are numbered from 1 on here.
class OneKey {
public:
    OneKey(std::string name, std::string owner) {
        CreateKey create = new_key(1);
        create.settings.name = std::move(name);
        create.settings.owner = std::move(owner);
        ledger_.commit({asked(CreateWorkspace{document("acme")}), asked(create)});
    }
    OneKey& give_to(std::string owner) {
        ChangeKey change{.key = key_id(1), .changed = owner_bit, .settings = {}};
        change.settings.owner = std::move(owner);
        ledger_.commit({asked(change)});
        return *this;
    }
    OneKey& rename(std::string name) {
        ChangeKey change{.key = key_id(1), .changed = name_bit, .settings = {}};
        change.settings.name = std::move(name);
        ledger_.commit({asked(change)});
        return *this;
    }
    OneKey& set_metadata(std::string metadata) {
        ChangeKey change{.key = key_id(1), .changed = metadata_bit, .settings = {}};
        change.settings.metadata = std::move(metadata);
        ledger_.commit({asked(change)});
        return *this;
    }
    std::vector<ErasedKey> times_of(const char* owner) const {
        const KeyState key = ledger_.tables.find_key(key_id(1))->state();
        const auto owned =
            times_of_owner(History(ledger_.log, ledger_.tables.use_tail()), key, owner);
        if (!owned) return {};
        CHECK(owned->revision == key.revision);
        return owned->times;
    }

private:
    RandomHistory ledger_{1};
};

constexpr std::uint64_t events_before = 2;  // the start, w0 and acme have 0 to 2

ErasedKey time_of(std::uint64_t from, std::uint64_t until, std::uint32_t lost = 0) {
    return {.key = key_id(1),
            .from = events_before + from,
            .until = until == 0 ? 0 : events_before + until,
            .lost = lost};
}

using Times = std::vector<ErasedKey>;

TEST_CASE("a key that nobody else has had is its owner's from the beginning") {
    const OneKey key("laptop", "ada");
    CHECK(key.times_of("ada") == Times{time_of(1, 0, name_bit | owner_bit)});
    CHECK(key.times_of("bob").empty());
}

TEST_CASE("an owner's time ends where somebody else gets the key") {
    OneKey key("laptop", "ada");
    key.give_to("bob");
    CHECK(key.times_of("ada") == Times{time_of(1, 2, name_bit)});
    CHECK(key.times_of("bob") == Times{time_of(2, 0, owner_bit)});
    key.give_to("ada");
    CHECK(key.times_of("ada") == Times{time_of(1, 2, name_bit | owner_bit), time_of(3, 0)});
    CHECK(key.times_of("bob") == Times{time_of(2, 3)});
}

TEST_CASE("what a key was called before it had an owner belongs to the first one") {
    OneKey key("ada's laptop", "");
    key.rename("ada's").give_to("ada");
    CHECK(key.times_of("ada") == Times{time_of(1, 0, name_bit | owner_bit)});
}

TEST_CASE("a later change that repeats an owner's value is found") {
    OneKey key("ada's laptop", "ada");
    key.give_to("bob").rename("bob's laptop").rename("laptop");
    CHECK(key.times_of("ada") == Times{time_of(1, 2), time_of(3, 3)});
}

TEST_CASE("an owner's metadata is found in the next owner's change that replaces it") {
    OneKey key("laptop", "ada");
    key.set_metadata(R"({"of":"ada"})").give_to("bob");
    CHECK(key.times_of("ada") == Times{time_of(1, 3, name_bit | metadata_bit)});
    key.set_metadata(R"({"of":"bob"})").set_metadata(R"({"of":"sales"})");
    CHECK(key.times_of("ada") == Times{time_of(1, 3, name_bit), time_of(4, 4)});
}

}}  // namespace keyledger
