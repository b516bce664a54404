#include "http/import/import_lists.hpp"

#include "http/json/json_document.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

bool append_texts(const JsonValue& array, const std::string& prefix,
                  std::vector<std::string>& list) {
    for (const JsonValue& item : array.items) {
        if (item.kind != JsonKind::string) return false;
        list.push_back(prefix + item.text);
    }
    return array.kind == JsonKind::array;
}

std::optional<std::vector<std::string>> list_in_json(const JsonValue& value) {
    std::vector<std::string> list;
    const auto append_actions = [&](const JsonValue& actions) {
        return append_texts(actions, actions.name + ":", list);
    };
    const bool is_list = value.kind == JsonKind::array
                             ? append_texts(value, "", list)
                             : std::ranges::all_of(value.items, append_actions);
    return is_list ? std::optional(std::move(list)) : std::nullopt;
}

}  // namespace

std::optional<std::vector<std::string>> list_in_cell(std::string_view cell) {
    if (cell.starts_with('[') || (cell.starts_with('{') && cell.find('"') != cell.npos)) {
        FaultList faults;
        if (const auto value = parse_json(cell, faults))
            return faults.empty() ? list_in_json(*value) : std::nullopt;
    }
    std::vector<std::string> list;
    bool is_quoted = false;
    for (std::size_t begin = 0, at = 0; at <= cell.size(); ++at) {
        const char c = at < cell.size() ? cell[at] : '"';
        const bool separates = c == ',' || c == ';' || c == '{' || c == '}' || c == ' ' ||
                               c == '\t' || c == '\r' || c == '\n';
        if (c != '"' && (is_quoted || !separates)) continue;
        if (c == '"') is_quoted = !is_quoted;
        if (at > begin) list.emplace_back(cell.substr(begin, at - begin));
        begin = at + 1;
    }
    return list;
}

std::optional<std::string> scope_of_permission(std::string name, const std::string& resource) {
    const bool is_model = resource == "model";
    if (is_model && (name == "*" || name == "all-proxy-models")) return "model:*";
    if (name == "*") return name;
    // Elsewhere a star is an ordinary character, or a pattern that scopes can't express.
    if (name.find('*') != name.npos || name == "all-team-models") return std::nullopt;
    if (!is_model && is_scope(name)) return name;
    std::ranges::replace_if(
        name, [](char c) { return c == '/' || c == ':' || c == ' ' || c == '@'; }, '_');
    name.insert(0, resource + ":");
    return is_scope(name) ? std::optional(name) : std::nullopt;
}

}}  // namespace keyledger::http
