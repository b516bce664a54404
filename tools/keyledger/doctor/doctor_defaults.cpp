#include "tools/keyledger/doctor/doctor_defaults.hpp"

#include <string>

namespace keyledger { inline namespace tools {

std::vector<Finding> judge_default_settings(const LoadedSettings& loaded) {
    const auto data = loaded.places.find("data");
    const bool uses_environment = data != loaded.places.end() && data->second == "KEYLEDGER_DATA";
    if (loaded.config_file.empty() && !uses_environment) return {};
    const Settings& settings = loaded.settings;
    std::vector<Finding> findings;
    const auto warn_if_unset = [&](const std::string& name, const char* risk, const char* advice) {
        if (loaded.places.contains(name)) return;
        findings.push_back({Health::warn, "defaults", name + " is not set, so " + risk,
                            std::string(advice) + "; then restart the server"});
    };
    warn_if_unset("usage.detail", "checks are recorded without the client's address",
                  "set it to each to investigate leaks, or to folded to save disk space");
    if (!loaded.places.contains("trusted_networks") || !loaded.places.contains("trusted_proxies"))
        warn_if_unset("shared_loopback", "callers on loopback are trusted",
                      "set it to true behind a sidecar or on a shared machine, or else to false");
    // A light edge serves none of the routes below.
    if (!settings.upstream.urls.empty()) return findings;
    warn_if_unset("leaks.self_revocation", "anyone who sees a token can revoke it at /v1/revoke",
                  "set it to false if tokens are public, as in mobile apps, or else to true");
    if (!settings.identity.client_secret_file.empty())
        warn_if_unset("trusted_proxies", "people behind a remote proxy share one sign-in limit",
                      "list your proxies, or leave the list empty if you have none");
    // Only a note: a server without a portal has no value to state.
    if (settings.portal_url.empty())
        findings.push_back({Health::ok, "portal links",
                            "they use the address at which the session was requested",
                            "set portal_url if customers reach the portal at another"});
    return findings;
}

}}  // namespace keyledger::tools
