// Reports and imports against a fake API, as libraries and as jobs.

#include "http/jobs/job_runs.hpp"

#include "http/import/run_import.hpp"
#include "http/reports/run_report.hpp"
#include "ledger/base/random.hpp"

#include <catch2/catch.hpp>

#include <deque>
#include <map>

namespace keyledger { namespace {

// Gives the answers for a path in order, and repeats the last one.
class FakeApi final : public ApiCalls, public JobLink {
public:
    void add(const std::string& path, int status, std::string body) {
        HttpAnswer& answer = answers[path].emplace_back();
        answer.status = status;
        answer.body = std::move(body);
        answer.headers.push_back({"Retry-After", "0"});
    }

    HttpAnswer ask(const HttpCall& call) override {
        calls.push_back(call);
        auto& left = answers.at(call.target.substr(0, call.target.find('?')));
        HttpAnswer answer = left.front();
        if (left.size() > 1) left.pop_front();
        return answer;
    }
    bool write(std::string_view bytes) override {
        output += bytes;
        return output.size() < output_max;
    }
    const std::atomic<bool>& is_abandoned() const override { return is_abandoned_; }
    void pause(std::chrono::milliseconds /*length*/) override {}
    void interrupt() override {}

    std::map<std::string, std::deque<HttpAnswer>> answers;
    std::vector<HttpCall> calls;
    std::string output;
    std::size_t output_max = SIZE_MAX;

private:
    HttpAnswer send(const HttpCall& call) override { return ask(call); }
    void warn(const std::string& /*warning*/) const override {}

    std::atomic<bool> is_abandoned_ = false;
};

struct FakedReport : ReportSink {
    FakedReport() {
        api.add("/v1/events", 200, R"({"items":[],"nextCursor":null})");
        api.add("/v1/ledger/key", 200, ledger::to_text(key.verifier()));
        api.add("/checkpoint", 200, ledger::to_text(sign_checkpoint({.size = 8, .root = {}}, key)));
    }
    Called<ReportWriter*> open(const ReportKind& kind) override {
        return &writer.emplace(ReportForm::ndjson, kind.columns, 0,
                               [this](std::string_view text) { return api.write(text); });
    }
    Called<WrittenReports> run() { return run_report(api, options, caller, *this, progress); }
    JobEnd run_as_job() { return report_job(options, ReportForm::ndjson)(caller, api); }

    const std::string keys = "/v1/workspaces/w/keys";
    SignerKey key = SignerKey::generate("keys.example", system_random());
    FakeApi api;
    ReportOptions options{.name = "no-expiry"};
    ReportCaller caller{.bound_workspace = "w", .newest = 7, .is_now_exact = true};
    ProgressView progress;
    std::optional<ReportWriter> writer;
};

TEST_CASE_METHOD(FakedReport, "a report follows all pages, and lets the server filter") {
    api.add(keys, 200, R"({"items":[{"id":"a"},{"status":"revoked"}],"nextCursor":"c"})");
    api.add(keys, 503, "");
    api.add(keys, 200, R"({"items":[{"id":"b"}],"nextCursor":null})");
    REQUIRE(run().has_value());
    CHECK(writer->count() == 2);
    const std::string& target = api.calls.back().target;
    CHECK(target.ends_with("cursor=c"));
    CHECK(target.contains("neverExpires"));
}

TEST_CASE_METHOD(FakedReport, "an integrity report is unavailable until its receipt is ready") {
    options.name = "integrity";
    api.add("/v1/ledger/receipts/7", 202, "");
    const auto written = run();
    REQUIRE_FALSE(written.has_value());
    CHECK(written.error().kind == FailureKind::unavailable);
}

TEST_CASE_METHOD(FakedReport, "an integrity report waits for a receipt that comes late") {
    options.name = "integrity";
    api.add("/v1/ledger/receipts/7", 202, "");
    api.add("/v1/ledger/receipts/7", 200, "no receipt");
    const auto written = run();
    REQUIRE(written.has_value());
    CHECK(written->finding.value().kind == FailureKind::integrity);
}

TEST_CASE_METHOD(FakedReport, "a report is refused before its output is opened") {
    SECTION("for an option of another report") {
        options.since = "-1d";
        CHECK(run().error().kind == FailureKind::usage);
    }
    SECTION("for another workspace than the caller's") {
        options.workspace = "other";
        CHECK(run().error().kind == FailureKind::not_authorised);
    }
    SECTION("for a checkpoint that the trusted key has not signed") {
        options.keys = {
            ledger::to_text(SignerKey::generate("keys.example", system_random()).verifier())};
        CHECK(run().error().kind == FailureKind::integrity);
    }
    CHECK_FALSE(writer);
}

TEST_CASE_METHOD(FakedReport, "a report that fails has no count") {
    SECTION("a list without an end") {
        api.add(keys, 200, R"({"items":[],"nextCursor":"c"})");
        CHECK_THAT(failure_text(run_as_job().error()), Catch::Contains("never ends"));
    }
    SECTION("a refused option") {
        options.workspace = "w";
        api.add(keys, 400, R"({"errors":[{"parameter":"workspace","detail":"no"}]})");
        CHECK(failure_text(run_as_job().error()) == "--workspace: no");
    }
    SECTION("a busy server, which a job asks three times") {
        api.add(keys, 429, "");
        CHECK(run_as_job().error().status == 429);
        const auto lists_keys = [&](const HttpCall& call) { return call.target.starts_with(keys); };
        CHECK(std::ranges::count_if(api.calls, lists_keys) == 3);
    }
    SECTION("a reader that has gone") {
        api.output_max = 0;
        CHECK(run_as_job().has_error());
    }
    CHECK_THAT(api.output, !Catch::Contains("\"count\""));
}

TEST_CASE_METHOD(FakedReport, "a false receipt is a finding in a whole report") {
    options.name = "integrity";
    api.add("/v1/ledger/receipts/7", 200, "no receipt");
    const auto written = run();
    REQUIRE(written.has_value());
    CHECK(written->finding.value().kind == FailureKind::integrity);
    CHECK(run_as_job().has_value());
    CHECK_THAT(api.output, Catch::Contains("\"bad\"") && Catch::Contains("\"count\""));
}

struct FakedImport : ImportSink {
    void note(const std::string& /*line*/) override {}
    bool show(const JsonValue& shown) override {
        summary = shown;
        return true;
    }
    Called<> run() {
        InputFile file(table, api.is_abandoned());
        return run_import(api, options, file, *this, progress);
    }

    const std::string route = "/v1/workspaces/w/keys:import";
    std::string table = "digest,name,status\nsha256:" + std::string(64, 'a') + ",one,active\n";
    FakeApi api;
    ImportOptions options{.workspace = "w", .environment = "live", .allows_full_access = true};
    ProgressView progress;
    JsonValue summary;
};

TEST_CASE_METHOD(FakedImport, "an import names the line that was refused, and how far it got") {
    api.add(route, 409, R"({"errors":[{"pointer":"/items/0/digest","detail":"exists"}]})");
    const CallFailure failure = run().error();
    CHECK(failure.kind == FailureKind::conflict);
    CHECK(failure_text(failure) == "file:2: /digest: exists\n0 keys are imported");
    options.skips_existing = true;
    REQUIRE(run().has_value());
    CHECK(number_at(summary, "skipped") == 1U);
}

TEST_CASE_METHOD(FakedImport, "keys without scopes need a known meaning, unless that is waived") {
    options.allows_full_access = false;
    options.scopes.emplace();
    api.add("/v1/workspaces/w", 403, "");
    CHECK(run().error().kind == FailureKind::not_authorised);
    options.allows_unknown_access = true;
    api.add(route, 201, R"({"items":[{}]})");
    REQUIRE(run().has_value());
    CHECK(number_at(summary, "keys") == 1U);
}

TEST_CASE_METHOD(FakedImport, "a complete import fails if an ended key still works") {
    table += "sha256:" + std::string(64, 'b') + ",two,revoked\n";
    api.add(route, 201, R"({"items":[{}]})");
    api.add("/v1/tokens:find", 200, R"({"items":[{"key":{"id":"k","status":"active"}}]})");
    CHECK_THAT(failure_text(run().error()), Catch::StartsWith("file:3: has ended, but works"));
    CHECK(number_at(summary, "keys") == 1U);
}

TEST_CASE_METHOD(FakedImport, "a bad row fails a job, but is the result of its dry run") {
    table += "nonsense,two,active\n";
    CHECK(import_job({table, options})({}, api).error().kind == FailureKind::usage);
    options.choices.is_dry_run = true;
    CHECK(import_job({table, options})({}, api).has_value());
    CHECK_THAT(api.output, Catch::Contains(R"("problems":["file:3:)"));
    CHECK(api.calls.empty());
}

}}  // namespace keyledger
