#pragma once
// How sessions of the web console and sign-in links are stored. Each is a short-lived key of
// `system` whose resource names the admin key that signed in, and that key's revision then.

#include "ledger/rules/key_state.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr Duration session_lasts_max = std::chrono::hours(12);
inline constexpr Duration link_lasts = std::chrono::minutes(10);
// Of sessions and links that were opened one by the other. A request reads an event for each.
inline constexpr std::size_t sign_in_depth_max = 8;
// A link is named after its person, behind these words.
inline constexpr std::string_view link_name_prefix = "Sign-in link for ";

struct SignIn {
    KeyId by;
    std::uint64_t revision = 0;
    bool is_link = false;  // can only open one session
};

Resource resource_of(const SignIn& sign_in);

// Whether a key with this resource claims to be a session or link. In other workspaces than
// `system` these kinds mean nothing special.
bool is_sign_in(std::string_view workspace, const std::optional<Resource>& resource);
inline bool is_sign_in(const KeyState& key) {
    return key.settings.resource && is_sign_in(key.workspace, key.settings.resource);
}
// What the key claims. Nothing if it is no session or link, or its resource is malformed.
std::optional<SignIn> sign_in_of(const KeyState& key);

// Whether the key is a session or link just as the server creates one when `opener` asks: the admin
// key that it names, or another session or link of that key. Older versions let administrators
// create and change such keys themselves, so a ledger may hold forged ones.
bool is_opened_by(const KeyState& key, const KeyState& opener);

// A link expires sooner than the session that it opens, so its metadata holds the latest end of
// that session.
std::string link_metadata(const std::optional<Timestamp>& session_end);
std::optional<Timestamp> session_end_of(const KeyState& link);

}}  // namespace keyledger::ledger
