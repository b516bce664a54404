#include "ledger/proof/saved_note.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/receipt.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/savings.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace keyledger::saved_note_test {
namespace {

SignerKey key_of(std::uint64_t seed, const std::string& name) {
    SeededRandom random(seed);
    return SignerKey::generate(name, random);
}

// Signed by the log, and by a witness.
std::string note_of_log() {
    SignedNote note = sign_checkpoint({.size = 2, .root = {7}}, key_of(1, "log.example/one"));
    note.signatures.push_back(key_of(2, "witness").cosign(note.text, Timestamp{Duration(5000)}));
    return to_text(note);
}

std::string receipt_of(std::optional<std::string> extra, Proof hashes) {
    return to_text(ProofReceipt{.extra = std::move(extra),
                                .index = 1,
                                .hashes = std::move(hashes),
                                .checkpoint = note_of_log()});
}

std::vector<std::string> signed_texts() {
    const std::string state =
        to_text(key_of(1, "log.example/one").verifier()) + "\ngrew 2026-01-01T00:00:00Z\n\n";
    return {note_of_log(), receipt_of("an entry", {{1}}), receipt_of({}, {{1}}),
            state + note_of_log()};
}

}  // namespace

TEST_CASE("what was signed is the same however it was saved") {
    for (const std::string& text : signed_texts()) {
        for (const auto& [how, saved] : savings_of(text)) {
            CAPTURE(text, how);
            CHECK(as_signed(saved) == text);
        }
    }
}

TEST_CASE("what was signed is the same after it was mailed or copied from a page") {
    for (const std::string& text : signed_texts()) {
        CAPTURE(text);
        CHECK(as_signed("> " + replaced(text, "\n", "\n> ")) == text);
        CHECK(as_signed(replaced(text, " ", "\u00a0")) == text);
        CHECK(as_signed(replaced(text, "\n", "\n\n")) == text);
        CHECK(as_signed(replaced(text, "\n\n", "\n")) == text);
        // Too long for a line of mail.
        const std::string broken = replaced(text, "extra YW4", "extra\nYW4");
        CHECK(as_signed(replaced(broken, "log.example/one ", "log.example/one \n")) == text);
        for (const char* dash : {"-", "--", "\u2013"}) {
            CAPTURE(dash);
            CHECK(as_signed(replaced(text, "\u2014", dash)) == text);
        }
    }
}

TEST_CASE("a note of another log keeps the lines that it was signed with") {
    const SignerKey key = key_of(1, "log.example/one");
    Checkpoint checkpoint{.origin = "log.example/one",
                          .tree = {.size = 2, .root = {7}},
                          .extensions = {" with blanks ", "> and marks"}};
    SignedNote note{.text = to_text(checkpoint), .signatures = {}};
    note.signatures.push_back(key.sign(note.text));
    CHECK(as_signed(to_text(note)) == to_text(note));
}

TEST_CASE("what is no note becomes none") {
    for (const char* text : {"", "\n", "\u2014", "\u2014 ", "-", "extra", "\u2014\n\n\u2014", ">",
                             "a\n- b", "c2sp.org/tlog-proof@v1\nextra"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_note(as_signed(text)));
    }
}

TEST_CASE("verifier keys are the same however they were saved") {
    const std::vector<VerifierKey> keys{key_of(1, "log.example/one").verifier(),
                                        key_of(2, "log.example/one").verifier()};
    for (const auto& [how, saved] : savings_of(verifier_key_lines(keys))) {
        CAPTURE(how);
        CHECK(parse_verifier_keys(saved) == keys);
    }
    CHECK_FALSE(parse_verifier_keys(""));
    CHECK_FALSE(parse_verifier_keys("\n"));
    CHECK_FALSE(parse_verifier_keys(verifier_key_lines(keys) + "x"));
}

}  // namespace keyledger::saved_note_test
