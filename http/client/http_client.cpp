#include "http/client/http_client.hpp"

#include "http/client/client_messages.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <ctime>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

bool same_name(std::string_view left, std::string_view right) {
    return std::equal(left.begin(), left.end(), right.begin(), right.end(), [](char a, char b) {
        return std::tolower(static_cast<unsigned char>(a)) ==
               std::tolower(static_cast<unsigned char>(b));
    });
}

bool twice_is_as_once(const HttpCall& call) {
    if (call.may_repeat || call.method == "GET" || call.method == "PUT") return true;
    return std::any_of(call.headers.begin(), call.headers.end(), [](const HttpHeader& header) {
        return same_name(header.name, "Idempotency-Key");
    });
}

}  // namespace

std::string_view HttpAnswer::header(std::string_view name) const {
    for (const HttpHeader& header : headers) {
        if (same_name(header.name, name)) return header.value;
    }
    return {};
}

std::optional<std::chrono::sys_seconds> HttpAnswer::date() const {
    std::tm broken{};
    const std::string text(header("Date"));  // "Sun, 06 Nov 1994 08:49:37 GMT"
    const char* const end = ::strptime(text.c_str(), "%a, %d %b %Y %H:%M:%S GMT", &broken);
    if (!end || *end != '\0') return std::nullopt;
    return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&broken)));
}

HttpClient::HttpClient(ServerUrl url, std::string authority)
    : url_(std::move(url)), links_(std::move(authority)) {}

std::string HttpClient::connect() {
    std::string problem;
    link_ = links_.make(url_, problem);
    if (link_) problem = link_->connect();
    if (!problem.empty()) link_.reset();
    return problem;
}

HttpAnswer HttpClient::attempt(const std::string& request, const Take& take,
                               std::size_t body_bytes_max, bool& nothing_came) {
    AnswerReader reader(take, body_bytes_max);
    HttpAnswer failed;
    failed.problem = link_->write(request);
    // A server that refuses a body may answer before it has all of it.
    bool may_read = true;
    while (may_read && !reader.done()) {
        std::array<char, 64 * 1024> buffer;
        const LinkRead read = link_->read(buffer.data(), buffer.size());
        if (read.bytes > 0) {
            nothing_came = false;
            if (reader.put({buffer.data(), read.bytes})) continue;
            failed.problem = "the server's response is not HTTP, or too long";
        } else if (read.ended) {
            reader.put_end();
            if (failed.problem.empty()) failed.problem = "the server closed the connection";
            // So does one that wants TLS, at the first word.
            if (!has_answered_ && url_.scheme == UrlScheme::http) failed.problem += " (try https)";
        } else if (failed.problem.empty()) {
            failed.problem = read.problem;
        }
        may_read = false;
    }
    failed.interrupted = links_.interrupted();
    if (!reader.keeps_connection()) link_.reset();
    if (!reader.done()) return failed;
    has_answered_ = true;
    return std::move(reader.answer());
}

HttpAnswer HttpClient::call(const HttpCall& call, const CallLimits& limits) {
    return stream(call, {}, limits);
}

HttpAnswer HttpClient::stream(const HttpCall& call, const Take& take, const CallLimits& limits) {
    links_.set_deadline(limits.time ? std::optional(std::chrono::steady_clock::now() + *limits.time)
                                    : std::nullopt);
    HttpAnswer refused;
    const std::string request = request_text(url_, call, refused.problem);
    if (!refused.problem.empty()) return refused;
    if (link_ && !link_->is_quiet()) link_.reset();
    const bool kept = link_ != nullptr;
    if (!kept) refused.problem = connect();
    refused.interrupted = interrupted();
    if (!link_) return refused;
    bool nothing_came = true;
    HttpAnswer answer = attempt(request, take, limits.body_bytes, nothing_came);
    const bool closed_meanwhile = answer.status == 0 && kept && nothing_came;
    if (!closed_meanwhile || interrupted() || !twice_is_as_once(call)) return answer;
    refused.problem = connect();
    return link_ ? attempt(request, take, limits.body_bytes, nothing_came) : refused;
}

}}  // namespace keyledger::http
