#include "tools/keyledger/store/s3_credentials.hpp"

#include "http/json/json_document.hpp"
#include "ledger/base/text_decoder.hpp"
#include "tools/keyledger/store/bucket_address.hpp"
#include "tools/keyledger/store/program_output.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t credentials_bytes_max = std::size_t{64} * 1024;
constexpr std::chrono::seconds credentials_time_max{60};
constexpr Duration renewal_margin = std::chrono::minutes(5);

// Scripts also print "2026-12-01 03:00:00+00:00" (Python) and the offset "+0000" (strftime).
std::optional<Timestamp> parse_expiration(std::string text) {
    std::ranges::replace(text, ' ', 'T');
    if (text.size() > 5 && text.find_last_of("+-") == text.size() - 5)
        text.insert(text.size() - 2, ":");
    return parse_rfc3339(text);
}

bool fit_in_headers(const S3Credentials& credentials) {
    return std::ranges::all_of(credentials.key_id + credentials.session_token,
                               [](char c) { return c > ' ' && c <= '~'; });
}

Result<S3Credentials, Failure> credentials_from(const std::vector<std::string>& command,
                                                Timestamp now) {
    const auto output = TRY(program_output(command, credentials_bytes_max, credentials_time_max));
    S3Credentials credentials = TRY(parse_s3_credentials(output));
    if (credentials.expires && *credentials.expires <= now)
        return Failure{"its credentials expired at " + to_rfc3339(*credentials.expires)};
    return credentials;
}

}  // namespace

Result<S3Credentials, Failure> parse_s3_credentials(std::string_view output) {
    const std::optional<JsonValue> json = parse_answer(decoded_text(output));
    const JsonValue* const version = json ? json->find("Version") : nullptr;
    if (!version || version->text != "1")
        return Failure{"its output is not a JSON object with \"Version\": 1"};
    S3Credentials credentials;
    std::string expiration;
    for (const auto& [name, text] :
         {std::pair<const char*, std::string*>{"Expiration", &expiration},
          {"AccessKeyId", &credentials.key_id},
          {"SecretAccessKey", &credentials.secret},
          {"SessionToken", &credentials.session_token}}) {
        const JsonValue* const value = json->find(name);
        if (!value || value->kind == JsonKind::null) continue;
        if (value->kind != JsonKind::string)
            return Failure{std::string("its ") + name + " is not a string"};
        *text = value->text;
    }
    if (credentials.key_id.empty() || credentials.secret.empty())
        return Failure{"its output lacks AccessKeyId or SecretAccessKey"};
    if (!fit_in_headers(credentials))
        return Failure{"its AccessKeyId and SessionToken must be ASCII without blanks"};
    credentials.expires = parse_expiration(expiration);
    if (!expiration.empty() && !credentials.expires)
        return Failure{"its Expiration is not a time such as 2026-12-01T03:00:00Z"};
    return credentials;
}

Result<S3CredentialSource, Failure> S3CredentialSource::open(
    const std::optional<std::string>& command) {
    S3CredentialSource source;
    if (command) {
        source.command_ = split_command(*command).value_or(std::vector<std::string>());
        if (!source.command_.empty()) return source;
        return Failure{"--credentials-command is empty, or has an unclosed quote", ExitCode::usage};
    }
    source.kept_ = {store_variable("AWS_ACCESS_KEY_ID"), store_variable("AWS_SECRET_ACCESS_KEY"),
                    store_variable("AWS_SESSION_TOKEN")};
    if (source.kept_->key_id.empty() || source.kept_->secret.empty()) {
        return Failure{
            "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; for a profile or a role, "
            "give --credentials-command 'aws configure export-credentials'",
            ExitCode::configuration};
    }
    if (fit_in_headers(*source.kept_)) return source;
    return Failure{"AWS_ACCESS_KEY_ID and AWS_SESSION_TOKEN must be ASCII without blanks",
                   ExitCode::configuration};
}

Result<S3Credentials, Failure> S3CredentialSource::current(Timestamp now) {
    if (kept_ && (!kept_->expires || now < renew_at_)) return *kept_;
    auto renewed = credentials_from(command_, now);
    if (renewed) {
        kept_ = std::move(*renewed);
    } else if (!kept_ || *kept_->expires <= now) {
        return Failure{"--credentials-command: " + renewed.error().what, ExitCode::not_authorised};
    }
    // Halving keeps a failing command, or one with short-lived answers, from running every time.
    if (kept_->expires)
        renew_at_ = *kept_->expires - std::min(renewal_margin, (*kept_->expires - now) / 2);
    return *kept_;
}

bool S3CredentialSource::discard() {
    if (command_.empty()) return false;
    kept_.reset();
    return true;
}

}}  // namespace keyledger::tools
