// A workspace's maximum key lifetime, against a model under random commands.

#include "tests/support/limit_commands.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <optional>
#include <random>
#include <vector>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

class LifetimeStory {
public:
    explicit LifetimeStory(std::uint64_t seed) : engine_(seed) {
        ledger_.append({started_newest(), made(document("acme"))}, {}, now_);
    }

    void step() {
        now_ += hours(0, 2);
        const int action = keys_.empty() ? 1 : draw(engine_, 0, 9);
        INFO("action " << action << " at " << to_rfc3339(now_));
        if (action == 0)
            set_maximum();
        else if (action <= 3)
            create();
        else if (action <= 5)
            patch(recent_key());
        else if (action == 6)
            REQUIRE(submit(RetireSecrets{key_id(recent_key())}));
        else
            rotate(recent_key());
        REQUIRE(ledger_.view.keys.size() == keys_.size());
        for (std::uint32_t i = 0; i < keys_.size(); ++i)
            REQUIRE((ledger_.view.key(key_id(i))->settings.expires_at == keys_[i].expiry));
    }

    int refused = 0, renewed = 0;

private:
    struct Key {
        Timestamp token_created;
        std::optional<Timestamp> expiry;
        bool is_from_maximum = false;
    };

    Duration hours(int least, int most) { return std::chrono::hours(draw(engine_, least, most)); }
    std::uint32_t count() const { return static_cast<std::uint32_t>(keys_.size()); }
    std::uint32_t recent_key() { return count() - draw(engine_, 1U, std::min(count(), 3U)); }
    Result<Decision> submit(Command command) {
        return ledger_.submit(asked(std::move(command)), now_);
    }
    std::optional<Timestamp> some_expiry() {
        return draw(engine_, 0, 2) == 0 ? std::nullopt : std::optional(now_ + hours(1, 20));
    }

    void set_maximum() {
        maximum_ = draw(engine_, 0, 4) == 0 ? std::nullopt : std::optional(hours(6, 16));
        WorkspaceDocument changed = document("acme");
        changed.max_key_lifetime = maximum_;
        REQUIRE(submit(ChangeWorkspace{changed, ledger_.view.workspace("acme")->revision}));
    }

    // Submits a command that asks for `key.expiry`; false if it must be refused.
    bool grant(Key& key, Command command) {
        const Result<Decision> decision = submit(std::move(command));
        if (maximum_ && !key.expiry) key.expiry = key.token_created + *maximum_;
        if (!maximum_ || *key.expiry - key.token_created <= *maximum_) {
            REQUIRE(decision);
            key.is_from_maximum = maximum_ && key.expiry == key.token_created + *maximum_;
            return true;
        }
        Then(decision).then(Rejection{
            Refusal::expiry_too_late, "/expiresAt", {to_rfc3339(key.token_created + *maximum_)}});
        ++refused;
        return false;
    }

    void create() {
        Key key{now_, some_expiry()};
        CreateKey command = new_key(count());
        command.settings.expires_at = key.expiry;
        const bool imports = draw(engine_, 0, 1) == 0;
        // The refusal of an import has another pointer.
        if (imports && !key.expiry ? grant(key, ImportKeys{"acme", {command}})
                                   : grant(key, command)) {
            keys_.push_back(key);
        }
    }

    void patch(std::uint32_t number) {
        Key key{keys_[number].token_created, some_expiry()};
        ChangeKey command = change_of(number, Setting::expires_at);
        command.settings.expires_at = key.expiry;
        if (key.expiry == keys_[number].expiry)
            Then(submit(command)).then_nothing();
        else if (!key.expiry && maximum_ && key.token_created + *maximum_ <= now_)
            Then(submit(command)).then(Refusal::expiry_too_late);  // or null would end the key
        else if (grant(key, command) && key.expiry != keys_[number].expiry)
            keys_[number] = key;
    }

    void rotate(std::uint32_t number) {
        Key& key = keys_[number];
        const Duration grace = hours(0, 20);
        const auto decision = submit(RotateKey{key_id(number), digest_of(++tokens_), "", grace});
        REQUIRE(decision);
        // The old token must not live longer because of the new one.
        const auto& rotated = get<KeyRotated>(decision->events.front().body);
        const Timestamp end = std::min(key.expiry.value_or(Timestamp::max()), now_ + grace);
        REQUIRE((rotated.older_valid_until == std::max(now_, end)));
        if (key.is_from_maximum) {
            key.expiry = maximum_ ? std::optional(now_ + *maximum_) : std::nullopt;
            key.is_from_maximum = maximum_.has_value();
            ++renewed;
        }
        key.token_created = now_;
    }

    std::mt19937_64 engine_;
    ModelLedger ledger_;
    Timestamp now_ = dawn;
    std::optional<Duration> maximum_;
    std::vector<Key> keys_;
    std::uint32_t tokens_ = 1'000;
};

}  // namespace

TEST_CASE("a maximum key lifetime bounds expiries as the model does") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 seeds(seed);
    int refused = 0, renewed = 0;
    for (int stories = 0; stories < 10; ++stories) {
        LifetimeStory story(seeds());
        for (int steps = 0; steps < 100; ++steps) story.step();
        refused += story.refused;
        renewed += story.renewed;
    }
    CHECK(refused > 0);
    CHECK(renewed > 0);
}

TEST_CASE("every rotation renews an expiry that was the latest allowed") {
    WorkspaceDocument acme = document("acme");
    acme.max_key_lifetime = 24h;
    Given ledger = given(started_newest(), made(acme));
    Timestamp now = noon;
    REQUIRE(ledger.when(new_key(1), now).result());
    for (const std::uint32_t token : {2U, 3U, 4U}) {
        CAPTURE(token);
        now += 1h;
        REQUIRE(ledger.when(RotateKey{key_id(1), digest_of(token), "", 0ms}, now).result());
        CHECK((ledger.ledger().view.key(key_id(1))->settings.expires_at == now + 24h));
    }
}

TEST_CASE("accounts never expire, and the system workspace has no maximum") {
    WorkspaceDocument acme = document("acme"), system = document("system");
    Given ledger = given(started_newest(), made(system));
    acme.max_key_lifetime = system.max_key_lifetime = 24h;
    REQUIRE(ledger.and_given(dawn, made(acme)).when(account_with(9, {})).result());
    CHECK_FALSE(ledger.ledger().view.key(key_id(9))->settings.expires_at.has_value());
    ledger.when(ChangeWorkspace{system, 1}).then(Refusal::workspace_reserved);
}

}  // namespace keyledger
