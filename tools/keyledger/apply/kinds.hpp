#pragma once
// The kinds of objects that a configuration file can have. A new kind needs a ConfigKind in a file
// of its own, and a place in `config_kinds`.

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"

#include <array>
#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

class ConfigPlanner;
struct ConfigChange;

struct ConfigKind {
    std::string_view section, noun, path;
    std::string_view write_scope;
    std::string_view key{};     // the field that objects are matched by; empty if there is only one
    std::string_view id{};      // the field that follows `path` in an object's URL
    std::string_view secret{};  // the field that only creation and `:rotate` return
    bool can_be_pruned = false;
    // Its `path` follows that of a workspace, and `key` and `count_max` hold within one.
    bool is_in_workspace = false;
    std::size_t count_max = std::numeric_limits<std::size_t>::max();

    // Validates the file's entry, and fills in how it differs from the server's object.
    void (&plan)(ConfigPlanner& planner, ConfigChange& change);
    // Returns the entry that leaves the server's object as it is, or nothing if there is none.
    std::optional<JsonValue> (&entry_of)(const JsonValue& shown);
    // Returns what keeps the object from being removed, such as "used by 2 keys", or an empty text.
    std::string (*obstacle_to_removal)(const JsonValue& shown) = nullptr;

    // Returns what matches an entry with its object, such as "billing" or "shop/pro".
    std::string name_of(const JsonValue& object) const {
        return (is_in_workspace ? text_at(object, "workspace") + "/" : "") + text_at(object, key);
    }
    std::string path_in(const std::string& workspace) const {
        return (is_in_workspace ? "/v1/workspaces/" + workspace : "") + std::string(path);
    }
};

extern const ConfigKind workspace_kind, plan_kind, edge_group_kind, webhook_kind, retention_kind,
    identity_kind;

// They are applied in this order, so a kind may refer to those before it.
inline constexpr std::array config_kinds{&workspace_kind, &plan_kind,      &edge_group_kind,
                                         &webhook_kind,   &retention_kind, &identity_kind};

}}  // namespace keyledger::tools
