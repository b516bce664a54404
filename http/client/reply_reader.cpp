#include "http/client/reply_reader.hpp"

#include "http/wire/allowed_characters.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/text.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <ctime>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// The three forms of RFC 9110, section 5.6.7, and what date libraries often write in their place.
std::optional<Timestamp> parse_reply_date(std::string_view field) {
    const std::string text(field);
    for (const char* form : {"%a, %d %b %Y %T GMT", "%a, %d-%b-%y %T GMT", "%a %b %d %T %Y",
                             "%a, %d %b %Y %T UTC", "%a, %d %b %Y %T %z", "%a, %d-%b-%Y %T GMT"}) {
        std::tm broken{};
        const char* const end = ::strptime(text.c_str(), form, &broken);
        if (!end || *end != '\0') continue;
        const long offset = broken.tm_gmtoff;  // timegm resets it
        return Timestamp(std::chrono::seconds(::timegm(&broken) - offset));
    }
    return parse_rfc3339(field);
}

std::optional<Duration> parse_reply_seconds(std::string_view field) {
    // A proxy may have joined two headers with a comma.
    const std::string_view text = trimmed(field.substr(0, field.find(',')));
    double seconds = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (read.ec != std::errc() || read.ptr != text.data() + text.size()) return {};
    if (std::isnan(seconds) || seconds < 0) return {};
    using Seconds = std::chrono::duration<double>;
    return std::chrono::ceil<Duration>(std::min<Seconds>(Seconds(seconds), duration_max));
}

}  // namespace

void ReplyReader::put(std::string_view bytes) {
    bytes = bytes.substr(0, limit_ - total_);
    total_ += bytes.size();
    while (wants_head() && !bytes.empty()) {
        const std::size_t end = bytes.find('\n');
        line_.append(bytes.substr(0, end));
        if (end == bytes.npos) break;
        bytes.remove_prefix(end + 1);
        take_line();
    }
    if (part_ == Part::body && !body_.put(bytes)) is_malformed_ = true;
    if (is_malformed_ || total_ == limit_) put_end();
}

std::optional<std::string> ReplyReader::take_body() {
    if (is_malformed_ || body_.answer().status == 0) return {};
    if (!body_.done() && total_ < limit_) body_.put_end();
    if (!body_.done()) return {};
    return std::move(body_.answer().body);
}

void ReplyReader::put_end() {
    if (wants_head()) take_line();
    part_ = Part::abandoned;
}

void ReplyReader::take_line() {
    std::string whole = std::exchange(line_, {});
    std::ranges::replace(whole, '\r', ' ');
    const std::string_view line = trimmed(whole);
    if (part_ == Part::status) {
        take_status(line);
    } else if (part_ == Part::interim) {
        if (line.empty()) part_ = Part::status;
    } else if (!line.empty()) {
        take_header(line);
    } else {
        part_ = body_.put(framing_ + "\r\n") ? Part::body : Part::abandoned;
    }
}

void ReplyReader::take_status(std::string_view line) {
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf", protocol = "HTTP/";
    if (line.starts_with(byte_order_mark)) line = trimmed(line.substr(byte_order_mark.size()));
    if (line.empty()) return;
    const std::string_view version = line.substr(0, line.find_first_of(" \t"));
    const std::string_view rest = trimmed(line.substr(version.size()));
    int status = 0;
    const auto read = std::from_chars(rest.data(), rest.data() + rest.size(), status);
    if (!equal_ignoring_case(version.substr(0, protocol.size()), protocol) ||
        read.ptr - rest.data() != 3 || status < 100) {
        part_ = Part::abandoned;
    } else if (status < 200) {
        part_ = Part::interim;
    } else {
        part_ = Part::headers;
        head_.status = status;
        framing_ = version == "HTTP/1.1" ? version : "HTTP/1.0";
        append_all(framing_, " ", std::to_string(status), " -\r\n");
    }
}

void ReplyReader::take_header(std::string_view line) {
    const std::size_t colon = line.find(':');
    if (colon == line.npos) return;
    const std::string_view name = trimmed(line.substr(0, colon));
    const std::string_view value = trimmed(line.substr(colon + 1));
    head_.headers.push_back({std::string(name), std::string(value)});
    for (const std::string_view frames : {"Content-Length", "Transfer-Encoding", "Connection"})
        if (equal_ignoring_case(name, frames)) append_all(framing_, frames, ": ", value, "\r\n");
}

std::optional<Duration> retry_after_of(const HttpAnswer& head, Timestamp now) {
    const std::string_view field = head.header("Retry-After");
    if (field.empty()) return {};
    const std::optional<Timestamp> date = parse_reply_date(field);
    if (!date) return parse_reply_seconds(field);
    return std::max(*date - parse_reply_date(head.header("Date")).value_or(now), Duration::zero());
}

}}  // namespace keyledger::http
