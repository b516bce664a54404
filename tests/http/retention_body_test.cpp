#include "http/api/retention/retention_body.hpp"

#include "tests/http/faults.hpp"

#include <chrono>
#include <string>

namespace keyledger { namespace {

using Problem = FieldProblem;
using std::chrono::days;

RetentionState with_rule(RetentionSet rule) {
    RetentionState state;
    state.rule = rule;
    state.revision = 3;
    return state;
}

const RetentionState never_set;

TEST_CASE("a rule for retention is read with every field") {
    const auto body = parse_retention(
        R"({"details": "90d", "reads": null, "archive": "required", "revision": 3,
            "reason": "our policy"})",
        never_set);
    REQUIRE(body);
    CHECK(body->rule == RetentionSet{.uses = days(90), .reads = {}, .needs_archive = true});
    CHECK(body->revision == 3);
    CHECK(body->remarks.reason == "our policy");
    CHECK_FALSE(body->is_merged);
}

TEST_CASE("what a rule for retention leaves out stays as it is") {
    const RetentionSet now{.uses = days(90), .reads = days(30), .needs_archive = true};
    const auto shorter = parse_retention(R"({"details": "7d"})", with_rule(now));
    REQUIRE(shorter);
    CHECK(shorter->is_merged);
    CHECK(shorter->rule == RetentionSet{.uses = days(7), .reads = days(30), .needs_archive = true});
    const auto held = parse_retention(R"({"details": null})", with_rule(now));
    REQUIRE(held);
    CHECK(held->rule == RetentionSet{.uses = {}, .reads = days(30), .needs_archive = true});
}

TEST_CASE("the first rule for retention lets records of reads go after 400 days") {
    CHECK(parse_retention(R"({"details": "90d"})", never_set)->rule.reads == days(400));
    CHECK(parse_retention(R"({"details": null})", never_set)->rule.reads == Duration{});
    CHECK(parse_retention(R"({"archive": "required"})", never_set)->rule.reads == Duration{});
}

TEST_CASE("details are kept for at least a day") {
    for (const char* kept : {"\"0s\"", "\"23h\"", "\"36526d\""}) {
        INFO(kept);
        const std::string text(kept);
        const auto body =
            parse_retention(R"({"details": )" + text + R"(, "reads": )" + text + "}", never_set);
        // One that can't be written at all is no duration.
        const Problem problem =
            text == "\"36526d\"" ? Problem::not_a_duration : Problem::duration_out_of_range;
        CHECK(blames_of(body) == std::vector<Blame>{{"/details", problem}, {"/reads", problem}});
    }
    CHECK(parse_retention(R"({"details": "24h"})", never_set)->rule.uses == days(1));
}

TEST_CASE("a rule for retention says something, and nothing unknown") {
    CHECK(blames_of(parse_retention("{}", never_set)) ==
          std::vector<Blame>{{"", Problem::neither_field}});
    CHECK(blames_of(parse_retention("[]", never_set)) ==
          std::vector<Blame>{{"", Problem::not_an_object}});
    CHECK(blames_of(parse_retention(R"({"details": 90, "archive": "yes", "uses": "1d"})",
                                    never_set)) == sorted({{"/details", Problem::not_a_string},
                                                           {"/archive", Problem::not_one_of},
                                                           {"/uses", Problem::unknown_field}}));
}

TEST_CASE("a rule for retention can be sent back as it was read") {
    const auto body = parse_retention(
        R"({"details": "90d", "reads": "400d", "archive": "optional", "revision": 2,
            "changedAt": "2026-12-01T00:00:00.000Z", "removed": {"details": null, "reads": null},
            "summary": null, "archivedUntil": 0})",
        never_set);
    REQUIRE(body);
    CHECK(body->revision == 2);
}

TEST_CASE("an archive has no events that are still to come") {
    const auto whole = parse_archive(R"({"until": 512, "label": "s3-frankfurt"})", 512);
    REQUIRE(whole);
    CHECK(whole->archived == EventsArchived{512, "s3-frankfurt"});
    for (const char* until : {"0", "513"}) {
        INFO(until);
        const std::string body = R"({"label": "a", "until": )" + std::string(until) + "}";
        CHECK(blames_of(parse_archive(body, 512)) ==
              std::vector<Blame>{{"/until", Problem::out_of_range}});
    }
    CHECK(
        blames_of(parse_archive("{}", 512)) ==
        std::vector<Blame>{{"/label", Problem::missing_field}, {"/until", Problem::missing_field}});
}

}}  // namespace keyledger
