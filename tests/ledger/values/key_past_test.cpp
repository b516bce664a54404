#include "ledger/values/key_past.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace keyledger::key_past_test { namespace {

TEST_CASE("an old hint keeps a label and at most eight other characters") {
    const auto [shown, kept] = GENERATE(table<std::string, std::string>({
        {"sk_live_3ZsK", "sk_live_3ZsK"},
        {"sk_live_3ZsK...", "sk_live_3ZsK"},
        {"sk_live_0123456789abcdefghij", "sk_live_01234567"},
        {"0123456789abcdef", "01234567"},
        {"sk-****wxyz", "sk-...wxyz"},
        {"••••wxyz", "...wxyz"},
        {"0123456789…abcdefghij", "0123...ghij"},
        {"01*****abcdefghij", "01...efghij"},
        {"mycompany_live_3ZsK", "mycompany_live_3ZsK"},
    }));
    CHECK(old_hint(shown) == kept);
}

TEST_CASE("text that is no part of a token is no hint") {
    for (const char* text : {"", "****", "sk_live_", "Ada's key", "ada@example.com", "clé"})
        CHECK(old_hint(text).empty());
}

TEST_CASE("a text fits a hint by the start or the end of its token, and an index finds it") {
    const auto [text, hint, fits] = GENERATE(table<std::string, std::string, bool>({
        {"sk_live_3zskabcdef", "sk_live_3zsk", true},
        {"sk_live_3zsxabcdef", "sk_live_3zsk", false},
        {"sk_live_3zskabcdef", "sk_live_3", false},
        {"sk-****wxyz", "sk-...wxyz", true},
        {"sk-****wxya", "sk-...wxyz", false},
        {"0123456", "0123...ghij", true},
    }));
    CHECK(fits_old_hint(text, hint) == fits);
    const std::string marked = marked_old_hint(hint);
    const auto is_found = [&](const std::string& probe) { return marked.contains(probe); };
    if (fits) CHECK(std::ranges::any_of(old_hint_probes(text), is_found));
}

}}  // namespace keyledger::key_past_test
