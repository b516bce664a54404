#include "http/verify/sign_in.hpp"

#include "ledger/rules/workspace.hpp"

#include <charconv>
#include <string_view>
#include <system_error>

namespace keyledger::inline http {

Resource resource_of(const SignIn& sign_in) {
    return {.kind = std::string(sign_in.is_link ? link_resource_kind : session_resource_kind),
            .id = to_text(sign_in.by) + "/" + std::to_string(sign_in.revision)};
}

std::optional<SignIn> sign_in_of(const KeyState& key) {
    const auto& resource = key.settings.resource;
    if (!resource || key.workspace != system_slug) return {};
    if (resource->kind != session_resource_kind && resource->kind != link_resource_kind) return {};
    const std::string_view text = resource->id;
    const std::size_t slash = text.find('/');
    const auto by = parse_key_id(text.substr(0, slash));
    if (!by || slash == text.npos) return {};
    SignIn sign_in{.by = *by, .revision = 0, .is_link = resource->kind == link_resource_kind};
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data() + slash + 1, end, sign_in.revision);
    if (error != std::errc() || stop != end) return {};
    return sign_in;
}

std::optional<KeyState> signed_in_key(const Tables& tables, const SignIn& sign_in, Timestamp now) {
    const KeyEntry* entry = tables.find_key(sign_in.by);
    if (!entry || entry->workspace.slug != system_slug) return {};
    KeyState key = entry->state();
    const bool is_unchanged =
        key.revision == sign_in.revision && status_of(key, now) == KeyStatus::active;
    // A session makes no session.
    if (!is_unchanged || sign_in_of(key)) return {};
    return key;
}

}  // namespace keyledger::inline http
