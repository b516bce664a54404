#include "http/verify/verify_body.hpp"

#include "http/requests/client_address.hpp"
#include "http/requests/common_fields.hpp"
#include "http/requests/meter_fields.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/web_origin.hpp"

#include <simdjson.h>

#include <array>
#include <charconv>
#include <cstddef>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace ondemand = simdjson::ondemand;
static_assert(body_slack >= simdjson::SIMDJSON_PADDING);

enum Field : unsigned {
    token_field,
    workspace_field,
    environment_field,
    scopes_field,
    resource_field,
    ip_field,
    cost_field,
    durable_field,
    origin_field,
    answer_field,
    meters_field,
    fields_count
};

constexpr std::array<std::string_view, fields_count> field_names{
    "token", "workspace", "environment", "scopes", "resource", "ip",
    "cost",  "durable",   "origin",      "answer", "meters"};

unsigned field_of(std::string_view name) {
    for (unsigned i = 0; i < fields_count; ++i) {
        if (field_names[i] == name) return i;
    }
    return fields_count;
}

[[gnu::flatten]] bool read(ondemand::value value, std::string_view& out,
                           bool (*fits)(std::string_view)) {
    return value.get_string().get(out) == simdjson::SUCCESS && fits(out);
}

// Any text: one that is no token is `malformed`, which is an answer.
bool is_credential(std::string_view) {
    return true;
}

bool read_scope_list(ondemand::value value, CheckRequest& out) {
    thread_local std::array<std::string_view, scopes_per_key_max> scopes;
    std::size_t count = 0;
    ondemand::array array;
    if (value.get_array().get(array) != simdjson::SUCCESS) return false;
    for (auto item : array) {
        ondemand::value scope;
        if (item.get(scope) != simdjson::SUCCESS || count == scopes.size()) return false;
        if (!read(scope, scopes[count++], is_scope)) return false;
    }
    out.question.scopes = std::span(scopes).first(count);
    return true;
}

bool read_bound(ondemand::value value, CheckRequest& out) {
    ondemand::object object;
    if (value.get_object().get(object) != simdjson::SUCCESS) return false;
    ResourceView resource;
    for (auto member : object) {
        std::string_view name;
        ondemand::value text;
        if (member.unescaped_key().get(name) != simdjson::SUCCESS) return false;
        if (member.value().get(text) != simdjson::SUCCESS) return false;
        if (name == "kind" && resource.kind.empty()) {
            if (!read(text, resource.kind, is_name)) return false;
        } else if (name == "id" && resource.id.empty()) {
            if (!read(text, resource.id, is_resource_id)) return false;
        } else {
            return false;
        }
    }
    if (resource.kind.empty() || resource.id.empty()) return false;
    out.question.resource = resource;
    return true;
}

bool read_cost(ondemand::value value, std::uint64_t& out) {
    if (value.get_uint64().get(out) == simdjson::SUCCESS) return out <= cost_max;
    // 1.0 and 1e3 are whole numbers too. This asks simdjson whether it is a number at all.
    std::string_view text = value.raw_json_token();
    text = text.substr(0, text.find_first_of(" \t\r\n"));
    if (value.get_double().error() != simdjson::SUCCESS) return false;
    const std::optional<std::uint64_t> cost = parse_whole_number(text);
    out = cost.value_or(0);
    return cost && *cost <= cost_max;
}

[[gnu::noinline]] bool read_asked_meters(ondemand::value value, CheckRequest& out) {
    thread_local std::array<MeterAmount, meters_of_check_max> meters;
    std::size_t count = 0;
    ondemand::object object;
    if (value.get_object().get(object) != simdjson::SUCCESS) return false;
    for (auto member : object) {
        std::string_view name;
        ondemand::value units;
        if (member.unescaped_key().get(name) != simdjson::SUCCESS) return false;
        if (member.value().get(units) != simdjson::SUCCESS || count == meters.size()) return false;
        MeterAmount& amount = meters[count++];
        amount.meter = name;
        if (!read_cost(units, amount.units)) return false;
    }
    const std::span asked(meters.data(), count);
    out.meters = asked;
    return sort_asked_meters(asked);
}

// The client chose this text, so a malformed origin is not an error: it just never matches.
bool read_asked_origin(ondemand::value value, CheckRequest& out) {
    thread_local std::string origin;
    std::string_view url;
    if (value.get_string().get(url) != simdjson::SUCCESS) return false;
    origin = page_origin(url);
    out.question.origin = origin;
    return true;
}

bool read_field(unsigned field, ondemand::value value, CheckRequest& out) {
    std::string_view text;
    switch (field) {
        case token_field:
            return read(value, out.token, is_credential);
        case workspace_field:
            if (!read(value, text, is_slug)) return false;
            out.question.workspace = text;
            return true;
        case environment_field:
            if (!read(value, text, is_name)) return false;
            out.question.environment = text;
            return true;
        case scopes_field:
            return read_scope_list(value, out);
        case resource_field:
            return read_bound(value, out);
        case ip_field:
            if (value.get_string().get(text) != simdjson::SUCCESS) return false;
            out.question.address = parse_client_address(text);
            return out.question.address.has_value();
        case cost_field:
            return read_cost(value, out.cost);
        case durable_field:
            return value.get_bool().get(out.durable) == simdjson::SUCCESS;
        case origin_field:
            return read_asked_origin(value, out);
        case answer_field:
            return value.get_bool().get(out.wants_answer) == simdjson::SUCCESS;
        case meters_field:
            return read_asked_meters(value, out);
        default:
            return false;
    }
}

// The code unit of a \uXXXX at the start of the text, if one stands there whole.
std::optional<unsigned> escaped_unit(std::string_view text) {
    if (!text.starts_with("\\u") || text.size() < 6) return std::nullopt;
    unsigned unit = 0;
    const char* end = text.data() + 6;
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return std::nullopt;
    return unit;
}

bool is_high_surrogate(unsigned unit) {
    return unit >= 0xd800 && unit < 0xdc00;
}
bool is_low_surrogate(unsigned unit) {
    return unit >= 0xdc00 && unit < 0xe000;
}

// Whether each escaped surrogate is half of a pair. simdjson 3.0 takes others too, and makes other
// text of them.
bool has_only_paired_surrogates(std::string_view body) {
    std::size_t at = 0;
    while ((at = body.find('\\', at)) != std::string_view::npos) {
        const std::optional<unsigned> unit = escaped_unit(body.substr(at));
        if (unit && is_low_surrogate(*unit)) return false;
        if (unit && is_high_surrogate(*unit)) {
            const std::optional<unsigned> second = escaped_unit(body.substr(at + 6));
            if (!second || !is_low_surrogate(*second)) return false;
            at += 6;
        }
        at += unit ? 6 : 2;
    }
    return true;
}

// The fields that may be null when they are not wanted.
bool may_be_null(unsigned field) {
    return field != token_field && field < fields_count;
}

}  // namespace

bool parse_verify_body(std::string_view body, CheckRequest& out) {
    thread_local ondemand::parser parser;
    // simdjson checks the structure's UTF-8, but not that of a string that nobody reads.
    if (!simdjson::validate_utf8(body.data(), body.size()) || !has_only_paired_surrogates(body))
        return false;
    ondemand::document document;
    if (parser.iterate(body.data(), body.size(), body.size() + body_slack).get(document) !=
        simdjson::SUCCESS) {
        return false;
    }
    ondemand::object object;
    if (document.get_object().get(object) != simdjson::SUCCESS) return false;
    unsigned seen = 0;
    for (auto member : object) {
        std::string_view name;
        ondemand::value value;
        if (member.unescaped_key().get(name) != simdjson::SUCCESS) return false;
        if (member.value().get(value) != simdjson::SUCCESS) return false;
        const unsigned field = field_of(name);
        if (field == fields_count || (seen & (1U << field))) return false;
        seen |= 1U << field;
        if (may_be_null(field)) {
            bool null = false;
            if (value.is_null().get(null) != simdjson::SUCCESS) return false;
            if (null) continue;
        }
        if (!read_field(field, value, out)) return false;
    }
    // On-demand parsing does not look behind the object by itself.
    const char* behind = nullptr;
    const bool at_end = document.current_location().get(behind) == simdjson::OUT_OF_BOUNDS;
    return at_end && (seen & (1U << token_field));
}

std::vector<FieldFault> explain_verify_body(std::string_view body) {
    const auto parsed = read_body<bool>(body, [](Members& members, bool&) {
        members.required("token").as_string();
        read_slug(members.optional("workspace"));
        read_identifier(members.optional("environment"));
        read_scopes(members.optional("scopes"));
        read_resource(members.optional("resource"));
        const JsonField ip = members.optional("ip").as_string();
        ip.parsed(parse_client_address, FieldProblem::not_an_address_range);
        members.optional("cost").whole_number(0, cost_max);
        members.optional("durable").boolean();
        members.optional("origin").as_string();
        members.optional("answer").boolean();
        read_meter_units(members.optional("meters"));
    });
    if (!parsed) return parsed.faults();
    return {};
}

bool is_resource_id(std::string_view text) {
    return !text.empty() && characters_in(text) <= resource_id_characters_max &&
           !has_control_character(text, Controls::refused);
}

}}  // namespace keyledger::http
