// Reports of leaked tokens: what is read from them, and whose signatures count.

#include "http/api/leaks/github_keys.hpp"
#include "http/api/leaks/leak_bodies.hpp"
#include "ledger/values/secret.hpp"
#include "tests/http/faults.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

// The test key and report of GitHub's documentation of its secret scanning partner programme.
const std::string github_test_keys =
    R"({"public_keys":[{"key_identifier":"future","key":"of another kind"},7,)"
    R"({"key_identifier":"f9","is_current":true,"key":"-----BEGIN PUBLIC KEY-----\n)"
    R"(MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEsz9ugWDj5jK5ELBK42ynytbo38gP\n)"
    R"(HzZFI03Exwz8Lh/tCfL3YxwMdLjB+bMznsanlhK0RwcGP3IDb34kQDIo3Q==\n)"
    R"(-----END PUBLIC KEY-----\n"}]})";
const std::string github_test_report =
    R"([{"token":"some_token","type":"some_type","url":"some_url","source":"some_source"}])";
const std::string github_test_signature =
    "MEUCIFLZzeK++IhS+y276SRk2Pe5LfDrfvTXu6iwKKcFGCrvAiEAhHN2kDOhy2I6"
    "eGkOFmxNkOJ+L2y8oQ9A2T9GGJo6WJY=";

std::string leaked_token(std::uint64_t number) {
    SeededRandom random(number);
    return std::string(mint_secret("hr", "live", random).token.text());
}

Digest leaked_digest(std::uint64_t number) {
    return digest_of_token(leaked_token(number));
}

// The ledger has the tokens 1 and 2, and an imported one.
std::optional<Digest> look_up_leak(std::string_view token) {
    const bool is_known =
        token == leaked_token(1) || token == leaked_token(2) || token == "an-imported-token-1234";
    return is_known ? std::optional(digest_of_token(token)) : std::nullopt;
}

TEST_CASE("GitHub's documented signature is good, for that key and those bytes alone") {
    std::string problem;
    const GithubKeys keys = GithubKeys::parse(github_test_keys, problem).value();
    CHECK(keys.verifies("f9", github_test_signature, github_test_report));
    CHECK_FALSE(keys.verifies("f9", github_test_signature, github_test_report + "\n"));
    CHECK_FALSE(keys.verifies("future", github_test_signature, github_test_report));
    for (const char* signature : {"", "AAAA", "not base64"})
        CHECK_FALSE(keys.verifies("f9", signature, github_test_report));
    for (const char* text : {"", "[]", R"({"message":"rate limit"})", R"({"public_keys":[{}]})"}) {
        problem.clear();
        CHECK_FALSE(GithubKeys::parse(text, problem));
        CHECK_FALSE(problem.empty());
    }
}

TEST_CASE("the key file is read when it changes, and a broken one leaves the last keys in use") {
    const TemporaryDirectory directory;
    int problems = 0;
    GithubKeyFile file(directory.file("keys"), [&](const std::string&) { ++problems; });
    CHECK_FALSE(file.keys()->has("f9"));
    directory.write("keys", github_test_keys);
    CHECK(file.keys()->has("f9"));
    directory.write("keys", "<html>");
    CHECK(file.keys()->has("f9"));
    CHECK(file.keys()->has("f9"));
    CHECK(problems == 2);
}

TEST_CASE("the reason for a leak names source and place, and no token") {
    const auto reason = [](const std::string& source, const std::string& place) {
        return leak_reason(source, place, look_up_leak);
    };
    CHECK(reason("", "") == "leak reported");
    CHECK(reason("scan", "https://a/?k=" + leaked_token(3) + "&l=an-imported-token-1234") ==
          "leak reported by scan: https://a/?k=[token]&l=[token]");
    CHECK(reason(leaked_token(1), "Basic " + to_base64("u:" + leaked_token(1))) ==
          "leak reported by [token]: [text with an encoded token]");
    CHECK(reason("a\nb", "\x1b").find_first_of("\n\x1b") == std::string::npos);
    std::string wide;
    for (std::size_t i = 0; i < reason_bytes_max; ++i) wide += "é";
    for (const char* source : {"a", "ab"}) {
        CHECK(reason(source, wide).size() <= reason_bytes_max);
        CHECK(is_utf8(reason(source, wide)));
    }
}

TEST_CASE("a report has a digest for each item, and behind them the other tokens of its texts") {
    const auto report =
        parse_leak_report(R"({"source":"scan","items":[{"token":"A=)" + leaked_token(1) +
                              " B=" + leaked_token(2) + R"(","place":".env"},{"token":"none"}]})",
                          look_up_leak);
    REQUIRE(report);
    CHECK(report->command.digests ==
          std::vector{leaked_digest(1), digest_of_token("none"), leaked_digest(2)});
    const std::string reason = "leak reported by scan: .env";
    CHECK(report->command.reasons == std::vector<std::string>{reason, "", reason});

    const auto blamed = [](const char* body) {
        return blames_of(parse_leak_report(body, look_up_leak)).at(0).first;
    };
    CHECK(blamed(R"({"items":[]})") == "/items");
    CHECK(blamed(R"({"items":[{"token":""}]})") == "/items/0/token");
    CHECK(blamed(R"({"items":[{"token":"a","place":1}]})") == "/items/0/place");
}

TEST_CASE("GitHub is told which tokens are real, but nothing of those of other ledgers") {
    const auto matches =
        parse_github_report(
            R"([null,{"token":7},{"token":")" + leaked_token(1) +
                R"(","type":"t","url":"https://a/b","source":"commit","new":1},{"token":")" +
                leaked_token(3) + R"("},{"token":"some_token","type":"t","url":""}])",
            look_up_leak)
            .matches;
    REQUIRE(matches.size() == 3);
    CHECK(matches.front().known == leaked_digest(1));
    CHECK(matches.front().reason ==
          "leak reported by GitHub secret scanning (commit): https://a/b");
    const auto item = [](const Digest& hash, const std::string& label) {
        return R"({"token_hash":")" + to_hex(view_of(hash)) + R"(","token_type":"t","label":")" +
               label + R"("})";
    };
    CHECK(github_feedback(matches) == "[" + item(leaked_digest(1), "true_positive") + "," +
                                          item(digest_of_token("some_token"), "false_positive") +
                                          "]");
    CHECK_FALSE(parse_github_report("{}", look_up_leak).faults.empty());
}

}}  // namespace keyledger
