// When one restriction is within another.

#include "ledger/rules/restrictions.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <initializer_list>

namespace keyledger {
namespace {

std::vector<AddressRange> ranges_named(std::initializer_list<const char*> texts) {
    std::vector<AddressRange> ranges;
    for (const char* text : texts) ranges.push_back(parse_range(text).value());
    return ranges;
}

}  // namespace

TEST_CASE("ranges are within those that hold all their addresses") {
    const std::vector<AddressRange> bound = ranges_named({"192.0.2.0/24", "2001:db8::/32"});
    CHECK(is_within(bound, bound));
    CHECK(is_within(ranges_named({"192.0.2.128/25", "2001:db8::1"}), bound));
    CHECK_FALSE(is_within(ranges_named({"192.0.2.0/23"}), bound));
    CHECK_FALSE(is_within(ranges_named({"192.0.2.1", "198.51.100.1"}), bound));
    CHECK_FALSE(is_within(ranges_named({}), bound));
    CHECK(is_within(bound, {}));
    // IPv4 is stored inside IPv6, but no range of one holds an address of the other.
    CHECK_FALSE(is_within(ranges_named({"192.0.2.1"}), ranges_named({"::/0"})));
}

TEST_CASE("a quota with more overage is not within another") {
    const auto quota = [](CalendarUnit unit, std::uint64_t overage) {
        return QuotaLimit{.limit = 0, .window = {}, .unit = unit, .overage = overage};
    };
    const QuotaLimit bound = quota(CalendarUnit::month, 80);
    CHECK(is_within(bound, bound));
    CHECK_FALSE(is_within(quota(CalendarUnit::month, 81), bound));
    CHECK_FALSE(is_within(quota(CalendarUnit::day, 3), bound));
    CHECK(is_within(quota(CalendarUnit::day, unlimited_overage),
                    quota(CalendarUnit::month, unlimited_overage)));
}

TEST_CASE("a rate limit is within another if it allows no more in any window of the other") {
    const std::uint32_t limit = GENERATE(range(1U, 7U));
    const int seconds = GENERATE(1, 2, 3, 6, 12);
    const RateLimit asked{limit, std::chrono::seconds(seconds)};
    const RateLimit bound{6, std::chrono::seconds(6)};
    // A client spends each window's limit in its first second.
    std::uint32_t allowed = 0;
    for (int second = 0; second < 6; ++second) allowed += second % seconds == 0 ? limit : 0;
    CAPTURE(limit, seconds);
    CHECK(is_within(asked, bound) == (allowed <= bound.limit));
}

TEST_CASE("a quota that resets is never within one that doesn't") {
    const QuotaLimit once{.limit = 1000, .window = {}};
    const QuotaLimit yearly{.limit = 1, .window = std::chrono::days(366)};
    const QuotaLimit monthly{.limit = 1000, .window = {}, .unit = CalendarUnit::month};
    CHECK(is_within(once, monthly));
    CHECK_FALSE(is_within(monthly, once));
    CHECK_FALSE(is_within(yearly, once));
    CHECK_FALSE(is_within(yearly, QuotaLimit{.limit = quota_limit_max, .window = {}}));
    CHECK_FALSE(is_within(std::optional<QuotaLimit>(), once));
}

}  // namespace keyledger
