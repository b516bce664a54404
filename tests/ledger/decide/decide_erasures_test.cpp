#include "ledger/rules/erasure.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { namespace {

constexpr std::uint32_t name_and_owner = 0b11;

CreateKey key_of_ada(std::uint32_t number) {
    CreateKey command = new_key(number);
    command.settings.owner = "ada";
    return command;
}

// Of a key that she has had since its creation, and has still.
OwnedKey read_of(std::uint32_t number, std::uint64_t created) {
    return {
        .key = key_id(number),
        .revision = 1,
        .times = {{.key = key_id(number), .from = created, .until = 0, .lost = name_and_owner}}};
}

EraseValues erase_ada(std::vector<OwnedKey> keys, ErasedKeys living) {
    return {.owner = "ada", .workspaces = {"acme"}, .keys = std::move(keys), .living = living};
}

// With two keys of hers, whose events are 2 and 3.
Given ledger_of_ada() {
    return given(started_newest(), made(document("acme")), made(key_of_ada(1)),
                 made(key_of_ada(2)));
}

TEST_CASE("an erasure doesn't revoke the last administrator") {
    CreateKey admin = new_admin(1);
    admin.settings.owner = "ada";
    EraseValues erase = erase_ada({read_of(1, 2)}, ErasedKeys::revoked);
    erase.workspaces = {admin.workspace};
    given(started_newest(), made(document(admin.workspace)), made(admin))
        .when(erase)
        .then(Rejection{Refusal::last_administrator});
}

TEST_CASE("values of an owner with working keys go once somebody says what becomes of these") {
    Given ledger = ledger_of_ada();
    const std::vector<OwnedKey> read{read_of(1, 2), read_of(2, 3)};
    ledger.when(erase_ada(read, ErasedKeys::refused))
        .then(Rejection{Refusal::owner_has_keys, "/keys", {"2"}});
    const ValuesErased erased{
        {{key_id(1), 2, 4, name_and_owner}, {key_id(2), 3, 4, name_and_owner}}};
    ledger.when(erase_ada(read, ErasedKeys::revoked))
        .then(erased, KeyRevoked{key_id(1)}, KeyRevoked{key_id(2)});
    const KeySettings& left = ledger.ledger().view.keys.at(key_id(1)).settings;
    CHECK(left.owner.empty());
    CHECK(left.name.empty());
    CHECK(ledger.ledger().view.state.retention->erased_until == 5);
}

TEST_CASE("a key may go on without its owner") {
    Given ledger = ledger_of_ada();
    ledger.when(erase_ada({read_of(1, 2), read_of(2, 3)}, ErasedKeys::kept))
        .then(ValuesErased{{{key_id(1), 2, 4, name_and_owner}, {key_id(2), 3, 4, name_and_owner}}});
    CHECK(ledger.ledger().view.keys.at(key_id(1)).settings.owner.empty());
    CHECK_FALSE(ledger.ledger().view.keys.at(key_id(1)).revoked_at);
}

TEST_CASE("nothing is erased by what was read before a key changed") {
    Given ledger = ledger_of_ada();
    ledger.when(erase_ada({read_of(1, 2)}, ErasedKeys::revoked)).then(Refusal::stale_revision);
    ledger.when(RevokeKey{key_id(2)}).then(KeyRevoked{key_id(2)});
    ledger.when(erase_ada({read_of(1, 2), read_of(2, 3)}, ErasedKeys::revoked))
        .then(Refusal::stale_revision);
}

TEST_CASE("the values of many keys take several events") {
    constexpr std::uint32_t count = 3'200;
    ModelLedger ledger;
    std::vector<Draft> facts{started_newest(), made(document("acme"))};
    std::vector<OwnedKey> read;
    for (std::uint32_t number = 0; number < count; ++number) {
        facts.push_back(made(key_of_ada(number)));
        read.push_back(read_of(number, number + 2));
    }
    ledger.append(facts, {}, dawn);
    const auto erased = ledger.submit(asked(erase_ada(read, ErasedKeys::kept)), noon);
    REQUIRE(erased);
    CHECK(erased->events.size() == 3);
    for (const auto& key : ledger.view.keys) CHECK(key.second.settings.owner.empty());
}

TEST_CASE("who is bound to a workspace erases nothing") {
    Given ledger = ledger_of_ada();
    const EraseValues command = erase_ada({read_of(1, 2), read_of(2, 3)}, ErasedKeys::kept);
    ledger.when(asked_by(bound_authority(9, "acme"), command)).then(Refusal::beyond_authority);
}

TEST_CASE("a node says once that it has deleted what was erased") {
    Given ledger = ledger_of_ada();
    const FinishErasure finish{{.node = 1, .until = 5}};
    ledger.when(finish).then_nothing();
    ledger.when(erase_ada({read_of(1, 2), read_of(2, 3)}, ErasedKeys::kept));
    ledger.when(finish).then(ErasureFinished{.node = 1, .until = 5});
    ledger.when(finish).then_nothing();
}

TEST_CASE("an owner's time with a key takes no value of those before and after") {
    const ErasedKey time{.key = key_id(1), .from = 10, .until = 20, .lost = 0};
    CHECK_FALSE(takes(time, 9, StatedValue::now));
    CHECK(takes(time, 10, StatedValue::now));
    CHECK_FALSE(takes(time, 10, StatedValue::before));
    CHECK(takes(time, 15, StatedValue::before));
    CHECK(takes(time, 20, StatedValue::before));
    CHECK_FALSE(takes(time, 20, StatedValue::now));
    const ErasedKey repeated{.key = key_id(1), .from = 30, .until = 30, .lost = 0};
    CHECK(takes(repeated, 30, StatedValue::before));
    CHECK_FALSE(takes(repeated, 30, StatedValue::now));
    CHECK_FALSE(takes(repeated, 29, StatedValue::before));
}

}}  // namespace keyledger
