#include "ledger/base/result.hpp"

#include <catch2/catch.hpp>

#include <memory>
#include <string>

namespace keyledger::result_test {
namespace {

struct Fault {
    std::string what;
};

Result<int, Fault> doubled(Result<std::unique_ptr<int>, Fault> given) {
    const std::unique_ptr<int> number = TRY(std::move(given));
    return 2 * *number;
}

}  // namespace

TEST_CASE("TRY moves a value out, or returns the error") {
    CHECK(*doubled(std::make_unique<int>(21)) == 42);
    CHECK(doubled(Fault{"full"}).error().what == "full");
}

TEST_CASE("a text in a result is never taken for a struct that begins with one") {
    const Result<std::string, Fault> value = std::string("text");
    const Result<Fault, std::string> error = "text";
    CHECK(value.has_value());
    CHECK(error.has_error());
}

}  // namespace keyledger::result_test
