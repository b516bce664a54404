// What a setting is called as a flag and as a variable, and which commands have it (declared in
// settings_table.hpp).

#include "tools/keyledger/settings/settings_table.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace tools {

namespace {

// What `doctor` can say something about.
constexpr auto looked_at = std::to_array<std::string_view>(
    {"config", "data", "signing_key", "checkpoint_copy", "tls_cert", "tls_key", "tls_client_ca",
     "peer_cert", "peer_key", "peer_ca", "limits.connections_max", "upstream",
     "upstream_token_file", "upstream_key", "upstream_ca", "identity.client_secret_file"});

}  // namespace

std::string flag_of(const SettingRow& setting) {
    std::string flag_text(setting.name);
    for (char& c : flag_text) {
        if (c == '.' || c == '_') c = '-';
    }
    return flag_text;
}

std::string variable_of(const SettingRow& setting) {
    std::string variable = "KEYLEDGER_";
    for (const char c : setting.name) {
        const bool lower = c >= 'a' && c <= 'z';
        variable += c == '.' ? '_' : lower ? static_cast<char>(c - 'a' + 'A') : c;
    }
    return variable;
}

bool has_flag(const SettingRow& setting, SettingsUse use) {
    if (use == SettingsUse::doctor) {
        return std::find(looked_at.begin(), looked_at.end(), setting.name) != looked_at.end();
    }
    if (use == SettingsUse::health) return setting.name == "config";
    if (setting.of == SettingOf::both) return true;
    return (setting.of == SettingOf::init) == (use == SettingsUse::init);
}

}}  // namespace keyledger::tools
