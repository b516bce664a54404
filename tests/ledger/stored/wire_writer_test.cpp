#include "ledger/stored/wire_writer.hpp"

#include "ledger/stored/event_writer.hpp"
#include "ledger/stored/personal.hpp"
#include "tests/support/random_event.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <random>
#include <string>

namespace keyledger {
namespace {

void require_generic_bytes(const Event& event) {
    std::string direct = "a frame.";
    std::string generic = direct;
    REQUIRE(append_wire_message(event, direct));
    append_generic_message(event, generic);
    REQUIRE(to_hex(direct) == to_hex(generic));
}

Event bare_event(EventBody body, StreamKind stream) {
    Event event;
    event.envelope.stream.kind = stream;
    event.body = std::move(body);
    return event;
}

TEST_CASE("the wire writer and the generic writer agree on random events") {
    std::mt19937_64 engine(29);
    SeededRandom salts(29);
    for (const std::size_t kind :
         {EventBody(KeyCreated{}).index(), EventBody(KeysUsed{}).index()}) {
        for (int round = 0; round < 2000; ++round) {
            Event event = random_event(engine, kind);
            commit(event, salts);
            require_generic_bytes(event);
        }
    }
}

TEST_CASE("the wire writer trims rows of uses to the longest one") {
    Event event = bare_event(KeysUsed{}, StreamKind::uses);
    require_generic_bytes(event);
    auto& rows = std::get<KeysUsed>(event.body).rows;
    rows.resize(3);
    require_generic_bytes(event);
    rows[1].count = 1;
    require_generic_bytes(event);
    rows[2].resource = "12345678";
    require_generic_bytes(event);
    rows[0].balance.credits = -1;
    rows[0].address.commitment.back() = 1;
    require_generic_bytes(event);
    rows.resize(2000, rows.back());  // longer than any leaf
    require_generic_bytes(event);
}

TEST_CASE("the wire writer tells empty structs from absent ones") {
    Event event = bare_event(KeyCreated{}, StreamKind::key);
    require_generic_bytes(event);
    event.envelope.idempotency.emplace();
    auto& created = std::get<KeyCreated>(event.body);
    created.scopes = {"", "1234567", ""};
    created.settings.expires_at = Timestamp{};
    created.settings.not_before = Timestamp{};
    created.settings.rate_limit = RateLimit{};
    created.settings.quota = QuotaLimit{};
    created.settings.account = KeyId{};
    created.settings.resource = Resource{};
    created.settings.allowed_ranges.resize(2);
    require_generic_bytes(event);
}

TEST_CASE("the wire writer leaves other events to the generic writer") {
    std::string out = "a frame.";
    CHECK_FALSE(append_wire_message(bare_event(KeyRevoked{}, StreamKind::key), out));
    CHECK(out == "a frame.");
}

}  // namespace
}  // namespace keyledger
