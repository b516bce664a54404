#include "ledger/values/token_text.hpp"

#include "ledger/values/secret.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger { namespace {

TEST_CASE("what a file has in the place of a token can't be one") {
    const std::string text =
        GENERATE(as<std::string>{}, "", "$ADMIN_KEY", "$adminKey2", "${KEY}", "sk_$SUFFIX",
                 "$(cat key)", "{{key}}", "%KEY%", "<your-key>", "__KEY__", "@KEY@", "ADMIN_KEY",
                 "{vault://env/key}", "op://vault/item", "os.environ/KEY", "(2 rows)", "(2行)",
                 "#3f9a1c77e0b24d5a", "//old", "-- old", "-----+----", "\\.",
                 "\"3f9a1c77e0b24d5a\"", "3f9a1c77e0b24d5a,", "KEY=3f9a1c77e0b24d5a", "sk-...abcd",
                 "null", "N/A", "undefined", "CHANGE_ME", "your-api-key-here", "a\u200bb");
    CAPTURE(text);
    CHECK_FALSE(can_be_token(text));
}

TEST_CASE("the tokens of other systems can be tokens, whatever signs they begin with") {
    const std::string text = GENERATE(
        as<std::string>{}, "globex-token-0001", "abc", "12345678901234567890",
        "sk_live_3ZsK9fQ2mN7pL", "7|3ZsK9fQ2", "//8x9Qk2LmZp0aB7cD4eFg==", "--8x9Qk2LmZp0aB7cD4eFg",
        "$aact_YTU5YTE0M2M2N2I4MTli", "x7(Kq#9$Zm!2p<4Tb&8w",
        "0b9f3c1e-7a52-4c0d-9e11-2f6a8d4b7c35", "id:s3cr3t", "Schlüssel-1");
    CAPTURE(text);
    CHECK(can_be_token(text));
}

TEST_CASE("a variable is found inside of a text, but a price or an escape is none") {
    for (const char* text : {"Bearer $TOKEN", "a/${b}", "{{ .Values.a }}", "%NAME%", "a <NAME>"})
        CHECK(has_placeholder(text));
    for (const char* text : {"$5 {a} 10%", "/%C3%A9%20", "/%C3ABC%20", "<b>", "a__b__c"})
        CHECK_FALSE(has_placeholder(text));
}

TEST_CASE("the digest of a missing value is recognized") {
    CHECK(is_digest_of_nothing(digest_of_token("")));
    CHECK(is_digest_of_nothing(digest_of_token("undefined")));
    CHECK_FALSE(is_digest_of_nothing(digest_of_token("abc")));
}

}}  // namespace keyledger
