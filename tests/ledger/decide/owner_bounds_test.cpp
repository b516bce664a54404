// What somebody who acts for one owner of keys may do: given, when, then.

#include "tests/support/given.hpp"

namespace keyledger::owner_bounds_test {
namespace {

using namespace std::chrono_literals;

const Resource agent{.kind = "agent", .id = "agent_1"};

OwnerBounds customer() {
    OwnerBounds bounds;
    bounds.owner = "customer-42";
    return bounds;
}

// As the company's key number 1, for the customer.
Submission asked_for(OwnerBounds bounds, Command command) {
    Authority company = bound_authority(1, "acme");
    company.bound_owner = std::move(bounds);
    return asked_by(std::move(company), std::move(command));
}

CreateKey key_of(std::uint32_t number, std::string owner) {
    CreateKey create = new_key(number);
    create.settings.owner = std::move(owner);
    return create;
}

CreateKey mine(std::uint32_t number) {
    return key_of(number, "customer-42");
}

bool succeeds(const Then& then) {
    return then.result().has_value();
}

CreateKey with_quota(CreateKey create) {
    create.settings.quota = QuotaLimit{.limit = 10, .window = 24h};
    return create;
}

}  // namespace

TEST_CASE("a customer creates, rotates and revokes their own keys, and does nothing else") {
    Given ledger = given(made(document("acme")), made(mine(7)));
    CHECK(succeeds(ledger.when(asked_for(customer(), mine(8)))));
    CHECK(
        succeeds(ledger.when(asked_for(customer(), RotateKey{key_id(7), digest_of(9), "x", 0ms}))));
    for (const Command& other :
         {Command(ScopeKey{key_id(7), {}, true}), Command(ChangeKey{key_id(7), 1, {}}),
          Command(SuspendKey{key_id(7)}), Command(ResumeKey{key_id(7)}),
          Command(RevokeKeys{.workspace = "acme", .owner = "customer-42", .keys = {}}),
          Command(RevokeDigests{{digest_of(7)}}), Command(ImportKeys{"acme", {mine(10)}}),
          Command(CreateWorkspace{document("other")})}) {
        CAPTURE(other.index());
        ledger.when(asked_for(customer(), other)).then(Refusal::beyond_authority);
    }
    ledger.when(asked_for(customer(), RevokeKey{key_id(7)})).then(KeyRevoked{key_id(7)});
}

TEST_CASE("to a customer, another's key is not there") {
    Given ledger = given(made(document("acme")), made(key_of(7, "customer-43")), made(new_key(8)));
    for (const std::uint32_t number : {7U, 8U, 9U}) {
        CAPTURE(number);
        ledger.when(asked_for(customer(), RevokeKey{key_id(number)})).then(Refusal::key_not_found);
    }
    ledger.when(asked_for(customer(), key_of(10, "customer-43"))).then(Refusal::beyond_authority);
    ledger.when(asked_for(customer(), key_of(10, ""))).then(Refusal::beyond_authority);
}

TEST_CASE("each right can be missing") {
    Given ledger = given(made(document("acme")), made(mine(7)));
    OwnerBounds looks = customer();
    looks.may_create = looks.may_rotate = looks.may_revoke = false;
    ledger.when(asked_for(looks, mine(8))).then(Refusal::beyond_authority);
    ledger.when(asked_for(looks, RotateKey{key_id(7), digest_of(9), "x", 0ms}))
        .then(Refusal::beyond_authority);
    ledger.when(asked_for(looks, RevokeKey{key_id(7)})).then(Refusal::beyond_authority);
}

TEST_CASE("a key stays within what the session allows") {
    WorkspaceDocument workspace = document("acme");
    workspace.empty_scopes = EmptyScopes::all;
    const auto bound = [](std::uint32_t number) {
        CreateKey create = mine(number);
        create.settings.resource = agent;
        return create;
    };
    Given ledger = given(made(workspace), made(mine(6)));
    OwnerBounds bounds = customer();
    bounds.scopes = {"leads:read"};
    bounds.environments = {"live"};
    bounds.resources = {agent};
    CHECK(succeeds(ledger.when(asked_for(bounds, bound(7)))));

    CreateKey wider = bound(8);
    wider.scopes = {"leads:*"};
    ledger.when(asked_for(bounds, wider))
        .then(Rejection{Refusal::beyond_authority, "/scopes/0", {"leads:*"}});
    wider.scopes = {};
    ledger.when(asked_for(bounds, wider))
        .then(Rejection{Refusal::beyond_authority, "/scopes", {"*"}});
    CreateKey elsewhere = bound(8);
    elsewhere.environment = "test";
    ledger.when(asked_for(bounds, elsewhere))
        .then(Rejection{Refusal::beyond_authority, "/environment", {"test"}});
    ledger.when(asked_for(bounds, mine(8))).then(Rejection{Refusal::beyond_authority, "/resource"});
    // Number 6 is bound to no agent, so this session could not have made it.
    ledger.when(asked_for(bounds, RevokeKey{key_id(6)})).then(Refusal::beyond_authority);
    bounds.resources = {agent, std::nullopt};
    CHECK(succeeds(ledger.when(asked_for(bounds, RevokeKey{key_id(6)}))));
}

TEST_CASE("a session revokes a key with other scopes than its own, but doesn't change it") {
    CreateKey wide = mine(7);
    wide.scopes = {"leads:*"};
    Given ledger = given(made(document("acme")), made(wide));
    OwnerBounds bounds = customer();
    bounds.scopes = {"leads:read"};
    ledger.when(asked_for(bounds, RetireSecrets{key_id(7)}))
        .then(Rejection{Refusal::beyond_authority, "", {"leads:*"}});
    CHECK(succeeds(ledger.when(asked_for(bounds, RevokeKey{key_id(7)}))));
}

TEST_CASE("an owner has no more keys than the session allows, revoked and expired ones aside") {
    CreateKey brief = mine(8);
    brief.settings.expires_at = noon + 1h;
    Given ledger = given(made(document("acme")), made(mine(7)), made(key_of(9, "customer-43")));
    OwnerBounds bounds = customer();
    REQUIRE(succeeds(ledger.when(asked_for(bounds, brief))));
    bounds.keys_max = 2;
    ledger.when(asked_for(bounds, mine(10))).then(Rejection{Refusal::too_many_keys, "", {"2"}});
    CHECK(succeeds(ledger.when(asked_for(bounds, mine(10)), noon + 1h)));
}

TEST_CASE("a limit of any key keeps an owner who is not a customer from getting another") {
    CreateKey limited = mine(7);
    limited.environment = GENERATE("live", "test");
    SECTION("a quota") {
        limited = with_quota(limited);
    }
    SECTION("a rate limit") {
        limited.settings.rate_limit = RateLimit{5, 1s};
    }
    SECTION("an expiry") {
        limited.settings.expires_at = noon + 1h;
    }
    SECTION("origins") {
        limited.settings.allowed_origins = {"https://example.com"};
    }
    Given ledger = given(made(document("acme")), made(limited));
    ledger.when(asked_for(customer(), mine(8))).then(Refusal::adoption_required);
    CHECK(
        succeeds(ledger.when(asked_for(customer(), RotateKey{key_id(7), digest_of(9), "x", 0ms}))));
    ledger.when(asked_for(customer(), RevokeKey{key_id(7)})).then(KeyRevoked{key_id(7)});
    ledger.when(asked_for(customer(), mine(8)), noon + 2h).then(Refusal::adoption_required);
}

TEST_CASE("a key stops counting once the company has revoked it and given another") {
    Given ledger = given(made(document("acme")), made(with_quota(mine(7))));
    ledger.when(asked_by(bound_authority(1, "acme"), RevokeKey{key_id(7)}))
        .then(KeyRevoked{key_id(7)});
    ledger.when(asked_for(customer(), mine(9))).then(Refusal::adoption_required);
    ledger.and_given(noon, made(mine(8)));
    CHECK(succeeds(ledger.when(asked_for(customer(), mine(9)))));
}

TEST_CASE("an expired trial doesn't free an owner of the origins of their other key") {
    CreateKey trial = mine(7), widget = mine(8);
    trial.settings.expires_at = noon + 1h;
    widget.settings.allowed_origins = {"https://example.com"};
    Given ledger = given(made(document("acme")), made(widget));
    REQUIRE(succeeds(ledger.when(asked_by(bound_authority(1, "acme"), trial))));
    ledger.when(asked_for(customer(), mine(9)), noon + 2h).then(Refusal::adoption_required);
}

TEST_CASE("a session that names limits creates no key for an owner who is not a customer") {
    OwnerBounds bounds = customer();
    bounds.quota = QuotaLimit{.limit = 10, .window = 24h};
    given(made(document("acme"))).when(asked_for(bounds, mine(7))).then(Refusal::adoption_required);
}

TEST_CASE("a stored account named Shared limits no longer follows its keys") {
    CreateKey account = with_quota(new_key(6)), key = with_quota(mine(7));
    account.origin = Origin::account;
    account.settings.resource = Resource{.kind = "portal", .id = to_text(key.key)};
    key.settings.account = account.key;
    Given ledger = given(made(document("acme")), made(account), made(key));
    const KeyState before = *ledger.ledger().view.key(account.key);
    REQUIRE(succeeds(ledger.when(CreditKey{.key = key.key, .units = 5})));
    REQUIRE(succeeds(ledger.when(ChangeKey{key.key, bit_of(Setting::quota), {}})));
    CHECK(*ledger.ledger().view.key(account.key) == before);
    CHECK(ledger.ledger().view.key(key.key)->settings.account == account.key);
    ledger.when(asked_for(customer(), mine(8))).then(Refusal::adoption_required);
}

}  // namespace keyledger::owner_bounds_test
