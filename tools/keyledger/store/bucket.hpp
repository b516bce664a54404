#pragma once
// The objects below one prefix of an S3 bucket.

#include "http/client/http_client.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/store/bucket_address.hpp"
#include "tools/keyledger/store/s3_answers.hpp"
#include "tools/keyledger/store/s3_credentials.hpp"

#include <memory>

namespace keyledger { inline namespace tools {

inline constexpr CommandFlag credentials_command_flag{
    "credentials-command", "COMMAND",
    "For s3://: program that prints credentials, like AWS's credential_process; it gets 60 "
    "seconds, no shell and no KEYLEDGER_* variables"};

// Names are relative to the prefix. Every call retries temporary faults, and its failure names the
// object. Use a Bucket on one thread.
class Bucket {
public:
    // Reads the variables AWS_* and --credentials-command. Sends nothing.
    static Result<std::unique_ptr<Bucket>, Failure> open(std::string_view url,
                                                         const CommandLine& line);
    Bucket(BucketAddress address, S3CredentialSource credentials, unsigned attempts);

    // Succeeds only once a second request has shown that the store has these bytes.
    // A `label` is a word that the store keeps in the object's metadata.
    Result<void, Failure> put(std::string_view name, std::string_view bytes,
                              std::string_view label = {});
    // Fails with `not_found` if the object is missing, and with `integrity` if it is too long.
    // The caller must verify the content.
    Result<std::string, Failure> get(std::string_view name, std::size_t bytes_max,
                                     std::string* label = nullptr);
    // Succeeds only once a second request has shown that the object is gone. A bucket with versions
    // only hides it.
    Result<void, Failure> remove(std::string_view name);
    // Returns all objects whose names begin with `under`, sorted by name.
    Result<std::vector<ListedObject>, Failure> list(std::string_view under,
                                                    ObjectListing listing = ObjectListing::current);
    // Whether a listed object has these bytes. Downloads it if size and ETag don't tell.
    Result<bool, Failure> holds(const ListedObject& object, std::string_view bytes);
    // Downloads an object. True if it has this size and the checksum that put() stored with it.
    Result<bool, Failure> is_intact(std::string_view name, std::uint64_t bytes);
    // Whether it is in cold storage. Reads a byte if its storage class doesn't tell.
    Result<bool, Failure> is_cold(const ListedObject& object);

    // Whether any answer so far has shown versioning, which needs no permission.
    bool has_versions() const { return has_versions_; }
    // No call asks to bypass a lock, so the store refuses to delete or weaken a locked version.
    Result<void, Failure> remove_version(const ListedObject& object);
    Result<ObjectLock, Failure> lock_of(std::string_view name);
    Result<void, Failure> set_lock(std::string_view name, const ObjectLock& lock);

    std::string url_of(std::string_view name = {}) const;
    void stop_on_interrupt() { client_.stop_on_interrupt(); }
    bool interrupted() const { return client_.interrupted(); }

private:
    using Outcome = Result<void, Failure>;

    Outcome retry(const char* verb, std::string_view name, const std::function<Outcome()>& attempt);
    Result<HttpAnswer, Failure> send(HttpCall call, const HttpClient::Take& take = {});
    // The target of `call` is the query, if there is one.
    Result<HttpAnswer, Failure> send_for(std::string_view name, HttpCall call,
                                         const HttpClient::Take& take = {});
    Outcome upload(std::string_view name, const std::vector<HttpHeader>& headers,
                   std::string_view bytes);
    Result<HttpAnswer, Failure> download(std::string_view name, const HttpClient::Take& take);
    Result<HttpAnswer, Failure> peek(std::string_view name);
    Result<bool, Failure> compare(std::string_view name, std::string_view bytes);

    BucketAddress address_;
    S3CredentialSource credentials_;
    unsigned attempts_;
    std::chrono::milliseconds asked_pause_{};  // by the latest answer
    HttpClient client_;
    bool has_versions_ = false, uploads_only_if_new_ = false;
};

}}  // namespace keyledger::tools
