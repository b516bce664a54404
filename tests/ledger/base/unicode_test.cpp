#include "ledger/base/unicode.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger { namespace {

TEST_CASE("texts that look the same, but for spaces around them, are tidied to the same") {
    for (const char* ada :
         {"ada", "ada ", " ada", "\tada\r\n", "ada\u00a0", "\ufeffada", "a\u200bda", "ada\u200d",
          "\u2066ada\u2069", "a\u00adda", "ada\u3000"}) {
        INFO(with_visible_marks(ada));
        CHECK(tidied(ada) == "ada");
    }
    CHECK(tidied("jose\u0301") == "jos\u00e9");
    CHECK(tidied("jos\u00e9") == "jos\u00e9");
    CHECK(tidied("Ada\u00a0Lovelace") == "Ada Lovelace");
    CHECK(tidied(" \u200b ").empty());
}

TEST_CASE("different letters stay different, however much they look alike") {
    for (const char* other : {"\u0430da", "Ada", "\u00e1da", "\uff41da", "ad\u0251", "a da"}) {
        INFO(other);
        CHECK(tidied(other) != "ada");
        CHECK(tidied(other) == other);
    }
}

TEST_CASE("what is tidied is tidied for good, and no UTF-8 is lost that is none") {
    for (const char* text : {"jose\u0301 ", "\u0958", "\u1e0b\u0323", "a\u200b\u0301"}) {
        CHECK(tidied(tidied(text)) == tidied(text));
    }
    CHECK(tidied("\xff ada") == "\xff ada");
}

TEST_CASE("folding forgets case and spelling, and no accent") {
    CHECK(case_folded("PRODUCCI\u00d3N") == case_folded("producci\u00f3n"));
    CHECK(case_folded("PRODUCCIO\u0301N") == case_folded("producci\u00f3n"));
    CHECK(case_folded("producci\u00f3n") != case_folded("produccion"));
    CHECK(case_folded("STRASSE") == case_folded("stra\u00dfe"));
    CHECK(case_folded("\u039f\u03b4\u03cc\u03c2") == case_folded("\u039f\u0394\u038c\u03a3"));
    CHECK(case_folded("Key_01ABC") == "key_01abc");
}

TEST_CASE("folding without marks forgets accents, too") {
    CHECK(folded_without_marks("PRODUCCI\u00d3N") == "produccion");
    CHECK(folded_without_marks("Gelo\u0308scht") == "geloscht");
    CHECK(folded_without_marks("Revoked") == "revoked");
    CHECK(folded_without_marks("\u0418\u0421\u0422") == "\u0438\u0441\u0442");
}

TEST_CASE("what can't be seen is written out") {
    CHECK(with_visible_marks("ada") == "ada");
    CHECK(with_visible_marks("Ada Lovelace") == "Ada Lovelace");
    CHECK(with_visible_marks("ada ") == "ada\\u{0020}");
    CHECK(with_visible_marks("a\u200bda") == "a\\u{200B}da");
    CHECK(with_visible_marks("jose\u0301") == "jose\\u{0301}");
    CHECK(with_visible_marks("jos\u00e9") == "jos\u00e9");
}

}}  // namespace keyledger
