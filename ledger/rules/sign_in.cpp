#include "ledger/rules/sign_in.hpp"

#include "ledger/rules/workspace.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view session_kind = "session", link_kind = "link";
constexpr std::string_view before_session_end = R"({"sessionEndsBy":")",
                           after_session_end = R"("})";

}  // namespace

Resource resource_of(const SignIn& sign_in) {
    return {.kind = std::string(sign_in.is_link ? link_kind : session_kind),
            .id = to_text(sign_in.by) + "/" + std::to_string(sign_in.revision)};
}

bool is_sign_in(std::string_view workspace, const std::optional<Resource>& resource) {
    return resource && workspace == system_slug &&
           (resource->kind == session_kind || resource->kind == link_kind);
}

std::optional<SignIn> sign_in_of(const KeyState& key) {
    if (!is_sign_in(key)) return {};
    const Resource& resource = *key.settings.resource;
    const std::string_view text = resource.id;
    const std::size_t slash = text.find('/');
    const auto by = parse_key_id(text.substr(0, slash));
    if (!by || slash == text.npos) return {};
    SignIn sign_in{.by = *by, .revision = 0, .is_link = resource.kind == link_kind};
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data() + slash + 1, end, sign_in.revision);
    if (error != std::errc() || stop != end) return {};
    return sign_in;
}

bool is_opened_by(const KeyState& key, const KeyState& opener) {
    const std::optional<SignIn> own = sign_in_of(key);
    const std::optional<Timestamp>& end = key.settings.expires_at;
    const bool is_unchanged = key.revision == (key.revoked_at ? 2U : 1U);
    if (!own || !is_unchanged || key.origin != Origin::minted) return false;
    if (!end || *end > key.created_at + session_lasts_max) return false;
    if (!is_sign_in(opener)) return opener.id == own->by;
    const std::optional<SignIn> above = sign_in_of(opener);
    return above && above->by == own->by && above->revision == own->revision;
}

std::string link_metadata(const std::optional<Timestamp>& session_end) {
    if (!session_end) return {};
    return std::string(before_session_end)
        .append(to_rfc3339(*session_end))
        .append(after_session_end);
}

// Where the end can't be read, the session ends with the link. An erasure takes a key's metadata
// together with its name.
std::optional<Timestamp> session_end_of(const KeyState& link) {
    std::string_view text = link.settings.metadata;
    if (text.empty() && !link.settings.name.empty()) return {};
    if (text.starts_with(before_session_end) && text.ends_with(after_session_end)) {
        text.remove_suffix(after_session_end.size());
        text.remove_prefix(std::min(text.size(), before_session_end.size()));
        if (const std::optional<Timestamp> end = parse_rfc3339(text)) return end;
    }
    return link.settings.expires_at;
}

}}  // namespace keyledger::ledger
