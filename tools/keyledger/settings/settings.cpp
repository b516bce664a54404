#include "tools/keyledger/settings/settings.hpp"

#include "ledger/base/log_value.hpp"
#include "ledger/values/token_text.hpp"
#include "tools/keyledger/input/placeholder.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/settings/settings_check.hpp"
#include "tools/keyledger/settings/settings_table.hpp"
#include "tools/keyledger/settings/settings_toml.hpp"
#include "tools/keyledger/terminal/nearest.hpp"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <optional>
#include <regex>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::string_view variable_prefix = "KEYLEDGER_";
// What those who call a server keep in them, and where scripts find the program; no settings of the
// server.
constexpr std::string_view client_variables[] = {
    "KEYLEDGER_URL", "KEYLEDGER_TOKEN", "KEYLEDGER_CA", "KEYLEDGER_BINARY", "KEYLEDGER_WORKLOAD",
    "KEYLEDGER_IDENTITY_TOKEN_FILE", "KEYLEDGER_IDENTITY_AUDIENCE", "KEYLEDGER_WORKSPACE",
    "KEYLEDGER_PROXY"};

// What Kubernetes sets in each pod for the service `keyledger`, or `keyledger-api`, as Docker did
// for links. A setting that is misspelt has neither such a name nor such a value.
bool is_of_kubernetes(const std::string& name, const std::string& value) {
    static const std::regex names(
        "KEYLEDGER_(\\w+_)?(SERVICE_HOST|SERVICE_PORT(_\\w+)?|"
        "PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");
    static const std::regex url("(tcp|udp|sctp)://.*");
    return std::regex_match(name, names) ||
           (name.ends_with("_PORT") && std::regex_match(value, url));
}

const SettingRow* setting_of_flag(std::string_view flag, SettingsUse use) {
    for (const SettingRow& setting : settings_table()) {
        if (has_flag(setting, use) && flag_of(setting) == flag) return &setting;
    }
    return nullptr;
}

const SettingRow* setting_of_variable(std::string_view variable) {
    for (const SettingRow& setting : settings_table()) {
        if (variable_of(setting) == variable) return &setting;
    }
    return nullptr;
}

const SettingRow* setting_named(std::string_view name) {
    for (const SettingRow& setting : settings_table()) {
        if (setting.name == name) return &setting;
    }
    return nullptr;
}

bool is_table_of_settings(std::string_view name) {
    const std::string prefix = std::string(name) + ".";
    for (const SettingRow& setting : settings_table()) {
        if (setting.name.starts_with(prefix)) return true;
    }
    return false;
}

// Reads the sources from the weakest to the strongest, so that what comes later stays.
class Loader {
public:
    Loader(const SettingsSources& sources, SettingsUse use) : sources_(sources), use_(use) {}

    LoadedSettings run() {
        loaded_.config_file = config_file();
        if (!loaded_.config_file.empty()) read_config(loaded_.config_file);
        read_environment();
        read_flags();
        if (loaded_.settings.shared_loopback) drop_default_trust();
        check_settings(loaded_, use_);
        for (std::string& problem : loaded_.problems) problem = escape_controls(problem);
        return std::move(loaded_);
    }

private:
    // Which file to read must be known before the sources that are stronger than it are read.
    std::string config_file() const {
        for (const FlagValue& given : sources_.flags) {
            if (given.flag == "config" && !given.values.empty()) return given.values.front();
        }
        const auto variable = sources_.environment.find("KEYLEDGER_CONFIG");
        return variable == sources_.environment.end() ? std::string() : variable->second;
    }

    void read_config(const std::string& file) {
        const FileText document = read_file(file, config_file_bytes_max);
        if (!document.problem.empty()) {
            return problem(file + ": can't be read: " + document.problem);
        }
        const TomlDocument parsed = parse_toml(document.text, file);
        if (parsed.problem) return problem(*parsed.problem);
        std::string unknown_table;
        for (const TomlEntry& entry : parsed.entries) {
            if (!unknown_table.empty() && entry.name.starts_with(unknown_table)) continue;
            if (!entry.is_table) {
                take_entry(entry);
            } else if (!is_table_of_settings(entry.name)) {
                problem(entry.place + ": " + entry.name + " is not a table of settings");
                unknown_table = entry.name + ".";
            }
        }
    }

    void take_entry(const TomlEntry& entry) {
        const SettingRow* const setting = setting_named(entry.name);
        if (!setting) return unknown(entry.place, entry.name, known_names());
        if (setting->place != SettingPlace::anywhere) {
            return problem(entry.place + ": " + entry.name + " can't be set in a file");
        }
        take(*setting, entry.value);
    }

    void read_environment() {
        for (const auto& [variable, value] : sources_.environment) {
            if (is_of_client(variable)) continue;
            const SettingRow* const setting = setting_of_variable(variable);
            if (!setting && is_of_kubernetes(variable, value)) {
                loaded_.ignored.push_back(variable);
            } else if (!setting) {
                unknown(variable, "", known_variables(), variable);
            } else if (setting->place == SettingPlace::flag) {
                problem(variable + ": can't be set in the environment; use --" + flag_of(*setting));
            } else {
                take(*setting, {ValueForm::text, {{value, variable}}, variable});
            }
        }
    }

    void read_flags() {
        for (const FlagValue& given : sources_.flags) {
            const std::string place = "--" + given.flag;
            const SettingRow* const setting = setting_of_flag(given.flag, use_);
            if (!setting) {
                unknown(place, "", known_flags(), given.flag, "--");
                continue;
            }
            RawValue raw{ValueForm::text, {}, place};
            for (const std::string& value : given.values) raw.parts.push_back({value, place});
            take(*setting, raw);
        }
    }

    // Empty variables in the image would do the same, but would override the operator's file.
    void drop_default_trust() {
        const std::string place = loaded_.places.at("shared_loopback");
        if (loaded_.places.emplace("trusted_networks", place).second)
            loaded_.settings.trusted_networks.clear();
        if (loaded_.places.emplace("trusted_proxies", place).second)
            loaded_.settings.trusted_proxies.clear();
    }

    void take(const SettingRow& setting, const RawValue& raw) {
        for (const RawValue::Part& part : raw.parts)
            if (has_placeholder(part.text)) return problem(part.place + ": " + placeholder_refusal);
        std::optional<std::string> wrong = store(setting.field(loaded_.settings), raw);
        if (wrong) return problem(std::move(*wrong));
        loaded_.places[std::string(setting.name)] = raw.place;
    }

    static bool is_of_client(std::string_view variable) {
        for (const std::string_view known : client_variables) {
            if (variable == known) return true;
        }
        return false;
    }

    static std::vector<std::string> known_names() {
        std::vector<std::string> known;
        for (const SettingRow& setting : settings_table()) known.emplace_back(setting.name);
        return known;
    }
    static std::vector<std::string> known_variables() {
        std::vector<std::string> known(std::begin(client_variables), std::end(client_variables));
        for (const SettingRow& setting : settings_table()) known.push_back(variable_of(setting));
        return known;
    }
    std::vector<std::string> known_flags() const {
        std::vector<std::string> known;
        for (const SettingRow& setting : settings_table()) {
            if (has_flag(setting, use_)) known.push_back(flag_of(setting));
        }
        return known;
    }

    // `name` stands in the message where the place does not say it.
    void unknown(const std::string& place, const std::string& name,
                 const std::vector<std::string>& known, std::string_view word = {},
                 std::string_view dashes = {}) {
        const std::string subject = name.empty() ? "unknown setting" : "unknown setting " + name;
        problem(place + ": " + subject + did_you_mean(name.empty() ? word : name, known, dashes));
    }

    void problem(std::string text) { loaded_.problems.push_back(std::move(text)); }

    const SettingsSources& sources_;
    SettingsUse use_;
    LoadedSettings loaded_;
};

// A unit can't leave out a credential whose file is missing, but it can give a blank one.
bool is_given(const std::filesystem::path& credential) {
    std::error_code error;
    if (!std::filesystem::exists(credential, error)) return false;
    const FileText read = read_file(credential.string(), config_file_bytes_max);
    return !read.problem.empty() || !trimmed_token(read.text).empty();
}

}  // namespace

LoadedSettings load_settings(const SettingsSources& sources, SettingsUse use) {
    return Loader(sources, use).run();
}

std::map<std::string, std::string> keyledger_environment() {
    std::map<std::string, std::string> found;
    for (char** entry = environ; *entry; ++entry) {
        const std::string_view text(*entry);
        const std::size_t equals = text.find('=');
        if (!text.starts_with(variable_prefix) || equals == std::string_view::npos) continue;
        found.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    if (const char* credentials = std::getenv("CREDENTIALS_DIRECTORY")) {
        const std::filesystem::path key = std::filesystem::path(credentials) / "log.key";
        if (is_given(key)) found.emplace("KEYLEDGER_SIGNING_KEY", key.string());
    }
    return found;
}

}}  // namespace keyledger::tools
