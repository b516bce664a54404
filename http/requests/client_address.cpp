#include "http/requests/client_address.hpp"

#include <charconv>
#include <cstdint>

namespace keyledger { inline namespace http {
namespace {

bool is_port(std::string_view text) {
    std::uint16_t port = 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, port);
    return read.ec == std::errc{} && read.ptr == end;
}

}  // namespace

std::optional<Address> parse_client_address(std::string_view text) {
    std::string_view host = text;
    std::string_view rest;
    if (text.starts_with('[')) {
        const std::size_t end = text.find(']');
        if (end == std::string_view::npos) return std::nullopt;
        host = text.substr(1, end - 1);
        rest = text.substr(end + 1);
        // Brackets are for IPv6 alone.
        if (host.find(':') == std::string_view::npos) return std::nullopt;
    } else if (const std::size_t colon = text.find(':'); colon == text.rfind(':')) {
        // Several colons without brackets are all part of an IPv6 address.
        host = text.substr(0, colon);
        rest = text.substr(host.size());
    }
    if (!rest.empty() && (rest.front() != ':' || !is_port(rest.substr(1)))) return std::nullopt;
    return parse_address(host);
}

}}  // namespace keyledger::http
