#include "http/verify/check_headers.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/limits.hpp"

#include <charconv>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// A key's ID, a space, and a number of units.
std::optional<EarlierPayment> parse_paid_units(std::string_view text) {
    const std::size_t space = text.find(' ');
    if (space == std::string_view::npos) return {};
    const std::optional<KeyId> key = parse_key_id(text.substr(0, space));
    std::uint64_t units = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data() + space + 1, last, units);
    if (!key || error != std::errc() || end != last || units > cost_max) return {};
    return EarlierPayment{*key, units};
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
