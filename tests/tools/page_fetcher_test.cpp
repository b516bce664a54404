#include "http/calls/page_fetcher.hpp"

#include <catch2/catch.hpp>

#include <vector>

namespace keyledger { namespace {

HttpCall page_call(std::string target) {
    HttpCall call;
    call.target = std::move(target);
    return call;
}

TEST_CASE("a cursor is peeked only from the very end of a page") {
    CHECK(peek_next_cursor(R"({"items":[],"nextCursor":"AQ-_"})") == "AQ-_");
    for (const char* page :
         {"", R"("})", R"({"items":[],"nextCursor":null})", R"({"items":[],"nextCursor":"a\"b"})",
          R"({"items":[],"nextCursor":"\u0061"})", R"({"items":[],"nextCursor":"a","b":"c"})",
          R"({"items":[{"a":1,"nextCursor":"a"}]})"}) {
        INFO(page);
        CHECK_FALSE(peek_next_cursor(page));
    }
}

TEST_CASE("a prefetched page is used only for the same target") {
    std::vector<std::string> sent;
    const auto echo = [&](const HttpCall& call) {
        sent.push_back(call.target);
        HttpAnswer answer;
        answer.body = call.target;
        return answer;
    };
    bool interrupted = false;
    {
        PageFetcher fetcher(echo, [&] { interrupted = true; });
        CHECK(fetcher.fetch(page_call("/1")).body == "/1");
        fetcher.prefetch(page_call("/2"));
        CHECK(fetcher.fetch(page_call("/2")).body == "/2");
        fetcher.prefetch(page_call("/wrong"));
        CHECK(fetcher.fetch(page_call("/3")).body == "/3");
    }
    CHECK(sent == std::vector<std::string>{"/1", "/2", "/wrong", "/3"});
    CHECK_FALSE(interrupted);
}

TEST_CASE("a prefetch that nobody takes is interrupted") {
    std::promise<void> interrupt;
    const std::future<void> interrupted = interrupt.get_future();
    const auto hang = [&](const HttpCall&) {
        interrupted.wait();
        return HttpAnswer{};
    };
    PageFetcher(hang, [&] { interrupt.set_value(); }).prefetch(page_call("/2"));
    CHECK(interrupted.wait_for(std::chrono::seconds(0)) == std::future_status::ready);
}

}}  // namespace keyledger
