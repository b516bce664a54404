// The rule that `decide` applies to every caller, where no route could show it.

#include "ledger/rules/sign_in.hpp"
#include "tests/support/given.hpp"

#include <utility>

namespace keyledger::authority_test {
namespace {

using namespace std::chrono_literals;

// The authority of the token that new_admin(number) or open_session(number) has.
Authority resolved(Given& ledger, std::uint32_t number, Timestamp now = noon) {
    const ModelView& view = ledger.ledger().view;
    const std::optional<Authority> found =
        authority_of(view, *view.key(key_id(number)), digest_of(number), now);
    REQUIRE(found);
    return *found;
}

OpenSession session_numbered(std::uint32_t number, bool is_link = false) {
    return {.key = key_id(number),
            .digest = digest_of(number),
            .hint = "Hint4567",
            .person = {},
            .is_link = is_link,
            .lasts = 8h};
}

Given ledger_with_admins() {
    return given(made(document("system")), made(document("acme")), started_newest(),
                 made(new_admin(1)), made(new_admin(2)), made(new_admin(3, {})), made(new_key(7)));
}

template <class... Kinds>
std::vector<Command> one_of_each(TypeList<Kinds...>) {
    return {Command(Kinds())...};
}

std::vector<Command> all_commands() {
    return one_of_each(AnyCommand{});
}

}  // namespace

TEST_CASE("a key without scopes can ask for no command but signing in") {
    Given ledger = ledger_with_admins();
    for (const Command& command : all_commands()) {
        if (holds_alternative<OpenSession>(command)) continue;
        CAPTURE(command.index());
        ledger.when(asked_by(resolved(ledger, 3), command)).then(Refusal::beyond_authority);
    }
    CHECK(ledger.when(asked_by(resolved(ledger, 3), session_numbered(10))).result());
}

TEST_CASE("a link can ask for no command but one session") {
    Given ledger = ledger_with_admins();
    REQUIRE(ledger.when(asked_by(resolved(ledger, 1), session_numbered(10, true))).result());
    const Authority link = resolved(ledger, 10);
    for (const Command& command : all_commands()) {
        if (holds_alternative<OpenSession>(command)) continue;
        CAPTURE(command.index());
        ledger.when(asked_by(link, command)).then(Refusal::beyond_authority);
    }
    ledger.when(asked_by(link, session_numbered(11, true))).then(Refusal::beyond_authority);
    CHECK(ledger.when(asked_by(link, session_numbered(11))).result());
    // A second request that was authenticated at the same time.
    ledger.when(asked_by(link, session_numbered(12))).then(Refusal::credential_ended);
}

TEST_CASE("not even the root key can ask for what the server does by itself") {
    Given ledger = ledger_with_admins();
    for (const Command& command :
         {Command(UseKey{}), Command(RecordUses{}), Command(RotateLogKey{}), Command(LeaseQuota{}),
          Command(RemoveDetails{}), Command(FinishErasure{}), Command(RaiseNotices{}),
          Command(StartEdge{}), Command(StopEdge{}), Command(RecordEdgeUses{})}) {
        CAPTURE(command.index());
        ledger.when(asked_by(resolved(ledger, 1), command)).then(Refusal::beyond_authority);
    }
}

TEST_CASE("a command is held to its caller's key as it is when the command is decided") {
    Given ledger = ledger_with_admins();
    const Authority key = resolved(ledger, 2);
    REQUIRE(ledger.when(asked_by(key, session_numbered(10))).result());
    const Authority session = resolved(ledger, 10);
    PortalGrant grant{
        .workspace = "acme", .by = key_id(2), .revision = 1, .ends = noon + 1h, .bounds = {}};
    grant.bounds.owner = "customer-42";
    const Authority customer = authority_of(ledger.ledger().view, grant, noon).value();
    CreateKey owned = new_key(8);
    owned.settings.owner = grant.bounds.owner;

    SECTION("revoked") {
        REQUIRE(ledger.when(RevokeKey{key_id(2)}).result());
        for (const Authority& caller : {key, session, customer})
            ledger.when(asked_by(caller, owned)).then(Refusal::credential_ended);
    }
    SECTION("with fewer scopes") {
        REQUIRE(ledger.when(ScopeKey{key_id(2), {"keys:read"}, false}).result());
        ledger.when(asked_by(key, owned)).then(Refusal::beyond_authority);
        ledger.when(asked_by(session, owned)).then(Refusal::credential_ended);
    }
    SECTION("rotated with a grace period") {
        REQUIRE(ledger.when(RotateKey{key_id(2), digest_of(20), "x", 1h}).result());
        REQUIRE(ledger.when(asked_by(key, new_admin(9))).result());
        CHECK(ledger.ledger().view.key(key_id(9))->settings.expires_at == noon + 1h);
        ledger.when(asked_by(key, owned), noon + 1h).then(Refusal::credential_ended);
    }
    SECTION("past its end") {
        ledger.when(asked_by(customer, owned), noon + 1h).then(Refusal::credential_ended);
        CHECK(ledger.when(asked_by(session, owned), noon + 1h).result());
        ledger.when(asked_by(session, new_key(9)), noon + 8h).then(Refusal::credential_ended);
    }
}

TEST_CASE("a link whose bound was erased opens a session that ends with the link") {
    Given ledger = ledger_with_admins();
    REQUIRE(ledger.when(asked_by(resolved(ledger, 1), session_numbered(10))).result());
    REQUIRE(ledger.when(asked_by(resolved(ledger, 10), session_numbered(11, true))).result());
    KeyState link = *ledger.ledger().view.key(key_id(11));
    CHECK(session_end_of(link) == noon + 8h);
    link.settings.name = link.settings.metadata = "";
    CHECK(session_end_of(link) == noon + link_lasts);
}

}  // namespace keyledger::authority_test
