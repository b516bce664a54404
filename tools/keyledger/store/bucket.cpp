#include "tools/keyledger/store/bucket.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/sha256.hpp"
#include "tools/keyledger/input/command_proxy.hpp"
#include "tools/keyledger/store/s3_signature.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <random>
#include <set>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr unsigned attempts_default = 8, attempts_max = 100;
constexpr std::size_t xml_bytes_max = std::size_t{16} * 1024 * 1024;
// A bucket with many delete markers has pages without objects, but a list must end.
constexpr unsigned empty_pages_max = 10'000;
// Ends a transfer that only trickles. A piece of 64 MiB needs 19 kB/s.
constexpr std::chrono::hours request_time_max{1};
constexpr const char* checksum_header = "x-amz-meta-sha256";
constexpr const char* label_header = "x-amz-meta-label";

// Returns an empty text if OpenSSL's configuration forbids MD5.
std::string md5_of(std::string_view bytes) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    if (!EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size, EVP_md5(), nullptr))
        return {};
    return {reinterpret_cast<const char*>(digest.data()), size};
}

bool is_etag_of(std::string etag, const std::string& md5) {
    std::erase(etag, '"');
    return !md5.empty() && from_hex(etag) == md5;
}

std::chrono::milliseconds pause_after(unsigned failed_attempts) {
    const unsigned longest = 125U << std::min(failed_attempts, 7U);
    return std::chrono::milliseconds(longest - std::random_device()() % (longest / 2));
}

Failure not_like_s3() {
    return {"the answer is incomplete, or not from an S3 store; check AWS_ENDPOINT_URL",
            ExitCode::unavailable};
}

bool is_missing(const Failure& failure) {
    return failure.exit_code == ExitCode::not_found;
}

// A lock, or the lack of an optional permission, is no reason to renew the credentials.
Failure without_renewal(Failure failure) {
    if (is_store_refusal(failure)) failure.exit_code = ExitCode::error;
    return failure;
}

// Some stores don't check the signed SHA-256 of a body, and Object Lock requires Content-MD5.
std::vector<HttpHeader> upload_headers(const char* type, const std::string& md5) {
    std::vector<HttpHeader> headers{{"content-type", type}};
    if (!md5.empty()) headers.push_back({"content-md5", to_base64(md5)});
    return headers;
}

// The signature needs the parameters in alphabetical order.
std::string s3_list_query(const std::string& prefix, ObjectListing listing,
                          const ObjectPage& last) {
    const auto given = [](const std::string& name, const std::string& value) {
        return value.empty() ? "" : name + "=" + url_encoded(value) + "&";
    };
    if (listing == ObjectListing::current)
        return given("continuation-token", last.next) + "list-type=2&prefix=" + url_encoded(prefix);
    return given("key-marker", last.next) + given("prefix", prefix) +
           given("version-id-marker", last.next_version) + "versions=";
}

}  // namespace

Result<std::unique_ptr<Bucket>, Failure> Bucket::open(std::string_view url,
                                                      const CommandLine& line) {
    const auto address = TRY(bucket_address(url, store_variable));
    const auto credentials = TRY(S3CredentialSource::open(line.value("credentials-command")));
    const std::string given = store_variable("AWS_MAX_ATTEMPTS");
    const auto attempts = given.empty() ? attempts_default : parse_whole_number(given).value_or(0);
    if (attempts < 1 || attempts > attempts_max)
        return Failure{"AWS_MAX_ATTEMPTS must be a number from 1 to 100", ExitCode::configuration};
    const auto proxy = command_proxy();
    if (!proxy) return Failure{proxy.error(), ExitCode::configuration};
    auto bucket = std::make_unique<Bucket>(address, credentials, static_cast<unsigned>(attempts));
    bucket->client_.use_proxy(*proxy);
    return bucket;
}

Bucket::Bucket(BucketAddress address, S3CredentialSource credentials, unsigned attempts)
    : address_(std::move(address)),
      credentials_(std::move(credentials)),
      attempts_(attempts),
      client_(address_.server, store_variable("AWS_CA_BUNDLE")) {
    client_.name_authority_option("AWS_CA_BUNDLE");
}

std::string Bucket::url_of(std::string_view name) const {
    std::string url = "s3://" + address_.bucket + "/" + address_.prefix + std::string(name);
    if (name.empty()) url.pop_back();
    return url;
}

Bucket::Outcome Bucket::retry(const char* verb, std::string_view name,
                              const std::function<Outcome()>& attempt) {
    bool has_renewed = false;
    unsigned failed = 0;
    for (;;) {
        const Outcome outcome = attempt();
        if (outcome) return {};
        Failure failure = outcome.error();
        const ExitCode code = failure.exit_code;
        if (interrupted()) {
            failure = {"interrupted", ExitCode::unavailable};
        } else if (code == ExitCode::not_authorised && !has_renewed && credentials_.discard()) {
            has_renewed = true;
            continue;
        } else if (code == ExitCode::unavailable && ++failed < attempts_) {
            client_.pause(std::max(pause_after(failed), std::exchange(asked_pause_, {})));
            continue;
        }
        failure.what.insert(0, std::string("can't ") + verb + " " + url_of(name) + ": ");
        if (failed > 1) failure.what += " (" + std::to_string(failed) + " attempts)";
        return failure;
    }
}

Result<HttpAnswer, Failure> Bucket::send(HttpCall call, const HttpClient::Take& take) {
    const auto credentials = TRY(credentials_.current(system_clock().now()));
    call.headers = s3_signed_headers(call, address_, credentials, system_clock().now());
    HttpAnswer answer = client_.stream(call, take, {xml_bytes_max, request_time_max});
    asked_pause_ = retry_pause(answer, {});
    if (answer.header("x-amz-delete-marker") == "true" ||
        (call.method == "GET" && !answer.header("x-amz-version-id").empty()))
        has_versions_ = true;
    if (answer.status / 100 == 2) return answer;
    return s3_failure(answer, address_.region);
}

Result<HttpAnswer, Failure> Bucket::send_for(std::string_view name, HttpCall call,
                                             const HttpClient::Take& take) {
    if (!is_object_name(name)) return Failure{"this is not a valid name for an object"};
    call.target.insert(0, address_.path_of(name));
    return send(std::move(call), take);
}

Result<HttpAnswer, Failure> Bucket::download(std::string_view name, const HttpClient::Take& take) {
    HttpAnswer answer = TRY(send_for(name, {}, take));
    if (answer.status != 200 || answer.header("ETag").empty()) return not_like_s3();
    return answer;
}

// Asks for one byte. HEAD would not tell a missing object from a missing bucket or a wrong server.
Result<HttpAnswer, Failure> Bucket::peek(std::string_view name) {
    return send_for(name, {"GET", {}, {{"range", "bytes=0-0"}}, {}},
                    [](std::string_view piece) { return piece.size() == 1; });
}

Result<bool, Failure> Bucket::compare(std::string_view name, std::string_view bytes) {
    bool is_same = true;
    const auto read = download(name, [&](std::string_view piece) {
        is_same = bytes.starts_with(piece);
        if (is_same) bytes.remove_prefix(piece.size());
        return is_same;
    });
    if (!read && !is_missing(read.error())) return read.error();
    return read && is_same && bytes.empty();
}

// A policy of Amazon S3 forbids overwriting by denying each upload without If-None-Match. Some
// other stores refuse that header, so this starts with the way that worked last.
Bucket::Outcome Bucket::upload(std::string_view name, const std::vector<HttpHeader>& headers,
                               std::string_view bytes) {
    const auto attempt = [&](bool only_if_new) -> Outcome {
        HttpCall call{"PUT", {}, headers, std::string(bytes)};
        if (only_if_new) call.headers.push_back({"if-none-match", "*"});
        TRY(send_for(name, std::move(call)));
        uploads_only_if_new_ = only_if_new;
        return {};
    };
    Outcome first = attempt(uploads_only_if_new_);
    if (first || !is_store_refusal(first.error())) return first;
    if (uploads_only_if_new_) return attempt(false);
    if (first.error().exit_code != ExitCode::not_authorised) return first;
    Outcome second = attempt(true);
    if (second || !is_store_refusal(second.error())) return second;
    return first;
}

Result<void, Failure> Bucket::put(std::string_view name, std::string_view bytes,
                                  std::string_view label) {
    const std::string md5 = md5_of(bytes), range = "bytes 0-0/" + std::to_string(bytes.size());
    std::vector<HttpHeader> headers = upload_headers("application/octet-stream", md5);
    headers.push_back({checksum_header, to_hex(view_of(sha256(bytes)))});
    if (!label.empty()) headers.push_back({label_header, std::string(label)});
    return retry("upload", name, [&]() -> Outcome {
        if (const auto sent = upload(name, headers, bytes); !sent) {
            if (!is_store_refusal(sent.error())) return sent.error();
            // An earlier attempt may have arrived, in a bucket that forbids overwriting.
            const auto has_arrived = compare(name, bytes);
            return has_arrived && *has_arrived ? Outcome() : sent.error();
        }
        const auto first = peek(name);
        if (first && first->header("Content-Range") == range &&
            is_etag_of(std::string(first->header("ETag")), md5))
            return {};
        const auto is_same = compare(name, bytes);
        if (!is_same)
            return Failure{"it can't be read back: " + is_same.error().what,
                           is_same.error().exit_code};
        if (*is_same) return {};
        return Failure{"the store accepted it, but does not return it unchanged",
                       ExitCode::unavailable};
    });
}

Result<std::string, Failure> Bucket::get(std::string_view name, std::size_t bytes_max,
                                         std::string* label) {
    std::string bytes;
    const auto take = [&](std::string_view piece) {
        return bytes.append(piece).size() <= bytes_max;
    };
    const auto attempt = [&]() -> Outcome {
        bytes.clear();
        const HttpAnswer answer = TRY(download(name, take));
        if (label) *label = answer.header(label_header);
        if (bytes.size() <= bytes_max) return {};
        return Failure{"it is longer than " + std::to_string(bytes_max) + " bytes",
                       ExitCode::integrity};
    };
    TRY(retry("read", name, attempt));
    return bytes;
}

Result<bool, Failure> Bucket::holds(const ListedObject& object, std::string_view bytes) {
    bool is_same = object.bytes == bytes.size();
    if (!is_same || is_etag_of(object.etag, md5_of(bytes))) return is_same;
    const auto attempt = [&]() -> Outcome {
        is_same = TRY(compare(object.name, bytes));
        return {};
    };
    TRY(retry("read", object.name, attempt));
    return is_same;
}

Result<bool, Failure> Bucket::is_intact(std::string_view name, std::uint64_t bytes) {
    bool is_same = false;
    const auto attempt = [&]() -> Outcome {
        Sha256 hash;
        std::uint64_t size = 0;
        const auto take = [&](std::string_view piece) {
            hash.add(piece);
            size += piece.size();
            return size <= bytes;
        };
        const HttpAnswer answer = TRY(download(name, take));
        is_same = size == bytes && answer.header(checksum_header) == to_hex(view_of(hash.take()));
        return {};
    };
    TRY(retry("read", name, attempt));
    return is_same;
}

// A list doesn't show the archive tiers of INTELLIGENT_TIERING, and other stores have other
// classes.
Result<bool, Failure> Bucket::is_cold(const ListedObject& object) {
    if (object.has_cold_class()) return true;
    for (const char* warm :
         {"", "STANDARD", "STANDARD_IA", "ONEZONE_IA", "GLACIER_IR", "REDUCED_REDUNDANCY",
          "REGIONAL", "MULTI_REGIONAL", "NEARLINE", "COLDLINE"})
        if (object.storage_class == warm) return false;
    const Outcome read = retry("read", object.name, [&]() -> Outcome {
        TRY(peek(object.name));
        return {};
    });
    if (!read && !is_cold_storage_failure(read.error())) return read.error();
    return !read;
}

Result<ObjectLock, Failure> Bucket::lock_of(std::string_view name) {
    std::optional<ObjectLock> lock = ObjectLock{};
    const auto attempt = [&]() -> Outcome {
        const auto answer = send_for(name, {"GET", "?retention=", {}, {}});
        // Without a lock, or without Object Lock, stores answer 400, 404 or 501.
        if (!answer && answer.error().exit_code != ExitCode::error)
            return without_renewal(answer.error());
        lock = answer ? parse_object_lock(answer->body) : ObjectLock{};
        if (!lock) return Failure{"the store's answer is not a retention period"};
        return {};
    };
    if (has_versions_) TRY(retry("read the lock of", name, attempt));
    return *lock;
}

Result<void, Failure> Bucket::set_lock(std::string_view name, const ObjectLock& lock) {
    // Some stores drop fractions of a second.
    const std::string until = to_rfc3339(std::chrono::ceil<std::chrono::seconds>(lock.until));
    const std::string mode = lock.is_compliance ? "COMPLIANCE" : "GOVERNANCE";
    const std::string body =
        R"(<Retention xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Mode>)" + mode +
        "</Mode><RetainUntilDate>" + until + "</RetainUntilDate></Retention>";
    const auto headers = upload_headers("application/xml", md5_of(body));
    return retry("extend the lock of", name, [&]() -> Outcome {
        const auto answer = send_for(name, {"PUT", "?retention=", headers, body});
        return answer ? Outcome() : without_renewal(answer.error());
    });
}

Result<void, Failure> Bucket::remove_version(const ListedObject& object) {
    return retry("delete a version of", object.name, [&]() -> Outcome {
        const auto answer =
            send_for(object.name, {"DELETE", "?versionId=" + url_encoded(object.version), {}, {}});
        return answer || is_missing(answer.error()) ? Outcome() : without_renewal(answer.error());
    });
}

Result<void, Failure> Bucket::remove(std::string_view name) {
    return retry("delete", name, [&]() -> Outcome {
        auto answer = send_for(name, {"DELETE", {}, {}, {}});
        if (answer) answer = peek(name);
        if (answer)
            return Failure{"the store accepted that, but still has the object",
                           ExitCode::unavailable};
        if (is_missing(answer.error())) return {};
        return answer.error();
    });
}

Result<std::vector<ListedObject>, Failure> Bucket::list(std::string_view under,
                                                        ObjectListing listing) {
    const std::string prefix = address_.prefix + std::string(under);
    const auto by_name = [](const ListedObject& a, const ListedObject& b) {
        return std::tie(a.name, a.version) < std::tie(b.name, b.version);
    };
    std::set<ListedObject, decltype(by_name)> found(by_name);
    std::set<std::string> tokens;
    ObjectPage last;
    unsigned empty_pages = 0;
    const auto read_page = [&]() -> Outcome {
        std::string target = address_.root.empty() ? "/?" : address_.root + "?";
        target += s3_list_query(prefix, listing, last);
        const auto answer = send({"GET", target, {}, {}});
        if (!answer) return is_missing(answer.error()) ? not_like_s3() : answer.error();
        auto page = parse_object_page(answer->body, prefix, listing);
        if (!page) return not_like_s3();
        if (!tokens.insert(page->next + ' ' + page->next_version).second ||
            ++empty_pages > empty_pages_max)
            return Failure{"the store's list does not end", ExitCode::unavailable};
        for (ListedObject& object : page->objects) {
            object.name.erase(0, address_.prefix.size());
            if (found.insert(std::move(object)).second) empty_pages = 0;
        }
        last = *std::move(page);
        return {};
    };
    do {
        TRY(retry(listing == ObjectListing::current ? "list" : "list the versions of", under,
                  read_page));
    } while (!last.next.empty());
    std::vector<ListedObject> objects;
    objects.reserve(found.size());
    while (!found.empty()) objects.push_back(std::move(found.extract(found.begin()).value()));
    return objects;
}

}}  // namespace keyledger::tools
