// `keyledger plans ...`.

#include "http/text/written_values.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/deletion.hpp"

#include <string>

namespace keyledger { inline namespace tools {

namespace {

std::string limit_names_text(const JsonValue& plan) {
    JsonValue names = json_array({});
    if (const JsonValue* limits = plan.find("namedLimits"))
        for (const JsonValue& limit : limits->items) names.items.push_back(json_text(limit.name));
    return names.items.size() > 4 ? std::to_string(names.items.size()) : cell_text(&names);
}

constexpr Column plan_columns[] = {
    {"SLUG", "slug"},
    {"RATE LIMIT", "rateLimit"},
    {"QUOTA", "quota"},
    {.title = "NAMED LIMITS", .member = "", .text = limit_names_text, .is_optional = true},
    {"KEYS", "usedBy.keys"},
    {"ACCOUNTS", "usedBy.accounts"},
    {"NAME", "name"},
};

std::string plans_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/plans";
}

std::string plan_path(const Api& api) {
    return plans_path(api) + "/" + url_encoded(written_plan(api.line().arguments.front()));
}

}  // namespace

ExitCode create_limit_plan(Api& api) {
    RequestBody body(api.line());
    body.start_from_file();
    body.set("slug", json_text(written_plan(api.line().arguments.front())));
    body.key_settings();
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return api.show(api.call("POST", plans_path(api), body.text()), {"slug"});
}

ExitCode list_limit_plans(Api& api) {
    return api.list(plans_path(api), {}, plan_columns);
}

ExitCode get_limit_plan(Api& api) {
    const Parameters parameters = parameters_of(api.line(), {{"as-of", "asOf"}});
    return api.show(api.call("GET", plan_path(api) + query_text(parameters)), {"slug"});
}

ExitCode update_limit_plan(Api& api) {
    return update_settings(api, plan_path(api), {"slug"});
}

ExitCode delete_limit_plan(Api& api) {
    const std::string slug = written_plan(api.line().arguments.front());
    return delete_after_asking(api, plans_path(api), slug, "Delete the plan " + slug + "?");
}

ExitCode list_limit_plan_events(Api& api) {
    return list_history(api, plan_path(api));
}

}}  // namespace keyledger::tools
