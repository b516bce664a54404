#include "tools/keyledger/api/api_failure.hpp"

#include "http/json/field_fault.hpp"
#include "tools/keyledger/api/request_body.hpp"
#include "tools/keyledger/doctor/doctor_certificates.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/settings/file_limit.hpp"

#include <catch2/catch.hpp>

namespace keyledger {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::sys_days;
using namespace std::chrono_literals;
using Lines = std::vector<std::string>;

HttpAnswer answer(int status, std::string body) {
    return {.status = status, .headers = {}, .body = std::move(body), .problem = {}};
}

TEST_CASE("each status ends the program with the code that scripts know") {
    const auto [status, exit_code] = GENERATE(table<int, ExitCode>({
        {200, ExitCode::success},
        {201, ExitCode::success},
        {400, ExitCode::error},
        {401, ExitCode::not_authorised},
        {403, ExitCode::not_authorised},
        {404, ExitCode::not_found},
        {405, ExitCode::error},
        {409, ExitCode::conflict},
        {412, ExitCode::conflict},
        {413, ExitCode::error},
        {415, ExitCode::error},
        {422, ExitCode::conflict},
        {429, ExitCode::unavailable},
        {500, ExitCode::error},
        {503, ExitCode::unavailable},
        {0, ExitCode::unavailable},
        {302, ExitCode::error},
    }));
    INFO(status);
    CHECK(exit_code_of(status) == exit_code);
}

TEST_CASE("a problem document is a line for each fault") {
    const HttpAnswer refused =
        answer(400, R"({"detail": "the request is wrong", "code": "invalid_request",
        "errors": [{"pointer": "/name", "detail": "is empty"},
                   {"pointer": "", "detail": "is wrong"},
                   {"pointer": "", "parameter": "limit", "detail": "is no number"},
                   {"pointer": "", "header": "If-Match", "detail": "is no revision"}]})");
    CHECK(failure_lines(refused) ==
          Lines{"/name: is empty", "is wrong", "limit: is no number", "If-Match: is no revision"});
    const PlaceNames named = [](std::string_view pointer) {
        return "<" + std::string(pointer) + ">";
    };
    CHECK(failure_lines(refused, named).front() == "</name>: is empty");
}

TEST_CASE("where the server lists as many faults as it ever does there may be more") {
    std::string many = R"({"pointer": "/x", "detail": "is wrong"})";
    for (std::size_t i = 1; i < faults_max; ++i) many += R"(, {"pointer": "/x", "detail": "no"})";
    const Lines lines = failure_lines(answer(400, R"({"errors": [)" + many + "]}"));
    CHECK(lines.size() == faults_max + 1);
    CHECK(lines.back() == "there may be more errors than these");
}

TEST_CASE("a fault is at the flag that gave what is wrong") {
    CommandLine line;
    for (const char* flag : {"as-of", "rate-limit", "search", "if-match"}) line.flags[flag] = {"x"};
    const auto [place, expected] = GENERATE(table<const char*, const char*>({
        {"asOf", "--as-of"},
        {"/rateLimit", "--rate-limit"},
        {"/rateLimit/window", "--rate-limit (/rateLimit/window)"},
        {"q", "--search"},
        {"If-Match", "--if-match"},
        {"/metadata/asOf", "/metadata/asOf"},
        {"unusedSince", "unusedSince"},
        {"", ""},
    }));
    CHECK(flag_at(line, place) == expected);
}

TEST_CASE("a member of the body is said as the flag for it, where the command has that") {
    const std::string said = "say \"force\": true if that is wanted";
    CommandLine line;
    line.command = find_command(commands_table(), "keys revoke");
    CHECK(said_by_flags(line, said) == "say --force if that is wanted");
    CHECK(said_by_flags(line, "no such key") == "no such key");
    line.command = find_command(commands_table(), "keys get");
    CHECK(said_by_flags(line, said) == said);
}

TEST_CASE("a problem without faults is one line, with its code") {
    CHECK(failure_lines(answer(404, R"({"detail": "no such key", "code": "not_found"})")) ==
          Lines{"no such key (not_found)"});
    CHECK(
        failure_lines(answer(500, R"({"detail": "no", "code": "internal", "requestId": "r1"})")) ==
        Lines{"no (internal, request r1)"});
}

TEST_CASE("what is no problem document is told as well") {
    CHECK(failure_lines(answer(502, "<html>")) ==
          Lines{"the server returned status 502 (request )"});
    CHECK(failure_lines(answer(404, "")) == Lines{"the server returned status 404"});
    HttpAnswer none;
    none.problem = "can't reach it";
    CHECK(failure_lines(none) == Lines{"can't reach it"});
}

TEST_CASE("an answer can't write more lines than its own, nor move the cursor") {
    CHECK(failure_lines(answer(404, R"({"detail": "a\nb\u001b[2J", "code": "x"})")) ==
          Lines{"a\\nb\\u001b[2J (x)"});
}

std::string body_of(const CommandLine& line) {
    RequestBody body(line);
    body.text("name", "name");
    body.text("owner", "owner");
    body.words("scopes", "scopes");
    body.limit("rate-limit", "rateLimit");
    body.limit("quota", "quota");
    body.resource("resource", "resource");
    body.json("metadata", "metadata");
    body.text("expires-at", "expiresAt");
    body.number("cost", "cost");
    body.truth("all", "all");
    body.remarks();
    return body.problem().empty() ? body.text() : "! " + body.problem();
}

TEST_CASE("flags become the members of a body") {
    CHECK(body_of({}) == "{}");
    CommandLine line;
    line.flags = {{"name", {"a \"b\""}},
                  {"owner", {""}},
                  {"scopes", {"a:b, c:d", "e:f"}},
                  {"rate-limit", {"300/1m"}},
                  {"quota", {"10"}},
                  {"resource", {"agent/a/1"}},
                  {"metadata", {"{\"x\": 1.50}"}},
                  {"expires-at", {"2030-01-01T00:00:00Z"}},
                  {"cost", {"3"}},
                  {"all", {"true"}},
                  {"reason", {"why"}}};
    CHECK(body_of(line) ==
          R"({"name":"a \"b\"","owner":null,"scopes":["a:b","c:d","e:f"],)"
          R"("rateLimit":{"limit":300,"window":"1m"},"quota":{"limit":10},)"
          R"("resource":{"kind":"agent","id":"a/1"},"metadata":{"x":1.50},)"
          R"("expiresAt":"2030-01-01T00:00:00Z","cost":3,"all":true,"reason":"why"})");
}

TEST_CASE("a flag whose value can't be such is refused with its name") {
    const auto [flag, value] =
        GENERATE(table<std::string, std::string>({{"rate-limit", "many"},
                                                  {"rate-limit", "-1/1m"},
                                                  {"rate-limit", "1.000/1m"},
                                                  {"resource", "agent"},
                                                  {"metadata", "{"},
                                                  {"metadata", R"({"a":1,"a":2})"},
                                                  {"cost", "1.5"},
                                                  {"cost", "1e-3"},
                                                  {"name", "\xff"}}));
    CommandLine line;
    line.flags = {{flag, {value}}};
    INFO(flag);
    CHECK(body_of(line).starts_with("! --" + flag + ": "));
}

TEST_CASE("a slow disk, little room and few files are told") {
    CHECK(judge_sync(microseconds(800)).health == Health::ok);
    CHECK(judge_sync(microseconds(800)).what.starts_with("0.8 ms"));
    CHECK(judge_sync(microseconds(30'000)).health == Health::warn);
    CHECK(judge_sync(microseconds(500'000)).health == Health::fail);
    constexpr std::uint64_t gib = 1ull << 30;
    CHECK(judge_room(20 * gib, 10 * gib).health == Health::ok);
    CHECK(judge_room(20 * gib, 10 * gib).what == "20 GiB free");
    const Finding soon = judge_room(19 * gib, 10 * gib);
    CHECK(soon.health == Health::warn);
    CHECK(soon.advice.ends_with("no new keys can be created when less than 10 GiB is free"));
    CHECK(judge_room(9 * gib, 10 * gib).health == Health::fail);
    CHECK(judge_file_limit(65536, 10'000).health == Health::ok);
    CHECK(judge_file_limit(1024, 10'000).health == Health::warn);
    CHECK(judge_file_limit(64, 10'000).health == Health::fail);
    for (const Finding& finding : {judge_sync(microseconds(30'000)), judge_room(0, 1)}) {
        CHECK_FALSE(finding.advice.empty());
    }
}

TEST_CASE("a disk that fills up is told in time") {
    using std::chrono::hours;
    constexpr std::uint64_t gib = 1ull << 30;
    const Finding later = judge_filling(200 * gib, hours(24 * 400));
    CHECK(later.health == Health::ok);
    CHECK(later.what == "200 GiB free; full in 400 days at the present rate");
    const Finding soon = judge_filling(20 * gib, hours(24 * 12 + 5));
    CHECK(soon.health == Health::warn);
    CHECK(soon.what == "20 GiB free; full in 12 days at the present rate");
    CHECK(soon.advice.find("usage.flush_interval") != std::string::npos);
    const Finding now = judge_filling(20 * gib, hours(5));
    CHECK(now.health == Health::fail);
    CHECK(now.what == "20 GiB free; full in 5 h at the present rate");
}

TEST_CASE("connections leave the ledger its files") {
    CHECK(connections_for(65'536, 10'000) == 10'000);
    CHECK(connections_for(files_needed(10'000), 10'000) == 10'000);
    CHECK(connections_for(files_needed(10'000) - 10, 10'000) < 10'000);
    CHECK(files_needed(connections_for(4096, 10'000)) <= 4096);
    CHECK(connections_for(1024, 10'000) == 336);
    CHECK(connections_for(files_min, 10'000) == 64);
    CHECK(connections_for(~std::uint64_t{0}, 10'000) == 10'000);
    CHECK(connections_for(files_min, 5) == 5);
}

TEST_CASE("a clock that is off is told, and in which direction") {
    CHECK(judge_clock("clock", milliseconds(900)).health == Health::ok);
    CHECK(judge_clock("clock", milliseconds(-1500)).health == Health::ok);
    const Finding behind = judge_clock("clock", milliseconds(10'300));
    CHECK(behind.health == Health::warn);
    CHECK(behind.what == "this clock is 10 s behind");
    CHECK(judge_clock("clock", milliseconds(-3'600'000)).what == "this clock is 1 h ahead");
    CHECK(judge_clock("clock", milliseconds(-3'600'000)).health == Health::fail);
}

TEST_CASE("a certificate that ends soon is a warning, one that ended a failure") {
    const sys_days begin = sys_days(std::chrono::year(2026) / 1 / 1);
    const sys_days end = sys_days(std::chrono::year(2027) / 1 / 1);
    CHECK(judge_certificate("c", begin, end, begin + 24h).health == Health::ok);
    CHECK(judge_certificate("c", begin, end, begin + 24h).what == "valid until 2027-01-01");
    CHECK(judge_certificate("c", begin, end, end - 29 * 24h).health == Health::warn);
    CHECK(judge_certificate("c", begin, end, end).health == Health::fail);
    const Finding early = judge_certificate("c", begin, end, begin - 1s);
    CHECK(early.health == Health::fail);
    CHECK(early.advice.starts_with("if the clock is wrong"));
}

TEST_CASE("a ledger that an older program can't read is no damaged disk") {
    const Finding newer = judge_ledger_fault(
        "open d: it has format 4, but this version reads only up to 3: it needs a newer version",
        true, "d");
    CHECK(newer.health == Health::fail);
    CHECK(newer.advice == "the disk is fine; start the server with the newer version again");
    const Finding damaged = judge_ledger_fault("open d: Corruption", true, "d");
    CHECK(damaged.advice.find("as after a lost disk") != std::string::npos);
    CHECK(judge_ledger_fault("open d: Input/output error", false, "d").advice ==
          "check the disk and the file permissions");
}

}  // namespace
}  // namespace keyledger
