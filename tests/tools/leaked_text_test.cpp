#include "tools/keyledger/leaks/leaked_text.hpp"

#include "ledger/values/secret.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace keyledger { namespace {

std::string minted(std::uint64_t seed) {
    SeededRandom random(seed);
    return std::string(mint_secret("ac", "live", random).token.text());
}

std::string written_digest(std::string_view token) {
    return "sha256:" + to_hex(view_of(digest_of_token(token)));
}

std::vector<LeakedLine> lines_of(const std::string& text) {
    const TemporaryDirectory directory;
    InputFile file(directory.write("leaked", text));
    LeakedText leaked(file);
    std::vector<LeakedLine> lines;
    while (auto line = leaked.next()) lines.push_back(std::move(*line));
    CHECK(file.problem().empty());
    return lines;
}

TEST_CASE("a line is a listed token, or a text that may hold some") {
    for (const char* token : {"password1", "\"password1\",", "17|abcdefgh", "abcd+/efgh=="})
        CHECK(read_leaked_line(token).form == LineForm::token);
    for (const char* text :
         {"{", "  },", "\"items\":[", "PORT=8080", "export A=b", "https://example.com/abc",
          "section:", "==========", "rule,file", "a b", "\"token\": \"password1\""}) {
        INFO(text);
        CHECK(read_leaked_line(text).form == LineForm::text);
    }
    CHECK(read_leaked_line("ls").form == LineForm::word);
    CHECK(read_leaked_line("sha256:1234").form == LineForm::malformed);
    CHECK(read_leaked_line(std::string(513, 'x')).form == LineForm::malformed);
}

TEST_CASE("digests are taken as they are, wherever they stand") {
    const std::string digest = written_digest("a token");
    for (const std::string& line :
         {digest, " " + digest + "\r", "{\"digest\":\"" + digest + "\"}", "x " + digest + ", y"})
        CHECK(read_leaked_line(line).certain == std::vector{digest_of_token("a token")});
}

TEST_CASE("lines keep their numbers, and empty ones are left out") {
    const std::vector<LeakedLine> lines =
        lines_of("\n" + minted(1) + "\r\n \n\n" + minted(2) + "\nlast word");
    REQUIRE(lines.size() == 3);
    CHECK(lines[0].number == 2);
    CHECK(lines[0].certain == std::vector{digest_of_token(minted(1))});
    CHECK(lines[1].number == 5);
    CHECK(lines[2].number == 6);
}

TEST_CASE("CR ends lines in a file that has no LF, and only there") {
    const std::vector<LeakedLine> old = lines_of("first\r\r" + minted(1) + "\rpassword1\r");
    REQUIRE(old.size() == 3);
    CHECK(old[1].number == 3);
    CHECK(old[2].form == LineForm::token);
    const std::vector<LeakedLine> log = lines_of("10 %\r20 %\n" + minted(1) + "\n");
    REQUIRE(log.size() == 2);
    CHECK(log[1].number == 2);
}

TEST_CASE("a line has the texts of its tokens and words") {
    const LeakedLine line = read_leaked_line("a=" + minted(1) + " b=an-imported-token-1");
    CHECK(line.minted == std::vector{minted(1)});
    CHECK(std::ranges::count(line.words, "an-imported-token-1") == 1);
    REQUIRE(line.words.size() == line.possible.size());
    for (std::size_t i = 0; i < line.words.size(); ++i)
        CHECK(digest_of_token(line.words[i]) == line.possible[i]);
    CHECK(read_leaked_line(written_digest("a token")).form == LineForm::digest);
}

TEST_CASE("no token is cut in two where a line is very long") {
    const std::string separator = GENERATE(std::string("-"), std::string(" "), std::string("="));
    std::string text = "first line\n";
    std::vector<Digest> wanted;
    for (std::uint64_t seed = 0; seed < 3000; ++seed) {
        text += separator + minted(seed);
        wanted.push_back(digest_of_token(minted(seed)));
    }
    std::vector<Digest> found;
    for (const LeakedLine& line : lines_of(text + "\nlast line")) {
        found.insert(found.end(), line.certain.begin(), line.certain.end());
        CHECK(line.number <= 3);
    }
    std::ranges::sort(wanted);
    std::ranges::sort(found);
    CHECK(std::ranges::includes(found, wanted));
}

}}  // namespace keyledger
