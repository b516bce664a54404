#include "ledger/policy/circumstances.hpp"

#include "ledger/policy/last_administrator.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

Result<void> require_format(const Circumstances& given, std::uint32_t format, std::string field) {
    if (format <= std::max(given.state.formats().agreed, ledger_format_oldest_written)) return {};
    if (format > read_by_all(given.state.formats(), given.state.nodes()))
        return Rejection{Refusal::upgrade_unfinished, std::move(field)};
    for (const auto& [edge, run] : given.state.edges().running) {
        if (format_in_version(run.version) >= format) continue;
        const std::string name = run.name.empty() ? std::to_string(edge) : run.name;
        return Rejection{Refusal::edge_too_old, std::move(field), {name, std::to_string(format)}};
    }
    return {};
}

Result<void> at_item(Result<void> result, std::size_t item, const std::string& field) {
    if (result) return result;
    Rejection rejection = result.error();
    rejection.pointer.insert(0, "/items/" + std::to_string(item) + field);
    return rejection;
}

Result<const WorkspaceDocument*> workspace_of(const Circumstances& given, const std::string& slug) {
    const WorkspaceState* workspace = given.state.workspace(slug);
    if (!workspace) return Rejection{Refusal::workspace_not_found, "", {slug}};
    return &workspace->document;
}

const KeyState* key_of_token(const Circumstances& given, const Digest& digest) {
    const KeyState* key = given.state.key_of_digest(digest);
    return key && key->has_token() && find_secret(*key, digest) ? key : nullptr;
}

Result<void> require_administrator_without(const Circumstances& given,
                                           const std::function<bool(const KeyState&)>& removed,
                                           const std::vector<std::string>& scopes_left) {
    if (given.submission.force) return {};
    AdministratorsLeft left;
    given.state.each_key(system_slug, [&](const KeyState& key) {
        left.add(key, removed(key) ? scopes_left : key.scopes, given.now);
    });
    return left.require_one(given.authority);
}

Result<void> require_administrator_without(const Circumstances& given, const KeyState& removed,
                                           const std::vector<std::string>& scopes_left) {
    if (removed.workspace != system_slug || removed.is_identity()) return {};
    return require_administrator_without(
        given, [&](const KeyState& key) { return key.id == removed.id; }, scopes_left);
}

}}  // namespace keyledger::ledger
