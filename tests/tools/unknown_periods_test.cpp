// Which periods are unknown, and which reports name them.

#include "http/reports/unknown_text.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace keyledger::unknown_periods_test {
namespace {

Timestamp hour(int number) {
    return Timestamp{} + std::chrono::hours(1000 + number);
}

struct Story {
    Story() {
        source.time = hour(100);
        source.seq = 1000;
    }

    void add(const std::string& type, int at, const std::string& data, const std::string& id = "") {
        JsonValue event = json_object();
        add_member(event, "seq", json_number(seq++));
        add_member(event, "type", json_text(type));
        add_member(event, "time", json_time(hour(at)));
        add_member(event, "workspace", json_text("a"));
        add_member(event, "requestId", json_text(id));
        add_member(event, "data", parse_answer("{" + data + "}").value());
        unknown.take(event);
    }
    void start(int boot, int at) {
        add("LedgerStarted", at, R"("node":"7","boot":")" + std::to_string(boot) + '"');
    }
    void gap(const std::string& node, int from, int until, const std::string& id = "") {
        add("UsageGap", until,
            R"("boot":"1","node":")" + node + R"(","from":")" + to_rfc3339(hour(from)) +
                R"(","until":")" + to_rfc3339(hour(until)) + '"',
            id);
    }
    std::vector<UnknownPeriod> of(Report report) const {
        UnknownPeriods finished = unknown;
        finished.finish(source.time, source.workspace);
        return periods_touching(finished, source, report);
    }

    UnknownPeriods unknown{1000};
    ReportSource source;
    std::uint64_t seq = 0;
};

}  // namespace

TEST_CASE("a restore is unknown until the next start, and is no crash") {
    Story story;
    story.start(1, 0);
    CHECK(story.of(Report::unknown).empty());
    story.gap("0", 10, 20, "restore:1:5:1");
    CHECK(story.of(Report::privileged).at(0).until == Timestamp::max());
    story.gap("7", 9, 30);
    story.start(2, 30);
    REQUIRE(story.of(Report::privileged).size() == 1);
    CHECK(story.of(Report::privileged)[0].until == hour(30));
    for (const UnknownPeriod& period : story.of(Report::unknown))
        CHECK(period.cause == UnknownCause::restore);
    story.source.since = hour(31);
    CHECK(story.of(Report::access).empty());
    story.source.time = hour(5);
    CHECK(story.of(Report::privileged).empty());
}

TEST_CASE("a crash loses an hour of repeats, but none from before its run") {
    const int started = GENERATE(0, 10);
    Story story;
    story.start(1, started);
    story.gap("7", 10, 11);
    CHECK(story.of(Report::privileged).empty());
    CHECK(story.of(Report::inventory).at(0).from == hour(10));
    CHECK(story.of(Report::requests).at(0).from ==
          std::max(hour(started), hour(9) - std::chrono::minutes(1)));
}

TEST_CASE("a title covers any number of periods in a short text") {
    Story story;
    story.start(1, 0);
    for (int i = 0; i < 90; ++i) story.gap("7", i, i + 1);
    const std::string text = unknown_text(story.of(Report::inventory));
    CHECK(text.starts_with("crash (86 periods): checks may be missing from " + to_rfc3339(hour(0)) +
                           " until " + to_rfc3339(hour(86)) + "; crash (event 87)"));
    CHECK(std::ranges::count(text, ';') == 4);
}

TEST_CASE("an edge leaves only its own workspaces unknown") {
    Story story;
    story.add("WorkspaceCreated", 0, R"("onStale":"serve")");
    story.add("EdgeGroupSet", 0, R"("groupId":"g","workspaces":["a"])");
    story.add("EdgeStarted", 1, R"("groupId":"g","edge":"9")");
    story.gap("9", 2, 3);
    story.source.workspace = "b";
    CHECK(story.of(Report::unknown).empty());
    story.source.workspace = "a";
    CHECK(story.of(Report::unknown).at(0).cause == UnknownCause::edge_silent);
    story.unknown.hear_edge("9", story.source.time);
    REQUIRE(story.of(Report::unknown).size() == 1);
    CHECK(story.of(Report::unknown)[0].cause == UnknownCause::edge_gap);
}

TEST_CASE("an idle edge that answers only with a lease is no loss, but keeps its column") {
    Story story;
    story.add("EdgeGroupSet", 0, R"("groupId":"g","workspaces":["a"])");
    story.add("EdgeStarted", 1, R"("groupId":"g","edge":"9")");
    story.unknown.finish(hour(100), {});
    CHECK(story.unknown.all().empty());
    CHECK(story.unknown.after("a", hour(1)).contains("edge_silent"));
    CHECK(story.unknown.after("a", hour(0)).empty());
    CHECK(story.unknown.after("b", hour(1)).empty());
}

TEST_CASE("a row finds a long gap behind shorter ones, and a dropped edge while it may answer") {
    Story story;
    story.add("WorkspaceCreated", 0, R"("onStale":"serve","staleFor":"2h")");
    story.add("EdgeGroupSet", 0, R"("groupId":"g","workspaces":["a"])");
    story.add("EdgeStarted", 1, R"("groupId":"g","edge":"9")");
    for (const int until : {8, 3, 4}) story.gap("9", 2, until);
    story.add("EdgeStopped", 10, R"("edge":"9","clean":false)");
    story.unknown.finish(hour(100), {});
    for (int at = 0; at < 14; ++at) {
        const UnknownReasons reasons = story.unknown.after("a", hour(at));
        CHECK(reasons.contains("usage_gap") == (at < 8));
        CHECK(reasons.contains("edge_silent") == (at == 10 || at == 11));
    }
}

TEST_CASE("retention touches only the reports that need what it removed") {
    Story story;
    story.add("DetailsRemoved", 50,
              R"("details":"uses","until":256,"before":")" + to_rfc3339(hour(24)) + '"');
    story.unknown.add_removal(lacks_checks, 256);
    CHECK(story.of(Report::revocations).at(0).until == hour(24) - Duration(1));
    for (const Report report : {Report::inventory, Report::statements, Report::requests})
        CHECK(story.of(report).empty());
    story.source.seq = 255;
    CHECK(story.of(Report::inventory).size() == 1);
}

}  // namespace keyledger::unknown_periods_test
