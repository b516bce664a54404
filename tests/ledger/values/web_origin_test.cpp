#include "ledger/values/web_origin.hpp"

#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <string>
#include <vector>

namespace keyledger {
namespace {

std::string draw_host(std::mt19937_64& engine) {
    constexpr std::array<const char*, 3> labels{"a", "b", "ab"};
    std::string host = labels.at(draw(engine, 0U, 2U));
    for (int more = draw(engine, 0, 2); more > 0; --more)
        host.append(".").append(labels.at(draw(engine, 0U, 2U)));
    return host;
}

std::string draw_mangled_url(std::mt19937_64& engine) {
    constexpr std::array<const char*, 18> parts{"*", ":*",   "a",   "B.c",  ".",   "*.",
                                                ":", ":443", ":80", "8",    "[::", "1]",
                                                "/", "?x#",  "@",   "\r\n", "\\",  "://"};
    constexpr std::array<const char*, 5> schemes{"Tauri://", "https://", "HTTP://", "ftp://", ""};
    std::string url = schemes.at(draw(engine, 0U, 4U));
    for (int more = draw(engine, 0, 5); more > 0; --more)
        url += draw(engine, 0, 15) == 0 ? draw_bytes(engine, 1) : parts.at(draw(engine, 0U, 17U));
    return url;
}

}  // namespace

TEST_CASE("a URL is reduced to its origin as a browser writes it") {
    CHECK(page_origin("HTTPS://Shop.Example.com:443/a?b#c") == "https://shop.example.com");
    CHECK(page_origin("http://localhost:3000?x") == "http://localhost:3000");
    CHECK(page_origin("http://example.com:443") == "http://example.com:443");
    CHECK(page_origin("http://[::1]:80/") == "http://[::1]");
    for (const char* url :
         {"", "null", "example.com", "ftp://example.com", "https://", "https://*.example.com",
          "https://example.com@other.test", "https://example.com:1@other.test",
          "https://example.com\\.other.test", "https://example.com:65536", "https://a..b"}) {
        INFO(url);
        CHECK(page_origin(url).empty());
    }
}

TEST_CASE("a pattern has no path, and a wildcard only in front") {
    CHECK(parse_origin_pattern("https://*.Example.org:443/") == "https://*.example.org");
    for (const char* text : {"*", "https://*", "https://*.", "https://a.*.org", "https://*a.org",
                             "https://*.*.org", "https://*.[::1]", "https://a.org/b"}) {
        INFO(text);
        CHECK_FALSE(parse_origin_pattern(text));
    }
}

TEST_CASE("a random origin matches if scheme, port and host do") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const auto scheme = [&] { return std::string(draw(engine, 0, 5) ? "https://" : "http://"); };
    const auto port = [&] { return std::string(draw(engine, 0, 5) ? "" : ":8443"); };
    for (int round = 0; round < 3'000; ++round) {
        const std::array allowed{scheme(), draw_host(engine), draw(engine, 0, 3) ? port() : ":*"};
        const std::array page{scheme(), draw_host(engine), port()};
        const bool is_wild = draw(engine, 0, 1) == 0;
        const std::vector patterns{allowed[0] + (is_wild ? "*." : "") + allowed[1] + allowed[2]};
        const std::string origin = page[0] + page[1] + page[2];
        const bool host_fits =
            is_wild ? page[1].ends_with("." + allowed[1]) : page[1] == allowed[1];
        CAPTURE(patterns, origin);
        REQUIRE(
            matches_origin(patterns, origin) ==
            (host_fits && page[0] == allowed[0] && (allowed[2] == ":*" || page[2] == allowed[2])));
    }
}

TEST_CASE("any text gives no origin, or a canonical one that is safe in a header") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    int origins = 0;
    for (int round = 0; round < 5'000; ++round) {
        const std::string url = draw_mangled_url(engine);
        INFO(url);
        if (const auto pattern = parse_origin_pattern(url)) {
            REQUIRE(parse_origin_pattern(*pattern) == pattern);
            REQUIRE_FALSE(matches_origin({&*pattern, 1}, ""));
        }
        const std::string origin = page_origin(url);
        if (origin.empty()) continue;
        ++origins;
        REQUIRE(origin.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+-_.:/[]") ==
                std::string::npos);
        REQUIRE(page_origin(origin) == origin);
        REQUIRE(parse_origin_pattern(origin) == origin);
    }
    CHECK(origins > 50);
}

}  // namespace keyledger
