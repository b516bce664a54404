#include "http/wire/idempotency_key.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

TEST_CASE("a quoted idempotency key is the same as the bare one") {
    CHECK(parse_idempotency_key("order-7") == "order-7");
    CHECK(parse_idempotency_key(R"("order-7")") == "order-7");
    CHECK(parse_idempotency_key(R"("a \"b\" \\ c")") == R"(a "b" \ c)");
    const std::string longest(idempotency_key_bytes_max, 'x');
    CHECK(parse_idempotency_key(longest) == longest);
    CHECK(parse_idempotency_key('"' + longest + '"') == longest);
}

TEST_CASE("what only begins or ends like a quoted key is a bare one") {
    for (const char* text :
         {R"("a)", R"(a")", R"("a"b")", R"("a\b")", R"("a\")", R"("")", R"(")"}) {
        CHECK(parse_idempotency_key(text) == text);
    }
}

TEST_CASE("an idempotency key that is empty, too long or not visible is none") {
    const std::string too_long(idempotency_key_bytes_max + 1, 'x');
    for (const std::string& text :
         {std::string(), too_long, '"' + too_long + '"', std::string("order 7"), std::string("ñ"),
          std::string("\"ñ\""), std::string("a\tb"), std::string("\"a\x7f\"")}) {
        INFO(text);
        CHECK_FALSE(parse_idempotency_key(text));
    }
}

}}  // namespace keyledger
