#include "ledger/base/enum_table.hpp"

#include <catch2/catch.hpp>

#include <cstdint>

namespace keyledger {

TEST_CASE("a table of an enum is complete only with every value in order") {
    enum class Paper : std::uint8_t { letter, legal, a4 };
    struct Row {
        Paper value;
        int height;
    };
    constexpr Row letter{Paper::letter, 279}, legal{Paper::legal, 356}, a4{Paper::a4, 297};
    constexpr std::array whole{letter, legal, a4};
    CHECK(has_row_for_each_value(whole));
    CHECK(row_in(whole, Paper::legal).height == 356);
    CHECK_FALSE(has_row_for_each_value(std::array{letter, legal}));
    CHECK_FALSE(has_row_for_each_value(std::array{letter, a4}));
    CHECK_FALSE(has_row_for_each_value(std::array{letter, a4, legal}));
}

}  // namespace keyledger
