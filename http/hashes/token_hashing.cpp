#include "http/hashes/token_hashing.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/base/text.hpp"
#include "ledger/values/old_hash_text.hpp"
#include "ledger/values/secret.hpp"

#include <argon2.h>
#include <crypt.h>
#include <openssl/evp.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t bcrypt_input_bytes_max = 72;

// The libraries want unsigned bytes, and libargon2 wants them writable.
class TokenHasher {
public:
    TokenHasher(const HashRecipe& recipe, std::string_view input)
        : recipe_(recipe), input_(input), salt_(recipe.salt), output_(recipe.output_bytes, '\0') {}
    ~TokenHasher() { wipe(input_); }
    TokenHasher(const TokenHasher&) = delete;
    TokenHasher& operator=(const TokenHasher&) = delete;

    const std::string& output() const { return output_; }

    bool run(std::string_view pepper) {
        switch (recipe_.scheme) {
            case HashScheme::sha512:
                return sha512(input_);
            case HashScheme::sha512_unhex:
                return sha512(from_hex(input_).value_or(""));
            case HashScheme::hmac_sha256:
                output_ = ledger::view_of(hmac_sha256(pepper, input_));
                return true;
            case HashScheme::bcrypt:
                return bcrypt(input_);
            case HashScheme::bcrypt_sha256:
                return bcrypt(to_hex(ledger::view_of(sha256(input_))));
            case HashScheme::pbkdf2_sha1:
                return pbkdf2(EVP_sha1());
            case HashScheme::pbkdf2_sha256:
                return pbkdf2(EVP_sha256());
            case HashScheme::pbkdf2_sha512:
                return pbkdf2(EVP_sha512());
            case HashScheme::scrypt:
                return scrypt();
            case HashScheme::argon2d:
                return argon2(Argon2_d);
            case HashScheme::argon2i:
                return argon2(Argon2_i);
            case HashScheme::argon2id:
                return argon2(Argon2_id);
        }
        return false;
    }

private:
    static std::uint8_t* raw(std::string& text) {
        return reinterpret_cast<std::uint8_t*>(text.data());
    }

    bool sha512(std::string_view input) {
        static const EVP_MD* const digest = EVP_MD_fetch(nullptr, "SHA512", nullptr);
        return EVP_Digest(input.data(), input.size(), raw(output_), nullptr, digest, nullptr) == 1;
    }

    bool bcrypt(const std::string& input) {
        std::string setting = recipe_.cost < 10 ? "$2b$0" : "$2b$";
        append_all(setting, Digits(recipe_.cost), "$", salt_);
        const auto room = std::make_unique<crypt_data>();
        const char* hash = crypt_rn(input.c_str(), setting.c_str(), room.get(), sizeof(crypt_data));
        if (!hash) return false;
        const std::string_view text(hash);
        output_ = text.substr(text.size() - bcrypt_output_characters);
        return true;
    }

    bool pbkdf2(const EVP_MD* digest) {
        return PKCS5_PBKDF2_HMAC(input_.data(), static_cast<int>(input_.size()), raw(salt_),
                                 static_cast<int>(salt_.size()), static_cast<int>(recipe_.cost),
                                 digest, static_cast<int>(output_.size()), raw(output_)) == 1;
    }

    bool scrypt() {
        // The recipe's own bounds limit the memory.
        constexpr std::uint64_t any_memory = std::numeric_limits<std::uint32_t>::max();
        return EVP_PBE_scrypt(input_.data(), input_.size(), raw(salt_), salt_.size(), recipe_.cost,
                              recipe_.memory, recipe_.lanes, any_memory, raw(output_),
                              output_.size()) == 1;
    }

    bool argon2(argon2_type type) {
        argon2_context context{};
        context.out = raw(output_);
        context.outlen = recipe_.output_bytes;
        context.pwd = raw(input_);
        context.pwdlen = static_cast<std::uint32_t>(input_.size());
        context.salt = raw(salt_);
        context.saltlen = static_cast<std::uint32_t>(salt_.size());
        context.t_cost = recipe_.cost;
        context.m_cost = recipe_.memory;
        context.lanes = recipe_.lanes;
        context.threads = 1;  // argon2_hash() would start one for each lane
        context.version = recipe_.version;
        return argon2_ctx(&context, type) == ARGON2_OK;
    }

    const HashRecipe& recipe_;
    std::string input_, salt_, output_;
};

}  // namespace

std::optional<HashInput> hash_input(const HashRecipe& recipe, std::string_view token) {
    // bcrypt stops at a NUL. PBKDF2 and scrypt ignore trailing NULs, and accept the raw digest of a
    // long token in its place. Only text has no such second spelling.
    if (std::ranges::any_of(token, [](unsigned char c) { return c < ' '; }) || !is_utf8(token))
        return {};
    if (recipe.skips_prefix) token.remove_prefix(recipe.prefix.size());
    // Upper-case digits would be a second spelling too.
    if (recipe.scheme == HashScheme::sha512_unhex && to_hex(from_hex(token).value_or("")) != token)
        return {};
    if (recipe.scheme == HashScheme::bcrypt && token.size() >= bcrypt_input_bytes_max)
        return HashInput{token.substr(0, bcrypt_input_bytes_max), false};
    return HashInput{token, true};
}

std::optional<Digest> compute_proof(const HashRecipe& recipe, std::string_view input,
                                    std::string_view pepper) {
    TokenHasher hasher(recipe, input);
    if (!hasher.run(pepper)) return {};
    return proof_of(recipe, hasher.output());
}

}}  // namespace keyledger::http
