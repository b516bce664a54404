#include "ledger/base/wide_variant.hpp"

#include "ledger/rules/overloaded.hpp"

#include <catch2/catch.hpp>

#include <memory>
#include <new>
#include <string>

namespace keyledger {
namespace {

struct FailsToCopy {
    FailsToCopy() = default;
    FailsToCopy(const FailsToCopy&) { throw std::bad_alloc(); }
    FailsToCopy(FailsToCopy&&) = default;
    FailsToCopy& operator=(const FailsToCopy&) = delete;
    FailsToCopy& operator=(FailsToCopy&&) = delete;
    ~FailsToCopy() = default;
};

// Its count of owners shows each copy that is alive.
using CountedValue = std::shared_ptr<int>;

struct SomeTypes : TypeList<int, std::string, CountedValue, FailsToCopy> {};
using SomeVariant = WideVariant<SomeTypes>;

}  // namespace

TEST_CASE("a wide variant gives its value only as the type that it has") {
    SomeVariant variant;
    CHECK(get<int>(variant) == 0);

    variant = std::string("text");
    CHECK(variant.index() == 1);
    CHECK(holds_alternative<std::string>(variant));
    CHECK(*get_if<std::string>(&variant) == "text");
    CHECK(get_if<int>(&variant) == nullptr);
    CHECK_THROWS_AS(get<int>(variant), std::bad_variant_access);
    CHECK(visit(Overloaded{[](const std::string& text) { return text; },
                           [](const auto&) { return std::string(); }},
                std::as_const(variant)) == "text");
    STATIC_REQUIRE_FALSE(std::is_constructible_v<SomeVariant, long>);
}

TEST_CASE("a wide variant copies, moves and destroys its value once") {
    const CountedValue value = std::make_shared<int>(7);
    {
        const SomeVariant first(value);
        SomeVariant second(first);
        CHECK(value.use_count() == 3);
        SomeVariant third(std::move(second));
        CHECK(value.use_count() == 3);
        SomeVariant& same = third;
        third = same;
        third = std::move(same);
        CHECK(get<CountedValue>(third) == value);
        third = first;
        CHECK(value.use_count() == 3);
        CHECK(third.emplace<int>() == 0);
        CHECK(value.use_count() == 2);
    }
    CHECK(value.use_count() == 1);
}

TEST_CASE("a wide variant keeps its value if a copy into it fails") {
    const SomeVariant failing(FailsToCopy{});
    SomeVariant variant(std::string("kept"));
    CHECK_THROWS_AS(variant = failing, std::bad_alloc);
    CHECK(get<std::string>(variant) == "kept");
}

}  // namespace keyledger
