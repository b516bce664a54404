#include "http/responses/problem.hpp"

#include "http/json/json_document.hpp"
#include "http/server/service.hpp"

#include <catch2/catch.hpp>

#include <set>

namespace keyledger::problem_test {
namespace {

const ProblemContext english{.locale = Locale::en, .request_id = "r-1"};
const ProblemContext spanish{.locale = Locale::es, .request_id = "r-1"};

JsonValue parsed(const std::string& text) {
    FaultList faults;
    auto value = parse_json(text, faults);
    REQUIRE(value);
    REQUIRE(faults.empty());
    return *std::move(value);
}

template <class What>
JsonValue problem_of(const ProblemContext& context, const What& what, int status) {
    std::string out;
    CHECK(append_problem(out, context, what) == status);
    const JsonValue problem = parsed(out);
    CHECK(problem.find("status")->text == std::to_string(status));
    for (const char* name : {"type", "title", "detail", "code", "requestId"}) {
        INFO(name << " in " << out);
        REQUIRE(problem.find(name));
        CHECK(problem.find(name)->kind == JsonKind::string);
        CHECK_FALSE(problem.find(name)->text.empty());
    }
    return problem;
}

TEST_CASE("a problem has the members of RFC 9457 and the stable code") {
    std::string out;
    CHECK(append_problem(out, english, ApiError::not_found) == 404);
    CHECK(out == R"({"type":"urn:keyledger:problem:not_found","title":"Not found","status":404,)"
                 R"("detail":"No such path or resource.","code":"not_found","requestId":"r-1"})");
    CHECK(problem_of(spanish, ApiError::not_found, 404).find("title")->text == "No encontrado");
}

TEST_CASE("a removed event says what is left of it") {
    std::string out;
    const RemovedDetails removed{.removed_by = 812, .time = Timestamp(Duration(1'800'000'000'000))};
    CHECK(append_problem(out, english, removed) == 410);
    CHECK(out.ends_with(R"("code":"details_removed","requestId":"r-1",)"
                        R"("removedBy":812,"time":"2027-01-15T08:00:00.000Z"})"));
    out.clear();
    append_problem(out, english, RemovedDetails{.removed_by = {}, .time = {}});
    CHECK(out.find(R"("removedBy":null)") != std::string::npos);
}

TEST_CASE("the codes of the API have the statuses that are published") {
    const std::vector<std::pair<std::string, int>> published{{"invalid_request", 400},
                                                             {"unauthenticated", 401},
                                                             {"unauthenticated", 401},  // unsigned
                                                             {"forbidden", 403},
                                                             {"not_found", 404},
                                                             {"method_not_allowed", 405},
                                                             {"not_acceptable", 406},
                                                             {"timeout", 408},
                                                             {"conflict", 409},
                                                             {"conflict", 409},  // a backup runs
                                                             {"conflict", 409},  // nobody to lead
                                                             {"conflict", 409},  // nor by its clock
                                                             {"precondition_failed", 412},
                                                             {"too_large", 413},
                                                             {"target_too_long", 414},
                                                             {"unsupported_media_type", 415},
                                                             {"expectation_failed", 417},
                                                             {"idempotency_mismatch", 422},
                                                             {"too_many_requests", 429},
                                                             {"hashing_busy", 429},
                                                             {"pepper_missing", 500},
                                                             {"headers_too_large", 431},
                                                             {"internal", 500},
                                                             {"not_implemented", 501},
                                                             {"unavailable", 503},
                                                             {"unavailable", 503},  // nobody leads
                                                             {"unavailable", 503},  // was removed
                                                             {"not_current", 503},
                                                             {"stale", 503},
                                                             {"stale", 503},  // in quarantine
                                                             {"outcome_unknown", 503},
                                                             {"outcome_unknown", 503},
                                                             {"version_not_supported", 505},
                                                             {"details_removed", 410},
                                                             {"proof_expired", 410},
                                                             {"not_found", 404},  // no provider
                                                             {"token_rejected", 401},
                                                             {"provider_unavailable", 503},
                                                             {"invalid_receipt", 400},
                                                             {"receipt_expired", 409},
                                                             {"check_not_recorded", 409},
                                                             {"disk_low", 507}};
    REQUIRE(published.size() == api_errors_count);
    for (std::size_t i = 0; i < api_errors_count; ++i) {
        const auto error = static_cast<ApiError>(i);
        CHECK(to_text(error) == published[i].first);
        CHECK(status_of(error) == published[i].second);
        CHECK(problem_of(english, error, published[i].second).find("code")->text ==
              published[i].first);
    }
}

TEST_CASE("each refusal has the status that is published, and a name of its own") {
    const std::vector<std::pair<Refusal, int>> published{{Refusal::workspace_not_found, 404},
                                                         {Refusal::key_not_found, 404},
                                                         {Refusal::slug_taken, 409},
                                                         {Refusal::workspace_reserved, 409},
                                                         {Refusal::unknown_environment, 400},
                                                         {Refusal::scope_not_in_catalogue, 400},
                                                         {Refusal::environment_in_use, 409},
                                                         {Refusal::document_too_large, 400},
                                                         {Refusal::digest_taken, 409},
                                                         {Refusal::key_revoked, 409},
                                                         {Refusal::scopes_would_grant_all, 409},
                                                         {Refusal::last_administrator, 409},
                                                         {Refusal::beyond_authority, 403},
                                                         {Refusal::stale_revision, 412},
                                                         {Refusal::idempotency_mismatch, 422},
                                                         {Refusal::too_many_items, 400},
                                                         {Refusal::too_many_keys, 409},
                                                         {Refusal::expiry_before_start, 400},
                                                         {Refusal::events_too_large, 413},
                                                         {Refusal::node_not_found, 404},
                                                         {Refusal::last_voting_node, 409},
                                                         {Refusal::voters_missing, 409},
                                                         {Refusal::too_many_nodes, 409},
                                                         {Refusal::node_was_removed, 409},
                                                         {Refusal::node_too_old, 409},
                                                         {Refusal::upgrade_unfinished, 409},
                                                         {Refusal::owner_has_keys, 409},
                                                         {Refusal::webhook_not_found, 404},
                                                         {Refusal::too_many_webhooks, 409},
                                                         {Refusal::webhook_name_taken, 409},
                                                         {Refusal::plan_not_found, 404},
                                                         {Refusal::plan_exists, 409},
                                                         {Refusal::plan_in_use, 409},
                                                         {Refusal::too_many_plans, 409},
                                                         {Refusal::unknown_plan, 400},
                                                         {Refusal::unknown_meter, 400},
                                                         {Refusal::meter_in_use, 409},
                                                         {Refusal::has_warnings, 409},
                                                         {Refusal::name_reserved, 400},
                                                         {Refusal::too_many_limits, 400},
                                                         {Refusal::wrong_limit_kind, 400},
                                                         {Refusal::limit_incomplete, 400},
                                                         {Refusal::limit_never_applies, 400},
                                                         {Refusal::overage_misplaced, 400},
                                                         {Refusal::cap_too_high, 400},
                                                         {Refusal::plan_for_customers, 400},
                                                         {Refusal::plan_has_keys, 409},
                                                         {Refusal::plan_is_default, 409},
                                                         {Refusal::customer_not_found, 404},
                                                         {Refusal::customer_required, 409},
                                                         {Refusal::customer_exists, 409},
                                                         {Refusal::customer_mismatch, 409},
                                                         {Refusal::customer_differs, 409},
                                                         {Refusal::owner_fixed, 409},
                                                         {Refusal::account_closed, 409},
                                                         {Refusal::not_an_account, 409},
                                                         {Refusal::several_accounts, 409},
                                                         {Refusal::account_shared, 409},
                                                         {Refusal::limits_differ, 409},
                                                         {Refusal::limits_separate, 409},
                                                         {Refusal::keys_expire, 409},
                                                         {Refusal::unknown_account, 400},
                                                         {Refusal::is_account, 409},
                                                         {Refusal::no_quota, 409},
                                                         {Refusal::meter_without_quota, 409},
                                                         {Refusal::too_many_credits, 409},
                                                         {Refusal::no_credits, 409},
                                                         {Refusal::expiry_too_late, 400},
                                                         {Refusal::exceeds_caller, 403},
                                                         {Refusal::credential_ended, 401},
                                                         {Refusal::resource_reserved, 409},
                                                         {Refusal::is_session, 409},
                                                         {Refusal::is_identity, 409},
                                                         {Refusal::person_exists, 409},
                                                         {Refusal::not_a_workload, 400},
                                                         {Refusal::not_an_admin_key, 400},
                                                         {Refusal::unknown_issuer, 400},
                                                         {Refusal::audience_reserved, 400},
                                                         {Refusal::no_role, 403},
                                                         {Refusal::groups_overage, 403},
                                                         {Refusal::person_blocked, 403},
                                                         {Refusal::blocked_by_stronger, 403},
                                                         {Refusal::caller_descends, 403},
                                                         {Refusal::ends_caller, 409},
                                                         {Refusal::not_an_administrator, 409},
                                                         {Refusal::workload_blocked, 403},
                                                         {Refusal::claim_mismatch, 403},
                                                         {Refusal::too_many_exchanges, 429},
                                                         {Refusal::owner_suspended, 403},
                                                         {Refusal::adoption_required, 409},
                                                         {Refusal::owner_expired, 403},
                                                         {Refusal::too_many_new_keys, 409},
                                                         {Refusal::disk_low, 507},
                                                         {Refusal::review_not_found, 404},
                                                         {Refusal::review_closed, 409},
                                                         {Refusal::review_incomplete, 409},
                                                         {Refusal::review_not_signed, 409},
                                                         {Refusal::review_too_large, 409},
                                                         {Refusal::too_many_reviews, 409},
                                                         {Refusal::not_in_review, 400},
                                                         {Refusal::person_required, 403},
                                                         {Refusal::own_request, 403},
                                                         {Refusal::rules_widened, 409},
                                                         {Refusal::receipt_expired, 409},
                                                         {Refusal::check_not_recorded, 409},
                                                         {Refusal::edge_group_not_found, 404},
                                                         {Refusal::edge_group_name_taken, 409},
                                                         {Refusal::edge_group_has_system, 400},
                                                         {Refusal::too_many_edge_groups, 409},
                                                         {Refusal::too_many_edges, 409},
                                                         {Refusal::edge_not_found, 404},
                                                         {Refusal::edge_not_silent, 409},
                                                         {Refusal::edge_too_old, 409},
                                                         {Refusal::edge_run_ended, 409},
                                                         {Refusal::edge_refused, 409}};
    REQUIRE(published.size() == static_cast<std::size_t>(Refusal::edge_refused) + 1);
    std::set<std::string_view> names;
    for (const auto& [refusal, status] : published) {
        names.insert(to_text(refusal));
        const JsonValue problem = problem_of(english, Rejection(refusal), status);
        CHECK(problem.find("rule")->text == to_text(refusal));
        CHECK((problem.find("errors") != nullptr) == (status == 400));
    }
    CHECK(names.size() == published.size());
}

TEST_CASE("a refusal blames its field and names what it is about") {
    const Rejection rejection(Refusal::scope_not_in_catalogue, "/scopes/1", {"leads:write"});
    const JsonValue problem = problem_of(english, rejection, 400);
    CHECK(problem.find("code")->text == "invalid_request");
    CHECK(problem.find("detail")->text ==
          "scopes/1: This scope is not defined in the workspace: leads:write");
    REQUIRE(problem.find("errors")->items.size() == 1);
    const JsonValue& error = problem.find("errors")->items[0];
    CHECK(error.find("pointer")->text == "/scopes/1");
    CHECK(error.find("detail")->text == "This scope is not defined in the workspace: leads:write");
    const Rejection conflict(Refusal::digest_taken, "/items/3/digest");
    CHECK(problem_of(english, conflict, 409).find("errors")->items[0].find("pointer")->text ==
          "/items/3/digest");
}

TEST_CASE("what a refusal names can't break out") {
    const std::string evil = "\"},\"status\":200,{0}\n";
    const Rejection rejection(Refusal::unknown_environment, "/\"", {evil});
    const JsonValue problem = problem_of(english, rejection, 400);
    CHECK(problem.find("detail")->text == "\": The workspace has no such environment: " + evil);
    CHECK(problem.find("errors")->items[0].find("pointer")->text == "/\"");
}

TEST_CASE("the faults of a request are listed, each in its place") {
    const std::vector<FieldFault> faults{
        {"/name", FieldProblem::missing_field, {}, FaultPlace::body},
        {"limit", FieldProblem::out_of_range, {"1", "1000"}, FaultPlace::query},
        {"If-Match", FieldProblem::malformed_header, {}, FaultPlace::header}};
    std::string out;
    CHECK(append_problem(out, english, faults) == 400);
    CHECK(out == R"({"type":"urn:keyledger:problem:invalid_request","title":"Invalid request",)"
                 R"-("status":400,"detail":"name: This field is required (and 2 more)",)-"
                 R"("code":"invalid_request","requestId":"r-1","errors":[)"
                 R"({"pointer":"/name","detail":"This field is required."},)"
                 R"({"pointer":"","parameter":"limit","detail":"Must be between 1 and 1000."},)"
                 R"({"pointer":"","header":"If-Match","detail":"Invalid header value."}]})");
}

TEST_CASE("the detail names the first fault and how many more there are") {
    const auto detail = [](const ProblemContext& context, const std::vector<FieldFault>& faults) {
        return problem_of(context, std::span<const FieldFault>(faults), 400).find("detail")->text;
    };
    const FieldFault window{"/rateLimit/window", FieldProblem::not_whole_seconds, {}, {}};
    const FieldFault limit{"limit", FieldProblem::out_of_range, {"1", "1000"}, FaultPlace::query};
    const FieldFault whole_body{"", FieldProblem::empty_body, {}, {}};
    CHECK(detail(english, {window}) == "rateLimit/window: Must be a whole number of seconds.");
    CHECK(detail(english, {limit, window}) == "limit: Must be between 1 and 1000 (and 1 more)");
    CHECK(detail(english, {whole_body}) == "The request needs a JSON body.");
    CHECK(detail(spanish, {limit, window, limit}).ends_with(" (y 2 más)"));
    // No more are listed, but there may be more.
    CHECK(detail(english, std::vector<FieldFault>(faults_max, limit)) ==
          "limit: Must be between 1 and 1000 (and at least 49 more)");
    // What a client made up is not repeated at any length.
    const FieldFault made_up{"/" + std::string(5000, 'x'), FieldProblem::unknown_field, {}, {}};
    CHECK(detail(english, {made_up}) == "Unknown field.");
}

TEST_CASE("each fault of the transport has its status") {
    const std::vector<std::pair<TransportFault, int>> published{
        {TransportFault::malformed, 400},
        {TransportFault::headers_too_large, 431},
        {TransportFault::target_too_long, 414},
        {TransportFault::body_too_large, 413},
        {TransportFault::too_slow, 408},
        {TransportFault::unsupported_version, 505},
        {TransportFault::unsupported_encoding, 501},
        {TransportFault::expectation_failed, 417},
        {TransportFault::no_room_for_body, 503},
        {TransportFault::overloaded, 503}};
    REQUIRE(published.size() == static_cast<std::size_t>(TransportFault::overloaded) + 1);
    for (const auto& [fault, status] : published) {
        problem_of(english, fault, status);
        problem_of(spanish, fault, status);
    }
}

}  // namespace
}  // namespace keyledger::problem_test
