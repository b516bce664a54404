#include "http/api/sso/provider_keys.hpp"

#include "ledger/base/bytes.hpp"

#include <cjose/cjose.h>
#include <openssl/err.h>

#include <algorithm>
#include <string>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t modulus_bytes_min = 256, modulus_bytes_max = 1024, exponent_bytes_max = 8;
constexpr std::size_t coordinate_bytes = 32;
// A token without a kid is tried against several keys, and anyone can send one.
constexpr std::size_t keys_tried_max = 10;

// Some providers pad the base64, or put a zero byte in front of the number.
std::string key_number(const JsonValue& key, std::string_view name) {
    const std::string_view text = string_claim(key, name);
    std::string bytes = from_base64url(text.substr(0, text.find_last_not_of('=') + 1)).value_or("");
    bytes.erase(0, bytes.find_first_not_of('\0'));
    return bytes;
}

std::uint8_t* cjose_bytes(std::string& bytes) {
    return reinterpret_cast<std::uint8_t*>(bytes.data());
}

cjose_jwk_t* import_rsa_key(const JsonValue& key) {
    std::string n = key_number(key, "n"), e = key_number(key, "e");
    if (n.size() < modulus_bytes_min || n.size() > modulus_bytes_max) return nullptr;
    // With the exponent 1, anyone can sign.
    if (e.empty() || e == "\x01" || e.size() > exponent_bytes_max) return nullptr;
    cjose_jwk_rsa_keyspec spec{};
    spec.n = cjose_bytes(n);
    spec.nlen = n.size();
    spec.e = cjose_bytes(e);
    spec.elen = e.size();
    return cjose_jwk_create_RSA_spec(&spec, nullptr);
}

cjose_jwk_t* import_p256_key(const JsonValue& key) {
    if (string_claim(key, "kty") != "EC" || string_claim(key, "crv") != "P-256") return nullptr;
    std::string x = key_number(key, "x"), y = key_number(key, "y");
    if (x.size() > coordinate_bytes || y.size() > coordinate_bytes) return nullptr;
    x.insert(0, coordinate_bytes - x.size(), '\0');
    y.insert(0, coordinate_bytes - y.size(), '\0');
    const cjose_jwk_ec_keyspec spec{.crv = CJOSE_JWK_EC_P_256,
                                    .d = nullptr,
                                    .dlen = 0,
                                    .x = cjose_bytes(x),
                                    .xlen = x.size(),
                                    .y = cjose_bytes(y),
                                    .ylen = y.size()};
    return cjose_jwk_create_EC_spec(&spec, nullptr);
}

bool is_for_verifying(const JsonValue& key) {
    return key.kind == JsonKind::object && !key.find("d") &&
           (!key.find("use") || string_claim(key, "use") == "sig") &&
           (!key.find("key_ops") || claim_lists(key, "key_ops", "verify"));
}

bool has_signed(const cjose_jwk_t& key, const std::string& token) {
    const std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)> imported(
        cjose_jws_import(token.data(), token.size(), nullptr), cjose_jws_release);
    const bool is_valid = imported && cjose_jws_verify(imported.get(), &key, nullptr);
    ERR_clear_error();  // TLS on this thread would take the errors for its own
    return is_valid;
}

}  // namespace

struct ProviderKeys::Key {
    std::string id, algorithm;  // either may be empty
    bool is_rsa = false;
    std::unique_ptr<cjose_jwk_t, decltype(&cjose_jwk_release)> jwk{nullptr, cjose_jwk_release};

    bool allows(std::string_view wanted) const {
        return is_rsa == (wanted != "ES256") && (algorithm.empty() || algorithm == wanted);
    }
};

ProviderKeys::ProviderKeys(const JsonValue& key_set) {
    const JsonValue* const listed = key_set.find("keys");
    if (!listed || listed->kind != JsonKind::array) return;
    for (const JsonValue& json : listed->items) {
        if (!is_for_verifying(json)) continue;
        auto key = std::make_shared<Key>();
        key->id = string_claim(json, "kid");
        key->algorithm = string_claim(json, "alg");
        key->is_rsa = string_claim(json, "kty") == "RSA";
        if (!key->allows("RS256") && !key->allows("PS256") && !key->allows("ES256")) continue;
        key->jwk.reset(key->is_rsa ? import_rsa_key(json) : import_p256_key(json));
        if (key->jwk) keys_.push_back(std::move(key));
    }
    ERR_clear_error();
}

std::optional<TokenCheck> ProviderKeys::failed_check(const ProviderToken& token) const {
    std::size_t tried = 0;
    for (const auto& key : keys_) {
        const bool is_other = !token.key_id.empty() && !key->id.empty() && key->id != token.key_id;
        if (is_other || !key->allows(token.algorithm)) continue;
        if (has_signed(*key->jwk, token.text)) return {};
        if (++tried == keys_tried_max) break;
    }
    return tried == 0 ? TokenCheck::key : TokenCheck::signature;
}

}}  // namespace keyledger::http
