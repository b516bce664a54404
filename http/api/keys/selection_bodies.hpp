#pragma once
// The bodies of keys:find and keys:update.

#include "http/api/keys/key_bodies.hpp"

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Keeps a change short, since other changes wait for it.
inline constexpr std::size_t selected_keys_max = 1000;

// What one text names. The text itself is not kept, because it may be a token.
struct PastedText {
    std::optional<KeyId> id{};
    std::optional<Digest> token{};
};
Parsed<std::vector<PastedText>> parse_find_keys(std::string_view body, const TokenLookup& lookup);

struct UpdateKeysBody {
    UpdateKeys command;  // without its workspace
    Remarks remarks;
};
Parsed<UpdateKeysBody> parse_update_keys(std::string_view body, Timestamp now);

}}  // namespace keyledger::http
