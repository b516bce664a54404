#include "tools/keyledger/profiles/profile.hpp"

#include "http/api/workspaces/workspace_body.hpp"
#include "http/json/json_document.hpp"
#include "http/responses/messages.hpp"
#include "http/text/json_problem.hpp"
#include "tools/keyledger/input/read_file.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// As long as a body that makes a workspace may be by default.
constexpr std::size_t profile_bytes_max = 1024 * 1024;

std::string names_of_shipped() {
    std::string names;
    for (const ShippedProfile& profile : shipped_profiles()) {
        if (!names.empty()) names += ", ";
        names += profile.name;
    }
    return names;
}

LoadedProfile parsed(const std::string& name, std::string_view text) {
    FaultList faults;
    if (!parse_json(text, faults)) return {{}, name + ": " + json_problem(text, faults)};
    Parsed<WorkspaceBody> body = parse_workspace(text);
    if (body) return {std::move(body->document), {}};
    LoadedProfile loaded;
    for (const FieldFault& fault : body.faults()) {
        if (!loaded.problem.empty()) loaded.problem += '\n';
        loaded.problem += name + ": ";
        if (!fault.pointer.empty()) loaded.problem += fault.pointer + ": ";
        loaded.problem += text_of(Locale::en, fault.problem, fault.arguments);
    }
    return loaded;
}

}  // namespace

std::vector<WorkspaceDocument> shipped_workspaces() {
    std::vector<WorkspaceDocument> workspaces;
    for (const ShippedProfile& profile : shipped_profiles())
        if (auto loaded = parsed(std::string(profile.name), profile.document); loaded.document)
            workspaces.push_back(std::move(*loaded.document));
    return workspaces;
}

LoadedProfile load_profile(const std::string& name_or_path) {
    const auto shipped = shipped_profiles();
    const auto found = std::ranges::find(shipped, name_or_path, &ShippedProfile::name);
    if (found != shipped.end()) return parsed(name_or_path, found->document);
    const FileText file = read_file(name_or_path, profile_bytes_max);
    if (file.problem.empty()) return parsed(name_or_path, file.text);
    return {{},
            name_or_path + " is neither a built-in profile (" + names_of_shipped() +
                ") nor a readable file: " + file.problem};
}

}}  // namespace keyledger::tools
