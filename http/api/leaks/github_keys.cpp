#include "http/api/leaks/github_keys.hpp"

#include "http/json/json_document.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/text_decoder.hpp"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <fstream>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::uintmax_t key_file_bytes_max = 1024 * 1024;

// Null unless it is an elliptic-curve key.
std::shared_ptr<EVP_PKEY> public_key_in(const std::string& pem) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> bytes(
        BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
    // Never asks for a passphrase.
    const auto no_passphrase = [](char*, int, int, void*) { return -1; };
    std::shared_ptr<EVP_PKEY> key(
        bytes ? PEM_read_bio_PUBKEY(bytes.get(), nullptr, no_passphrase, nullptr) : nullptr,
        EVP_PKEY_free);
    ERR_clear_error();
    return key && EVP_PKEY_is_a(key.get(), "EC") == 1 ? key : nullptr;
}

const std::string* text_member(const JsonValue& object, std::string_view name) {
    const JsonValue* const member = object.kind == JsonKind::object ? object.find(name) : nullptr;
    return member && member->kind == JsonKind::string ? &member->text : nullptr;
}

std::optional<GithubKeys> read_key_file(const std::string& path, std::uintmax_t size,
                                        std::string& problem) {
    if (size > key_file_bytes_max) {
        problem = "is larger than 1 MiB";
        return {};
    }
    std::string bytes(size, '\0');
    std::ifstream file(path, std::ios::binary);
    if (!file || !file.read(bytes.data(), static_cast<std::streamsize>(size))) {
        problem = "can't be read";
        return {};
    }
    return GithubKeys::parse(bytes, problem);
}

}  // namespace

std::optional<GithubKeys> GithubKeys::parse(std::string_view text, std::string& problem) {
    if (const std::string invalid = encoding_problem(text); !invalid.empty()) {
        problem = "can't be read: " + invalid;
        return {};
    }
    const std::optional<JsonValue> json = parse_answer(decoded_text(text));
    const JsonValue* const list =
        json && json->kind == JsonKind::object ? json->find("public_keys") : nullptr;
    if (!list || list->kind != JsonKind::array) {
        problem = json ? "has no list `public_keys`" : "is not JSON";
        return {};
    }
    GithubKeys read;
    for (const JsonValue& item : list->items) {
        const std::string* const identifier = text_member(item, "key_identifier");
        const std::string* const pem = text_member(item, "key");
        // A key of a future kind must not stop the others from working.
        if (auto key = identifier && pem ? public_key_in(*pem) : nullptr)
            read.keys_[*identifier] = std::move(key);
    }
    if (!read.keys_.empty()) return read;
    problem = "has no ECDSA key with `key_identifier` and `key`";
    return {};
}

bool GithubKeys::verifies(std::string_view identifier, std::string_view signature,
                          std::string_view body) const {
    const auto key = keys_.find(identifier);
    const std::optional<std::string> der = from_base64(signature);
    if (key == keys_.end() || !der) return false;
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                          EVP_MD_CTX_free);
    const auto bytes = [](std::string_view text) {
        return reinterpret_cast<const unsigned char*>(text.data());
    };
    const bool is_good =
        context &&
        EVP_DigestVerifyInit(context.get(), nullptr, EVP_sha256(), nullptr, key->second.get()) ==
            1 &&
        EVP_DigestVerify(context.get(), bytes(*der), der->size(), bytes(body), body.size()) == 1;
    ERR_clear_error();  // TLS connections of this thread would take them for their own
    return is_good;
}

std::shared_ptr<const GithubKeys> GithubKeyFile::keys() {
    std::error_code error;
    const auto changed = std::filesystem::last_write_time(path_, error);
    const std::uintmax_t size = error ? 0 : std::filesystem::file_size(path_, error);
    const Version version(changed, size);
    const std::scoped_lock lock(mutex_);
    if (std::exchange(read_, version) == version) return keys_;
    std::string problem = error ? "can't be read: " + error.message() : std::string();
    std::optional<GithubKeys> keys = error ? std::nullopt : read_key_file(path_, size, problem);
    if (keys)
        keys_ = std::make_shared<const GithubKeys>(std::move(*keys));
    else
        on_problem_(path_ + " " + problem);
    return keys_;
}

}}  // namespace keyledger::http
