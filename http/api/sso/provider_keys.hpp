#pragma once
// An issuer's public keys (RFC 7517), which verify its tokens. This is the only user of cjose.

#include "http/api/sso/provider_token.hpp"

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

class ProviderKeys {
public:
    ProviderKeys() = default;
    // Skips the keys that are malformed, weak, or meant for another use or algorithm.
    explicit ProviderKeys(const JsonValue& key_set);

    std::size_t size() const { return keys_.size(); }
    // TokenCheck::key or ::signature, or nothing if one of these keys has signed the token.
    std::optional<TokenCheck> failed_check(const ProviderToken& token) const;

private:
    struct Key;
    std::vector<std::shared_ptr<const Key>> keys_;
};

}}  // namespace keyledger::http
