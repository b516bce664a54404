#include "replication/cluster/passed_command.hpp"

#include "ledger/base/sha256.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "tests/support/given.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/test_clock.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

namespace {

UseRow use_of(std::uint32_t key, std::string scope) {
    UseRow row;
    row.key = key_id(key);
    row.scope = std::move(scope);
    row.address = "192.0.2.7";
    row.count = key;
    row.first = row.last = noon;
    return row;
}

template <class Passed>
Passed passed(Passed command) {
    SeededRandom salts(1);
    const auto read = decode_passed(encode_passed(asked(std::move(command)), salts));
    REQUIRE(read);
    REQUIRE(holds_alternative<Passed>(read->command));
    return get<Passed>(read->command);
}

}  // namespace

TEST_CASE("what a node says is the same where it is heard") {
    const LedgerStarted start{.node = 7, .boot = 3, .version = "1"};
    const NodeAdded added{
        .node = 7, .peer = "10.0.0.1:1", .api = "http://10.0.0.1:2", .cosigner = "a key"};
    CHECK(passed(RecordStart{start}).start == start);
    CHECK(passed(RecordStop{{7, 3}}).stop == LedgerStopped{7, 3});
    CHECK(passed(AddNode{added}).added == added);
    const LogKeyRotated rotated{.before = "a key", .after = "another"};
    CHECK(passed(RotateLogKey{rotated}).rotated == rotated);
    HistoryRead read;
    read.route = "/v1/events";
    read.count = 2;
    CHECK(passed(RecordHistoryReads{{read, read}}).reads == std::vector{read, read});
}

TEST_CASE("a node can ask for a new root key, and for no other key") {
    SeededRandom random(1);
    const MintedRootKey made = mint_root_key(TestClock(noon), random);
    const CreateKey root = create_root_key(made.wanted);
    Submission said = asked(root);
    said.reason = "it was lost";
    auto heard = decode_passed(encode_passed(said, random));
    REQUIRE(heard);
    CHECK(heard->reason == "it was lost");
    const auto& command = get<CreateKey>(heard->command);
    CHECK(command.key == made.root.key);
    CHECK(command.digest == made.wanted.digest);
    CHECK(command.hint == made.wanted.hint);
    CreateKey other = root;
    other.workspace = "acme";
    other.scopes = {"leads:read"};
    const CreateKey asked_for = passed(other);
    CHECK(asked_for.workspace == system_slug);
    CHECK(asked_for.scopes == std::vector<std::string>{"*"});
}

TEST_CASE("what a node asks and gives back of a quota is heard as it was said") {
    const LeaseTag holder{.node = 7, .boot = 3, .number = 12};
    const auto asked_for = passed(LeaseQuota{key_id(4), holder, 500});
    CHECK(asked_for.key == key_id(4));
    CHECK(asked_for.holder == holder);
    CHECK(asked_for.units == 500);
    const auto returned = passed(ReturnQuota{key_id(4), holder, 499});
    CHECK(returned.key == key_id(4));
    CHECK(returned.holder == holder);
    CHECK(returned.spent == 499);
}

TEST_CASE("uses arrive whole and in order, however many and long they are") {
    RecordUses uses{.flush = {.node = 7, .boot = 2, .number = 9}, .rows = {}};
    for (std::uint32_t i = 1; i <= 1000; ++i)
        uses.rows.push_back(use_of(i, std::string(i % 7 == 0 ? 12'000 : 20, 's')));
    const RecordUses heard = passed(uses);
    CHECK(heard.flush == uses.flush);
    CHECK(heard.rows == uses.rows);
}

TEST_CASE("whoever read the history is named where it is heard") {
    Submission said = asked(RecordHistoryReads{{HistoryRead{}}});
    said.actor = {.kind = ActorKind::admin_key, .id = key_id(4), .address = "192.0.2.9"};
    said.idempotency = Idempotency{.slot = sha256("its third"), .request = {}};
    SeededRandom salts(1);
    const auto heard = decode_passed(encode_passed(said, salts));
    REQUIRE(heard);
    CHECK(heard->actor == said.actor);
    CHECK(heard->idempotency == said.idempotency);
}

TEST_CASE("bytes that are no command are none, wherever they are cut or altered") {
    SeededRandom salts(1);
    const std::string bytes = encode_passed(asked(RecordStop{{7, 3}}), salts);
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK_FALSE(decode_passed(bytes.substr(0, size)));
    CHECK_FALSE(decode_passed("no command"));
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        std::string altered = bytes;
        altered[i] = static_cast<char>(altered[i] ^ 0x10);
        (void)decode_passed(altered);  // whatever it is, it is read without harm
    }
}

TEST_CASE("only what another node may say for this one is passed") {
    CHECK(may_be_passed(RecordUses{}));
    CHECK_FALSE(may_be_passed(SealStreamHeads{}));
    CHECK_FALSE(may_be_passed(RevokeKey{}));
}

}  // namespace keyledger
