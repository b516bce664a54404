#include "http/verify/check_headers.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/limits.hpp"

#include <array>
#include <charconv>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t paid_meters_max = 32;

// Takes a number from the start of the text.
bool take_paid_units(std::string_view& text, std::uint64_t& units) {
    const auto [end, error] = std::from_chars(text.begin(), text.end(), units);
    text = {end, text.end()};
    return error == std::errc() && units <= cost_max;
}

// A key's ID, a number of units, and any number of `meter=units`, with one space between them.
std::optional<EarlierPayment> parse_paid_units(std::string_view text) {
    const std::size_t space = text.find(' ');
    if (space == std::string_view::npos) return {};
    const std::optional<KeyId> key = parse_key_id(text.substr(0, space));
    text.remove_prefix(space + 1);
    std::uint64_t units = 0;
    if (!key || !take_paid_units(text, units)) return {};
    thread_local std::array<MeterAmount, paid_meters_max> meters;
    std::size_t count = 0;
    for (; !text.empty(); ++count) {
        const std::size_t equals = text.find('=');
        if (text[0] != ' ' || equals == std::string_view::npos || count == meters.size()) return {};
        meters[count].meter = text.substr(1, equals - 1);
        text.remove_prefix(equals + 1);
        if (!take_paid_units(text, meters[count].units)) return {};
    }
    const std::span paid(meters.data(), count);
    if (!sort_asked_meters(paid)) return {};
    return EarlierPayment{*key, units, paid};
}

}  // namespace

// An empty value requires nothing, because some gateways can only blank a header.
bool read_requirement(const Request& request, CheckRequest& out) {
    for (const Header& field : request.headers) {
        if (!equal_ignoring_case(field.name, require_header) || field.value.empty()) continue;
        if (!equal_ignoring_case(field.value, "current")) return false;
        out.needs_current = true;
    }
    return true;
}

std::string_view read_check_headers(const Request& request, CheckRequest& out) {
    bool names_receipt = false;
    for (const Header& field : request.headers) {
        if (equal_ignoring_case(field.name, paid_header)) {
            if (out.paid) return paid_header;
            out.paid = parse_paid_units(field.value);
            if (!out.paid) return paid_header;
        } else if (equal_ignoring_case(field.name, receipt_header)) {
            out.wants_receipt = field.value == "true";
            if (std::exchange(names_receipt, true) ||
                (!out.wants_receipt && field.value != "false"))
                return receipt_header;
        }
    }
    return {};
}

}}  // namespace keyledger::http
