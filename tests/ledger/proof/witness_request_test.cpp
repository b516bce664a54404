#include "ledger/proof/witness_request.hpp"

#include "ledger/proof/checkpoint.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <array>

namespace keyledger::witness_request_test {
namespace {

SignerKey key_for(const std::string& name, std::uint64_t seed) {
    SeededRandom random(seed);
    return SignerKey::generate(name, random);
}

const SignerKey signer = key_for("witness.example/one", 2);
const SignedNote shown =
    sign_checkpoint({.size = 7, .root = empty_root()}, key_for("log.example/one", 1));

// What a witness answers: the signature lines of a note.
std::string answer(const std::vector<NoteSignature>& signatures) {
    const std::string note = to_text(SignedNote{shown.text, signatures});
    return note.substr(shown.text.size() + 1);
}

std::string good_answer() {
    return answer({signer.cosign(shown.text, Timestamp{})});
}

bool opens(const std::string& body) {
    return open_cosignatures(body, shown.text, signer.cosigner()).has_value();
}

}  // namespace

TEST_CASE("a request has the old size, the proof and the checkpoint, as the specification does") {
    const WitnessRequest first{.old_size = 0, .consistency = {}, .checkpoint = "note\n"};
    CHECK(to_text(first) == "old 0\n\nnote\n");
    const WitnessRequest next{
        .old_size = 20852014, .consistency = {Digest{}, Digest{1}}, .checkpoint = "note\n"};
    CHECK(to_text(next) ==
          "old 20852014\nAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n"
          "AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n\nnote\n");
}

TEST_CASE("a witness's size is decimal digits and a newline") {
    CHECK(parse_witnessed_size("0\n") == 0);
    CHECK(parse_witnessed_size("20852014\n") == 20852014);
    CHECK(parse_witnessed_size(std::to_string(tree_size_max) + "\n") == tree_size_max);
    for (const char* wrong :
         {"", "\n", "7", "07\n", "-1\n", "+1\n", " 1\n", "1 \n", "1\r\n", "1\n\n", "0x1\n",
          "4611686018427387905\n", "99999999999999999999999\n"})
        CHECK_FALSE(parse_witnessed_size(wrong));
}

TEST_CASE("the signature by the configured key is taken out of an answer") {
    const SignerKey other = key_for("witness.example/two", 3);
    const auto opened = open_cosignatures(
        answer({other.cosign(shown.text, Timestamp{}), signer.cosign(shown.text, Timestamp{})}),
        shown.text, signer.cosigner());
    REQUIRE(opened);
    CHECK(opened->text == shown.text);
    REQUIRE(opened->signatures.size() == 1);
    CHECK(opened->signatures[0].name == "witness.example/one");
}

TEST_CASE("an answer without a good signature by that key is none") {
    const std::string good = good_answer();
    CHECK(opens(good));
    const SignerKey same_name = key_for("witness.example/one", 4);
    CHECK_FALSE(opens(answer({same_name.cosign(shown.text, Timestamp{})})));
    CHECK_FALSE(opens(answer({signer.sign(shown.text)})));  // as a log signs
    CHECK_FALSE(opens(answer({signer.cosign("another text\n", Timestamp{})})));
    for (const std::string& wrong :
         {std::string(), std::string("\n"), good.substr(0, good.size() - 1), "\n" + good,
          good + "\n", good + "text\n", "text\n\n" + good, shown.text + "\n" + good,
          std::string(witness_answer_bytes_max, 'x') + "\n"})
        CHECK_FALSE(opens(wrong));
}

TEST_CASE("no changed byte of an answer passes for a signature") {
    const std::uint64_t seed = test_seed();
    UNSCOPED_INFO("KEYLEDGER_TEST_SEED=" << seed);
    SeededRandom random(seed);
    const std::string good = good_answer();
    for (int round = 0; round < 2000; ++round) {
        std::array<std::uint8_t, 4> drawn{};
        random.fill(drawn);
        std::string changed = good;
        const std::size_t at = (drawn[0] * 256u + drawn[1]) % good.size();
        if (drawn[2] % 3 == 0)
            changed.resize(at);
        else if (drawn[2] % 3 == 1)
            changed.insert(at, 1, static_cast<char>(drawn[3]));
        else
            changed[at] = static_cast<char>(drawn[3]);
        if (changed != good) CHECK_FALSE(opens(changed));
        (void)parse_witnessed_size(changed);
    }
}

}  // namespace keyledger::witness_request_test
