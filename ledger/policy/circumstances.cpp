#include "ledger/policy/circumstances.hpp"

#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

// A key that expires, has a quota or is held to addresses may shut itself out one day.
enum class Administers : std::uint8_t { no, within_limits, freely };

Administers administers(const KeyState& key, Timestamp now) {
    if (key.workspace != system_slug || status_of(key, now) != KeyStatus::active ||
        key.is_identity() || key.settings.resource || !covers(key.scopes, "keys:write")) {
        return Administers::no;
    }
    const KeySettings& settings = key.settings;
    const bool limited = settings.expires_at || settings.quota || !settings.allowed_ranges.empty();
    return limited ? Administers::within_limits : Administers::freely;
}

}  // namespace

Result<void> require_format(const Circumstances& given, std::uint32_t format, std::string field) {
    if (format == ledger_format_oldest) return {};
    if (format <= given.state.formats().agreed) return {};
    if (format > read_by_all(given.state.formats(), given.state.nodes()))
        return Rejection{Refusal::upgrade_unfinished, std::move(field)};
    for (const auto& [edge, run] : given.state.edges().running) {
        if (format_read_by_edge(format_in_version(run.version)) >= format) continue;
        const std::string name = run.name.empty() ? std::to_string(edge) : run.name;
        return Rejection{Refusal::edge_too_old, std::move(field), {name, std::to_string(format)}};
    }
    return {};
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
    Administers before = Administers::no;
    Administers after = Administers::no;
    bool had_root = false, has_root = false;
    given.state.each_key(system_slug, [&](const KeyState& key) {
        const Administers able = administers(key, given.now);
        if (able == Administers::no) return;
        const std::vector<std::string>& scopes = removed(key) ? scopes_left : key.scopes;
        before = std::max(before, able);
        if (covers(scopes, "keys:write")) after = std::max(after, able);
        had_root = had_root || covers(key.scopes, "*");
        has_root = has_root || covers(scopes, "*");
    });
    // Weaker callers can only report its token as leaked, and a leaked root key is worse than none.
    const bool loses_root =
        had_root && !has_root && given.authority && covers(given.authority->scopes, "*");
    if (after >= before && !loses_root) return {};
    if (after == Administers::no) return Rejection{Refusal::last_administrator};
    return Rejection{Refusal::last_administrator, "", {loses_root ? "*" : "unrestricted"}};
}

Result<void> require_administrator_without(const Circumstances& given, const KeyState& removed,
                                           const std::vector<std::string>& scopes_left) {
    if (removed.workspace != system_slug || removed.is_identity()) return {};
    return require_administrator_without(
        given, [&](const KeyState& key) { return key.id == removed.id; }, scopes_left);
}

}}  // namespace keyledger::ledger
