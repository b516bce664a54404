#include "ledger/values/token_finder.hpp"

#include "ledger/base/bytes.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { namespace {

// Each once.
std::vector<std::string> found_in(std::string_view text, TokenForm wanted) {
    std::vector<std::string> found;
    find_tokens(text, [&](std::string_view token, TokenForm form) {
        const bool is_new = std::ranges::find(found, token) == found.end();
        if (form == wanted && is_new) found.emplace_back(token);
    });
    return found;
}

bool finds(std::string_view text, const std::string& token, TokenForm form) {
    const std::vector<std::string> found = found_in(text, form);
    return std::ranges::find(found, token) != found.end();
}

std::string minted(std::uint64_t seed, std::string_view prefix = "ac",
                   std::string_view tag = "live") {
    SeededRandom random(seed);
    return std::string(mint_secret(prefix, tag, random).token.text());
}

std::string percent_encoded(std::string_view text, bool all) {
    std::string out;
    for (const char c : text) {
        const bool is_plain = std::isalnum(static_cast<unsigned char>(c)) != 0;
        out += is_plain && !all ? std::string(1, c) : "%" + to_hex({&c, 1});
    }
    return out;
}

// What stands before and behind a token where people find one.
const std::vector<std::pair<std::string, std::string>> surroundings{
    {"", ""},
    {"", "\r"},
    {"  ", "\t\n"},
    {"\xef\xbb\xbf", ""},
    {"\"", "\""},
    {"'", "',"},
    {"`", "`."},
    {"\xe2\x80\x9c", "\xe2\x80\x9d"},
    {"(", ")"},
    {"<", ">;"},
    {"**", "**"},
    {"The key is ", "."},
    {"Is it ", "?"},
    {"Authorization: Bearer ", ""},
    {"curl -H 'Authorization: Bearer ", "' https://api.example.com/v1/leads"},
    {"curl -HX-Api-Key:", " https://api.example.com"},
    {"export API_TOKEN=", ""},
    {"API_TOKEN=\"", "\" # of the shop"},
    {"token: ", ""},
    {"- token: '", "'"},
    {R"({"token":")", R"(","id":7})"},
    {R"({"message":"{\"token\":\")", R"(\"}"})"},
    {R"(["a",")", R"("])"},
    {"https://api.example.com/leads?api_key=", ""},
    {"GET /leads?api_key=", "&page=2 HTTP/1.1\" 200"},
    {"https://user:", "@example.com/leads"},
    {"https://example.com/hooks/", "/x"},
    {"https://example.com/#", ""},
    {"2026-12-22T11:00:00Z INFO key=", ";took=3ms"},
    {"| ada | ", " | live |"},
    {"a,b,", ",c"},
    {"a;", ";c"},
    {"\x1b[01;31m\x1b[K", "\x1b[m\x1b[K"},
    {"b'", "\\n'"},
};

TEST_CASE("a minted token is found in whatever text people leave it") {
    const std::string token = minted(1);
    for (const auto& [before, behind] : surroundings) {
        INFO(before << "..." << behind);
        CHECK(found_in(before + token + behind, TokenForm::minted) == std::vector{token});
    }
}

TEST_CASE("a minted token is found between any bytes, letters and digits too") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    constexpr std::string_view letters = "abz019_AZ%\\=";
    for (int round = 0; round < 2000; ++round) {
        std::string text = draw_bytes(engine, draw<std::size_t>(engine, 0, 60));
        if (round % 2 == 0) {
            for (char& c : text) c = letters[static_cast<unsigned char>(c) % letters.size()];
        }
        const std::string token = minted(engine(), "k3y", "t");
        text.insert(text.size() / 2, token);
        INFO(to_hex(text));
        CHECK(finds(text, token, TokenForm::minted));
    }
}

TEST_CASE("every minted token of a text is found, side by side even") {
    const std::string one = minted(1), two = minted(2, "ac", "test"), three = minted(3);
    const std::vector all{one, two, three};
    CHECK(found_in(one + two + three, TokenForm::minted) == all);
    CHECK(found_in(one + " " + two + "," + three, TokenForm::minted) == all);
    CHECK(found_in("a=" + one + "&b=" + two + "&c=" + three, TokenForm::minted) == all);
}

TEST_CASE("a token that was encoded, once or twice, is found") {
    const std::string token = minted(1);
    for (const std::string& text :
         {percent_encoded(token, false), percent_encoded(token, true),
          percent_encoded(percent_encoded(token, false), false),
          "next=" + percent_encoded("https://a.example/?key=" + token, false),
          "Authorization: Basic " + to_base64("ada:" + token), "  token: " + to_base64(token),
          to_base64url("{\"key\":\"" + token + "\"}"), "\"" + to_base64(to_base64(token)) + "\""}) {
        INFO(text);
        CHECK(finds(text, token, TokenForm::minted));
    }
    std::string escaped = token;
    escaped.replace(escaped.find('_'), 1, "\\u005f");
    CHECK(finds("{\"token\":\"" + escaped + "\"}", token, TokenForm::minted));
}

TEST_CASE("what is no token by its checksum is not said to be one") {
    std::string token = minted(1);
    token.back() = token.back() == 'a' ? 'b' : 'a';
    CHECK(found_in("x " + token + " y", TokenForm::minted).empty());
    CHECK(finds("x " + token + " y", token, TokenForm::foreign));
}

TEST_CASE("an imported token of any usual form is among the candidates") {
    const std::vector<std::string> tokens{
        "sk-proj-Ab3dEf6hIj9lMnOp",
        "4f6c1d2e-0a3b-4c5d-8e7f-9a0b1c2d3e4f",
        "c3ab8ff13720e8ad9047dd39466b3c8974e592c2fa383d4a3960714caef0c4f2",
        "q8fR/2kLm+Zx0aBcDeFgHiJkLmNoPq==",
        "+a8fR2kLmZx0aBcDeFgHiJkLmNoPqRs/",
        "17|Zk3Xq8fR2kLmZx0aBcDeFgHiJkLmNoPqRs",
        "eyJhbGciOi.eyJzdWIiOi.c2lnbmF0dXJl",
        "Zk3Xq8fR~2kLm_Zx0a-BcDe",
    };
    for (const std::string& token : tokens) {
        for (const auto& [before, behind] : surroundings) {
            INFO(before << token << behind);
            const bool is_url = before.find("://") != before.npos || before.starts_with("GET ");
            const std::string written = is_url ? percent_encoded(token, false) : token;
            CHECK(finds(before + written + behind, token, TokenForm::foreign));
        }
    }
}

TEST_CASE("a short token is found where it stands alone") {
    CHECK(found_in(" s3cret\r\n", TokenForm::foreign) == std::vector<std::string>{"s3cret"});
    CHECK(finds("\"s3cret\",", "s3cret", TokenForm::foreign));
    CHECK(found_in("", TokenForm::foreign).empty());
    CHECK(found_in(" \r\n", TokenForm::foreign).empty());
}

TEST_CASE("the candidates of a text grow no faster than the text") {
    const std::string piece = GENERATE(
        std::string("_aaaaaaaa"), std::string("a=b:c/d|e.f@g&"), std::string("%25%2525"),
        std::string("\\\\\\\\"), std::string("YWJjZGVmZ2hpamts"), std::string("token=abcdefgh "));
    const auto bytes_in = [&](std::size_t repeats) {
        std::string text;
        for (std::size_t i = 0; i < repeats; ++i) text += piece;
        std::size_t bytes = 0;
        find_tokens(text, [&](std::string_view token, TokenForm) { bytes += token.size(); });
        return bytes;
    };
    CHECK(bytes_in(8000) <= 9 * bytes_in(1000) + 100'000);
}

}}  // namespace keyledger
