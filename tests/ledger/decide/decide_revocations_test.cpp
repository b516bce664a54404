#include "ledger/rules/evolve.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

#include <utility>
#include <vector>

namespace keyledger { namespace {

using namespace std::chrono_literals;
using Kind = DigestResult::Kind;

CreateKey owned(std::uint32_t number, std::string owner) {
    CreateKey command = new_key(number);
    command.settings.owner = std::move(owner);
    return command;
}

KeyRotated rotated(std::uint32_t version, std::uint32_t digest, Timestamp older_valid_until) {
    return {key_id(1), version, digest_of(digest), "", older_valid_until};
}

Outcome checked(Given& ledger, std::uint32_t token, Timestamp now) {
    UseKey use;
    use.digest = digest_of(token);
    return ledger.when(use, now).result()->use.outcome;
}

TEST_CASE("each digest's own reason goes to the events that it causes") {
    Given ledger = given(made(document("acme")), made(new_key(1)), made(new_key(2)));
    const Then revoked =
        ledger.when(RevokeDigests{{digest_of(9), digest_of(2), digest_of(1)}, {"a", "b", "c"}});
    revoked.then(KeyRevoked{key_id(2)}, KeyRevoked{key_id(1)});
    CHECK(revoked.result()->events[0].reason == "b");
    CHECK(revoked.result()->events[1].reason == "c");
}

TEST_CASE("an owner's keys are revoked however the owner was spelled") {
    Given ledger =
        given(made(document("acme")), made(owned(1, "jos\u00e9")), made(owned(2, "jose\u0301 ")),
              made(owned(3, "jos\u200b\u00e9")), made(owned(4, "jose")), made(owned(5, "")));
    ledger.when(RevokeKeys{.workspace = "acme", .owner = "\u00a0jos\u00e9", .keys = {}})
        .then(KeyRevoked{key_id(1)}, KeyRevoked{key_id(2)}, KeyRevoked{key_id(3)});
    ledger.when(RevokeKeys{.workspace = "acme", .owner = " \u200b", .keys = {}}).then_nothing();
}

TEST_CASE("an owner's keys are revoked in parts, if that is asked for") {
    constexpr std::size_t count = items_per_command_max + 5;
    ModelLedger ledger;
    ledger.append({made(document("acme"))}, {}, dawn);
    std::vector<Draft> keys;
    keys.reserve(count);
    for (std::uint32_t number = 0; number < count; ++number)
        keys.push_back(made(owned(number, "ada")));
    ledger.append(keys, {}, dawn);
    RevokeKeys command{.workspace = "acme", .owner = "ada", .keys = {}};
    const auto refused = ledger.submit(asked(command), noon);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().refusal == Refusal::too_many_items);
    command.partial = true;
    for (const std::size_t part : {items_per_command_max, std::size_t{5}, std::size_t{0}}) {
        const auto revoked = ledger.submit(asked(command), noon);
        REQUIRE(revoked);
        CHECK(revoked->events.size() == part);
    }
}

TEST_CASE("a token that ended takes nothing with it") {
    Given ledger =
        given(made(document("acme")), made(new_key(1)), of_key(1, rotated(2, 2, dawn + 1h)));
    const Then then = ledger.when(RevokeDigests{{digest_of(1)}});
    then.then_nothing();
    CHECK(
        (then.result()->digests == std::vector<DigestResult>{{Kind::already_revoked, key_id(1)}}));
    CHECK(checked(ledger, 2, noon) == Outcome::valid);
}

TEST_CASE("a token in its grace period ends alone") {
    Given ledger =
        given(made(document("acme")), made(new_key(1)), of_key(1, rotated(2, 2, noon + 1h)));
    CHECK(checked(ledger, 1, noon) == Outcome::valid);
    const Then then = ledger.when(RevokeDigests{{digest_of(1), digest_of(1)}});
    then.then(rotated(3, 2, noon));
    CHECK(
        (then.result()->digests == std::vector<DigestResult>{{Kind::revoked, key_id(1)},
                                                             {Kind::already_revoked, key_id(1)}}));
    CHECK(checked(ledger, 1, noon) == Outcome::revoked);
    CHECK(checked(ledger, 2, noon) == Outcome::valid);
    ledger.when(RevokeDigests{{digest_of(1)}}).then_nothing();
    // The key has still the token that it got at dawn.
    CHECK(token_rotated_at(*ledger.ledger().view.key(key_id(1))) == dawn);
    ledger.when(RevokeDigests{{digest_of(2)}}).then(KeyRevoked{key_id(1)});
}

TEST_CASE("of several tokens in their grace periods the others keep theirs") {
    Given ledger = given(made(document("acme")), made(new_key(1)),
                         of_key(1, rotated(2, 2, noon + 3h)), of_key(1, rotated(3, 3, noon + 2h)),
                         of_key(1, rotated(4, 4, noon + 4h)), of_key(1, rotated(5, 5, noon + 5h)));
    // By their order of rotation they end after 2, 2, 4 and 5 hours.
    REQUIRE(ledger.when(RevokeDigests{{digest_of(2)}}).result());
    const std::vector<std::pair<std::uint32_t, Duration>> ends{{1, 2h}, {3, 4h}, {4, 5h}};
    CHECK(checked(ledger, 2, noon) == Outcome::revoked);
    for (const auto& [token, end] : ends) {
        INFO(token);
        CHECK(checked(ledger, token, noon + end - 1ms) == Outcome::valid);
        CHECK(checked(ledger, token, noon + end) == Outcome::revoked);
    }
    CHECK(checked(ledger, 5, noon + 24h) == Outcome::valid);
}

TEST_CASE("the current token is good after each event that ends an older one") {
    Given ledger = given(made(document("acme")), made(new_key(1)),
                         of_key(1, rotated(2, 2, noon + 2h)), of_key(1, rotated(3, 3, noon + 4h)));
    ModelView& view = ledger.ledger().view;
    const auto decided = decide(view, asked(RevokeDigests{{digest_of(1)}}), noon);
    REQUIRE(decided);
    CHECK(decided->events.size() == 3);
    KeyState key = *view.key(key_id(1));
    for (const Draft& draft : decided->events) {
        Event event{.envelope = {}, .body = draft.body};
        event.envelope.time = noon;
        evolve(key, event, {});
        const Secret* current = find_secret(key, digest_of(3));
        REQUIRE(current);
        CHECK((!current->valid_until || *current->valid_until > noon));
    }
}

TEST_CASE("old tokens end when they are retired, and the current one goes on") {
    Given ledger = given(made(document("acme")), made(new_key(1)),
                         of_key(1, rotated(2, 2, noon + 1h)), of_key(1, rotated(3, 3, noon + 2h)));
    const RetireSecrets retire{key_id(1)};
    ledger.when(retire).then(rotated(4, 3, noon));
    CHECK(checked(ledger, 1, noon) == Outcome::revoked);
    CHECK(checked(ledger, 2, noon) == Outcome::revoked);
    CHECK(checked(ledger, 3, noon + 24h) == Outcome::valid);
    ledger.when(retire).then_nothing();
    CHECK(token_rotated_at(*ledger.ledger().view.key(key_id(1))) == dawn);
}

TEST_CASE("a key whose old tokens have ended has nothing to retire") {
    Given ledger = given(made(document("acme")), made(new_key(1)), made(new_key(2)),
                         of_key(2, KeyRotated{key_id(2), 2, digest_of(3), "", noon}));
    ledger.when(RetireSecrets{key_id(1)}).then_nothing();
    ledger.when(RetireSecrets{key_id(2)}).then_nothing();
    ledger.when(RetireSecrets{key_id(9)}).then(Refusal::key_not_found);
    ledger.and_given(noon, of_key(1, KeyRevoked{key_id(1)}));
    ledger.when(RetireSecrets{key_id(1)}).then(Refusal::key_revoked);
}

TEST_CASE("a key ends with its current token, whatever else leaked") {
    Given ledger =
        given(made(document("acme")), made(new_key(1)), of_key(1, rotated(2, 2, noon + 1h)));
    const Then then = ledger.when(RevokeDigests{{digest_of(1), digest_of(2)}});
    then.then(KeyRevoked{key_id(1)});
    CHECK(
        (then.result()->digests == std::vector<DigestResult>{{Kind::revoked, key_id(1)},
                                                             {Kind::already_revoked, key_id(1)}}));
}

TEST_CASE("the last administrator loses an older token, and is kept by its current one") {
    const KeyRotated rotation{key_id(1), 2, digest_of(2), "", noon + 1h};
    Given ledger = given(made(document(std::string(system_slug))), made(new_admin(1)),
                         of_key(1, rotation, std::string(system_slug)));
    const Then then = ledger.when(RevokeDigests{{digest_of(1), digest_of(2)}});
    then.then(KeyRotated{key_id(1), 3, digest_of(2), "", noon});
    CHECK((then.result()->digests ==
           std::vector<DigestResult>{{Kind::revoked, key_id(1)}, {Kind::refused, key_id(1)}}));
}

}}  // namespace keyledger
