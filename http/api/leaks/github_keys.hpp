#pragma once
// The public keys with which GitHub's secret scanning signs its reports.

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

struct evp_pkey_st;  // OpenSSL's EVP_PKEY

namespace keyledger { inline namespace http {

class GithubKeys {
public:
    // The document of https://api.github.com/meta/public_keys/secret_scanning, as it was saved.
    // Nothing, and a problem, if it is anything else.
    static std::optional<GithubKeys> parse(std::string_view text, std::string& problem);

    bool has(std::string_view identifier) const { return keys_.contains(identifier); }
    // ECDSA with SHA-256 over the raw body; `signature` is base64 of DER. Any thread.
    bool verifies(std::string_view identifier, std::string_view signature,
                  std::string_view body) const;

private:
    std::map<std::string, std::shared_ptr<evp_pkey_st>, std::less<>> keys_;
};

// A file of them, which a timer replaces now and then. Any thread.
class GithubKeyFile {
public:
    // `on_problem` is called once for each version of the file that can't be used.
    GithubKeyFile(std::string path, std::function<void(const std::string&)> on_problem)
        : path_(std::move(path)), on_problem_(std::move(on_problem)) {}

    // Read again if the file has changed. A broken download leaves the last good keys in use. Never
    // null.
    std::shared_ptr<const GithubKeys> keys();

private:
    using Version = std::tuple<std::filesystem::file_time_type, std::uintmax_t>;

    const std::string path_;
    const std::function<void(const std::string&)> on_problem_;
    std::mutex mutex_;  // guards all below
    std::optional<Version> read_;
    std::shared_ptr<const GithubKeys> keys_ = std::make_shared<const GithubKeys>();
};

}}  // namespace keyledger::http
