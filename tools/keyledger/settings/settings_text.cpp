// The documentation of settings, and a configuration as it came out (declared in
// settings_table.hpp).

#include "tools/keyledger/settings/settings_table.hpp"

namespace keyledger { inline namespace tools {

namespace {

constexpr std::string_view heading = R"(# Settings

Most settings can be given as a flag, as an environment variable, or in the TOML file of `--config`.
A flag overrides the environment, the environment overrides the file, and the file overrides the
default. If a setting is unknown or invalid, the server does not start: it names the setting and the
problem, and exits with code 78. `keyledger config check` shows all values and where each is set.

In flags and variables, separate list items with commas; a flag can also be repeated. In TOML, lists
are arrays. A duration is a whole number with `ms`, `s`, `m`, `h` or `d`. A size is a whole number
of bytes, or one with `KiB`, `MiB` or `GiB`. `KEYLEDGER_URL`, `KEYLEDGER_TOKEN`, `KEYLEDGER_CA`,
`KEYLEDGER_WORKSPACE`, `KEYLEDGER_WORKLOAD`, `KEYLEDGER_IDENTITY_TOKEN_FILE` and
`KEYLEDGER_IDENTITY_AUDIENCE` are for client commands, as is `KEYLEDGER_PROXY`.
Any other `KEYLEDGER_` variable that is not in this table is an error,
except for those that Kubernetes sets for a Service named `keyledger`.

`keyledger config table` prints this page.

| TOML | flag | environment | value | default | description |
|---|---|---|---|---|---|
)";

std::string code(std::string_view text) {
    return "`" + std::string(text) + "`";
}

std::string command_remark(const SettingRow& setting) {
    switch (setting.of) {
        case SettingOf::serve:
            return "";
        case SettingOf::init:
            return " (`init`)";
        case SettingOf::both:
            return " (`serve` and `init`)";
    }
    return "";
}

std::string possible_text(const Field& field) {
    return (is_list(field) ? "a list; each item is " : "") + type_text(field);
}

// Nothing stands for an empty text: the setting is simply not given.
std::string default_text(const Field& field) {
    const std::string text = plain_text(field);
    return text.empty() ? "" : code(text);
}

}  // namespace

std::string settings_markdown() {
    Settings defaults;
    std::string page(heading);
    for (const SettingRow& setting : settings_table()) {
        const Field field = setting.field(defaults);
        const bool in_file = setting.place == SettingPlace::anywhere;
        const bool in_environment = setting.place != SettingPlace::flag;
        page += "| " + (in_file ? code(setting.name) : "");
        page += " | " + code("--" + flag_of(setting));
        page += " | " + (in_environment ? code(variable_of(setting)) : "");
        page += " | " + possible_text(field);
        page += " | " + default_text(field);
        page += " | " + std::string(setting.help) + command_remark(setting) + " |\n";
    }
    return page;
}

// Top-level settings come first, since a table's header takes in all that follows it.
std::string settings_toml(LoadedSettings& loaded) {
    std::string top;
    std::string tables;
    std::string table;
    for (const SettingRow& setting : settings_table()) {
        if (setting.place != SettingPlace::anywhere) continue;
        const std::size_t dot = setting.name.find('.');
        const bool is_top = dot == std::string_view::npos;
        const std::string_view name = is_top ? setting.name : setting.name.substr(dot + 1);
        if (!is_top && setting.name.substr(0, dot) != table) {
            table = setting.name.substr(0, dot);
            tables += "\n[" + table + "]\n";
        }
        const std::string value = toml_text(setting.field(loaded.settings));
        const auto place = loaded.places.find(setting.name);
        std::string line = value == "\"\"" ? "# " : "";
        line += std::string(name) + " = " + value;
        line += "  # " + (place == loaded.places.end() ? "default" : place->second) + "\n";
        (is_top ? top : tables) += line;
    }
    return top + tables;
}

}}  // namespace keyledger::tools
