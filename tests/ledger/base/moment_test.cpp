#include "ledger/base/moment.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

const Timestamp now = *parse_rfc3339("2026-12-22T11:30:00Z");

std::string read(std::string_view text, TimeRole role) {
    const std::optional<Timestamp> time = parse_time(text, now, role);
    return time ? to_rfc3339(*time) : "";
}

TEST_CASE("a date is a whole day at the end of a range, and its beginning elsewhere") {
    CHECK(read("2026-12-22", TimeRole::past) == "2026-12-22T00:00:00.000Z");
    CHECK(read("2026-12-22", TimeRole::future) == "2026-12-22T00:00:00.000Z");
    CHECK(read("2026-12-22", TimeRole::range_end) == "2026-12-23T00:00:00.000Z");
    CHECK(read("2026-12-22", TimeRole::range_last) == "2026-12-22T23:59:59.999Z");
    CHECK(read("2024-02-29", TimeRole::range_end) == "2024-03-01T00:00:00.000Z");
    CHECK(read("9999-12-31", TimeRole::range_end) == "9999-12-31T23:59:59.999Z");
}

TEST_CASE("a distance without a sign goes where its role looks") {
    for (const TimeRole role : {TimeRole::past, TimeRole::range_end, TimeRole::range_last}) {
        CHECK(read("2h", role) == "2026-12-22T09:30:00.000Z");
    }
    CHECK(read("30d", TimeRole::future) == "2027-01-21T11:30:00.000Z");
    for (const TimeRole role :
         {TimeRole::past, TimeRole::range_end, TimeRole::range_last, TimeRole::future}) {
        CHECK(read("+7d", role) == "2026-12-29T11:30:00.000Z");
        CHECK(read("-2h", role) == "2026-12-22T09:30:00.000Z");
        CHECK(read("2026-12-22T12:00:00+02:00", role) == "2026-12-22T10:00:00.000Z");
    }
}

TEST_CASE("what names no moment is none") {
    for (const char* text : {"", "soon", "-24", "-", "+", "--1h", "-+1h", "30", "2026-02-30",
                             "2026-12-2", "2026-12", "20261222", "+2026-12-22", "1h ", "30 d"}) {
        INFO(text);
        CHECK_FALSE(parse_time(text, now, TimeRole::past));
    }
}

TEST_CASE("a number is a Unix time in any unit, but only of the past") {
    const auto milliseconds = static_cast<std::uint64_t>(now.time_since_epoch().count());
    for (const std::uint64_t number :
         {milliseconds / 1000, milliseconds, milliseconds * 1000, milliseconds * 1'000'000})
        CHECK(past_unix_time(number, now) == now);
    for (const std::uint64_t number : {std::uint64_t{0}, std::uint64_t{20'261'222}, UINT64_MAX,
                                       milliseconds / 1000 + 1, milliseconds / 10})
        CHECK_FALSE(past_unix_time(number, now));
}

TEST_CASE("only a few minutes may be meant as months") {
    for (const char* text : {"1m", "-6m", "+24m"}) CHECK(may_mean_months(text));
    for (const char* text : {"", "0m", "30m", "6ms", "360s", "m"})
        CHECK_FALSE(may_mean_months(text));
}

TEST_CASE("digits alone are a seq") {
    CHECK(parse_moment("2026", now, TimeRole::past) == Moment(std::uint64_t{2026}));
    CHECK(parse_moment("1h", now, TimeRole::past) == Moment(now - std::chrono::hours(1)));
    CHECK(parse_moment("2026-12-22", now, TimeRole::past) ==
          Moment(*parse_rfc3339("2026-12-22T00:00:00Z")));
    CHECK_FALSE(parse_moment("18446744073709551616", now, TimeRole::past));
}

}}  // namespace keyledger
