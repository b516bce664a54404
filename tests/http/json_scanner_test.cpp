#include "http/json/json_scanner.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger {

TEST_CASE("the end of an object is found wherever its text is cut, even if it is malformed") {
    const std::string object =
        GENERATE(as<std::string>(), "{}", R"(, [{"a": {"b": [{}]}})",
                 R"({"}": "\"}", "": "\\", "a\\\"}\n": "a\\"})", "{a: None,}", "}");
    const std::string text = object + R"({"next": 1})";
    for (std::size_t cut = 0; cut < object.size(); ++cut) {
        INFO(object << " cut at " << cut);
        JsonScanner scanner;
        CHECK(scanner.end_of_object(text.substr(0, cut)) == text.npos);
        CHECK(scanner.end_of_object(text.substr(cut)) == object.size() - cut);
    }
}

TEST_CASE("a scanner tells the bytes of strings from the others") {
    JsonScanner scanner;
    std::string outside;
    for (const char byte : std::string_view(R"({"a,\"": ["\\", 1, ""]})"))
        if (scanner.add(byte)) outside += byte;
    CHECK(outside == "{: [, 1, ]}");
}

}  // namespace keyledger
