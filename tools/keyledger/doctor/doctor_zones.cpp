#include "tools/keyledger/doctor/doctor_zones.hpp"

#include "http/text/json_build.hpp"
#include "tools/keyledger/api/api.hpp"

#include <chrono>
#include <map>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::chrono::seconds zone_sampling_time{1}, zone_page_deadline{3};

// A null value if the request fails.
JsonValue sampled_page(HttpClient& client, const std::string& token, std::string target) {
    HttpCall call;
    call.target = std::move(target);
    call.headers.push_back({"Authorization", "Bearer " + token});
    const HttpAnswer answer = client.call(call, {.time = zone_page_deadline});
    return answer.status == 200 ? parse_answer(answer.body).value_or(JsonValue{}) : JsonValue{};
}

// Maps each unreadable zone to the first key that uses it.
void note_unreadable_zones(const JsonValue& page, std::map<std::string, std::string>& zones) {
    for (const JsonValue& key : items_at(page, "items")) {
        const JsonValue* const in_force = key.find("limits");
        const JsonValue* const quota = (in_force ? *in_force : key).find("quota");
        if (!quota || text_at(key, "status") == "revoked") continue;
        const std::string zone = text_at(*quota, "timeZone");
        if (!zone.empty() && text_at(*quota, "resetsAt").empty())
            zones.emplace(zone, text_at(key, "id"));
    }
}

}  // namespace

std::vector<Finding> look_at_time_zones(HttpClient& client, const std::string& token) {
    if (token.empty()) return {};
    const auto until = std::chrono::steady_clock::now() + zone_sampling_time;
    const JsonValue workspaces = sampled_page(client, token, "/v1/workspaces?limit=1000");
    std::map<std::string, std::string> zones;
    for (const JsonValue& workspace : items_at(workspaces, "items")) {
        const std::string path = "/v1/workspaces/" + url_encoded(text_at(workspace, "slug"));
        for (const char* const list : {"/accounts", "/keys"}) {
            const std::string target = path + list + "?order=newest&limit=1000";
            note_unreadable_zones(sampled_page(client, token, target), zones);
        }
        if (std::chrono::steady_clock::now() >= until) break;
    }
    if (zones.empty()) return {};
    std::string names;
    for (const auto& [zone, key] : zones)
        names += (names.empty() ? "" : ", ") + zone + " (used by " + key + ")";
    return {{Health::warn, "time zones", "the server can't read " + names,
             "while it leads, new quota windows in such a zone end at midnight UTC; install tzdata "
             "(on Debian 13 also tzdata-legacy) or check TZDIR, and restart it"}};
}

}}  // namespace keyledger::tools
