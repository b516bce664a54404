// `keyledger keys compare`: what another copy of the ledger has ended, and this one lets in again.

#include "tools/keyledger/backup/keys_compare.hpp"

#include "tools/keyledger/backup/keys_elsewhere.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/json_build.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/wording.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t ids_in_a_call_max = 10'000;
constexpr std::string_view system_workspace_slug = "system";

constexpr Column missing_columns[] = {
    {"ID", "id"},      {"WORKSPACE", "workspace"}, {"MISSING HERE", "missing"},
    {"THERE", "time"}, {"REASON", "reason"},       {"NAME", "name"},
};

// Also where the windows differ, so that neither can be called the lower one.
bool is_lower(const RateElsewhere& there, const JsonValue* here) {
    const auto limit = here ? number_at(*here, "limit") : std::nullopt;
    return !limit || text_at(*here, "window") != there.window || there.limit < *limit;
}

// Of a key that is not revoked here.
std::vector<std::string> missing_of(const KeyElsewhere& there, const JsonValue& here) {
    if (there.revoked) return {"revoked"};
    std::vector<std::string> missing;
    if (there.suspended && text_at(here, "suspendedAt").empty()) missing.emplace_back("suspended");
    const auto& secrets = items_at(here, "secrets");
    const std::uint64_t version =
        secrets.empty() ? 1 : number_at(secrets.back(), "version").value_or(1);
    if (version < there.secret_version) missing.emplace_back("rotated");
    const auto is_allowed_there = [&](const JsonValue& scope) {
        return std::ranges::find(*there.scopes, scope.text) != there.scopes->end();
    };
    if (there.scopes && !std::ranges::all_of(items_at(here, "scopes"), is_allowed_there))
        missing.emplace_back("scopes");
    const auto not_before = time_at(here, "notBefore"), expires_at = time_at(here, "expiresAt");
    if (there.not_before && (!not_before || *not_before < *there.not_before))
        missing.emplace_back("notBefore");
    if (there.expires_at && (!expires_at || *expires_at > *there.expires_at))
        missing.emplace_back("expiresAt");
    for (const auto& [name, rate] : there.rates)
        if (is_lower(rate, here.find(name))) missing.push_back(name);
    for (const auto& [name, limit] : there.limits) {
        const JsonValue* const own = here.find(name);
        if (!own || to_json(*own) != limit) missing.push_back(name);
    }
    return missing;
}

class Comparison {
public:
    Comparison(Api& api, KeysElsewhere there)
        : api_(api), there_(std::move(there)), items_(api.list_format(), missing_columns) {}

    ExitCode run() {
        std::set<std::string> slugs;
        for (const auto& [id, key] : there_) slugs.insert(key.workspace);
        if (const auto only = api_.line().value("workspace")) slugs = {*only};
        const ExitCode listed = api_.pages("/v1/workspaces", {}, [&](const auto& workspaces) {
            for (const JsonValue& workspace : workspaces) here_.insert(text_at(workspace, "slug"));
            return std::optional<ExitCode>();
        });
        if (listed != ExitCode::success) return listed;
        for (const std::string& slug : slugs) {
            if (!here_.contains(slug)) continue;
            if (const ExitCode looked = look_into(slug); looked != ExitCode::success) return looked;
        }
        if (!items_.end()) return ExitCode::error;
        return conclude();
    }

private:
    ExitCode look_into(const std::string& slug) {
        const std::string path = "/v1/workspaces/" + url_encoded(slug) + "/keys";
        return api_.pages(path, {}, [&](const auto& keys) -> std::optional<ExitCode> {
            std::vector<JsonValue> found;
            for (const JsonValue& key : keys) compare(key, found);
            if (found.empty() || items_.show(found)) return {};
            return ExitCode::error;
        });
    }

    void compare(const JsonValue& here, std::vector<JsonValue>& found) {
        const auto there = there_.find(text_at(here, "id"));
        if (there == there_.end() || text_at(here, "status") == "revoked") return;
        const std::vector<std::string> missing = missing_of(there->second, here);
        if (missing.empty()) return;
        if (there->second.revoked)
            to_revoke_[there->second.workspace].push_back(there->first);
        else
            ++others_;
        JsonValue item = json_object();
        copy_members(item, here, {"id", "workspace", "name", "owner", "status"});
        add_member(item, "missing", json_array(missing));
        add_member(item, "seq", json_number(there->second.seq));
        add_member(item, "time", json_text(there->second.time));
        add_member(item, "reason", json_text_or_null(there->second.reason));
        found.push_back(std::move(item));
    }

    ExitCode conclude() {
        std::size_t count = 0;
        for (const auto& [slug, ids] : to_revoke_) count += ids.size();
        if (others_ > 0)
            api_.fail(counted(others_, "key is", "keys are") +
                          " suspended or limited in the other copy, but not here: check each one, "
                          "and repeat the change",
                      ExitCode::success);
        if (count == 0) return ExitCode::success;
        const std::string keys = counted(count, "key", "keys");
        if (!api_.line().has("revoke"))
            return api_.fail(
                keys + " revoked in the other copy, but accepted here; use --revoke to revoke them",
                ExitCode::success);
        if (const auto refused = refused_by_person(api_, keys)) return *refused;
        return revoke_again();
    }

    // The caller's own key may be among those of `system`, so that they come last, one by one.
    ExitCode revoke_again() {
        ExitCode worst = ExitCode::success;
        std::size_t revoked = 0;
        const auto ask = [&](const std::string& target, JsonValue body, std::size_t keys) {
            add_member(body, "reason",
                       json_text(api_.line().value("reason").value_or(
                           "already revoked in another copy of this ledger")));
            const HttpCall call = api_.call("POST", target, to_json(body));
            const Understood answer = api_.understand(api_.ask(call), {});
            if (answer.value)
                revoked += keys;
            else
                worst = answer.exit_code;
        };
        for (const auto& [slug, ids] : to_revoke_) {
            if (slug == system_workspace_slug) continue;
            for (std::size_t begin = 0; begin < ids.size(); begin += ids_in_a_call_max) {
                const auto part =
                    std::span(ids).subspan(begin, std::min(ids_in_a_call_max, ids.size() - begin));
                JsonValue body = json_object();
                add_member(body, "ids", json_array({part.begin(), part.end()}));
                ask("/v1/workspaces/" + url_encoded(slug) + "/keys:revoke", std::move(body),
                    part.size());
            }
        }
        for (const std::string& id : to_revoke_[std::string(system_workspace_slug)])
            ask("/v1/keys/" + url_encoded(id) + ":revoke", json_object(), 1);
        api_.fail(grouped(revoked) + " revoked", worst);
        return worst;
    }

    Api& api_;
    const KeysElsewhere there_;
    ItemStream items_;
    std::set<std::string> here_;  // workspaces
    std::map<std::string, std::vector<std::string>> to_revoke_;
    std::size_t others_ = 0;
};

}  // namespace

ExitCode compare_keys(Api& api) {
    const auto there = keys_elsewhere(*api.line().value("with"));
    if (const auto* failure = std::get_if<Failure>(&there))
        return api.fail(failure->what, failure->exit_code);
    return Comparison(api, std::get<KeysElsewhere>(there)).run();
}

}}  // namespace keyledger::tools
