#include "http/text/json_problem.hpp"

#include "http/json/json_document.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <utility>
#include <vector>

namespace keyledger { namespace {

std::string problem_of(std::string_view text) {
    FaultList faults;
    (void)parse_json(text, faults);
    return json_problem(text, faults);
}

TEST_CASE("what is wrong with a JSON document is said with its line") {
    const std::vector<std::pair<std::string, std::string>> wrong{
        {"", "is empty"},
        {" \n\n", "is empty"},
        {"{\n \"a\": 1,\n \"b\": 2,\n}\n", "has an extra comma in line 3"},
        {"[1,\n2,]", "has an extra comma in line 2"},
        {"{\n 'a': 1\n}", "has quotation marks other than \" in line 2"},
        {"{\n \u201ca\u201d: 1\n}", "has quotation marks other than \" in line 2"},
        {"{\n // why\n \"a\": 1}", "has a comment in line 2, which JSON does not allow"},
        {"# why\n{}", "has a comment in line 1, which JSON does not allow"},
        {"{\n \"a\": 1\n \"b\": 2\n}", "lacks a comma or a colon after line 2"},
        {"{\n \"a\" 1}", "lacks a comma or a colon after line 2, or in it"},
        {"{\n \"a\": \"b\n}", "has a string without a closing quotation mark in line 2"},
        {"{\n \"a\": {\n",
         "ends too early, in line 3: a closing quotation mark or bracket is missing"},
        {"{\n \"a\": None}", "is not valid JSON at `None` in line 2"},
        {"{\n \"a\": \x01}", "is not valid JSON at `\x01` in line 2"},
        {"{\n \"a\": \"caf\xe9\"}", "is not UTF-8 in line 2: save it as UTF-8"},
        {R"({"b": {"a": 1, "a": 2}})", "has /b/a twice"},
        {std::string(99, '[') + std::string(99, ']'), "is nested deeper than 32 levels"}};
    for (const auto& [text, problem] : wrong) CHECK(problem_of(text) == problem);
    FaultList faults;
    CHECK_FALSE(parse_json("[1,]", faults));
    CHECK(json_problem("[1,]", faults, 7) == "has an extra comma in line 7");
}

}}  // namespace keyledger
