#include "tools/keyledger/doctor/doctor_workspaces.hpp"

#include "http/text/json_build.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/doctor/doctor_probe.hpp"

#include <chrono>
#include <functional>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::chrono::seconds workspace_survey_time{30};

class WorkspaceSurvey {
public:
    WorkspaceSurvey(HttpClient& client, const std::string& token)
        : client_(client), token_(token) {}

    std::vector<Finding> run() && {
        each_item("/v1/workspaces?limit=1000", [this](const JsonValue& workspace) {
            if (text_at(workspace, "slug") != "system") return judge_plans(workspace);
            each_item("/v1/workspaces/system/keys?status=active&limit=1000",
                      [this](const JsonValue& key) { judge_caller(key); });
        });
        if (!problem_.empty())
            findings_.push_back({Health::warn, "workspaces", "not all checked: " + problem_, {}});
        if (is_refused_)
            findings_.push_back({Health::ok, "workspaces", "not all checked",
                                 "this needs a token with workspaces:read and keys:read"});
        return std::move(findings_);
    }

private:
    void each_item(const std::string& target, const std::function<void(const JsonValue&)>& take) {
        std::string next = target;
        while (problem_.empty()) {
            if (std::chrono::steady_clock::now() >= deadline_) {
                problem_ = "the lists took too long to read";
                return;
            }
            const HttpAnswer answer = probe(client_, next, token_);
            if (answer.status == 401 || answer.status == 403) {
                is_refused_ = true;
                return;
            }
            // A light edge has no such lists.
            if (answer.status == 404) return;
            const auto page = parse_answer(answer.body);
            if (answer.status != 200 || !page) {
                problem_ = failure_lines(answer).front();
                return;
            }
            for (const JsonValue& item : items_at(*page, "items")) take(item);
            const std::string cursor = text_at(*page, "nextCursor");
            if (cursor.empty()) return;
            next = target + "&cursor=" + url_encoded(cursor);
        }
    }

    void judge_plans(const JsonValue& workspace) {
        const std::string slug = text_at(workspace, "slug");
        const JsonValue* const stated = workspace.find("requireCustomer");
        const bool accepts_any_owner =
            stated && !stated->truth && text_at(workspace, "defaultPlan").empty();
        const bool serves_stale = text_at(workspace, "onStale") == "serve";
        if (!accepts_any_owner && !serves_stale) return;
        bool has_plans = false;
        std::string exact_plan;
        const std::string target = "/v1/workspaces/" + url_encoded(slug) + "/plans?limit=1000";
        each_item(target, [&](const JsonValue& plan) {
            has_plans = true;
            const JsonValue* const quota = plan.find("quota");
            if (quota && quota->find("limit") && number_at(*quota, "overdraft").value_or(0) == 0 &&
                text_at(*quota, "overage") != "unlimited")
                exact_plan = text_at(plan, "slug");
        });
        if (accepts_any_owner && has_plans)
            findings_.push_back(
                {Health::warn, "customers",
                 slug + " has plans, but requireCustomer is false and no defaultPlan is set, so a "
                        "mistyped owner gets a key that has no plan and is on no statement",
                 "adopt its owners with `keyledger customers adopt`, then run `keyledger "
                 "workspaces update " +
                     slug + " --require-customer true` or set --default-plan"});
        if (serves_stale && !exact_plan.empty())
            findings_.push_back({Health::warn, "overdrafts",
                                 slug + " answers during an outage, but plans such as " +
                                     exact_plan + " have no overdraft, so their checks get 503",
                                 "set one with `keyledger plans update --overdraft`"});
    }

    // Gateways may charge, or serve several workspaces, so their keys get only a note.
    void judge_caller(const JsonValue& key) {
        const std::vector<JsonValue>& scopes = items_at(key, "scopes");
        if (scopes.size() != 1) return;
        const std::string& scope = scopes.front().text;
        const std::string id = text_at(key, "id");
        if (scope == verify_scope)
            findings_.push_back({Health::ok, "callers",
                                 id + " has keys:verify, so it can also charge and refund",
                                 "if it only checks tokens, use keys:check"});
        const bool is_portal = scope == "portal:write";
        if ((is_portal || scope == check_scope || scope == verify_scope) &&
            !member_at(key, "resource.id"))
            findings_.push_back({is_portal ? Health::warn : Health::ok, "callers",
                                 id + " has " + scope + " in every workspace",
                                 "use a key with --resource workspace/SLUG for each product"});
    }

    HttpClient& client_;
    const std::string& token_;
    const std::chrono::steady_clock::time_point deadline_ =
        std::chrono::steady_clock::now() + workspace_survey_time;
    std::vector<Finding> findings_;
    std::string problem_;
    bool is_refused_ = false;
};

}  // namespace

std::vector<Finding> look_at_workspaces(HttpClient& client, const std::string& token) {
    if (token.empty()) return {{Health::ok, "workspaces", "not checked: this needs a token", {}}};
    return WorkspaceSurvey(client, token).run();
}

}}  // namespace keyledger::tools
