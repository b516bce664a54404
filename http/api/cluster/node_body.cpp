#include "http/api/cluster/node_body.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/values/address.hpp"

#include <algorithm>
#include <charconv>
#include <string>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t label_bytes_max = 63;

bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

// Without leading zeros, so that a number has one spelling.
template <class Number>
std::optional<Number> parse_number(std::string_view text) {
    Number number = 0;
    const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const bool whole = error == std::errc() && stop == text.data() + text.size();
    if (!whole || text.front() == '0') return std::nullopt;
    return number;
}

// Names of containers may have '_'.
bool is_label(std::string_view text) {
    const auto allowed = [](char c) {
        return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' ||
               c == '_';
    };
    return !text.empty() && text.size() <= label_bytes_max && text.front() != '-' &&
           text.back() != '-' && std::ranges::all_of(text, allowed);
}

bool is_address(std::string_view text) {
    const std::optional<Address> address = parse_address(text);
    return address && *address != parse_address("0.0.0.0") && *address != Address{};
}

bool is_host_name(std::string_view text) {
    if (text.size() > host_bytes_max) return false;
    for (;;) {
        const std::size_t dot = text.find('.');
        if (!is_label(text.substr(0, dot))) return false;
        if (dot == text.npos) break;
        text.remove_prefix(dot + 1);
    }
    // What ends in a number is an address, or a slip in one.
    return !std::ranges::all_of(text, is_digit);
}

std::uint64_t read_node_id(const JsonValue& value, const Place& place, FaultNotes& notes) {
    const auto is_id = [](std::string_view text) { return parse_node_id(text).has_value(); };
    const auto text = read_shaped(value, place, notes, is_id, FieldProblem::not_a_node_id);
    return text ? *parse_node_id(*text) : 0;
}

}  // namespace

std::optional<std::uint64_t> parse_node_id(std::string_view text) {
    return parse_number<std::uint64_t>(text);
}

bool is_host_and_port(std::string_view text) {
    const std::size_t colon = text.rfind(':');
    if (colon == text.npos || !parse_number<std::uint16_t>(text.substr(colon + 1))) return false;
    const std::string_view host = text.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) {
        const std::string_view inside = host.substr(1, host.size() - 2);
        return inside.find(':') != inside.npos && is_address(inside);
    }
    return host.find(':') == host.npos && (is_address(host) || is_host_name(host));
}

bool is_api_url(std::string_view text) {
    for (const std::string_view scheme : {"http://", "https://"}) {
        if (text.starts_with(scheme)) return is_host_and_port(text.substr(scheme.size()));
    }
    return false;
}

Parsed<AddNodeBody> parse_add_node(std::string_view body) {
    return read_body<AddNodeBody>(
        body, [](const JsonValue& json, FaultNotes& notes, AddNodeBody& into) {
            const Place root;
            const Members members(json, root, notes,
                                  {"id", "peer", "api", "edge", "format", "reason", "force"});
            if (const JsonValue* id = members.required("id"))
                into.added.node = read_node_id(*id, members.at("id"), notes);
            if (const JsonValue* peer = members.required("peer")) {
                into.added.peer = read_shaped(*peer, members.at("peer"), notes, is_host_and_port,
                                              FieldProblem::not_a_host_and_port)
                                      .value_or("");
            }
            if (const JsonValue* api = members.required("api")) {
                into.added.api = read_shaped(*api, members.at("api"), notes, is_api_url,
                                             FieldProblem::not_an_api_url)
                                     .value_or("");
            }
            if (const JsonValue* edge = members.optional("edge"))
                into.added.edge = read_boolean(*edge, members.at("edge"), notes).value_or(false);
            if (const JsonValue* format = members.optional("format")) {
                const auto number =
                    read_whole_number(*format, members.at("format"), notes, 1, UINT32_MAX);
                if (number) into.format = static_cast<std::uint32_t>(*number);
            }
            read_remarks(members, notes, into.remarks);
        });
}

Parsed<std::optional<std::uint64_t>> parse_transfer(std::string_view body) {
    return read_body<std::optional<std::uint64_t>>(
        body.empty() ? "{}" : body,
        [](const JsonValue& json, FaultNotes& notes, std::optional<std::uint64_t>& into) {
            const Place root;
            const Members members(json, root, notes, {"to"});
            if (const JsonValue* to = members.optional("to"))
                into = read_node_id(*to, members.at("to"), notes);
        });
}

}}  // namespace keyledger::http
