#pragma once
// Compares the files with the server, and finds their mistakes. It changes nothing.

#include "ledger/base/result.hpp"
#include "ledger/rules/rejection.hpp"
#include "ledger/rules/workspace.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/apply/config_files.hpp"

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

struct ConfigChange {
    const ConfigKind* kind = nullptr;
    std::string name{};
    const ConfigEntry* entry = nullptr;  // null for a removal
    std::optional<JsonValue> shown{};    // the server's object, if it exists

    std::vector<std::string> lines{};  // what differs, without secrets
    std::string method{};
    JsonValue body{};
    std::string workspace{system_slug};        // the caller's authority must reach it
    std::string needs_yes{};                   // why a question is not enough
    JsonValue old_settings{}, new_settings{};  // as compare() got them

    const JsonValue& stated() const { return entry->source.value; }
    bool is_needed() const { return !entry || !shown || !lines.empty(); }
    std::string title() const { return std::string(kind->noun) + (name.empty() ? "" : " " + name); }
    // Sets `lines` and `body` from normalized settings. `before` is null for a new object.
    void compare(const JsonValue& before, const JsonValue& after);
};

// A failure has a text only if this key or this server can't list the kind. Any other failure has
// been printed.
using ShownObjects = Result<std::vector<JsonValue>, Failure>;
ShownObjects fetch_objects(Api& api, const ConfigKind& kind);

class ConfigPlanner {
public:
    explicit ConfigPlanner(Api& api) : api_(api) {}

    // Returns an element for every entry, changed or not, and for each removal. They point into
    // `files`, and are complete only if exit_code() is success.
    std::vector<ConfigChange> plan(const ConfigFiles& files);
    // Checks that the caller's key may make the changes, so that it isn't refused halfway.
    void check_authority(const std::vector<ConfigChange>& changes);
    // Prints what the planned changes do to bills, before the server could say so.
    void print_warnings();
    ExitCode exit_code() const { return exit_code_; }

    // The kinds call the following about the entry that is being planned.
    Api& api() { return api_; }
    void refuse(std::string_view pointer, const std::string& what, ExitCode code = ExitCode::usage);
    void refuse(const std::vector<FieldFault>& faults);
    void refuse(const Rejection& rejection);
    void warn(const ConfigChange& change, const ChangeWarnings& warnings);
    void require_workspace(const std::string& slug, std::string_view pointer);
    // The workspace as this run leaves it. Nothing if it has mistakes, or can't be read.
    std::optional<WorkspaceDocument> planned_workspace(const std::string& slug);
    std::optional<JsonValue> understand(const HttpAnswer& answer, Promised promised);

private:
    void plan_section(const ConfigKind& kind, const std::vector<ConfigEntry>& entries);
    void plan_entry(ConfigChange change);
    JsonValue workspace_after(const std::string& slug);
    void order_default_plans();
    void keep_default_plans();
    void note_failure(ExitCode code);

    Api& api_;
    const ConfigEntry* entry_ = nullptr;
    std::vector<ConfigChange> changes_, removals_;
    std::set<std::string> known_workspaces_;
    std::vector<std::pair<std::string, std::string>> warnings_;  // a change's title, and the text
    ExitCode exit_code_ = ExitCode::success;
};

}}  // namespace keyledger::tools
