#pragma once
// Hashes a token as another system did, with OpenSSL, libxcrypt and libargon2.

#include "ledger/values/old_hash.hpp"

#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

// The part of a token that a hash depends on.
struct HashInput {
    std::string_view text;
    // False if other tokens have the same input. None of them may then become the key's only token.
    bool identifies_token = true;
};

// `token` begins with the recipe's prefix. Returns nothing if it can't be a token of the recipe.
std::optional<HashInput> hash_input(const HashRecipe& recipe, std::string_view token);

// Returns nothing if the library failed, as when memory is short. A slow recipe can take seconds.
std::optional<Digest> compute_proof(const HashRecipe& recipe, std::string_view input,
                                    std::string_view pepper = {});

}}  // namespace keyledger::http
