#include "http/verify/limit_headers.hpp"

#include <catch2/catch.hpp>

#include <chrono>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

constexpr Timestamp morning{Duration(1'800'000'000'000)};  // 2027-01-15T08:00:00Z

// A check of a key with these limits, of which so much is left.
struct Case {
    std::optional<RateLimit> rate{};
    std::uint32_t rate_left = 0;
    std::optional<QuotaLimit> quota{};
    std::int64_t quota_left = 0;
    Outcome outcome = Outcome::valid;
    bool is_refilled = false;  // between the verdict and the answer

    Check check(KeyState& state) const {
        state.settings.quota = quota;
        state.settings.rate_limit = rate;
        static const CheckRequest asked{};
        Check made(asked);
        made.outcome = outcome;
        made.state = &state;
        made.terms = KeyTerms(state);
        made.now = morning;
        made.list_limits();
        if (rate) made.limits.front().place.left = rate_left;
        if (!quota) return made;
        made.limits.back().standing = QuotaStanding{.balance = quota_left};
        if (is_refilled) return made;
        made.use.quota_spent = quota->limit;
        if (quota->window) made.use.quota_window = window_index(morning, *quota->window);
        return made;
    }
    std::string headers() const {
        KeyState state;
        std::string text;
        append_limit_headers(text, check(state));
        return text;
    }
    std::optional<std::uint64_t> retry_after() const {
        KeyState state;
        return retry_after_seconds(check(state));
    }
};

}  // namespace

TEST_CASE("a key without limits has no limit headers") {
    CHECK(Case{}.headers().empty());
}

TEST_CASE("a key with a rate limit alone has its numbers in both families of headers") {
    const Case rate{.rate = RateLimit{300, 1min}, .rate_left = 275};
    CHECK(
        rate.headers() ==
        "X-RateLimit-Limit: 300\r\nX-RateLimit-Remaining: 275\r\nX-RateLimit-Reset: 1800000060\r\n"
        "RateLimit-Policy: \"default\";q=300;w=60\r\nRateLimit: \"default\";r=275;t=60\r\n");
}

TEST_CASE("a rate limit and a quota are two policies") {
    const Case both{.rate = RateLimit{10, 1min},
                    .rate_left = 9,
                    .quota = QuotaLimit{.limit = 10'000, .window = 24h},
                    .quota_left = 9'990};
    CHECK(both.headers() ==
          "X-RateLimit-Limit: 10\r\nX-RateLimit-Remaining: 9\r\nX-RateLimit-Reset: 1800000060\r\n"
          "RateLimit-Policy: \"default\";q=10;w=60, \"quota\";q=10000;w=86400\r\n"
          "RateLimit: \"default\";r=9;t=60, \"quota\";r=9990;t=57600\r\n");
}

TEST_CASE("a key with a quota alone has no rate to tell") {
    const Case quota{.quota = QuotaLimit{.limit = 5, .window = 1h}, .quota_left = 4};
    CHECK(quota.headers() ==
          "RateLimit-Policy: \"quota\";q=5;w=3600\r\nRateLimit: \"quota\";r=4;t=3600\r\n");
}

TEST_CASE("the single headers describe the limit that denied the check") {
    const Case used_up{.rate = RateLimit{300, 1min},
                       .rate_left = 299,
                       .quota = QuotaLimit{.limit = 5, .window = 1h},
                       .quota_left = 0,
                       .outcome = Outcome::quota_exceeded};
    CHECK_THAT(used_up.headers(),
               Catch::StartsWith("X-RateLimit-Limit: 5\r\nX-RateLimit-Remaining: 0\r\n"
                                 "X-RateLimit-Reset: 1800003600\r\n"));
    CHECK(used_up.retry_after() == 3'600);
}

TEST_CASE("a denial from a window that has just ended doesn't cost the whole next one") {
    const Case late{.quota = QuotaLimit{.limit = 5, .window = 1h},
                    .outcome = Outcome::quota_exceeded,
                    .is_refilled = true};
    CHECK(late.retry_after() == 1);
}

TEST_CASE("a node whose tables are behind the leader's denial asks for the whole wait") {
    const Case behind{.quota = QuotaLimit{.limit = 5, .window = 24h},
                      .outcome = Outcome::quota_exceeded,
                      .is_refilled = true};
    CHECK(behind.retry_after() == 57'600);
}

TEST_CASE("nobody is asked to wait for a quota that never refills") {
    const Case for_ever{.quota = QuotaLimit{.limit = 5, .window = {}},
                        .outcome = Outcome::quota_exceeded};
    CHECK(for_ever.headers() ==
          "X-RateLimit-Limit: 5\r\nX-RateLimit-Remaining: 0\r\n"
          "RateLimit-Policy: \"quota\";q=5\r\nRateLimit: \"quota\";r=0\r\n");
    CHECK_FALSE(for_ever.retry_after());
    const Case nothing{.quota = QuotaLimit{.limit = 0, .window = 1h},
                       .outcome = Outcome::quota_exceeded};
    CHECK_FALSE(nothing.retry_after());
}

TEST_CASE("a calendar window has no length, and a debt shows as 0") {
    const Case in_debt{.quota = QuotaLimit{5, {}, false, CalendarUnit::day, "UTC"},
                       .quota_left = -3};
    CHECK(in_debt.headers() ==
          "RateLimit-Policy: \"quota\";q=5\r\nRateLimit: \"quota\";r=0;t=57600\r\n");
}

TEST_CASE("numbers fit into structured fields") {
    const Case largest{.quota = QuotaLimit{.limit = quota_limit_max, .window = {}},
                       .quota_left = quota_limit_max};
    CHECK(largest.headers() ==
          "RateLimit-Policy: \"quota\";q=999999999999999\r\n"
          "RateLimit: \"quota\";r=999999999999999\r\n");
}

}  // namespace keyledger
