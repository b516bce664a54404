#include "ledger/base/text.hpp"

#include <catch2/catch.hpp>

#include <cstdint>
#include <limits>
#include <string>

namespace keyledger {

TEST_CASE("a number's digits are those that the standard library writes") {
    const auto check = [](std::uint64_t number) {
        CHECK(std::string_view(Digits(number)) == std::to_string(number));
    };
    for (std::uint64_t number = 0; number < 1200; ++number) check(number);
    for (std::uint64_t power = 10; power < 1'000'000'000'000'000'000; power *= 10) {
        for (const std::uint64_t number : {power - 1, power, power + 1}) check(number);
    }
    check(std::numeric_limits<std::uint64_t>::max());
}

TEST_CASE("pieces are appended in their order, behind what is there") {
    std::string text = "a";
    append_all(text, "", std::string("bc"), std::string_view("d\0e", 3), Digits(7), "\r\n");
    CHECK(text == std::string("abcd\0e7\r\n", 9));
    for (int i = 0; i < 100; ++i) append_all(text, "0123456789");
    CHECK(text.size() == 1009);
    CHECK(text.ends_with("90123456789"));
}

}  // namespace keyledger
